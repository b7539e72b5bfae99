package reconcile

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/phee/observer"
)

// A flow without legs chooses its own postings, so its translated legs do not say which ones the books must have. Such a payment is
// judged by its two sides. The functions of this file handle it, and pass any other payment on.

// flowResults is what only a payment without legs has.
type flowResults struct {
	LacksLegs bool `json:",omitempty"`
	// OwnKeys reports that a committed payment was not credited under the standard reference alone.
	OwnKeys bool `json:",omitempty"`
	// Fee is the account of a hook's fee.
	Fee leg `json:",omitzero"`
}

func (p payment) lacksLegs() bool { return p.LacksLegs }

// describe derives the postings and rows that a payment should have.
func (r *rules) describe(p *payment, t *ops.PaymentRecord) {
	if t.Payment.Inferred == nil {
		r.describeLegs(p, t)
		return
	}
	fee := feeLegOf(t.Payment)
	p.LacksLegs, p.Fee = true, leg{Tenant: fee.Tenant, Account: fee.Account}
	p.addResults(t)
	legs := p.sideLegs(t, releasedRail(r.rails))
	p.addMoves(r.tenant, legs, t.Details.Original != "")
	p.setTransitBySides(r.tenant, legs)
}

// remote reports whether a result came from elsewhere than an account system of this hub.
func remote(r contract.Result) bool {
	return r.Source == contract.SourceScheme || r.Source == contract.ChannelPeer || r.Source == observer.SourceConnector || r.Source == "mock"
}

// addResults derives the sides of a payment from the results that its flow records.
func (p *payment) addResults(t *ops.PaymentRecord) {
	results := map[contract.Operation]contract.Result{}
	for _, m := range t.Details.Movements {
		p.Key, _ = splitReference(m.Key)
		results[m.Operation] = m.Result
	}
	hold, book, credit := results[contract.OpHold], results[contract.OpBook], results[contract.OpCredit]
	payer, payee := t.Details.Payer.Account, t.Details.Payee.Account
	payerHere := t.Tenant != "" && !remote(hold) && !remote(book)
	if payerHere {
		p.Debit = leg{t.Tenant, payer, payer != "" || hold.Outcome == contract.Done || book.Outcome == contract.Done}
	}
	switch {
	case !payerHere:
		p.Credit = leg{cmp.Or(t.PayeeTenant, t.Tenant), payee, !remote(credit) || t.Tenant == ""}
	case t.Payment.Inferred.PaidByOwnTask:
		p.Credit = leg{t.PayeeTenant, payee, false}
	case !remote(credit):
		p.Credit = leg{t.PayeeTenant, payee, payee != "" || credit.Outcome == contract.Done && credit.Source == ""}
	}
	p.OwnKeys = p.State == contract.Committed && credit.Reference != contract.Key(p.Key, contract.OpCredit)
	p.External = !payerHere || !p.Credit.Required
}

// The rails of flows without legs, which do not record theirs. Only their M-PESA collections have a provider's reference.
const (
	releasedScheme = "scheme"
	releasedMPESA  = "mpesa"
	mojaloopRail   = "mojaloop"
)

// releasedRail is the rail of a tenant's flows without legs, apart from M-PESA's. On Mojaloop they share one position with the payments
// that have legs.
func releasedRail(configured []string) string {
	if slices.Contains(configured, mojaloopRail) {
		return mojaloopRail
	}
	return releasedScheme
}

// sideLegs describes the sides of a payment by legs.
func (p *payment) sideLegs(t *ops.PaymentRecord, rail string) []signedLeg {
	outside := model.Place{Tenant: p.Owner, Rail: rail}
	if len(t.Payment.ProviderReferences()) > 0 {
		outside.Rail = releasedMPESA
	}
	payer := signedLeg{Place: outside, role: model.RolePayer, amount: amount(p.Amount.money().Neg())}
	payee := signedLeg{Place: outside, role: model.RolePayee, amount: p.Amount}
	if p.Debit.Tenant != "" {
		payer.Place = model.Place{Tenant: p.Debit.Tenant}
	}
	if p.Credit.Required {
		payee.Place = model.Place{Tenant: cmp.Or(p.Credit.Tenant, p.Owner)}
	}
	fee := feeLegOf(t.Payment)
	if fee.Amount.Minor == 0 {
		return []signedLeg{payer, payee}
	}
	payer.amount.Minor -= fee.Amount.Minor
	at := model.Place{Tenant: cmp.Or(fee.Tenant, p.Owner)}
	return []signedLeg{payer, payee, {Place: at, role: model.RoleFee, amount: amount(fee.Amount)}}
}

// feeLegOf returns the translated leg of a hook's fee, or the zero value.
func feeLegOf(p *model.Payment) model.Leg {
	if i := slices.IndexFunc(p.Legs, func(l model.Leg) bool { return l.Role == model.RoleFee }); i >= 0 {
		return p.Legs[i]
	}
	return model.Leg{}
}

