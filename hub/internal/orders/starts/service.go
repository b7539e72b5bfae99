package starts

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/execution/pace"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// Service starts payments for flows. It keeps no state, and is safe for concurrent use.
type Service struct {
	Client *sdk.Client
	Orders *intake.Service
	Grants Grants
	// Counter and Screen are those of the executor. Only named grants need them.
	Counter Counter
	Screen  executor.Screen
	Models  *deployed.Models
	// Retention is how long the engine keeps idempotency keys.
	Retention time.Duration
	// Keeps reports whether the operations store still has the payments from some time on.
	Keeps func(from time.Time) bool
	// Pacer lets the starts of agreements and timers begin in turn. It may be nil.
	Pacer *pace.Pacer
	// OpenException is that of the executor's safeguards.
	OpenException func(ctx context.Context, p *payment.Payment, name, reason string) error
}

// Job is a job that starts a payment.
type Job struct {
	sdk.JobInfo
	Origin record.JobOrigin
}

// authority is what a job may pay from.
type authority struct {
	tenant string
	// api is the namespace of the started payment's key. Empty is that of transfers.
	api string
	// origin names the flow's run.
	origin string
	// since is the earliest time at which this run can have started a payment.
	since func(ctx context.Context, id string) (time.Time, error)
	plan  func(ctx context.Context, r Request, id string) (Plan, error)
	// reserve is called right before the payment starts.
	reserve func(ctx context.Context, p Plan) error
	// recurs is true if a later instance may have the same origin.
	recurs bool
	// hasNoParent is true if no payment lists the refused starts.
	hasNoParent bool
	// isSame reports whether a payment is the one that a request orders. If it is nil, all terms must be the same.
	isSame func(started *payment.Payment, r Request) bool
}

func (a authority) hasOrdered(started *payment.Payment, r Request) bool {
	if a.isSame != nil {
		return a.isSame(started, r)
	}
	return r.hasOrdered(started)
}

// start returns the payment of a request, and starts it unless it exists. tenant is the one that the job expects, if it names any.
func (s *Service) start(ctx context.Context, job Job, r Request, tenant string) (*payment.Payment, error) {
	if r.Grant != "" && job.Origin.API != journal.APIProcess {
		return s.startNamed(ctx, job, r)
	}
	a, err := s.authorityOf(ctx, job, r)
	if err != nil {
		return nil, err
	}
	if tenant != "" && tenant != a.tenant {
		return nil, reject(contract.CodeNotAdmitted, "the flow may pay only for the tenant %s", a.tenant)
	}
	id := ID(a.tenant, a.origin, r.Name)
	started, err := s.find(ctx, a, id)
	if errors.Is(err, sdk.ErrNotFound) {
		if err = s.submit(ctx, job, a, r, id); err == nil {
			started, err = s.find(ctx, a, id)
		}
	}
	if errors.Is(err, sdk.ErrKeyReused) || err == nil && !a.hasOrdered(started, r) {
		return nil, OtherTerms(r.Name)
	}
	return started, err
}

func keyOf(tenant, id string) sdk.OnceKey {
	return sdk.OnceKey{Tenant: tenant, API: journal.APITransfer, Key: id}
}

// find reads a started payment. It returns sdk.ErrNotFound only if there has never been one, also after the engine's retention.
func (s *Service) find(ctx context.Context, a authority, id string) (*payment.Payment, error) {
	view, err := s.Client.Lookup(ctx, sdk.OnceKey{Tenant: a.tenant, API: cmp.Or(a.api, journal.APITransfer), Key: id})
	if err == nil {
		return journal.Read(view), nil
	}
	if !errors.Is(err, sdk.ErrNotFound) {
		return nil, err
	}
	since, err := a.since(ctx, id)
	if err != nil {
		return nil, err
	}
	mayHaveExpired := s.Orders.Now().Sub(since) >= s.Retention
	if !mayHaveExpired && !a.recurs {
		return nil, sdk.ErrNotFound
	}
	old, err := s.Orders.Archive.Payment(ctx, id, func(p *payment.Payment) bool { return p.Terms.Start != nil || p.Terms.IsRepeat() })
	if errors.Is(err, sdk.ErrNotFound) && mayHaveExpired && !s.Keeps(since) {
		return nil, incident("no record reaches back to %s, so the payment %s may have been made: check that, and cancel this instance",
			since.UTC().Format(time.DateOnly), id)
	}
	return old.Payment, err
}

