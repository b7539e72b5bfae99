package reconcile

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
)

// accountLeg is a leg at an account system, of a payment whose legs the hub executes.
type accountLeg struct {
	ID, Tenant, Account, Side string
	// Amount is negative for a debit.
	Amount amount
	// Reference is that of the leg's latest operation that posts; empty if there is none. Atomic is true if that executes all legs.
	Reference string `json:",omitempty"`
	Atomic    bool   `json:",omitempty"`
	// Done reports that the books must have one posting for the leg.
	Done bool `json:",omitempty"`
	// Charge reports that the account system took it by itself, and may or may not list it under the payment's references.
	Charge bool `json:",omitempty"`
	// System is empty for the tenant's default account system.
	System string `json:",omitempty"`
}

// addLegs derives what the books and a rail's statement should have from the legs.
func (p *payment) addLegs(source *model.Payment) {
	p.Target = amount(model.Target(source.Terms))
	for _, line := range source.Statement() {
		charge := line.Role == model.RoleCharge
		if line.OnRail() && !charge {
			p.External, p.Transferred = true, parseAmount(line.Amount.Value, line.Amount.Currency)
		}
		if line.InJournal() && line.ID == model.PayerLeg { // The payment concerns the tenant, even if its books have no posting of it.
			p.Debit.Tenant = line.Tenant
		}
		if line.OnRail() || line.InJournal() || line.Account == "" && charge {
			continue
		}
		l := accountLeg{
			ID: line.ID, Tenant: line.Tenant, Account: line.Account, Side: sideCredit, Amount: parseAmount(line.Amount.Value, line.Amount.Currency),
			Done: line.State == model.LegDone, Charge: charge, System: line.System,
		}
		if line.Side == model.Debit {
			l.Side, l.Amount.Minor = sideDebit, -l.Amount.Minor
		}
		if line.Role == model.RoleFee || charge {
			l.Side = sideFee
		}
		for _, o := range source.Operations {
			postsTheLeg := o.Leg == l.ID && (o.Kind == model.Book || o.Kind == model.Post || o.ReversesPosting())
			if o.Kind == model.Transfer && !charge || postsTheLeg {
				l.Reference, l.Atomic = o.Reference, o.Kind == model.Transfer
			}
		}
		p.Legs = append(p.Legs, l)
		switch l.ID {
		case model.PayerLeg:
			p.Debit = leg{l.Tenant, l.Account, true}
		case model.PayeeLeg:
			p.Credit = leg{l.Tenant, l.Account, true}
		}
	}
}

// signed is the change of the account's balance.
func (p posting) signed() amount {
	a := p.Amount
	if p.Side != sideFee && (p.Side == sideDebit) != p.Reversal {
		a.Minor = -a.Minor
	}
	return a
}

// unreversed returns the postings without the pairs of a reversal and what it undoes.
func unreversed(postings []posting) []posting {
	left := slices.DeleteFunc(slices.Clone(postings), func(p posting) bool { return p.Reversal })
	for _, reversal := range postings {
		if !reversal.Reversal {
			continue
		}
		undone := func(p posting) bool {
			return !p.Reversal && p.Account == reversal.Account && p.signed().money() == reversal.signed().money().Neg()
		}
		if _, found := take(&left, undone); !found {
			left = append(left, reversal)
		}
	}
	return left
}

// take removes the first posting that matches.
func take(postings *[]posting, matches func(posting) bool) (posting, bool) {
	i := slices.IndexFunc(*postings, matches)
	if i < 0 {
		return posting{}, false
	}
	p := (*postings)[i]
	*postings = slices.Delete(*postings, i, i+1)
	return p, true
}

func (l accountLeg) matches(p posting) bool { return p.Account == l.Account && p.signed() == l.Amount }

// judgeLegs expects one posting for each leg of some payments that is done. It returns the postings that are left, and the payment
// that concerns the tenant, if one does.
func (r *rules) judgeLegs(g *group, payments []payment, v *verdict) (left []posting, own *payment) {
	left = unreversed(g.postings)
	for i := range payments {
		if p := &payments[i]; p.concerns(r.tenant) {
			own = p
			r.matchLegs(g, p, &left, v)
		}
	}
	// Tenants may share an account system. The other tenant's run judges the postings on its accounts.
	for _, p := range payments {
		for _, l := range p.Legs {
			if l.Tenant != r.tenant && (own == nil || !own.hasAccount(r.tenant, l.Account)) {
				left = slices.DeleteFunc(left, func(o posting) bool { return o.Account == l.Account })
			}
		}
	}
	return left, own
}

func (p *payment) hasAccount(tenant, account string) bool {
	return slices.ContainsFunc(p.Legs, func(l accountLeg) bool { return l.Tenant == tenant && l.Account == account })
}

