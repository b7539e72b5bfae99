package payment

// Action is what a rail needs the payer to do before a collection can end. Its URL opens the payer's checkout and its message may name
// the payer, so their keys are ones that exports mask.
type Action struct {
	// Type is redirect or otp.
	Type    string `json:"type,omitempty"`
	URL     string `json:"urlWithToken,omitempty"`
	Message string `json:"note,omitempty"`
}

// AwaitingPayer returns the collection that waits for an action of its payer; nil if there is none.
func AwaitingPayer(p *Payment) *Operation {
	if p.Flow.Cancelled {
		return nil
	}
	return p.last(func(o *Operation) bool { return o.State == Pending && !o.Overdue && o.Action.Type != "" })
}

// NextAction returns what the payer has to do now; the zero value if nothing.
func NextAction(p *Payment) Action {
	if o := AwaitingPayer(p); o != nil {
		return o.Action
	}
	return Action{}
}
