package main

import "fmt"

// outcome is what payhub learns about an operation or a party.
type outcome struct {
	State             string `json:"state"`
	Code              string `json:"code,omitzero"`
	Reason            string `json:"reason,omitzero"`
	Name              string `json:"name,omitzero"`
	Reference         string `json:"reference,omitzero"`
	ProviderReference string `json:"providerReference,omitzero"`
	Amount            money  `json:"amount,omitzero"`
	Charge            money  `json:"charge,omitzero"`
	RedirectURL       string `json:"redirectUrl,omitzero"`
	ReturnID          string `json:"returnId,omitzero"`
	ReturnedAmount    money  `json:"returnedAmount,omitzero"`
	Halted            bool   `json:"halted,omitzero"`
	Scope             string `json:"scope,omitzero"`
	Busy              bool   `json:"busy,omitzero"`
}

// refusals has the bank's codes after which a request has moved no money, and never will. Any other code is an unknown outcome.
var refusals = map[string]outcome{
	"account_not_found":    {State: "rejected", Code: "PARTY_NOT_FOUND", Reason: "the bank has no such account"},
	"account_closed":       {State: "rejected", Code: "ACCOUNT_CLOSED", Reason: "the account is closed"},
	"insufficient_balance": {State: "rejected", Halted: true, Scope: "amount", Reason: "the float is too low"},
	"invalid_key":          {State: "notSent", Halted: true, Scope: "place", Reason: "the bank does not accept the secret key"},
	"rate_limited":         {State: "notSent", Busy: true, Reason: "the bank limits the rate of requests"},
}

var wrongPartyType = outcome{State: "rejected", Code: "PARTY_NOT_FOUND", Reason: "the bank pays an ACCOUNT_ID, and collects from an EMAIL"}

// transaction is a transfer, a checkout or a refund, as the bank's responses and webhooks have it.
type transaction struct {
	ID          string `json:"id"`
	Reference   string `json:"reference"`
	Status      string `json:"status"`
	Amount      int64  `json:"amount"`
	Fee         int64  `json:"fee"`
	Currency    string `json:"currency"`
	CheckoutURL string `json:"authorization_url"`
	ReversalID  string `json:"reversal_id"`
	Reversed    int64  `json:"reversed_amount"`
}

// outcome serves responses, queries and pushes alike, so that they cannot disagree.
func (t transaction) outcome() (outcome, error) {
	o := outcome{ProviderReference: t.ID}
	switch t.Status {
	case "pending", "abandoned": // The payer can still finish an abandoned checkout.
		o.State, o.RedirectURL = "pending", t.CheckoutURL
	case "failed", "expired":
		o.State, o.Reason = "rejected", "the transaction has "+t.Status
	case "success":
		o.State, o.Amount, o.Charge = "done", fromMinor(t.Amount, t.Currency), fromMinor(t.Fee, t.Currency)
	case "reversed": // This may be the first result that payhub sees, so it has the amount and the charge too.
		o.State, o.Amount, o.Charge = "returned", fromMinor(t.Amount, t.Currency), fromMinor(t.Fee, t.Currency)
		o.ReturnID, o.ReturnedAmount = t.ReversalID, fromMinor(t.Reversed, t.Currency)
	default:
		return outcome{}, fmt.Errorf("the bank reports the unknown status %q", t.Status)
	}
	return o, nil
}
