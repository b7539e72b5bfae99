package executor_test

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// world is everything outside the hub. A restore does not touch it.
type world struct {
	mu   sync.Mutex
	seed uint64
	now  func() time.Time
	// faults is the share of calls that fail, in percent.
	faults uint64
	calls  map[string]int
	// moved is what each account has gained, by tenant/account. The party on the rail is "rail".
	moved map[string]money.Amount
	holds map[string]heldMoney
	// blocked accounts reject every operation, and no rejection is remembered.
	blocked map[string]bool
	// delayed are requests that are still in the network.
	delayed []func()
	// sins are things that the hub must never ask for, whatever the books say afterwards.
	sins []string
}

type heldMoney struct {
	account string
	amount  money.Amount
}

func newWorld(seed uint64, now func() time.Time) *world {
	return &world{
		seed: seed, now: now, calls: map[string]int{}, moved: map[string]money.Amount{},
		holds: map[string]heldMoney{}, blocked: map[string]bool{},
	}
}

type fault int

const (
	noFault fault = iota
	refusedConnection
	lostRequest
	lostResponse
	delayedRequest
)

// draw decides the fault of a call from its name and number, because operations run in parallel and share no order.
func (w *world) draw(call string) fault {
	w.calls[call]++
	h := fnv.New64a()
	fmt.Fprint(h, w.calls[call], call, w.seed)
	n := h.Sum64() >> 8
	if n%100 >= w.faults {
		return noFault
	}
	return fault(1 + n/100%4)
}

func (w *world) add(account string, amount money.Amount) {
	w.moved[account] = money.Amount{Minor: w.moved[account].Minor + amount.Minor, Currency: amount.Currency}
	if w.moved[account].Minor == 0 {
		delete(w.moved, account)
	}
}

// land executes the requests that are still in the network.
func (w *world) land() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, request := range w.delayed {
		request()
	}
	w.delayed = nil
}

// created returns a currency in which more was credited than is debited or held; empty if there is none.
func (w *world) created() money.Currency {
	sums := map[money.Currency]int64{}
	for _, amount := range w.moved {
		sums[amount.Currency] += amount.Minor
	}
	for _, h := range w.holds {
		sums[h.amount.Currency] -= h.amount.Minor
	}
	for _, currency := range slices.Sorted(maps.Keys(sums)) {
		if sums[currency] > 0 {
			return currency
		}
	}
	return ""
}

var errNetwork = errors.New("the network failed")

// bank is the weakest account system that a guard accepts: it executes a reference once, and does nothing else for the hub. It forgets
// its rejections, and only notes a sin where a real system would book a released hold.
type bank struct {
	*world
	tenant   string
	executed map[ams.Reference]guard.Move
}

func (b *bank) name(account ams.Account) string { return b.tenant + "/" + string(account) }

func (b *bank) Do(_ context.Context, m guard.Move) ams.Outcome[time.Time] {
	return b.through(string(m.Reference), func() ams.Outcome[time.Time] { return b.execute(m) })
}

// through sends a request through the network.
func (b *bank) through(call string, execute func() ams.Outcome[time.Time]) ams.Outcome[time.Time] {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch b.draw(call) {
	case refusedConnection:
		return ams.NotSent[time.Time](errNetwork)
	case lostRequest:
	case lostResponse:
		execute()
	case delayedRequest:
		b.delayed = append(b.delayed, func() { execute() })
	default:
		return execute()
	}
	return ams.Unknown[time.Time](errNetwork)
}

func (b *bank) execute(m guard.Move) ams.Outcome[time.Time] {
	account := b.name(m.Account)
	if before, ok := b.executed[m.Reference]; ok {
		if before.Account != m.Account || before.Amount != m.Amount {
			return ams.Rejected[time.Time](ams.CodeReferenceConflict, "another operation")
		}
		return ams.Done(b.now())
	}
	if b.blocked[account] {
		return ams.Rejected[time.Time](ams.CodeAccountFrozen, "blocked")
	}
	_, held := b.holds[string(m.Target)]
	_, targetRan := b.executed[m.Target]
	switch m.Operation {
	case ams.OperationHold:
		b.holds[string(m.Reference)] = heldMoney{account, m.Amount}
	case ams.OperationCredit:
		b.add(account, m.Amount)
	case ams.OperationBook, ams.OperationRelease:
		if !held {
			return ams.Rejected[time.Time](ams.CodeHoldNotFound, "nothing is held")
		}
		delete(b.holds, string(m.Target))
		if m.Operation == ams.OperationBook {
			b.add(account, m.Amount.Neg())
		}
	case ams.OperationReverse:
		if !targetRan {
			b.sins = append(b.sins, "reversed what never ran: "+string(m.Target))
		}
		if m.TargetOperation == ams.OperationBook {
			b.add(account, m.Amount)
		} else {
			b.add(account, m.Amount.Neg())
		}
	}
	b.executed[m.Reference] = m
	return ams.Done(b.now())
}

