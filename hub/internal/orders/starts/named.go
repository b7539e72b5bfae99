package starts

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/hub/internal/rules/grant"
	"github.com/payhub/payhub/hub/internal/rules/velocity"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
)

// namedStart is a start under a named grant, with its parent as it was last read.
type namedStart struct {
	*Service
	job     Job
	request Request
	scope   payment.Scope
	parent  *payment.Payment
	view    sdk.InstanceView
}

var errNoNamedGrant = incident(
	"only a payment's own flow, its committed hooks and an agreement may name a grant, and no process that they call")

// startNamed is [Service.start] for a request that names a grant.
func (s *Service) startNamed(ctx context.Context, job Job, r Request) (*payment.Payment, error) {
	if r.MaxFees != "" {
		return nil, reject(contract.CodeInvalidRequest, "the named grant of a payment has no fees: remove request.maxFees")
	}
	for {
		n, err := s.readParent(ctx, job, r)
		if err != nil {
			return nil, err
		}
		if started, err := n.findOrSubmit(ctx); !errors.Is(err, sdk.ErrJournalMoved) {
			return started, err
		}
	}
}

// readParent finds the payment whose flow or committed hook has a job.
func (s *Service) readParent(ctx context.Context, job Job, r Request) (n namedStart, err error) {
	n = namedStart{Service: s, job: job, request: r}
	if job.Origin.Root != job.ProcessInstanceKey {
		return n, errNoNamedGrant
	}
	if n.view, err = s.Client.LookupInstance(ctx, job.Origin.Root); err != nil {
		return n, err
	}
	if book, found := s.Orders.Refunds().OfInstance(n.view); found {
		n.parent, n.scope = book.Original, payment.FlowScope(book.Original)
		return n, nil
	}
	subject, found := entry.SubjectOfJob(job.JobInfo, n.view)
	if !found || subject.Hook != contract.HookCommitted {
		return n, errNoNamedGrant
	}
	n.scope = subject.Scope()
	if n.parent, n.view, err = subject.ReadPayment(ctx, s.Client); err == nil && n.isPastRetention() {
		err = (*RejectedError)(payment.Forgotten())
	}
	return n, err
}

// isPastRetention does not depend on when the engine deletes the parent, which the engine of a scenario never does.
func (n namedStart) isPastRetention() bool {
	if n.parent == nil {
		return true
	}
	ended := max(n.view.EndedAt.UnixMilli(), n.parent.History.ChangedAt)
	return n.view.Ended && payment.Age(ended, n.Orders.Now().UnixMilli()) >= n.Retention
}

func (n namedStart) book() *refund.Book { return n.Orders.Refunds().Of(n.parent, n.view) }

// authority returns that of the parent's flow, or of one of its hooks. Each hook and side has its own names.
func (n namedStart) authority() authority {
	a := n.creditOf(n.book())
	if n.scope.IsHook() {
		a.tenant = n.scope.Tenant
		a.origin = strings.Join([]string{"hook", n.parent.Terms.TransactionID, n.scope.Side, n.job.ProcessID}, "\x00")
	}
	return a
}

func (n namedStart) findOrSubmit(ctx context.Context) (*payment.Payment, error) {
	a := n.authority()
	id := ID(a.tenant, a.origin, n.request.Name)
	started, err := n.find(ctx, a, id)
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		if err = n.submit(ctx, a, id); err == nil {
			started, err = n.find(ctx, a, id)
		}
	case err == nil && started.Terms.IsGranted():
		_, err = n.book().RestoreGranted(ctx, started.Terms.Granted())
	}
	if errors.Is(err, sdk.ErrKeyReused) || err == nil && !n.isSame(started) {
		return nil, OtherTerms(n.request.Name)
	}
	return started, err
}

// isSame reports whether a payment is the one that the request orders.
func (n namedStart) isSame(started *payment.Payment) bool {
	if wasRestored(n.view, started) {
		return started.Terms.Granted().Grant == n.request.Grant
	}
	return n.request.hasOrdered(started)
}

// wasRestored reports whether a start may run again after a restore. Its process may then compute the amount from a balance which that
// very payment has changed.
func wasRestored(starter sdk.InstanceView, started *payment.Payment) bool {
	isRestore := func(e sdk.JournalEntry) bool { return e.Kind == record.JournalRestored }
	return slices.ContainsFunc(starter.Journal, isRestore) || started.History.AuditedUntil > 0
}

