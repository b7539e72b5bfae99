package fineract_test

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

// The simulator's payment types, and the ledger accounts that they are mapped to.
const (
	interbank = 2
	internal  = 3
)

func withPaymentTypes(o *fineract.Options) {
	o.PaymentTypes = map[string]int64{fineract.Default: 1, "switch": interbank, fineract.Internal: internal}
	o.ClearingAccounts = o.PaymentTypes
}

// routes are the two ways of posting.
var routes = map[string]func(*fineract.Options){"interoperation API": func(*fineract.Options) {}, "savings API": withPaymentTypes}

// fixture is a simulator with alice (10.00 USD) and bob, on a clock that stands still, and the adapter.
type fixture struct {
	*testing.T
	*fineractdouble.Server
	system  ams.System
	options fineract.Options

	mu       sync.Mutex
	now      time.Time
	requests []string
	// front may respond in the simulator's place.
	front func(http.ResponseWriter, *http.Request) bool
}

var monday = time.Date(2026, 1, 5, 0, 0, 0, 0, time.UTC)

func newFixture(t *testing.T, configure func(*fineract.Options)) *fixture {
	f := &fixture{T: t, now: monday.Add(12 * time.Hour)}
	options := mifos
	options.Now = f.clock
	f.system = bank(t, options, func(h http.Handler) http.Handler {
		f.Server = h.(*fineractdouble.Server)
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			f.mu.Lock()
			f.requests = append(f.requests, r.Method+" "+strings.TrimPrefix(r.URL.RequestURI(), fineractdouble.Root))
			front := f.front
			f.mu.Unlock()
			if front == nil || !front(w, r) {
				h.ServeHTTP(w, r)
			}
		})
	}, func(o *fineract.Options, url string) {
		basic(o, url)
		o.Now = f.clock
		configure(o)
		f.options = *o
	})
	f.open(fineractdouble.Account{ExternalID: "bob"})
	return f
}

func (f *fixture) clock() time.Time {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.now
}

func (f *fixture) advance(by time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.now = f.now.Add(by)
}

func (f *fixture) intercept(front func(http.ResponseWriter, *http.Request) bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.front = front
}

func (f *fixture) open(a fineractdouble.Account) {
	a.Tenant, a.Opening.Currency = "green", "USD"
	must(f.T, f.OpenAccount(a))
}

// during returns the requests that do makes.
func (f *fixture) during(do func()) []string {
	f.mu.Lock()
	f.requests = nil
	f.mu.Unlock()
	do()
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.requests
}

func (f *fixture) expect(account ams.Account, ledger, held int64) {
	f.Helper()
	expectBalanceOf(f.T, f.system, account, ledger, held)
}

func expectBalanceOf(t *testing.T, system ams.System, account ams.Account, ledger, held int64) {
	t.Helper()
	outcome := system.Balance(t.Context(), account)
	if got, _ := outcome.Value(); got.Ledger != usd(ledger) || got.Held != usd(held) {
		t.Fatalf("%s has %s, expected %d with %d held", account, outcome, ledger, held)
	}
}

func (f *fixture) payment(id, counterparty string) *payment {
	return &payment{T: f.T, system: f.system, id: id, counterparty: counterparty, since: f.clock()}
}

// payment calls an adapter as the executor of a payment with legs does.
type payment struct {
	*testing.T
	system           ams.System
	id, counterparty string
	since            time.Time
}

func (p *payment) call() context.Context {
	return admitted.WithCall(p.Context(), &admitted.Call{Counterparty: p.counterparty})
}

// leg looks a leg up, and returns the operation that begins it. cents is negative for a debit.
func (p *payment) leg(account ams.Account, cents int64) admitted.Operation {
	p.Helper()
	op, err := p.lookUp(account, cents)
	must(p.T, err)
	return op
}

func (p *payment) lookUp(account ams.Account, cents int64) (admitted.Operation, error) {
	op := admitted.Operation{Kind: ams.OperationCredit, Account: account, Amount: usd(max(cents, -cents)), Since: p.since}
	request := ams.QuoteRequest{Reference: "quote", Account: account, Direction: ams.DirectionCredit, Amount: op.Amount}
	if cents < 0 {
		op.Kind, request.Direction = ams.OperationHold, ams.DirectionDebit
	}
	ctx := p.call()
	quoted := p.system.Quote(ctx, request)
	quote, _ := quoted.Value()
	call, _ := admitted.CallOf(ctx)
	op.Reference, op.Quoted, op.Routes = ams.ReferenceOf(p.id, op.Kind), quote.Fee, []string{call.Route}
	return op, quoted.Err()
}

// next returns the operation that follows another on its leg.
func (p *payment) next(kind ams.Operation, target admitted.Operation) admitted.Operation {
	op := target
	op.Kind, op.Reference = kind, ams.ReferenceOf(p.id, kind)
	op.Target, op.TargetKind, op.Hold = target.Reference, target.Kind, target.Target
	return op
}

// transfer returns the operation that executes legs at once.
func (p *payment) transfer(legs ...admitted.Operation) admitted.Operation {
	op := admitted.Operation{Kind: ams.OperationTransfer, Reference: ams.ReferenceOf(p.id, ams.OperationTransfer), Since: p.since}
	op.Transfer.Reference = op.Reference
	for _, l := range legs {
		side := &op.Transfer.Credits
		if l.Kind == ams.OperationHold {
			side = &op.Transfer.Debits
		}
		*side, op.Routes = append(*side, ams.TransferEntry{Account: l.Account, Amount: l.Amount}), append(op.Routes, l.Routes...)
	}
	return op
}

func (p *payment) send(op admitted.Operation) ams.Outcome[ams.Receipt] {
	ctx := admitted.With(p.call(), op)
	switch op.Kind {
	case ams.OperationHold:
		return p.system.Hold(ctx, ams.HoldRequest{Reference: op.Reference, Account: op.Account, Amount: op.Amount})
	case ams.OperationBook:
		return p.system.Book(ctx, ams.BookRequest{Reference: op.Reference, Hold: op.Target, Amount: op.Amount})
	case ams.OperationRelease:
		return p.system.Release(ctx, ams.ReleaseRequest{Reference: op.Reference, Hold: op.Target})
	case ams.OperationCredit:
		return p.system.Credit(ctx, ams.CreditRequest{Reference: op.Reference, Account: op.Account, Amount: op.Amount})
	case ams.OperationReverse:
		return p.system.Reverse(ctx, ams.ReverseRequest{Reference: op.Reference, Original: op.Target})
	}
	return p.system.(*guard.Guard).Transfer(ctx, op.Transfer)
}

func (p *payment) query(op admitted.Operation) ams.Status {
	p.Helper()
	outcome := p.system.Status(admitted.With(p.call(), op), op.Reference)
	must(p.T, outcome.Err())
	status, _ := outcome.Value()
	return status
}

// do sends an operation that must succeed at once, and returns it.
func (p *payment) do(op admitted.Operation) admitted.Operation {
	p.Helper()
	must(p.T, p.send(op).Err())
	return op
}

// insist sends an operation until it is done, and returns it. With querying, it stops as soon as a query finds it.
func (p *payment) insist(op admitted.Operation, querying bool) admitted.Operation {
	p.Helper()
	insist(p.T, func(context.Context) ams.Outcome[ams.Receipt] {
		if querying {
			if status, _ := p.system.Status(admitted.With(p.call(), op), op.Reference).Value(); status.Receipt.Reference != "" {
				return ams.Done(status.Receipt)
			}
		}
		return p.send(op)
	})
	return op
}