func (s *Service) submit(ctx context.Context, job Job, a authority, r Request, id string) error {
	e, err := s.envelope(a.tenant, "flow:"+job.ProcessID, id, r.Content())
	if err != nil {
		return err
	}
	plan, err := a.plan(ctx, r, id)
	e.Trace, plan.Description = job.Trace, r.Description
	if plan.Payee == (contract.Party{}) {
		plan.Payee, plan.To = r.Payee, payment.Profile{Name: r.PayeeName, BankCode: r.BankCode}
	}
	if err == nil {
		err = s.order(ctx, e, plan, a.reserve)
	}
	if refusal := rejectionOf(err); refusal != nil && !refusal.Malformed && a.hasNoParent {
		return cmp.Or(s.recordRefusal(ctx, e, plan, refusal), err)
	}
	return err
}

func (s *Service) envelope(tenant, createdBy, id string, content []byte) (intake.Envelope, error) {
	owner, known := s.Orders.Tenants.Get(tenant)
	if !known {
		return intake.Envelope{}, incident("the tenant %s is not configured at this hub any more", tenant)
	}
	return intake.Envelope{Tenant: owner, CreatedBy: createdBy, Key: id, Content: content}, nil
}

// order routes and starts a planned payment. reserve is called right before it starts.
func (s *Service) order(ctx context.Context, e intake.Envelope, plan Plan, reserve func(context.Context, Plan) error) error {
	order := intake.Order{
		Envelope: e, Kind: payment.KindTransfer, API: journal.APITransfer,
		Payer: contract.Party{Type: "ACCOUNT_ID", ID: plan.Payer.Account}, Payee: plan.Payee, Amount: payment.Wire(plan.Amount),
		Instruction: payment.Instruction{
			From: plan.From, To: plan.To, Description: plan.Description, Labels: payment.Labels{Reference: plan.Start.Name},
		},
		Details: intake.Details{
			Note: plan.Description, TransactionType: fspiop.TransactionType{Scenario: "TRANSFER", Initiator: "PAYER", InitiatorType: "BUSINESS"},
		},
	}
	return s.Orders.SubmitForFlow(ctx, intake.FlowOrder{
		Order: order, Start: plan.Start, PayerSystem: plan.Payer.System, PayeeSystem: plan.PayeeSystem, PayeeAtAcceptance: plan.PayeeAtAcceptance,
		Reserve: func(ctx context.Context) error { return reserve(ctx, plan) },
	})
}

func (s *Service) authorityOf(ctx context.Context, job Job, r Request) (authority, error) {
	if job.Origin.Root == 0 {
		return authority{}, incident("the job has no origin, so the authority for its payment is unknown")
	}
	if job.Origin.API == journal.APIProcess { // The recovery may yet cancel the instance, so this precedes its read.
		if err := s.Orders.CheckRecovered(ctx); err != nil {
			return authority{}, err
		}
	}
	root, err := s.Client.LookupInstance(ctx, job.Origin.Root)
	if err != nil {
		return authority{}, err
	}
	if book, found := s.Orders.Refunds().OfInstance(root); found {
		return s.creditOf(book), nil
	}
	if _, isAgreement := entry.AgreementIn(root); isAgreement {
		return s.agreementOf(job, root)
	}
	if r.Grant != "" {
		return authority{}, errNoNamedGrant
	}
	return s.grantOf(job)
}

func (s *Service) creditOf(book *refund.Book) authority {
	parent := book.Original
	return authority{
		tenant: parent.Terms.Owner(), origin: "payment\x00" + parent.Terms.TransactionID,
		since: func(context.Context, string) (time.Time, error) {
			return time.UnixMilli(parent.History.AcceptedAt), nil
		},
		plan: func(_ context.Context, r Request, id string) (Plan, error) {
			return FromLeg(parent, parent.Terms.Owner(), r, id, nil) // The reservation counts the other draws.
		},
		reserve: func(ctx context.Context, p Plan) error {
			if err := s.checkDebts(ctx, book, p); err != nil {
				return err
			}
			reserved, rejection, err := book.Reserve(ctx, requestOf(p.Start.Draw))
			switch {
			case err != nil:
				return err
			case rejection != nil:
				return (*RejectedError)(rejection)
			case reserved.Leg != p.Start.Draw.Leg, reserved.Amount != p.Start.Draw.Amount:
				return sdk.ErrKeyReused
			}
			return nil
		},
	}
}