func (n namedStart) submit(ctx context.Context, a authority, id string) error {
	g, isGranted := n.Grants.Find(a.tenant, n.job.ProcessID, n.request.Grant)
	if !isGranted {
		return malformed(contract.CodeNotAdmitted, "the tenant has no grant %q for the process %s", n.request.Grant, n.job.ProcessID)
	}
	if !n.scope.Serves(g.Party()) {
		return incident("the grant %s serves the %s, and this is a hook of the %s", g.Name, g.Party(), n.scope.Side)
	}
	terms, err := n.plan(g, id)
	if err != nil {
		return err
	}
	var starter *sdk.OnceKey
	if origin := n.job.Origin; n.scope.IsHook() { // The end of the parent's flow does not show that this start was abandoned.
		starter = &sdk.OnceKey{Tenant: origin.TenantID, API: origin.API, Key: origin.Key}
	}
	envelope := intake.Envelope{CreatedBy: "flow:" + n.job.ProcessID, Content: n.request.Content(), Trace: n.job.Trace}
	return n.submitGranted(ctx, envelope, n.book(), terms, starter)
}

// submitGranted checks a start under a named grant, reserves it in its parent, and starts it. starter may be nil.
func (s *Service) submitGranted(
	ctx context.Context, e intake.Envelope, parent *refund.Book, terms payment.Terms, starter *sdk.OnceKey,
) error {
	granted, draw := terms.Granted(), terms.Start.Draw
	isReserved := parent.Original.Flow.HasGranted(granted.TransactionID) // An earlier delivery was admitted, and may have drawn already.
	if isReserved && !slices.Contains(parent.Original.Flow.Granted, granted) {
		return sdk.ErrKeyReused
	}
	if !isReserved {
		if err := cmp.Or(s.checkAccounts(ctx, terms), checkCredit(ctx, parent, draw)); err != nil {
			return err
		}
	}
	return s.Orders.SubmitBetweenAccounts(ctx, e, terms, func(ctx context.Context) (err error) {
		if !isReserved {
			err = parent.ReserveGranted(ctx, granted)
		}
		if err != nil || draw.Leg == "" {
			return err
		}
		if starter != nil {
			ctx = refund.WithStarter(ctx, *starter)
		}
		return s.creditOf(parent).reserve(ctx, Plan{Payer: terms.Legs[0], Start: *terms.Start})
	})
}

// noteRejection lists the rejected start of a committed hook in its parent. It does nothing for any other job.
func (s *Service) noteRejection(ctx context.Context, job Job, r Request, why *RejectedError) error {
	n, err := s.readParent(ctx, job, r)
	if is[*IncidentError](err) || is[*RejectedError](err) { // There is no parent.
		return nil
	}
	if err != nil || !n.scope.IsHook() {
		return err
	}
	r.Leg = n.scope.Side
	attempt := r.rejectedAttempt(n.parent, why)
	g, _ := s.Grants.Find(n.scope.Tenant, job.ProcessID, r.Grant)
	attempt.Grant, attempt.Tenant, attempt.Process = cmp.Or(g.Name, unknownGrant), n.scope.Tenant, job.ProcessID
	id := ID(n.scope.Tenant, n.authority().origin, attempt.Name)
	return n.book().NoteAttempt(ctx, id, attempt)
}

