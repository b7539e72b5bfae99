package reconcile

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// The sources and sides of breaks.
const (
	sourceBooks     = "books"
	sourceStatement = "statement"

	sideDebit  = "debit"
	sideCredit = "credit"
	sideFee    = "fee"
	sideHold   = "hold"
)

// staleAfter is the age at which the hold of a payment that is still not final is a break.
const staleAfter = 24 * time.Hour

// group is everything that is known under one payment key.
type group struct {
	key      string
	payments []payment
	postings []posting
	holds    []hold
	lines    []line
	breaks   []openBreak
	gaps     []gap
	suspense []suspenseBalance
}

// posting is a movement in the books.
type posting struct {
	ID, Reference, Account, Side string
	// Amount is positive, except for a fee that a customer paid.
	Amount   amount
	Reversal bool `json:",omitempty"`
	Today    bool `json:",omitempty"`
}

// hold is an open hold in the books.
type hold struct {
	Reference, Account string
	Amount             amount
	Placed             time.Time
}

// finding is a break with what the exception queue needs to know about it.
type finding struct {
	ops.Break
	// owner is the tenant whose flow ran the payment, if there is a payment.
	owner string
	// carried reports that only an open break or a stored statement has brought it up.
	carried bool
	// row, difference and subject tell it from other breaks of its kind under the same reference.
	row, difference, subject string
	// earlierDifference is what releases up to data format 6 had in place of difference.
	earlierDifference string
	// stray is its row, if that has no payment.
	stray *line
	// open are the rows of its payment that a set may take.
	open []line
}

// verdict is the result of comparing one group.
type verdict struct {
	// hasReportedCharges exempts the charges on the statements from the limits.
	hasReportedCharges bool

	findings                      []finding
	entries                       []entry
	rows                          []accountedRow
	inFlight, atCutoff, uncovered bool
	// changing is true if a payment is in flight because it has changed during the run.
	changing bool
	// lacksRow is true if the payment has no row at all, whether or not that is due.
	lacksRow bool
}

// rules compare a group. They are a pure function of it.
type rules struct {
	tenant string
	rails  []string // the ids of the tenant's
	date   string
	day    period
	// began is when the run began. What changed later may be ahead of the books that were read.
	began time.Time
	// statements are the stored ones, and last the run's own, which is current too.
	statements  []ops.StoredStatement
	current     *ops.StoredStatement
	bookings    bookings
	adjustments adjustments
	// accountRules choose the ledger accounts of charges and transfers.
	accountRules ops.AccountRules
	// limits bound each row that its type explains, and dayLimits their sum.
	limits, dayLimits typeLimits
	// suspense has the suspense accounts that are compared, by currency.
	suspense map[string]string
	// habits are those of the rails, by place. executed has the submissions of which a statement has a debit.
	habits   map[string]Habits
	executed map[string]bool
	// timedHolds has the instances of the payments whose flows wait for a timer, as their diagrams plan.
	timedHolds map[int64]bool
	// floats are the positions whose provider's balance is known.
	floats map[position]bool

	// systems are the account systems that are compared, by id.
	systems map[string]*accountSystem
}

func (r *rules) judge(g *group) (v verdict) {
	v.changing = slices.ContainsFunc(g.payments, func(p payment) bool { return p.Changed > r.began.UnixMilli() })
	v.inFlight = v.changing || slices.ContainsFunc(g.payments, func(p payment) bool { return !p.State.Final() && p.concerns(r.tenant) })
	if !v.changing {
		r.judgeHolds(g, &v)
	}
	if !v.inFlight {
		r.judgeBooks(g, &v)
	}
	r.judgeStatements(g, &v)
	judgeSuspense(g, &v)
	r.bookings.reopen(v.findings)
	return v
}

func (r *rules) judgeBooks(g *group, v *verdict) {
	r.judgePostings(g, v)
	ofTheDay := len(g.holds) > 0 ||
		slices.ContainsFunc(g.payments, func(p payment) bool { return p.Today || r.day.has(time.UnixMilli(p.Completed)) }) ||
		slices.ContainsFunc(g.postings, func(p posting) bool { return p.Today }) ||
		slices.ContainsFunc(g.lines, func(l line) bool { return l.Listed > 0 })
	for i := range v.findings {
		v.findings[i].carried = !ofTheDay
	}
}

func (p *payment) leg(side string) leg {
	if side == sideDebit {
		return p.Debit
	}
	return p.Credit
}