// checkRail rejects a declared rail that is neither one of the tenant's nor one of flows without legs.
func checkRail(rail string, configured []string) error {
	valid := slices.Concat(configured, []string{releasedMPESA, releasedRail(configured)})
	if rail == "" || slices.Contains(valid, rail) {
		return nil
	}
	slices.Sort(valid)
	return fmt.Errorf("the tenant has no rail %.64q: use one of %s", rail, strings.Join(slices.Compact(valid), ", "))
}

// judgePostings compares the postings of a group with its payments. Those without legs get what no leg accounts for.
func (r *rules) judgePostings(g *group, v *verdict) {
	rest := g
	if withLegs := slices.DeleteFunc(slices.Clone(g.payments), payment.lacksLegs); len(withLegs) > 0 {
		left, own := r.judgeLegs(g, withLegs, v)
		if len(withLegs) == len(g.payments) {
			for _, surplus := range left {
				r.reportSurplus(g, own, surplus, v)
			}
			return
		}
		others := slices.DeleteFunc(slices.Clone(g.payments), func(p payment) bool { return !p.LacksLegs })
		rest = &group{key: g.key, payments: others, postings: left, breaks: g.breaks}
	}
	r.judgeSide(rest, sideDebit, v)
	r.judgeSide(rest, sideCredit, v)
	r.judgeFees(rest, v)
}

// feeCredit ends the reference under which the fee of a hook is credited.
const feeCredit ams.Operation = "fee:credit"

// queryPostings adds the postings that an account system reports under the references of a group's payments, on the wanted accounts.
func (r *run) queryPostings(ctx context.Context, s *accountSystem, g *group, wanted func(ams.Account) bool) error {
	for i := range g.payments {
		if err := r.queryLegs(ctx, s, g, &g.payments[i], wanted); err != nil {
			return err
		}
	}
	if !slices.ContainsFunc(g.payments, payment.lacksLegs) || s.id != "" { // A flow without legs reaches only the default system.
		return nil
	}
	operations := []ams.Operation{ams.OperationBook, "late-book", ams.OperationCredit}
	for i := range g.payments {
		p := &g.payments[i]
		unread := s.unlisted || s.byAccount && p.Credit.Account == ""
		if unread && p.OwnKeys && p.Credit.Tenant == r.tenant { // these credits cannot be queried
			operations, p.Credit.Required = operations[:2], false
		}
	}
	for _, operation := range append(operations, feeCredit) {
		hasFee := func(p posting) bool { return p.Side == sideDebit && p.Amount.Minor > g.payments[0].Amount.Minor }
		if operation == feeCredit && !slices.ContainsFunc(g.postings, hasFee) {
			continue
		}
		reference := ams.ReferenceOf(g.key, operation)
		queried := s.Status(ctx, reference)
		status, ok := queried.Value()
		if !ok {
			return fmt.Errorf("query %s at the account system: %w", reference, queried.Err())
		}
		wasPosted := status.State == ams.StateBooked || status.State == ams.StateReversed
		if receipt := status.Receipt; wasPosted && receipt.Account != "" && wanted(receipt.Account) {
			id := string(reference)
			p := posting{ID: id, Reference: id, Account: string(receipt.Account), Side: sideDebit, Amount: amount(receipt.Amount)}
			if operation == ams.OperationCredit {
				p.Side = sideCredit
			}
			if operation == feeCredit {
				p.Side = sideFee
			}
			g.postings = append(g.postings, p)
			if p.Reversal = status.State == ams.StateReversed; p.Reversal {
				g.postings = append(g.postings, p)
			}
		}
	}
	return nil
}

// isCompensable reports whether a late booking can settle a payment that a statement shows as paid.
func (p *payment) isCompensable() bool { return p.LacksLegs && p.State == contract.Aborted }

// rowAmount is what a row in a currency must have. Without legs, the scheme's amount is only an alternative to the payment's own.
func (p *payment) rowAmount(currency money.Currency) amount {
	if p.Transferred.Currency == currency || p.External && !p.LacksLegs {
		return p.Transferred
	}
	return p.Amount
}

// loadTransferred sets what a flow without legs has sent to the scheme, if that is not the payment's own amount. Only its history has that.
func (p *payment) loadTransferred(ctx context.Context, payments Payments) error {
	if !p.LacksLegs || !p.External {
		return nil
	}
	events, err := payments.History(ctx, p.Instance)
	for _, e := range events {
		var v struct {
			Target         contract.Amount `json:"target"`         // of an exchange
			TransferAmount contract.Amount `json:"transferAmount"` // of a quote
		}
		hasAmount := e.Name == "exchange" || e.Name == contract.VarQuote
		setAtRoot := e.Kind == ops.Set && e.ScopeKey == p.Instance
		if !setAtRoot || !hasAmount || json.Unmarshal(e.Value, &v) != nil {
			continue
		}
		if sent := cmp.Or(v.Target, v.TransferAmount); sent.Value != "" {
			p.Transferred = parseAmount(sent.Value, sent.Currency)
		}
	}
	return err
}
