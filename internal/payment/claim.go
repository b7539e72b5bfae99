package payment

import (
	"cmp"
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// CodeDuplicate is the code of a payment whose money another payment has credited.
const CodeDuplicate contract.Code = "DUPLICATE"

// Evidence is what links the money of an incoming payment or a return to other payments, apart from its own receipt.
type Evidence struct {
	// Mentions are further references of the money, such as the words of a statement row. One of them may be an account number, so
	// their key is one that exports mask.
	Mentions []string `json:"mentionsWithAccountNumber,omitempty"`
	// MentionedBy is a payment of the same amount that mentions this one's receipt, or has it for another payee. It may have left the
	// engine, and its claim with it.
	MentionedBy string `json:"mentionedBy,omitempty"`
	// Row is true if an operator has credited the money from a statement row.
	Row bool `json:"row,omitempty"`
	// HoldIfLikeRow is true for a rail's report, which may have no reference in common with its row. Some earlier payments lack it.
	HoldIfLikeRow bool `json:"holdIfLikeRow,omitempty"`
	// BeforeRecords is true if no operations store keeps the payments of the time at which the money was paid.
	BeforeRecords bool `json:"beforeRecords,omitempty"`
	// RefundedTransfer is the scheme's id of the payout that the sender of an incoming transfer says it refunds.
	RefundedTransfer string `json:"refundedTransferId,omitempty"`
}

// Claim is the result of claiming the receipt of money that a rail has delivered. No credit is admitted before there is one.
type Claim struct {
	// Receipt is empty if an operator has decided the collection without one.
	Receipt string `json:"providerReference"`
	// Issuer is empty if the rail names none, so that nothing was claimed.
	Issuer string     `json:"issuer,omitempty"`
	State  ClaimState `json:"state"`
	// Typed is true if an operator has given the receipt, and the rail has not confirmed it.
	Typed bool `json:"typed,omitempty"`
	// Holder is the payment that came first, and Reason says what the two have in common. Both are empty if the claim was won.
	Holder string `json:"holder,omitempty"`
	Reason string `json:"reason,omitempty"`
	// DecidedBy is the operator who has settled a doubtful claim.
	DecidedBy string `json:"decidedBy,omitempty"`
}

// ClaimState records whether a payment may credit the money of a receipt.
type ClaimState string

// The states of a claim. Only an operator's decision changes one, from doubtful to won or lost.
const (
	ClaimWon      ClaimState = "won"
	ClaimDoubtful ClaimState = "doubtful"
	ClaimLost     ClaimState = "lost"
)

// Collection returns the operation by which a rail delivers the payer's money; nil if there is none.
func (p *Payment) Collection() *Operation {
	payer := p.Leg(PayerLeg)
	if payer == nil || !payer.OnRail() {
		return nil
	}
	return p.first(payer)
}

// Unclaimed returns the collection whose receipt must be claimed now; nil if there is none. A collection may learn a better receipt
// after it was credited, and then claims that one too.
func (p *Payment) Unclaimed() *Operation {
	if p.Restore != nil { // The audit comes first, because it may find that the money is credited.
		return nil
	}
	return WithoutClaim(p)
}

// WithoutClaim is [Payment.Unclaimed] for an audit that cannot find the credit.
func WithoutClaim(p *Payment) *Operation {
	if !p.Terms.Ruleset().Claims {
		return nil
	}
	o := p.Collection()
	if !o.done() || p.claimOf(o.ProviderReference) != nil {
		return nil
	}
	claimsWithoutReceipt := o.ByOperator && p.Terms.Ruleset().ClaimsDecisions
	if o.ProviderReference == "" && !claimsWithoutReceipt {
		return nil
	}
	return o
}

// CreditBegun reports whether it is too late for a claim to stop the payment.
func (p *Payment) CreditBegun() bool { return p.first(p.Leg(PayeeLeg)) != nil }

// DoubtfulClaim returns the claim that holds the payment for an operator; nil if there is none.
func (p *Payment) DoubtfulClaim() *Claim {
	if len(p.Claims) == 0 || p.CreditBegun() {
		return nil
	}
	o := p.Collection()
	if !o.done() {
		return nil
	}
	c := p.claimOf(o.ProviderReference)
	if c == nil || c.State != ClaimDoubtful {
		return nil
	}
	return c
}

func (p *Payment) awaitsClaim() bool { return p.Unclaimed() != nil || p.DoubtfulClaim() != nil }

func (p *Payment) claimOf(receipt string) *Claim {
	i := slices.IndexFunc(p.Claims, func(c Claim) bool { return c.Receipt == receipt })
	if i < 0 {
		return nil
	}
	return &p.Claims[i]
}

// noteClaims keeps the first result for each receipt. A recovery may add the operator's decision on a doubtful one.
func (p *Payment) noteClaims(claims []Claim) {
	for _, c := range claims {
		known := p.claimOf(c.Receipt)
		switch {
		case known == nil:
			p.Claims = append(p.Claims, c)
		case known.State == ClaimDoubtful && c.DecidedBy != "":
			*known = c
		}
	}
}

// decideClaim applies a decision to a doubtful claim, and reports whether there was one. No query precedes it, because the rail
// confirms the money in either case.
func (p *Payment) decideClaim(o *Operation, d Decision) bool {
	c := p.DoubtfulClaim()
	if c == nil || o != p.Collection() {
		return false
	}
	c.State, c.DecidedBy = ClaimLost, cmp.Or(d.By, "an operator")
	if d.Decision == contract.DecideDone {
		c.State = ClaimWon
	}
	o.Overdue, o.Reason = false, ""
	return true
}

// enforceClaims follows every entry, because a query or a recovery may confirm money again that another payment has.
func (p *Payment) enforceClaims(now int64) {
	if len(p.Claims) == 0 || p.CreditBegun() {
		return
	}
	o := p.Collection()
	if o == nil {
		return
	}
	if c := p.DoubtfulClaim(); c != nil {
		o.Overdue = true
		o.Reason = c.Reason + ". Decide rejected if it is the same money, and done if it is not"
		return
	}
	lost := slices.IndexFunc(p.Claims, func(c Claim) bool {
		// An operator may have mistyped a receipt, so the rail can still confirm the collection under another one.
		applies := !c.Typed || c.Receipt == o.ProviderReference
		return c.State == ClaimLost && applies
	})
	if lost < 0 {
		return
	}
	if o.done() {
		// The operation gives up the receipt, so that a statement row is compared with the holder alone.
		o.State, o.Since, o.Overdue = Rejected, now, false
		o.Outcome = Outcome{Code: CodeDuplicate, Reason: "the payment " + p.Claims[lost].Holder + " has credited this money"}
		p.Failure = p.rejectionOf(o)
	}
	o.Unverified = o.Unverified && p.Claims[lost].Typed
}

// HolderOf returns the id of the payment that had credited a payment's money first, or "". This one is then ABORTED as its duplicate,
// or has learned of it only after its own credit.
func HolderOf(p *Payment) string {
	for _, c := range p.Claims {
		if c.State == ClaimWon {
			continue
		}
		if o := p.Collection(); o != nil && o.Code == CodeDuplicate || p.CreditBegun() {
			return c.Holder
		}
	}
	return ""
}