// rank orders the payments that claim the same side: the one that explains a posting best comes first.
func (p *payment) rank(side string) (rank int) {
	if p.leg(side).Required {
		rank += 2
	}
	if p.State == contract.Committed {
		rank++
	}
	return rank
}

// claim returns the payment that accounts for a side in the tenant's books, and how many committed payments require that side.
// foreign reports that the side belongs to another tenant, which happens when tenants share an account system.
func (r *rules) claim(g *group, side string) (owner *payment, committed int, foreign bool) {
	for i := range g.payments {
		p := &g.payments[i]
		l := p.leg(side)
		if l.Tenant != r.tenant {
			foreign = foreign || l.Tenant != "" && l.Required
			continue
		}
		if l.Required && p.State == contract.Committed {
			committed++
		}
		if owner == nil || p.rank(side) > owner.rank(side) {
			owner = p
		}
	}
	return owner, committed, foreign && owner == nil
}

// standing returns the postings of a side that no reversal cancels. A reversal that cancels nothing stands with a negative amount.
func standing(postings []posting, side string) (left []posting, reversed bool) {
	for _, p := range postings {
		if p.Side == side && !p.Reversal {
			left = append(left, p)
		}
	}
	for _, p := range postings {
		if p.Side != side || !p.Reversal {
			continue
		}
		reversed = true
		if i := slices.IndexFunc(left, func(o posting) bool { return o.Amount == p.Amount && o.Account == p.Account }); i >= 0 {
			left = slices.Delete(left, i, i+1)
		} else {
			p.Amount.Minor = -p.Amount.Minor
			left = append(left, p)
		}
	}
	return left, reversed
}

// moved says what a posting on a side means.
var moved = map[string]string{sideDebit: "the payer is debited", sideCredit: "the payee is credited"}

func (r *rules) judgeSide(g *group, side string, v *verdict) {
	p, committed, foreign := r.claim(g, side)
	posted, reversed := standing(g.postings, side)
	judged := slices.ContainsFunc(posted, func(p posting) bool { return p.Today || len(g.breaks) > 0 })
	if foreign || p == nil && !judged {
		return
	}
	v.countSide(side, p, posted, g.postings)
	report := func(kind ops.BreakKind, format string, args ...any) {
		f := newFinding(g, p, kind, sourceBooks, side, fmt.Sprintf(format, args...))
		f.cite(posted)
		f.Compensable = side == sideCredit && p != nil && p.State == contract.Aborted
		v.findings = append(v.findings, f)
	}
	switch {
	case p == nil:
		report(ops.BreakMissingInHub, "the books have a %s that no payment of the hub accounts for", side)
	case p.State == contract.Aborted:
		if len(posted) > 0 {
			report(ops.BreakDifferentState, "the payment is ABORTED, but %s", moved[side])
		}
	case len(posted) == 0 && reversed:
		report(ops.BreakDifferentState, "the payment is COMMITTED, but its %s is reversed", side)
	case len(posted) == 0:
		if p.leg(side).Required {
			report(ops.BreakMissingInBooks, "the payment is COMMITTED, but the books have no %s", side)
		}
	case committed > 1:
		report(ops.BreakDuplicate, "%d COMMITTED payments have this id", committed)
	case !addsUp(posted, g.postings, p.Amount) && repeats(posted):
		report(ops.BreakDuplicate, "%s more than once", moved[side])
	case !addsUp(posted, g.postings, p.Amount):
		report(ops.BreakDifferentAmount, "the %s is not the payment's amount", side)
	case p.leg(side).Account != "" && !slices.ContainsFunc(posted, func(o posting) bool { return o.Account == p.leg(side).Account }):
		report(ops.BreakDifferentAccount, "the %s is on another account than the payment names", side)
	}
}

// addsUp reports whether the postings of a side make up an amount. A flow may split it, and may credit a part of it as a fee or debit a fee on top of it.
func addsUp(posted, all []posting, want amount) bool {
	if want.Currency == "" {
		return !repeats(posted)
	}
	rest, err := want.money(), error(nil)
	for _, p := range posted {
		if rest, err = rest.Sub(p.Amount.money()); err != nil {
			return false
		}
	}
	if posted[0].Side == sideDebit {
		rest = rest.Neg()
	}
	if rest.Minor <= 0 {
		return rest.Minor == 0
	}
	for _, p := range all {
		if p.Side == sideFee && p.Amount.Minor > 0 && p.Amount.Currency == want.Currency && rest.Minor > 0 {
			rest.Minor -= p.Amount.Minor
		}
	}
	return rest.Minor == 0
}