// matchLegs takes the postings of the tenant's legs out of left. Exact matches come first, so that a break names the right leg.
func (r *rules) matchLegs(g *group, p *payment, left *[]posting, v *verdict) {
	var missing []accountLeg
	for _, l := range p.Legs {
		if l.Tenant != r.tenant || !l.Done || r.systems[l.System] == nil {
			continue
		}
		v.countLeg(p, l.Side, l.Amount, false)
		if _, found := take(left, l.matches); found {
			v.countLeg(p, l.Side, l.Amount, true)
		} else if !l.Charge {
			missing = append(missing, l)
		}
	}
	for _, l := range missing {
		kind, detail := ops.BreakDifferentAmount, "the posting of leg %s is not for the leg's amount"
		posted, found := take(left, func(o posting) bool { return o.Account == l.Account && !o.Reversal })
		if !found {
			kind, detail = ops.BreakDifferentAccount, "the posting of leg %s is on another account than the leg names"
			posted, found = take(left, func(o posting) bool { return o.signed() == l.Amount })
		}
		if !found {
			kind, detail = ops.BreakMissingInBooks, "the payment is COMMITTED, but the books have no posting for leg %s"
			if slices.ContainsFunc(g.postings, l.matches) {
				kind, detail = ops.BreakDifferentState, "the payment is COMMITTED, but the posting of leg %s is reversed"
			}
		}
		f := newFinding(g, p, kind, sourceBooks, l.Side, fmt.Sprintf(detail, l.ID))
		f.Amount, f.Currency, f.Account = l.Amount.abs().money().Decimal(), string(l.Amount.Currency), l.Account
		if found {
			v.countLeg(p, l.Side, posted.signed(), true)
			f.cite([]posting{posted})
		}
		v.add(f)
	}
}

// reportSurplus reports a posting that no leg accounts for. p is nil if no payment under its key concerns the tenant.
func (r *rules) reportSurplus(g *group, p *payment, surplus posting, v *verdict) {
	side := sideCredit
	if surplus.signed().Minor < 0 {
		side = sideDebit
	}
	cited := []posting{surplus}
	kind, detail := ops.BreakMissingInHub, "the books have a posting that no leg of the payment accounts for"
	if p != nil {
		i := slices.IndexFunc(p.Legs, func(l accountLeg) bool { return l.matches(surplus) })
		if i >= 0 {
			side = p.Legs[i].Side
			cited = slices.DeleteFunc(unreversed(g.postings), func(o posting) bool { return !p.Legs[i].matches(o) })
			kind, detail = ops.BreakDuplicate, "leg "+p.Legs[i].ID+" is posted more than once"
		}
		if p.State == contract.Aborted {
			kind, detail = ops.BreakDifferentState, "the payment is ABORTED, but the books have a "+side
		}
		v.countLeg(p, side, surplus.signed(), true)
	}
	f := newFinding(g, p, kind, sourceBooks, side, detail)
	f.cite(cited)
	v.add(f)
}

// add adds a finding. A payment has one break of a kind on each side, because these identify it in the exception queue.
func (v *verdict) add(f finding) {
	i := slices.IndexFunc(v.findings, func(o finding) bool { return o.Kind == f.Kind && o.Source == f.Source && o.Side == f.Side })
	if i < 0 {
		v.findings = append(v.findings, f)
		return
	}
	first := &v.findings[i]
	if !strings.Contains(first.Detail, f.Detail) {
		first.Detail += "; " + f.Detail
	}
	if !strings.Contains(first.Evidence, f.Evidence) {
		first.Evidence = strings.TrimPrefix(first.Evidence+", "+f.Evidence, ", ")
	}
}

// countLeg counts a signed amount of today's payment, in the hub's totals or in those of the books. Only the books have a total of fees.
func (v *verdict) countLeg(p *payment, side string, a amount, inBooks bool) {
	if !p.Today || side == sideFee && !inBooks {
		return
	}
	hub, books := hubCredits, booksCredits
	switch side {
	case sideDebit:
		hub, books, a.Minor = hubDebits, booksDebits, -a.Minor
	case sideFee:
		books = booksFees
	}
	if inBooks {
		hub = books
	}
	v.entries = append(v.entries, entry{hub, a})
}

func (a amount) abs() amount { return amount{max(a.Minor, -a.Minor), a.Currency} }

// queryLegs adds the postings that an account system reports under the references of a payment's legs, on the wanted accounts.
func (r *run) queryLegs(ctx context.Context, s *accountSystem, g *group, p *payment, wanted func(ams.Account) bool) error {
	for _, l := range p.Legs {
		local, _ := model.LocalAccount(s.id, l.Account)
		if l.Tenant != r.tenant || l.System != s.id || l.Reference == "" || !wanted(ams.Account(local)) {
			continue
		}
		queried := s.Status(ctx, ams.Reference(l.Reference))
		status, ok := queried.Value()
		if !ok {
			return fmt.Errorf("query %s at %s: %w", l.Reference, s.name(), queried.Err())
		}
		if status.State != ams.StateBooked && status.State != ams.StateReversed {
			continue
		}
		posted := posting{ID: l.Reference, Reference: l.Reference, Account: l.Account, Side: l.Side, Amount: l.Amount.abs()}
		if !l.Atomic { // the receipt of a transfer does not list its entries
			posted.Account = s.qualified(cmp.Or(string(status.Receipt.Account), local))
			posted.Amount = cmp.Or(amount(status.Receipt.Amount), posted.Amount)
		}
		if l.Side == sideFee {
			posted.Side = sideCredit
		}
		g.postings = append(g.postings, posted)
		if status.State == ams.StateReversed {
			posted.Reversal = true
			g.postings = append(g.postings, posted)
		}
	}
	return nil
}
