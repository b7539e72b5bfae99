package public

import (
	"cmp"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Of returns a payment as a viewer sees it. The result shares maps with p, and must not be changed.
func Of(p *payment.Payment, v Viewer) Payment {
	t, status, sight := p.Terms, p.Status(), v.SightOf(p)
	shown := Payment{
		ID: ID(t), Kind: payment.KindOf(p), State: status.State, Version: versionOf(p), Order: orderOf(p),
		Failure: sight.Failure(status), Fees: []Fee{}, Legs: []Leg{}, CreatedAt: timeOf(p.History.CreatedAt()),
		Links: Links{Original: cmp.Or(t.Original, t.ReturnOf, t.RefundOf), Providers: p.ProviderReferences()},
	}
	if shown.ID != t.TransactionID {
		shown.Links.Transfer = t.TransactionID
	}
	if status.State.Final() {
		shown.CompletedAt = timeOf(p.History.CompletedAt())
		shown.Void = payment.IsVoid(p) && !payment.MayRepeat(p) && len(p.Flow.Repeats) == 0
	}
	if sight.Order {
		shown.Reference, shown.Metadata = t.Labels.Reference, t.Labels.Metadata
		shown.CreatedBy, shown.Links.Batch = t.CreatedBy, t.BatchID
		shown.Links.RepeatOf, shown.Links.Repeats, shown.MayRepeat = t.RepeatOf.TransactionID, p.Flow.Repeats, payment.MayRepeat(p)
		shown.NextAction = nextAction(p)
	}
	if shown.NextAction == nil {
		shown.NextAction = v.nextQuestion(p)
	}
	shown.Effects = Effects{Grant: t.Granted().Grant, FailedStarts: v.failedStarts(p), Products: v.products(p)}
	shown.Links.StartedBy, shown.Links.Started = v.startedBy(p, sight), v.started(p, sight)
	if !sight.Order || shown.Links.Original != "" { // A payee does not learn where its payer lives, even by a refund.
		shown.From.Address, shown.To.Address = contract.Address{}, contract.Address{}
	}
	if payment.StageOf(p) == payment.RequestAwaitsPayer && t.PayerRail == "" && v.Pays(p) {
		shown.NextAction = &NextAction{Type: ActionConfirm}
		if t.ConfirmMillis > 0 {
			shown.NextAction.ExpiresAt = timeOf(p.History.AcceptedAt + t.ConfirmMillis)
		}
	}
	for _, fee := range p.Fees() {
		shown.Fees = append(shown.Fees, Fee{ID: fee.ID, Bearer: fee.Bearer, Amount: fee.Amount})
	}
	for _, l := range p.Statement() {
		if !sight.Payer && l.Side == payment.Debit && accountOf(p, l, v) == "" {
			l.ProviderReference = ""
		}
		shown.Legs = append(shown.Legs, Leg{
			ID: l.ID, Side: l.Side, Role: l.Role, Amount: l.Amount, Place: l.Place, State: l.State, ProviderReference: l.ProviderReference,
			Account: accountOf(p, l, v),
		})
		if l.ID == payment.PayeeLeg {
			shown.InSuspense = l.Role == payment.RoleSuspense
		}
	}
	for _, r := range payment.ReturnLines(p) {
		shown.Returns = append(shown.Returns, Return{
			State: r.State, Amount: r.Amount.Value, Currency: r.Amount.Currency, Reason: r.Reason,
			Payment: r.TransactionID, ProviderReference: r.ID, ProviderCode: r.Code,
		})
	}
	if returned := payment.Returned(p); returned.IsPositive() {
		shown.Returned = payment.Wire(returned)
	}
	if !v.IsParty(p) {
		return shareOf(shown)
	}
	return shown
}

// shareOf reduces a payment to what the holder of a split or a fee needs: its own legs, and nothing that identifies the parties.
func shareOf(p Payment) Payment {
	share := Payment{
		ID: p.ID, Kind: p.Kind, State: p.State, Version: p.Version, CreatedAt: p.CreatedAt, CompletedAt: p.CompletedAt,
		Fees: []Fee{}, Legs: slices.DeleteFunc(p.Legs, func(l Leg) bool { return l.Account == "" }),
		Links: Links{Original: p.Links.Original, Transfer: p.Links.Transfer},
	}
	share.From.Institution, share.To.Institution = p.From.Institution, p.To.Institution
	share.Amount, share.Currency = p.Amount, p.Currency
	return share
}

// ID returns the id that a payment's caller was given. The transfer of a refund or of a request to pay has the id of its request.
func ID(t payment.Terms) string {
	if kind := t.KindOrDefault(); kind == payment.KindRefund || kind == payment.KindRequest {
		return cmp.Or(t.CorrelationID, t.TransactionID)
	}
	return t.TransactionID
}

// versionOf lets the transfer of a request continue the request's versions.
func versionOf(p *payment.Payment) int32 {
	if stage := payment.StageOf(p); stage != 0 {
		return int32(stage)
	}
	version := p.History.SkippedVersions + p.History.Length
	if ID(p.Terms) != p.Terms.TransactionID {
		return int32(payment.RequestFinal) + version
	}
	return version
}

func orderOf(p *payment.Payment) Order {
	t, in := p.Terms, payment.Describe(p)
	return Order{
		From: partyOf(in.Payer, legOf(p, payment.PayerLeg)), To: partyOf(in.Payee, legOf(p, payment.PayeeLeg)),
		Amount: t.Amount.Value, Currency: t.Amount.Currency, Description: in.Description, Purpose: in.Purpose, Attributes: in.Attributes,
		ExecuteAt: timeOf(t.ExecuteAt), ExpiresAt: timeOf(t.ExpiresAt),
	}
}

func partyOf(d contract.PartyDetails, l payment.Leg) Party {
	party := Party{
		Type: d.Type, ID: d.ID, SubID: d.SubID, Institution: l.Tenant, Name: d.Name, BankCode: d.BankCode, Attributes: d.Attributes,
		Address: d.Address,
	}
	if l.OnRail() {
		party.Institution, party.Holder = cmp.Or(l.Institution, d.FSP, l.Rail), l.Name
	}
	return party
}

// legOf returns the payer's or the payee's leg. A request has none yet, so it gets what its terms say.
func legOf(p *payment.Payment, id string) payment.Leg {
	if l := p.Leg(id); l != nil {
		return *l
	}
	t := p.Terms
	for _, l := range t.Legs {
		if l.ID == id {
			return l
		}
	}
	if id == payment.PayerLeg {
		return payment.Leg{Place: payment.Place{Tenant: t.Owner(), Rail: t.PayerRail}, Party: t.Payer}
	}
	return payment.Leg{Place: payment.Place{Tenant: cmp.Or(t.PayeeTenant, t.Tenant), Rail: t.PayeeRail}, Party: t.Payee}
}

// accountOf returns the account of a line if it is the viewer's.
func accountOf(p *payment.Payment, line payment.Line, v Viewer) string {
	isOwn := func(l payment.Leg) bool { return l.Place == line.Place && l.Account == line.Account && v.owns(l) }
	if line.OnRail() || !slices.ContainsFunc(p.Legs, isOwn) {
		return ""
	}
	return line.Account
}

func timeOf(millis int64) time.Time {
	if millis <= 0 {
		return time.Time{}
	}
	return time.UnixMilli(millis).UTC()
}
