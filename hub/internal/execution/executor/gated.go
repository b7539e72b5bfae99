package executor

import (
	"context"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// gated is a place behind its gate. Every call of the executor passes here. One that must wait reaches no adapter: it is noted in the
// delivery's delays, and gives a result without an outcome.
type gated struct {
	// adapter is nil if this node lacks the place, as during a rolling restart that adds it.
	adapter  place
	at       payment.Place
	gate     *gate.Gate
	delivery *delivery
}

// The lanes of reads. Each kind of operation has a lane too.
const (
	laneLookup  = "lookup"
	laneRecheck = "recheck"
	laneQuery   = "query"
)

// tooLate is the result of a delivery that has stalled. The place is not at fault.
var tooLate = rail.Result{State: rail.NotSent, Busy: true, Reason: "the deadline passed before the request was sent"}

// accountBusy is the result of a write that did not get the lock of its account in time.
var accountBusy = rail.Result{State: rail.NotSent, Busy: true, Reason: amscall.ErrAccountBusy.Error()}

// accountLocked is the result of a write that waits for its own account. The place is healthy.
var accountLocked = rail.Result{State: rail.NotSent, Reason: amscall.ErrAccountLocked.Error()}

func (g gated) read(lane, ticket string) gate.Call {
	p := g.delivery.payment
	return gate.Call{
		Payment: p.Terms.TransactionID, Ticket: ticket, Lane: lane, Effect: gate.Read, OnRail: g.at.OnRail(),
		Accepted: time.UnixMilli(p.History.AcceptedAt), Yields: payment.IsUnattended(p),
	}
}

func (g gated) sending(o *payment.Operation) gate.Call {
	d := g.delivery
	call := g.read(string(o.Kind), o.Reference)
	call.Kind, call.Amount = shortageTerms(d.payment, o)
	first := o.FirstSentBy(d.Step)
	call.Effect = gate.Repeat
	if d.payment.MayVoid(o) && (first || o.Waiting()) {
		call.Effect = gate.Begin
	}
	call.Invited = first && o.ParkedAt != 0
	call.Payout = o.Kind == payment.Payout
	call.NoLinger = first && g.at.OnRail()
	call.Unrepeatable = g.creditOnly()
	if g.writesSerially() {
		return call.OnAccounts(accountsOf(d.payment, o)...)
	}
	return call
}

// accountsOf lists the accounts that an operation writes to. For a transfer, the payer's comes first.
func accountsOf(p *payment.Payment, o *payment.Operation) (accounts []string) {
	if o.Kind != payment.Transfer {
		return []string{o.Account}
	}
	for _, l := range p.Legs {
		accounts = append(accounts, l.Account)
	}
	return accounts
}

func (g gated) writesSerially() bool { return g.delivery.abilitiesAt(g.at).SerialWrites }

// shortageTerms returns the kind and the amount by which a shortage covers an operation.
func shortageTerms(p *payment.Payment, o *payment.Operation) (kind string, amount money.Amount) {
	l := p.Leg(o.Leg)
	switch {
	case l == nil:
		return string(o.Kind), money.Amount{}
	case l.Returns != payment.Receipt{}:
		return "refund", l.Amount
	}
	return string(o.Kind), l.Amount
}

// enter takes a slot for a call, or notes and returns why the call must wait.
func (g gated) enter(ctx context.Context, call gate.Call) (slot *gate.Slot, wait *gate.Wait) {
	readsRail := call.Effect == gate.Read && g.at.OnRail() // A payout that is on its way still gets its outcome.
	if stopped := g.delivery.stopped(); stopped != nil && !readsRail {
		wait = stopped
	} else if g.adapter == nil {
		wait = &gate.Wait{Reason: g.missing()}
	} else if slot, wait = g.gate.Enter(ctx, call); wait == nil {
		wait = g.checkIdentity(ctx, slot)
	}
	if wait != nil {
		g.delivery.delays.add(g.at, call, *wait)
		return nil, wait
	}
	return slot, nil
}

// enterToSend is [gated.enter] for an operation. One in the day's journal calls no place, so its slot is nil.
func (g gated) enterToSend(ctx context.Context, o *payment.Operation) (*gate.Slot, *gate.Wait) {
	if g.at.InJournal() {
		return nil, nil
	}
	return g.enter(ctx, g.sending(o))
}

func (g gated) missing() string {
	if g.at.OnRail() {
		return fmt.Sprintf("tenant %s has no rail %q", g.at.Tenant, g.at.Rail)
	}
	if g.at.System != "" {
		return fmt.Sprintf("tenant %s has no account system %q", g.at.Tenant, g.at.System)
	}
	return "no account system is configured for this tenant"
}

func withheld(state rail.State, wait *gate.Wait) rail.Result {
	return rail.Result{State: state, Reason: wait.Reason, Busy: wait.Queued}
}

// ResponseOf returns what a result shows about the health of its place. undeclared is returned for an unknown outcome without a scope.
func ResponseOf(r rail.Result, undeclared gate.Response) gate.Response {
	switch {
	case r.Scope == rail.ScopePlace:
		return gate.Unavailable
	case r.Scope != "", r.State != rail.Unknown && r.State != rail.NotSent, r == nonWorkingDay, r == accountLocked:
		return gate.Responded
	case r.Halted, r == tooLate:
		return gate.NoEvidence
	case r == accountBusy:
		return gate.Contended
	case r.Busy:
		return gate.Throttled
	case r.State == rail.NotSent:
		return gate.Unavailable
	}
	return undeclared
}

func lookupTicket(p *payment.Payment, leg string) string { return p.Terms.TransactionID + " " + leg }

func (g gated) lookUp(ctx context.Context, l *payment.Leg) lookedUp {
	principal := l.ID == payment.PayerLeg || l.ID == payment.PayeeLeg
	if g.adapter == nil && !principal { // a flow has named it, so no node need have it
		return lookedUp{Result: rail.Result{State: rail.Rejected, Code: contract.CodeUnknownTenant, Reason: g.missing()}}
	}
	return g.find(ctx, g.read(laneLookup, lookupTicket(g.delivery.payment, l.ID)), place.lookUp, l)
}

func (g gated) find(ctx context.Context, call gate.Call, by func(place, context.Context, *payment.Leg) lookedUp, l *payment.Leg) lookedUp {
	call.AccountLookup = !g.at.OnRail()
	slot, wait := g.enter(ctx, call)
	if wait != nil {
		return lookedUp{Result: withheld(rail.NotSent, wait)}
	}
	found := by(g.adapter, ctx, l)
	response := ResponseOf(found.Result, gate.Failed)
	if g.at.OnRail() && found.State == rail.Done && found.Name+found.Institution == "" { // a rail without a lookup makes no request
		response = gate.NoEvidence
	}
	if response == gate.Failed || response == gate.Unavailable {
		g.delivery.delays.addUnanswered(g.at, call)
	}
	slot.Leave(response, found.Reason)
	return found
}

func (g gated) send(ctx context.Context, o *payment.Operation, deadline time.Time) rail.Result {
	d := g.delivery
	if g.at.InJournal() {
		return rail.Result{State: rail.Done}
	}
	if o.Kind == payment.Reverse && g.at.OnRail() {
		return surplusOutcome(d.payment)
	}
	if o.Kind != payment.Post && g.creditOnly() {
		return creditOnlyOutcome(o)
	}
	slot, wait := g.enter(ctx, g.sending(o))
	if wait != nil {
		return withheld(rail.NotSent, wait)
	}
	answer := tooLate
	if d.now().Sub(d.began) < max(d.payment.Terms.Timeout(), payment.DefaultTimeout) {
		answer = executed(g.adapter.send(ctx, o, deadline))
	}
	slot.Leave(ResponseOf(answer, gate.Failed), answer.Reason)
	return answer
}

func (g gated) query(ctx context.Context, o *payment.Operation) rail.Result {
	if g.at.InJournal() {
		return journalOutcome(o)
	}
	if o.Kind == payment.Reverse && g.at.OnRail() {
		return surplusOutcome(g.delivery.payment)
	}
	if g.creditOnly() {
		return creditOnlyOutcome(o)
	}
	if answer, proved := noticed(o); proved && !isConfirmed(o) {
		return g.checkNotice(ctx, o, answer)
	}
	if payment.IsMember(o) {
		return memberOutcome(o)
	}
	return g.queryPlace(ctx, o)
}

// checkNotice returns what a callback has proved, unless a later one has announced the late success of a rejected operation. Some rails
// cannot be queried for an outcome, so the rejection stands if queries give none for a while.
func (g gated) checkNotice(ctx context.Context, o *payment.Operation, proved rail.Result) rail.Result {
	if !o.CalledBackAgain || proved.State != rail.Rejected || payment.IsMember(o) {
		return proved
	}
	answer := g.queryPlace(ctx, o)
	hasFailed := answer.State == rail.Unknown || answer.State == rail.NotSent
	if answer.State == rail.Done || hasFailed && payment.Age(o.Since, g.delivery.Now) < maxQueryLag {
		return answer
	}
	return proved
}

func (g gated) queryPlace(ctx context.Context, o *payment.Operation) rail.Result {
	call := g.read(laneQuery, o.Reference)
	call.Kind = "query of " + string(o.Kind)
	call.Invited = o.Decision != nil // a decision counts only after a real query
	slot, wait := g.enter(ctx, call)
	if wait != nil {
		return withheld(rail.Unknown, wait)
	}
	answer := executed(g.adapter.query(ctx, o))
	// Many providers cannot give the outcome of some operations, so that alone is no failure.
	slot.Leave(ResponseOf(answer, gate.NoEvidence), answer.Reason)
	return g.distrustAbsence(ctx, o, answer)
}

func (g gated) traits(ctx context.Context) rail.Capabilities {
	if g.adapter == nil {
		return rail.Capabilities{PollEvery: defaultPollEvery, MaxPending: defaultMaxPending}
	}
	traits := g.adapter.traits(ctx)
	if !goesInBulk(g.delivery.payment, g.at.Rail, traits) {
		traits.Submissions = nil
	}
	return traits
}

// Pausable is a rail that can be paused. Its Send then returns NotSent with Halted.
type Pausable interface {
	Paused(ctx context.Context) bool
}

func (g gated) payoutsPaused(ctx context.Context) bool {
	if g.adapter == nil || !g.at.OnRail() {
		return false
	}
	r, _ := g.delivery.Rails(g.at)
	pausable, ok := r.(Pausable)
	return ok && pausable.Paused(ctx)
}

// noteShortage lets a rail's gate hold back what would be rejected for the same cause as an operation, until such a one is executed.
func noteShortage(d *delivery, r payment.Result) {
	o := d.payment.Operation(r.Reference)
	at := d.payment.PlaceOf(o)
	if !at.OnRail() || !o.Unresolved() || r.ByOperator {
		return
	}
	kind, amount := shortageTerms(d.payment, o)
	g, sent := d.gateOf(at), time.UnixMilli(o.SentAt)
	switch {
	case r.Finding == payment.FoundDone:
		g.Executed(kind, amount, sent)
	case rail.Scope(r.Scope) == rail.ScopeAmount && g.Covers(amount):
		// The cause may be this payee, whose further attempts say nothing new about the rail.
		if earlier, _ := payment.Shortage(d.payment, o); earlier == nil {
			g.Suspect(kind, amount, sent, r.Reason)
		}
	case rail.Scope(r.Scope) == rail.ScopeAmount:
		g.HoldBack(kind, amount, sent, r.Reason)
	case rail.Scope(r.Scope) == rail.ScopeKind:
		g.HoldBack(kind, money.Amount{}, sent, r.Reason)
	}
}

// blameFloat takes a balance that is too low as the cause of a rejection that names none. A rail gives up after a few of those, and
// a low float may last for hours.
func blameFloat(d *delivery, r *payment.Result) {
	halted := r.Finding == payment.FoundRejected && r.Halted
	if !halted || rail.Scope(r.Scope) != rail.ScopeOperation {
		return
	}
	o := d.payment.Operation(r.Reference)
	g := d.gateOf(d.payment.PlaceOf(o))
	g.NoteError(r.Reason) // so that the balance is read more often
	if _, amount := shortageTerms(d.payment, o); o.Kind == payment.Payout && g.Lacks(amount) {
		r.Scope = string(rail.ScopeAmount)
	}
}
