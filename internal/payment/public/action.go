package public

import (
	"cmp"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// ActionType says what a payment needs from its caller.
type ActionType string

// The types of actions.
const (
	ActionConfirm  ActionType = "confirm"  // confirm or cancel the payment
	ActionRedirect ActionType = "redirect" // send the payer to a page
	ActionOTP      ActionType = "otp"      // confirm with the payer's one-time password
)

// NextAction is what a payment waits for.
type NextAction struct {
	Type ActionType `json:"type"`
	// ID and Name are set for a question of the flow. A response has the id, and the flow's author has chosen the name.
	ID    string `json:"id,omitempty"`
	Name  string `json:"name,omitempty"`
	Quote *Quote `json:"quote,omitempty"`
	URL   string `json:"url,omitempty"`
	// RetriesLeft counts the passwords that the payer may still enter, if that is known.
	RetriesLeft int `json:"retriesLeft,omitempty"`
	// Message is the provider's text for the payer.
	Message   string    `json:"message,omitempty"`
	ExpiresAt time.Time `json:"expiresAt,omitzero"`
}

// Quote is what a payer agrees to.
type Quote struct {
	// Version changes with the legs. A confirmation that names it counts for no other quote.
	Version int `json:"version"`
	// PayeeName is the name that the lookup has found, and never the caller's own text.
	PayeeName string `json:"payeeName,omitempty"`
	// Total is what the payer pays, and PayeeAmount what the payee gets, both with fees.
	Total       contract.Amount `json:"total"`
	PayeeAmount contract.Amount `json:"payeeAmount"`
}

func nextAction(p *payment.Payment) *NextAction {
	if payment.AwaitsConfirmation(p) {
		return &NextAction{Type: ActionConfirm, Quote: QuoteOf(p), ExpiresAt: timeOf(payment.ConfirmBy(p))}
	}
	if prompt := payment.PromptOf(p); prompt != nil {
		return &NextAction{Type: ActionOTP, RetriesLeft: prompt.RetriesLeft, Quote: &Quote{Total: prompt.Amount, PayeeAmount: p.Terms.Amount}}
	}
	if a := payment.NextAction(p); a.Type != "" {
		return &NextAction{Type: ActionType(a.Type), URL: a.URL, Message: a.Message}
	}
	return nil
}

// nextQuestion returns the oldest open question to the viewer's side; nil if there is none.
func (v Viewer) nextQuestion(p *payment.Payment) *NextAction {
	for _, q := range payment.OpenQuestions(p) {
		if v.MayRespond(p, q) {
			return &NextAction{Type: ActionType(q.Type), ID: q.ID(), Name: q.Name}
		}
	}
	return nil
}

// MayRespond reports whether a question is the viewer's. On the side that has ordered the payment, keys that share an account see
// only their own orders. No key has ordered the payment of an agreement, so each of its holder's keys may respond.
func (v Viewer) MayRespond(p *payment.Payment, q payment.Question) bool {
	isOnSide := v.Pays(p)
	if q.Side == payment.RolePayee {
		isOnSide = v.Receives(p)
	}
	sight := v.SightOf(p)
	return isOnSide && sight.Visible && (sight.Order || p.Terms.IsHoldersOrder() || q.Side != orderingSide(p))
}

// QuoteOf returns the quote of a payment whose legs were looked up.
func QuoteOf(p *payment.Payment) *Quote {
	payer, payee := p.Leg(payment.PayerLeg), p.Leg(payment.PayeeLeg)
	total, received := payer.Amount, cmp.Or(payment.Target(p.Terms), payee.Amount)
	if payer.Quoted.Currency == total.Currency {
		total.Minor += payer.Quoted.Minor
	}
	received.Minor -= max(payee.Markup.Minor, 0) // the payee's institution keeps the fee that it has added
	if payee.Quoted.Currency == received.Currency {
		received.Minor -= payee.Quoted.Minor
	}
	return &Quote{Version: p.Draft.Version, PayeeName: payee.Name, Total: payment.Wire(total), PayeeAmount: payment.Wire(received)}
}