func (b *bank) Trace(_ context.Context, m guard.Move) ams.Outcome[bool] {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.draw("trace "+string(m.Reference)) != noFault {
		return ams.NotSent[bool](errNetwork)
	}
	before, ran := b.executed[m.Reference]
	if before.Amount.IsPositive() && before.Amount != m.Amount {
		return ams.NotSent[bool](amscall.ErrOtherEffect)
	}
	return ams.Done(ran)
}

// LookupParty knows every party but "nobody". An account is named after its party, and one that starts with "kes" is in KES.
func (b *bank) LookupParty(ctx context.Context, id ams.PartyID) ams.Outcome[ams.Party] {
	if id.Identifier == "nobody" {
		return ams.Rejected[ams.Party](ams.CodePartyNotFound, "nobody")
	}
	return b.Party(ctx, ams.Account(id.Identifier))
}

func (b *bank) Party(_ context.Context, account ams.Account) ams.Outcome[ams.Party] {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.draw("party "+b.name(account)) == refusedConnection {
		return ams.NotSent[ams.Party](errNetwork)
	}
	party := ams.Party{Account: account, Name: "Holder", Currency: "USD", Standing: ams.StandingOpen}
	if len(account) >= 3 && account[:3] == "kes" {
		party.Currency = "KES"
	}
	return ams.Done(party)
}

func (b *bank) Quote(_ context.Context, r ams.QuoteRequest) ams.Outcome[ams.Quote] {
	return ams.Done(ams.Quote{Reference: r.Reference, Amount: r.Amount, Total: r.Amount})
}

func (*bank) Balance(context.Context, ams.Account) ams.Outcome[ams.Balance] {
	return ams.Rejected[ams.Balance](ams.CodeUnsupported, "not needed")
}

func (*bank) Statement(context.Context, ams.StatementRequest) ams.Outcome[ams.Statement] {
	return ams.Rejected[ams.Statement](ams.CodeUnsupported, "not needed")
}

func (*bank) Health(context.Context) error { return nil }

func (*bank) Can() ams.Capabilities { return ams.Capabilities{NativeHold: true, Reverse: true} }

// transferring is a guarded bank that can also transfer.
type transferring struct {
	*guard.Guard
	bank *bank
}

func (t transferring) Capabilities() ams.Capabilities {
	can := t.Guard.Capabilities()
	can.Transfers = true
	return can
}

func (t transferring) Transfer(_ context.Context, r ams.TransferRequest) ams.Outcome[ams.Receipt] {
	b := t.bank
	outcome := b.through(string(r.Reference), func() ams.Outcome[time.Time] {
		if _, ran := b.executed[r.Reference]; ran {
			return ams.Done(b.now())
		}
		blocked := func(e ams.TransferEntry) bool { return b.blocked[b.name(e.Account)] }
		if slices.ContainsFunc(slices.Concat(r.Debits, r.Credits), blocked) {
			return ams.Rejected[time.Time](ams.CodeAccountFrozen, "blocked")
		}
		for _, e := range r.Debits {
			b.add(b.name(e.Account), e.Amount.Neg())
		}
		for _, e := range r.Credits {
			b.add(b.name(e.Account), e.Amount)
		}
		b.executed[r.Reference] = guard.Move{}
		return ams.Done(b.now())
	})
	done := func(at time.Time) ams.Outcome[ams.Receipt] {
		return ams.Done(ams.Receipt{Reference: r.Reference, At: at})
	}
	rejected := func(r ams.Rejection) ams.Outcome[ams.Receipt] {
		return ams.Rejected[ams.Receipt](r.Code, "%s", r.Reason)
	}
	return ams.Match(outcome, done, rejected, ams.Unknown[ams.Receipt], ams.NotSent[ams.Receipt])
}

