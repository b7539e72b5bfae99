package refund

func isByFlow(s State) bool { return s.ByFlow }

// neverStarted reports whether a flow has reserved for a payment that is stored nowhere, and can no longer start it. Only the operations
// store can tell such a payment from one that has expired.
func (b *Book) neverStarted(r reservation) bool {
	if !r.ByFlow || b.expired || b.endedAt.IsZero() {
		return false
	}
	return b.service.now().Sub(b.endedAt) > cancelGrace && b.service.archive.Keeps(r.at)
}

func startedLink(draw State) Link {
	terms := draw.transfer.Terms
	return Link{
		TransactionID: terms.TransactionID, Original: terms.StartedBy(), Kind: terms.KindOrDefault(), State: draw.Status.State,
		Tenant: terms.Owner(), Amount: draw.Amount,
	}
}