// plan returns the terms of the payment, or why the parent's journal does not allow it.
func (n namedStart) plan(g grant.Grant, id string) (payment.Terms, error) {
	amount, _, err := n.request.amounts(g.Most.Currency)
	if err != nil {
		return payment.Terms{}, err
	}
	granted := payment.Granted{
		TransactionID: id, Grant: g.Name, Party: g.Party(), PartyAccount: n.parent.Leg(g.Party()).Account, Amount: amount,
		IsFixed: g.From.IsFixed(),
	}
	if n.scope.IsHook() {
		granted.Tenant, granted.Process, granted.Name = n.scope.Tenant, n.job.ProcessID, n.request.Name
	}
	from, badPayer := n.Grants.Account(n.parent, n.scope.Tenant, g.From)
	to, badPayee := n.Grants.Account(n.parent, n.scope.Tenant, g.To)
	notNow, tooMuch := payment.AdmitGrant(n.parent, n.scope, g.IsOverdraft()), payment.CheckGrantBounds(n.parent, granted, g.Most)
	for _, rejection := range []*payment.Rejection{notNow, badPayee, badPayer, tooMuch} {
		if rejection != nil {
			return payment.Terms{}, (*RejectedError)(rejection)
		}
	}
	if from.Account == to.Account || from.Account == granted.PartyAccount && g.From.IsFixed() {
		return payment.Terms{}, reject(contract.CodeNotAdmitted, "the grant %s would pay its own account", g.Name)
	}
	start := payment.Start{Name: n.request.Name, MaxDebit: amount}
	if g.PassesOnCredit() {
		fromCredit, err := FromLeg(n.parent, n.scope.Tenant, n.request, id, nil)
		if err != nil {
			return payment.Terms{}, err
		}
		start = fromCredit.Start
	}
	start.Grant, start.Granted = g.Limit, granted
	terms := payment.GrantedTerms(n.parent, start, from, to)
	terms.Description = g.Name
	if n.request.Description != "" {
		terms.Description += ": " + n.request.Description
	}
	return terms, nil
}

// checkAccounts rejects a start for a party that owes a receivable, or beyond the grant's limit. Simultaneous starts may all pass that
// limit here. Each payment then counts itself, and those that do not fit are ABORTED.
func (s *Service) checkAccounts(ctx context.Context, terms payment.Terms) error {
	granted := terms.Granted()
	for _, account := range slices.Compact([]string{terms.Payer.ID, granted.PartyAccount, terms.Payee.ID}) {
		if granted.IsFixed && account == terms.Payer.ID {
			continue
		}
		switch debt, err := s.Orders.Archive.DebtInCollection(ctx, terms.Tenant, account); {
		case err != nil:
			return err
		case debt != nil:
			return reject(contract.CodeNotAdmitted, "the %s owes a receivable, and uses no grant until that is collected", granted.Party)
		}
	}
	terms.Key.API = journal.APITransfer
	unstarted := &payment.Payment{Terms: terms, History: payment.History{AcceptedAt: s.Orders.Now().UnixMilli()}}
	rejection, err := s.Counter.apply(ctx, unstarted, velocity.Limits.Check)
	if rejection != nil {
		return (*RejectedError)(rejection)
	}
	return err
}

// checkCredit rejects a start whose money a refund, a reversal or another start needs. It precedes the grant's reservation, which is never
// freed: the parent would link a payment that does not exist, and count it against most.
func checkCredit(ctx context.Context, parent *refund.Book, draw payment.Refund) error {
	if draw.Leg == "" {
		return nil
	}
	_, rejection, err := parent.Plan(ctx, requestOf(draw))
	if rejection != nil {
		return (*RejectedError)(rejection)
	}
	return err
}

// awaitAdmission does what a payment needs before an overdraft may pay its payer ahead of the hold: the screening of its splits, and its
// caller's confirmation. It returns nil if the start has nothing to wait for.
func (s *Service) awaitAdmission(ctx context.Context, job sdk.Job[input], r Request) sdk.Outcome[Output] {
	delivered := job.Variables.Journal
	if r.Grant == "" || delivered.Step == 0 {
		return nil
	}
	p := payment.Fold(delivered.Entries)
	if g, _ := s.Grants.Find(p.Terms.Owner(), job.ProcessID, r.Grant); !g.IsOverdraft() {
		return nil
	}
	report := &payment.Report{Step: delivered.Step}
	switch plan := p.Plan(contract.JobPaymentStart); {
	case len(plan.Screen) > 0:
		var waitsFor string
		if report.Screening, waitsFor = s.Screen.Legs(ctx, p, plan.Screen); waitsFor != "" {
			return sdk.Pending(Output{}, payment.PollBackoff(payment.DueAt(p), delivered.Now), waitsFor)
		}
	case !plan.Confirm:
		return nil
	case p.Draft.AskedAt != 0 && delivered.Now < payment.ConfirmBy(p):
		return sdk.Pending(Output{}, payment.Age(delivered.Now, payment.ConfirmBy(p)), "waiting for the caller's confirmation")
	}
	// The report gives the next delivery an entry of its own, which asks the caller or ends that wait.
	return sdk.Pending(Output{Report: report}, 0, "the start continues")
}
