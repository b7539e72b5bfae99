// Package executor runs the operations of payments at account systems and rails. It serves every money task, including that of the
// settlement flow.
//
// The executor keeps no state about payments. Each job carries its payment's journal, package payment says what the
// job's delivery may do, and the outcome goes back as a report that the engine appends. Any number of executors may run at once.
package executor

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/internal/payment"
)

// Executor serves money tasks. [New] sets what every payment needs.
type Executor struct {
	safeguards Safeguards
	// Systems finds the default account system of a tenant, Further has its others, and Rails finds a rail.
	Systems func(tenant string) (ams.System, bool)
	Further FurtherSystems
	Rails   func(place payment.Place) (rail.Rail, bool)
	// Gates finds the queue and the health of a place. Identities tell whether a place is still the system that a payment began on.
	Gates      func(place payment.Place) *gate.Gate
	Identities Identities
	// CheckLedger returns an error while a place is a built-in ledger that is stopped, and when its last stop was lifted.
	CheckLedger func(ctx context.Context, at payment.Place) (liftedAt time.Time, err error)
	// Journals keep the memos of adapters, which they write only after a failure.
	Journals Journals
	OwnAccounts
	// CallbackURL returns the address at which a rail reports news about an operation. owner is the key of the journal.
	CallbackURL func(owner int64, p *payment.Payment, o *payment.Operation) string
	// Screen is required for payments with screening hooks, or with a split at a further tenant.
	Screen Screen
	Schedule
	// Limits counts a payment against the limits of its payer's account, once, or returns why it does not fit.
	Limits     func(ctx context.Context, p *payment.Payment, payer payment.Spender) (*payment.Rejection, error)
	BookReturn BookReturn
	Facts
	// Receivables may be nil. A debit that a payment cannot do without is then tried until it succeeds.
	Receivables Receivables
	// Submissions is required for rails that take them.
	Submissions Submissions
	// Retention is how long the engine keeps idempotency keys. A much older receipt belongs to an earlier payment with the same id.
	Retention time.Duration
	// Clock ends a request at its deadline; nil is time.Now.
	Clock func() time.Time
	Log   *slog.Logger
}

// Schedule is what a scheduled payment needs on its date.
type Schedule struct {
	// Due returns the settings that a scheduled payment takes now.
	Due func(ctx context.Context, p *payment.Payment) (payment.Due, error)
	// Pace lets the payments that are due begin in turn. It may be nil.
	Pace *Pace
}

// OwnAccounts finds the accounts that tenants keep for the hub.
type OwnAccounts struct {
	// Suspense returns a tenant's suspense account for a currency; empty if it has none.
	Suspense func(tenant string, currency money.Currency) string
	// Reserved reports whether an account has only money in suspense, so that no other payment may debit it. It may be nil.
	Reserved func(tenant, account string) bool
	// Escrow reports whether an account has only money in escrow. It may be nil.
	Escrow func(tenant, account string) bool
	// Income reports whether an account gets the tenant's fees, or the cents of its loans. It may be nil.
	Income func(tenant, account string) bool
	// LoanCents returns the account that gets the cents of a loan's payout; empty if there is none. It may be nil.
	LoanCents func(ctx context.Context, tenant string, currency money.Currency) (string, error)
}

// New returns an executor for payments between account systems. Its other fields add rails, hooks and limits.
func New(systems func(tenant string) (ams.System, bool), journals Journals, safeguards Safeguards) *Executor {
	return &Executor{Systems: systems, Journals: journals, safeguards: safeguards}
}

// Journals appends to journals, and reads the instances that own them; *sdk.Client is one.
type Journals interface {
	AppendJournal(ctx context.Context, entry sdk.Append) (variables []byte, appended bool, err error)
	LookupInstance(ctx context.Context, key int64) (sdk.InstanceView, error)
}

// Journal is the journal that a job carries.
type Journal struct {
	Owner int64 `json:"owner"`
	// Now is the engine's time at the delivery, in ms since the epoch. All deadlines use it, so the worker's clock decides nothing.
	Now int64 `json:"now"`
	// Step is the entry of the delivery.
	Step    int32           `json:"step"`
	Entries []payment.Entry `json:"entries"`
}

