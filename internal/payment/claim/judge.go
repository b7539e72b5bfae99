package claim

import (
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// verdict is what one earlier payment means for a claim. The zero value is no objection.
type verdict struct {
	state          payment.ClaimState
	holder, reason string
}

func objection(state payment.ClaimState, holder *payment.Payment, format string, args ...any) verdict {
	id := holder.Terms.TransactionID
	return verdict{state: state, holder: id, reason: "the payment " + id + " " + fmt.Sprintf(format, args...)}
}

var severity = map[payment.ClaimState]int{payment.ClaimDoubtful: 1, payment.ClaimLost: 2}

func worse(c payment.Claim, v verdict) payment.Claim {
	if severity[v.state] > severity[c.State] {
		c.State, c.Holder, c.Reason = v.state, v.holder, v.reason
	}
	return c
}

// judge compares a claimant with an earlier payment that has one of its references. Only the same receipt, amount and payee, from the
// rail itself on both sides, prove the same money. Anything weaker holds the claimant for an operator.
func judge(claimant, holder *payment.Payment, reference string) verdict {
	if !hasMoney(holder) {
		return verdict{}
	}
	if first := holder.Terms.Evidence.MentionedBy; first != "" && first == claimant.Terms.TransactionID { // The holder is the one in doubt.
		return verdict{}
	}
	if isProvedCollection(claimant) && isCollection(holder) { // The rail has confirmed it as an operation of its own.
		return verdict{}
	}
	if mentions(claimant, reference) || mentions(holder, reference) {
		return judgeMention(claimant, holder, reference)
	}
	switch {
	case amountOf(claimant) != amountOf(holder):
		return objection(payment.ClaimDoubtful, holder, "has the same receipt, with %s", amountOf(holder))
	case HaveOtherPayees(claimant, holder):
		return objection(payment.ClaimDoubtful, holder, "has the same receipt and amount, for another payee")
	case !isProved(claimant), !isProved(holder):
		return objection(payment.ClaimDoubtful, holder, "has the same receipt, and an operator has decided one of the two")
	}
	return objection(payment.ClaimLost, holder, "has the same receipt and amount")
}

// HaveOtherPayees reports whether two reports of a rail name payees that are not known to be the same.
func HaveOtherPayees(a, b *payment.Payment) bool {
	ofA, ofB := reportedPayee(a), reportedPayee(b)
	return ofA != nil && ofB != nil && !slices.ContainsFunc(ofA, func(name contract.Party) bool { return slices.Contains(ofB, name) })
}

// reportedPayee returns the payee of a report, and its account once that is known. It is nil if the rail has named none: the account
// is blank, or an operator or a caller has chosen it.
func reportedPayee(p *payment.Payment) []contract.Party {
	t := p.Terms
	if isCollection(p) || t.ReturnOf != "" || t.Evidence.Row || strings.Trim(t.Payee.ID, `" `) == "" {
		return nil
	}
	if l := p.Leg(payment.PayeeLeg); l != nil && l.Role == payment.RolePayee && l.Account != "" {
		return []contract.Party{t.Payee, {Type: "ACCOUNT_ID", ID: l.Account}}
	}
	return []contract.Party{t.Payee}
}

// judgeMention covers a reference that may be no receipt, such as a loan's number that comes again each month. Its reason does not
// quote the reference, which may be personal data.
func judgeMention(claimant, holder *payment.Payment, reference string) verdict {
	if amountOf(claimant) != amountOf(holder) {
		return verdict{}
	}
	// Two rows are two movements, and so are two returns: the statement and the original's journal tell them apart.
	bothMention := mentions(claimant, reference) && mentions(holder, reference)
	if bothMention && claimant.Terms.Evidence.Row == holder.Terms.Evidence.Row {
		return verdict{}
	}
	return objection(payment.ClaimDoubtful, holder, sharesReference)
}

const sharesReference = "has the same amount and shares a reference"

// hasMoney reports whether a payment has credited the money of its receipt, or may still do so.
func hasMoney(p *payment.Payment) bool {
	o := p.Collection()
	if o != nil && o.Code == payment.CodeDuplicate {
		return false
	}
	return !payment.IsVoid(p)
}

// mentions reports whether a reference of a payment is not known to be its receipt.
func mentions(p *payment.Payment, reference string) bool {
	if o := p.Collection(); o != nil && o.ProviderReference == reference {
		return false
	}
	return !slices.ContainsFunc(p.Claims, func(c payment.Claim) bool { return c.Receipt == reference })
}

func amountOf(p *payment.Payment) money.Amount { return p.Leg(payment.PayerLeg).Amount }

func isCollection(p *payment.Payment) bool { return p.Terms.Received == "" }

// isProved reports whether a payment has its receipt from the rail, and not from an operator's decision.
func isProved(p *payment.Payment) bool {
	o := p.Collection()
	return o != nil && o.State == payment.Done && !o.ByOperator
}

func isProvedCollection(p *payment.Payment) bool { return isCollection(p) && isProved(p) }
