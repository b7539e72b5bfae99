package ops

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

// TransferSummary is what a list leads with. It has the same form for every flow.
type TransferSummary struct {
	Kind      string `json:"kind"`
	PayerName string `json:"payerName,omitempty"`
	PayeeName string `json:"payeeName,omitempty"`
	// PayeeHolder is the name that the rail has for the payee of a payout, if the caller has given another one.
	PayeeHolder string `json:"holder,omitempty"`
	// Receipt is the rail's reference for the payment.
	Receipt string `json:"receipt,omitempty"`
	// ReasonCode is the code of a rejection, or the cause of a doubt.
	ReasonCode string `json:"reasonCode,omitempty"`
	// Failure has the fields of a rejection.
	Failure Failure `json:"failure,omitzero"`
	// DuplicateOf is the payment that has the same receipt, or may have the same money.
	DuplicateOf string `json:"duplicateOf,omitempty"`
	// Undone is set if money has gone back. The store's queries know only the returns; the operations API adds the refunds.
	Undone Undone `json:"undone,omitempty"`
}

// Failure says whose account has rejected a payment, and what was needed of it.
type Failure struct {
	// Side is payer or payee. It is empty if the cause is at neither's account.
	Side string `json:"side,omitempty"`
	// Debit is what the payer's account had to cover, and Fee the part of that which is fees.
	Debit contract.Amount `json:"debit,omitzero"`
	Fee   contract.Amount `json:"fee,omitzero"`
	// Period names the payer's limit that the payment would have exceeded.
	Period string `json:"period,omitempty"`
}

// sides has the side of each party of a [public.Failure].
var sides = map[string]string{"from": "payer", "to": "payee"}

// failureOf returns the whole failure of a payment with legs.
func failureOf(p *payment.Payment) (f Failure) {
	status := p.Status()
	if status.State != contract.Aborted {
		return f
	}
	f.Side = sides[public.Sight{Payer: true, Order: true}.Failure(status).Party]
	if rejection := cmp.Or(p.Failure, p.Draft.Rejection); rejection != nil {
		f.Period = rejection.Period
	}
	if payer := p.Leg(payment.PayerLeg); payer != nil && status.Code == contract.CodeInsufficientFunds && f.Side == "payer" {
		f.Debit = payment.Wire(payer.Amount)
		if fees := payment.PayersFees(p); fees.IsPositive() {
			f.Fee = payment.Wire(fees)
		}
	}
	return f
}

// Undone describes how the money of a COMMITTED payment has gone back.
type Undone string

// The values of Undone. A payment with both a return and a refund counts as returned.
const (
	Returned       Undone = "RETURNED"
	PartlyReturned Undone = "PARTLY_RETURNED"
	Refunded       Undone = "REFUNDED"
	PartlyRefunded Undone = "PARTLY_REFUNDED"
)

// ReasonOf fills the column reason of a file or a table. For a COMMITTED payment, it shows a return or a refund.
func ReasonOf(t *Transfer) string {
	if t.State != string(contract.Committed) || t.Details.Summary == nil {
		return t.Reason
	}
	return cmp.Or(string(t.Details.Summary.Undone), t.Reason)
}

// The causes of a doubt. The console has a text for each.
const (
	doubtUnknown      = "OUTCOME_UNKNOWN"
	doubtUnreadable   = "JOURNAL_UNREADABLE"
	doubtDuplicate    = "POSSIBLE_DUPLICATE"
	doubtContradicted = "DECISION_CONTRADICTED"
	doubtRetrying     = "POSTING_REJECTED"
	doubtBlocked      = "BLOCKED"
	doubtFlowStopped  = "FLOW_STOPPED"
)

// summaryOf returns the whole summary of a payment. [Transfer.narrow] removes what a viewer may not know.
func summaryOf(t *Transfer) *TransferSummary {
	p, s := t.Payment, &TransferSummary{ReasonCode: t.Details.Code}
	if t.State == string(contract.InDoubt) {
		s.ReasonCode = doubtOf(p)
	}
	stated := payment.Describe(p)
	s.Kind, s.PayerName, s.PayeeName = string(p.Terms.KindOrDefault()), stated.Payer.Name, stated.Payee.Name
	if payee := p.Leg(payment.PayeeLeg); payee != nil && payee.OnRail() && payee.Name != s.PayeeName {
		s.PayeeHolder = payee.Name
	}
	s.Failure = failureOf(p)
	s.Receipt = cmp.Or(receiptOf(t.Details.Legs), p.Terms.Received)
	for _, c := range p.Claims {
		if c.State != payment.ClaimWon {
			s.DuplicateOf = c.Holder
		}
	}
	s.noteReturned(p)
	return s
}

func (s *TransferSummary) noteReturned(p *payment.Payment) {
	returned := payment.Returned(p)
	if payment.WasReinstated(p) {
		s.Undone = ""
	}
	if !returned.IsPositive() {
		return
	}
	s.Undone = PartlyReturned
	if o := payment.Returnable(p); o != nil && returned.Minor >= p.Leg(o.Leg).Amount.Minor && !payment.HasSurplusPayout(p) {
		s.Undone = Returned
	}
}

func receiptOf(legs []payment.Line) string {
	for _, l := range legs {
		if l.OnRail() && l.ProviderReference != "" {
			return l.ProviderReference
		}
	}
	return ""
}

// doubtOf returns the cause for which a payment is IN_DOUBT.
func doubtOf(p *payment.Payment) string {
	switch {
	case p.Unreadable != "" || len(p.Legs) == 0:
		return doubtUnreadable
	case p.DoubtfulClaim() != nil:
		return doubtDuplicate
	case p.Contradiction() != nil:
		return doubtContradicted
	case p.Undecided() != nil:
		return doubtUnknown
	case p.Status().Step != "": // Only an operation gives a doubt its step.
		return doubtRetrying
	case p.Blocked != "":
		return doubtBlocked
	}
	return doubtFlowStopped
}

// WithRefunds returns those of some payments for which a refund was requested.
func (s *Store) WithRefunds(ctx context.Context, ids []string) (map[string]bool, error) {
	found := map[string]bool{}
	if len(ids) == 0 {
		return found, nil
	}
	// The concatenation keeps the planner from reading all requests by their kind.
	query := "SELECT facts FROM payments WHERE kind || '' = '" + kindRequest + "' AND instance_key" + s.amongResults(s.keysWithNames())
	err := s.each(ctx, query, []any{nameList(ids)}, func(r row) error {
		var known string
		err := r.Scan(&known)
		found[readFacts([]byte(known)).Original] = true
		return err
	})
	return found, err
}