func requestOf(draw payment.Refund) lineage.Request {
	return lineage.Request{Kind: lineage.Start, ID: draw.TransactionID, Leg: draw.Leg, Amount: draw.Amount}
}

// checkDebts rejects a start from an account that owes a receivable, because the start would always take the money before the collector.
// While the operations store is down the start waits. A hub without a store cannot find an account's debts, and admits it.
func (s *Service) checkDebts(ctx context.Context, book *refund.Book, p Plan) error {
	debt, err := s.Orders.Archive.DebtInCollection(ctx, p.Payer.Tenant, p.Payer.Account)
	if debt == nil {
		return err
	}
	if book.Has(p.Start.Draw.TransactionID) { // An earlier delivery was admitted, and may still start the payment.
		return nil
	}
	return reject(contract.CodeNotAdmitted, "the account owes %s for the payment %s, and its money stays until that is collected",
		debt.Owed, debt.TransactionID)
}

func (s *Service) grantOf(job Job) (a authority, err error) {
	if a.tenant, err = s.Grants.Tenant(job.ProcessID); err != nil {
		return a, err
	}
	a.plan = func(ctx context.Context, r Request, _ string) (Plan, error) {
		return s.Grants.Plan(job.ProcessID, func(version string) (bool, error) { return s.runs(ctx, job, version) }, r)
	}
	a.hasNoParent = true
	a.reserve = func(context.Context, Plan) error { return nil } // The payment counts itself against the limit.
	switch origin := job.Origin; {
	case origin.Root != job.ProcessInstanceKey:
		return a, incident("a grant does not cover the process %s when another one calls it", job.ProcessID)
	case origin.ScheduledAt != "":
		a.origin = strings.Join([]string{"timer", job.ProcessID, origin.ScheduledAt}, "\x00")
		a.since = func(context.Context, string) (time.Time, error) { return time.Parse(time.RFC3339, origin.ScheduledAt) }
	case origin.Key != "":
		a.origin = strings.Join([]string{"key", job.ProcessID, origin.TenantID, origin.API, origin.Key}, "\x00")
		a.since = func(ctx context.Context, id string) (time.Time, error) { return s.firstUse(ctx, a.tenant, id) }
		a.recurs = true
	default:
		return a, incident("neither a timer nor an idempotency key has started this instance, so a repeat would pay again: cancel it")
	}
	return a, nil
}

func (s *Service) runs(ctx context.Context, job Job, version string) (bool, error) {
	granted, err := s.Models.Version(ctx, job.ProcessID, version)
	if errors.Is(err, deployed.ErrNoVersion) { // The job's own version may have the tag, and be too new for the store.
		if err := s.Models.CheckCaughtUp(ctx, job.ProcessID, job.ProcessVersion); err != nil {
			return false, err
		}
		granted, err = s.Models.Version(ctx, job.ProcessID, version)
	}
	if errors.Is(err, deployed.ErrNoVersion) { // A tenant may grant a version before it is deployed.
		return false, nil
	}
	return granted == job.ProcessVersion, err
}

// firstUse returns when a payment's id was first asked for. The record is kept for ever, because the instance's own key expires.
func (s *Service) firstUse(ctx context.Context, tenant, id string) (time.Time, error) {
	entries, err := pinned(ctx, register.Register{Engine: s.Client, Key: sdk.OnceKey{Tenant: tenant, API: "flow.start", Key: id}})
	if err != nil {
		return time.Time{}, err
	}
	return entries[0].At, nil
}

// pinned keeps a register for ever, and returns its entries. The first has the time of the first call.
func pinned(ctx context.Context, r register.Register) ([]sdk.JournalEntry, error) {
	if err := r.Append(ctx, register.Pin()); err != nil {
		return nil, err
	}
	entries, err := r.Read(ctx)
	if err == nil && len(entries) == 0 {
		err = errors.New("the record of the first use cannot be read yet")
	}
	return entries, err
}
