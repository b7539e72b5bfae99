package amstest

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
)

// Column is a way in which an operation of a row reaches the system.
type Column string

// The columns of the matrix: the faults, and what is no fault of a network.
const (
	ColumnTwice      Column = "delivered twice"
	ColumnTwoWorkers Column = "two workers"
)

// Columns are all columns of the matrix.
func Columns() []Column {
	return []Column{
		ColumnTwice, Column(FaultCutBefore), Column(FaultCutAfter), Column(FaultError), Column(FaultSlow), ColumnTwoWorkers, Column(FaultLate),
	}
}

// MatrixRow is a failure of a payment and the right action after it, as the contract has it.
type MatrixRow struct {
	// Name is the failure and what is done about it.
	Name string
	play func(*payment)
}

// Matrix are the failures of a payment with what has to be done about each. In every column the row's operation reaches the
// system in another way; at the end balances are exact, the books sum to zero and every key has at most one booking.
func Matrix() []MatrixRow {
	return []MatrixRow{
		{"hold rejected: the payment ends", playHoldRefused},
		{"hold unknown: queried, and the payment continues", playHold},
		{"hold unknown and abandoned: released and fenced", playHoldGivenUp},
		{"nothing was sent to the scheme: release", playRelease},
		{"the scheme does not respond: the hold is kept, and booked when it committed", playHoldKept},
		{"the scheme aborted: the release is retried until confirmed", playRelease},
		{"the scheme committed, the booking is unknown: never released, booked once", playBookUnknown},
		{"a booking after a release is rejected", playBookAfterRelease},
		{"a release after a booking is rejected", playReleaseAfterBook},
		{"payee: the credit is unknown: queried, credited once", playCredit},
		{"payee: credited, and the scheme timed out: reversed once", playReverse},
		{"a refund is a payment in the other direction", playRefund},
		{"payhub restarts during a payment: the same keys are sent again", playRestart},
		{"a stale hold is listed and released", playForgotten},
	}
}

// Rules are the cells of the matrix as rules, named "row / column".
func (r MatrixRow) Rules() (rules []Rule) {
	for _, column := range Columns() {
		rules = append(rules, Rule{r.Name + " / " + string(column), func(c *Case) { c.play(r, column) }})
	}
	return rules
}

func (c *Case) play(row MatrixRow, column Column) {
	p := &payment{Case: c, column: column}
	p.connect()
	c.account("alice", 1000)
	c.account("bob", 500)
	row.play(p)
	p.network.arrive()
	c.balance("alice", p.alice, p.held)
	c.balance("bob", p.bob, 0)
	c.conserved("alice", "bob")
	p.bookedOnce("alice")
	p.bookedOnce("bob")
}

// payment plays a row in one column.
type payment struct {
	*Case
	column  Column
	network *Network
	// what the accounts have at the end, in minor units, and what of alice's is held
	alice, held, bob int64
}

// connect finds the network in front of the subject, or puts one there.
func (p *payment) connect() {
	if subject, ok := p.subject.(Networked); ok {
		p.network = subject.Network()
		return
	}
	p.network = &Network{}
	p.between = func(system ams.System) ams.System { return disturbed{System: system, network: p.network} }
}

// deliver has an operation reach the system in the column's way and finds out what came of it, as the contract says: what is
// unknown is asked for and then repeated under its reference. next is what payhub does before it repeats, nil for nothing.
func (p *payment) deliver(reference ams.Reference, ask func(context.Context) ams.Outcome[ams.Receipt], next func()) ams.Outcome[ams.Receipt] {
	p.Helper()
	switch p.column {
	case ColumnTwice:
		first := p.resolve(reference, ask)
		if second := p.resolve(reference, ask); second.Kind() != first.Kind() {
			p.Fatalf("%s returned %s, delivered again %s", reference, first, second)
		}
	case ColumnTwoWorkers:
		outcomes := together(2, func(int) ams.Outcome[ams.Receipt] { return p.resolve(reference, ask) })
		if outcomes[0].Kind() != outcomes[1].Kind() {
			p.Fatalf("%s returned %s to one worker and %s to the other", reference, outcomes[0], outcomes[1])
		}
	default:
		ctx, cancel := context.WithCancel(p.ctx)
		p.network.arm(Fault(p.column), cancel)
		outcome := ask(ctx)
		cancel()
		p.network.arm("", nil)
		if outcome.Kind() == ams.KindDone && p.column != Column(FaultLate) {
			break // the adapter found out by itself
		}
		p.truthful(reference, outcome)
	}
	if next != nil {
		next()
	}
	p.network.arrive()
	return p.resolve(reference, ask)
}