// repeats reports whether two postings have the same amount.
func repeats(posted []posting) bool {
	for i, p := range posted {
		if slices.ContainsFunc(posted[:i], func(o posting) bool { return o.Amount == p.Amount }) {
			return true
		}
	}
	return false
}

// judgeFees accepts any fee of a committed payment, because only its flow knows the tariff.
func (r *rules) judgeFees(g *group, v *verdict) {
	var fees []posting
	for _, fee := range g.postings {
		if fee.Side != sideFee {
			continue
		}
		undone := func(o posting) bool { return o.Account == fee.Account && o.Amount.money().Neg() == fee.Amount.money() }
		if i := slices.IndexFunc(fees, undone); i >= 0 {
			fees = slices.Delete(fees, i, i+1)
		} else {
			fees = append(fees, fee)
		}
	}
	p := r.principal(g)
	if len(fees) == 0 || p == nil && len(g.payments) > 0 {
		return
	}
	for _, fee := range fees {
		if p == nil && fee.Today || p != nil && p.Today {
			v.entries = append(v.entries, entry{booksFees, fee.Amount})
		}
	}
	f := newFinding(g, p, ops.BreakDifferentState, sourceBooks, sideFee, "the payment is ABORTED, but a fee is posted")
	switch {
	case p == nil:
		f.Kind, f.Detail = ops.BreakMissingInHub, "the books have a fee that no payment of the hub accounts for"
	case p.State == contract.Committed:
		return
	}
	f.cite(fees)
	v.findings = append(v.findings, f)
}

// principal returns the tenant's own view of the payment: its own flow before another tenant's, and a committed one before an aborted one.
func (r *rules) principal(g *group) (best *payment) {
	for i := range g.payments {
		p := &g.payments[i]
		if !p.concerns(r.tenant) {
			continue
		}
		if best == nil || p.Owner == r.tenant && (best.Owner != r.tenant || p.State == contract.Committed) {
			best = p
		}
	}
	return best
}

func (r *rules) judgeHolds(g *group, v *verdict) {
	p, _, foreign := r.claim(g, sideDebit)
	if foreign {
		return
	}
	for _, h := range g.holds {
		var detail string
		switch {
		case p == nil:
			detail = "money is held for a payment that the hub does not have"
		case p.State.Final():
			detail = "the payment is " + string(p.State) + ", but the payer's money is still held"
		case r.began.Sub(h.Placed) >= staleAfter && !r.timedHolds[p.Instance]:
			detail = "the payment is still " + string(p.State) + ", and the payer's money has been held for more than a day"
		default:
			continue
		}
		f := newFinding(g, p, ops.BreakStaleHold, sourceBooks, sideHold, detail)
		f.found(h.Amount)
		f.Account, f.Evidence = h.Account, h.Reference+" since "+h.Placed.UTC().Format(time.RFC3339)
		v.findings = append(v.findings, f)
		return // one break for the payment
	}
}

func newFinding(g *group, p *payment, kind ops.BreakKind, source, side, detail string) finding {
	f := finding{Break: ops.Break{Kind: kind, Source: source, Side: side, TransactionID: g.key, Detail: detail}}
	if source == sourceBooks {
		f.Place = ops.PlaceBooks
	}
	if p != nil {
		f.owner, f.TransactionID, f.InstanceKey, f.State = p.Owner, p.ID, p.Instance, string(p.State)
		if p.Amount.Currency != "" {
			f.Amount, f.Currency = p.Amount.money().Decimal(), string(p.Amount.Currency)
		}
	}
	return f
}

// found records the sum of the amounts in the currency of the first.
func (f *finding) found(amounts ...amount) {
	var sum total
	for _, a := range amounts {
		if a.Currency == amounts[0].Currency {
			sum.add(a)
			f.FoundAmount, f.FoundCurrency = sum.of(a.Currency).Amount, string(a.Currency)
		}
	}
}

func (f *finding) cite(postings []posting) {
	var amounts []amount
	var names []string
	for _, p := range postings {
		f.Account, amounts, names = p.Account, append(amounts, p.Amount), append(names, p.Reference+" (posting "+p.ID+")")
	}
	f.found(amounts...)
	f.Evidence = listOf(names)
}

// listOf joins the first few names.
func listOf(names []string) string {
	const most = 10
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}