// provider is a rail. Unless it is idempotent, it executes every request that it gets before the request's deadline.
type provider struct {
	*world
	idempotent bool
	// first is the state that a request begins with.
	first    rail.State
	requests []*railRequest
	// halts is true if the cause of each rejection is the tenant's own account. paused has the rails that send nothing.
	halts  bool
	paused map[string]bool
	// neverNone is the rail that cannot deny an operation.
	neverNone string
	// misfit is the rail that requires a field which no payment has.
	misfit string
	// silentAbout is the reference of an operation whose queries fail.
	silentAbout string
}

// onRail is one of the provider's rails. They share its books, and none knows the requests of another.
type onRail struct {
	*provider
	id string
}

func (r onRail) Paused(context.Context) bool { return r.paused[r.id] }

func (r onRail) Capabilities(ctx context.Context) (rail.Capabilities, error) {
	can, err := r.provider.Capabilities(ctx)
	can.NeverNone = r.id == r.neverNone
	if r.id == r.misfit {
		can.Requires = map[rail.Kind][]rail.Field{rail.Payout: {"purpose"}}
	}
	return can, err
}

func (r onRail) Send(ctx context.Context, op rail.Operation) rail.Result {
	if r.paused[r.id] {
		return rail.Result{State: rail.NotSent, Halted: true}
	}
	op.Party.FSP = r.id
	return r.provider.Send(ctx, op)
}

func (r onRail) Query(ctx context.Context, op rail.Operation) rail.Result {
	answer := r.provider.Query(ctx, op)
	if slices.ContainsFunc(r.requests, func(q *railRequest) bool { return q.Reference == op.Reference && q.Party.FSP != r.id }) {
		answer = rail.Result{State: rail.None}
	}
	if answer.State == rail.None && r.id == r.neverNone || op.Reference == r.silentAbout {
		return rail.Result{}
	}
	return answer
}

type railRequest struct {
	rail.Operation
	state rail.State
	// late is true if it succeeded after it was rejected.
	late bool
}

func (p *provider) Capabilities(context.Context) (rail.Capabilities, error) {
	return rail.Capabilities{Operations: []rail.Kind{rail.Payout, rail.Collect}, Idempotent: p.idempotent}, nil
}

func (p *provider) Send(_ context.Context, op rail.Operation) rail.Result {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.now().After(op.Deadline) {
		return rail.Result{State: rail.NotSent}
	}
	switch p.draw(op.Reference) {
	case refusedConnection:
		return rail.Result{State: rail.NotSent}
	case lostRequest:
	case lostResponse:
		p.receive(op)
	case delayedRequest:
		p.delayed = append(p.delayed, func() { p.receive(op) })
	default:
		p.receive(op)
		return p.answer(op.Reference)
	}
	return rail.Result{}
}

func (p *provider) receive(op rail.Operation) {
	if p.answer(op.Reference).State != rail.None {
		if p.idempotent {
			return
		}
		p.sins = append(p.sins, "sent twice to a rail that is not idempotent: "+op.Reference)
	}
	r := &railRequest{Operation: op, state: rail.Pending}
	if slices.ContainsFunc(p.requests, func(earlier *railRequest) bool { return earlier.state != rail.Rejected && !earlier.late }) {
		p.sins = append(p.sins, "sent while an earlier attempt was not rejected: "+op.Reference)
	}
	p.requests = append(p.requests, r)
	p.finish(r, p.first)
}

func (p *provider) finish(r *railRequest, state rail.State) {
	r.state = state
	if state == rail.Done && r.Kind == rail.Payout {
		p.add("rail", r.Amount)
	}
	if state == rail.Done && r.Kind == rail.Collect {
		p.add("rail", r.Amount.Neg())
	}
}

func (p *provider) answer(reference string) rail.Result {
	for _, r := range p.requests {
		if r.Reference == reference {
			return rail.Result{State: r.state, Code: contract.CodeLimitExceeded, ProviderReference: "receipt-1", Halted: p.halts}
		}
	}
	return rail.Result{State: rail.None}
}

func (p *provider) Query(_ context.Context, op rail.Operation) rail.Result {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.draw("query "+op.Reference) != noFault {
		return rail.Result{}
	}
	return p.answer(op.Reference)
}