// truthful expects that an outcome other than Done is not contradicted by the books.
func (p *payment) truthful(reference ams.Reference, outcome ams.Outcome[ams.Receipt]) {
	if outcome.Kind() != ams.KindNotSent || !p.sys().Capabilities().StatusByReference {
		return
	}
	if status := done(p.Case, p.sys().Status(p.ctx, reference)); status.State == ams.StateBooked || status.State == ams.StateHeld {
		p.Fatalf("%s returned %s, and it is %s", reference, outcome, status.State)
	}
}

// resolve asks until it is known what came of an operation.
func (p *payment) resolve(reference ams.Reference, ask func(context.Context) ams.Outcome[ams.Receipt]) (outcome ams.Outcome[ams.Receipt]) {
	for range 40 {
		outcome = ask(p.ctx)
		if outcome.Kind() == ams.KindDone || outcome.Kind() == ams.KindRejected {
			return outcome
		}
		if outcome.Kind() == ams.KindUnknown && p.sys().Capabilities().StatusByReference {
			p.sys().Status(p.ctx, reference)
		}
	}
	p.Errorf("%s is still %s after 40 attempts", reference, outcome)
	return outcome
}

// The operations of a transfer, as deliver takes them.
func (p *payment) holds(transfer string, account ams.Account, cents int64) func(context.Context) ams.Outcome[ams.Receipt] {
	return func(ctx context.Context) ams.Outcome[ams.Receipt] {
		return p.sys().Hold(ctx, ams.HoldRequest{Reference: holdOf(transfer), Account: account, Amount: usd(cents)})
	}
}

func (p *payment) books(transfer string, cents int64) func(context.Context) ams.Outcome[ams.Receipt] {
	return func(ctx context.Context) ams.Outcome[ams.Receipt] {
		return p.sys().Book(ctx, ams.BookRequest{Reference: bookOf(transfer), Hold: holdOf(transfer), Amount: usd(cents)})
	}
}

func (p *payment) releases(transfer string) func(context.Context) ams.Outcome[ams.Receipt] {
	return func(ctx context.Context) ams.Outcome[ams.Receipt] {
		return p.sys().Release(ctx, ams.ReleaseRequest{Reference: releaseOf(transfer), Hold: holdOf(transfer)})
	}
}

func (p *payment) credits(transfer string, account ams.Account, cents int64) func(context.Context) ams.Outcome[ams.Receipt] {
	return func(ctx context.Context) ams.Outcome[ams.Receipt] {
		return p.sys().Credit(ctx, ams.CreditRequest{Reference: creditOf(transfer), Account: account, Amount: usd(cents)})
	}
}

func (p *payment) reverses(transfer string) func(context.Context) ams.Outcome[ams.Receipt] {
	return func(ctx context.Context) ams.Outcome[ams.Receipt] {
		return p.sys().Reverse(ctx, ams.ReverseRequest{Reference: reverseOf(transfer), Original: creditOf(transfer), Reason: "the scheme timed out"})
	}
}

// must expects an operation to be carried out in the end.
func (p *payment) must(outcome ams.Outcome[ams.Receipt]) {
	p.Helper()
	done(p.Case, outcome)
}

// bookedOnce expects every reference at most once on a statement.
func (p *payment) bookedOnce(account ams.Account) {
	p.Helper()
	seen := make(map[ams.Reference]int)
	page := done(p.Case, p.sys().Statement(p.ctx, ams.StatementRequest{Account: account, Limit: 1000}))
	for _, line := range page.Lines {
		if seen[line.Reference]++; line.Reference != "" && seen[line.Reference] > 1 {
			p.Fatalf("%s is on the statement of %s %d times", line.Reference, account, seen[line.Reference])
		}
	}
}