// Verdict is how a delivery ends. The job is complete unless Rejection or Wait is set.
type Verdict struct {
	// Report is nil if the delivery has learned nothing.
	Report    *payment.Report
	Prepared  *contract.Prepared
	Hooks     []contract.HookCall
	Rejection *payment.Rejection
	Wait      *Wait

	// payment is what the step has left. It is nil for the settlement, which no flow calls.
	payment *payment.Payment
}

// Wait has the job delivered again.
type Wait struct {
	For    time.Duration
	Reason string
	// Overloaded names a place whose queue is too long for new payments.
	Overloaded string
}

// delivery is one delivery of a job.
type delivery struct {
	*Executor
	Journal
	step    contract.Step
	payment *payment.Payment
	memos   *memos
	put     putMemos
	delays  delays
	stop    ledgerStop
	// claims are those that this delivery has made.
	claims []payment.Claim
	// payer returns the lookup of the payer's account that this delivery makes. It is nil if it makes none.
	payer func() lookedUp
	// began is the worker's time at the start of the delivery.
	began time.Time
	// queryFailed is true if the query of an unresolved operation got no usable response, so that a callback's news may be unread.
	queryFailed atomic.Bool
}

// Execute does what a delivery of a step may do. An error means that no delivery can, and needs an operator.
func (e *Executor) Execute(ctx context.Context, step contract.Step, journal Journal) (Verdict, error) {
	return e.execute(ctx, step, journal, payment.Fold(journal.Entries))
}

// deliver begins the delivery of a job.
func (e *Executor) deliver(ctx context.Context, step contract.Step, journal Journal, p *payment.Payment) (*delivery, error) {
	if journal.Step == 0 {
		return nil, errors.New("this process instance is no payment with legs. Start it through the payment API, " +
			"and call processes that have money tasks by a static id")
	}
	if p.Unreadable != "" {
		return nil, errors.New("the payment's journal cannot be read: " + p.Unreadable)
	}
	d := &delivery{Executor: e, Journal: journal, step: step, payment: p, memos: newMemos(e.Journals, journal), began: e.now()}
	d.stop = e.ledgerStopOf(ctx, p)
	return d, nil
}

func (e *Executor) execute(ctx context.Context, step contract.Step, journal Journal, p *payment.Payment) (Verdict, error) {
	d, err := e.deliver(ctx, step, journal, p)
	if err != nil {
		return Verdict{}, err
	}
	reopened, final, hooksWereDue := p.History.Reopened, p.History.Final, payment.AwaitsCommittedHooks(p)
	if reopened > 0 {
		if err := d.announceReopening(ctx); err != nil {
			return d.wait(nil, time.Second, "the change of the payment's status cannot be announced: "+err.Error()), nil
		}
	}
	if err := d.settleGrants(ctx); err != nil {
		return d.wait(nil, payment.PollBackoff(p.History.ChangedAt, d.Now), "a grant's money cannot be taken back yet: "+err.Error()), nil
	}
	v, err := d.run(ctx)
	if err != nil {
		return Verdict{}, fmt.Errorf("payment %s: %w", p.Terms.TransactionID, err)
	}
	v = withNotes(d, v)
	d.leaveOpenForGrants(&v, final)
	d.startCommittedHooks(ctx, &v, hooksWereDue)
	if step != contract.StepSettle {
		v.payment = p
	}
	d.delays.handBack(e, v.Wait)
	decline(ctx, d, v)
	if v.Report != nil && slices.ContainsFunc(v.Report.Results, func(r payment.Result) bool { return r.Finding == payment.FoundDone }) {
		v.Report.Owner = journal.Owner
	}
	if p.History.Reopened > reopened { // the next delivery announces it, once the journal has it
		v.Rejection, v.Wait = nil, &Wait{Reason: "the payment's status has changed"}
	}
	return v, nil
}

func (e *Executor) now() time.Time {
	if e.Clock == nil {
		return time.Now()
	}
	return e.Clock()
}

func (e *Executor) gateOf(at payment.Place) *gate.Gate {
	if e.Gates == nil {
		return nil
	}
	return e.Gates(at)
}
