package reconcile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
)

// Tenant is a tenant whose books this node can read.
type Tenant struct {
	System ams.System
	// FurtherSystems are its other account systems, by id.
	FurtherSystems map[string]ams.System
	// Zone is the time zone of its days.
	Zone *time.Location
	// Daily is the time of day, such as 02:00, at which the previous day is reconciled. Empty is defaultDaily.
	Daily string
	// Statements has the rails that may offer a statement, by their ids.
	Statements map[string]StatementRail
	// Decrypters has the rails whose files may be encrypted, by their ids.
	Decrypters map[string]rail.Decrypter
	// Habits returns those of its rails, by their places. It may be nil.
	Habits func(context.Context) map[string]Habits
	// AccountCodes are its own names for the accounts of the journal.
	AccountCodes map[string]string
	// AccountRules choose other accounts for some charges and transfers.
	AccountRules ops.AccountRules
	// MaxExplained has the largest amount that a row's type explains, by charge, interest or sweep, and by currency. Any other is 0.
	MaxExplained map[string]map[string]string
	// MaxExplainedPerDay bounds the sum of those amounts for one day and rail. For what it does not list, MaxExplained does.
	MaxExplainedPerDay map[string]map[string]string
	// SuspenseAccounts are those that are compared with their open items, by currency.
	SuspenseAccounts map[string]string
}

// Engine is what the service needs of the engine. An *sdk.Client implements it.
type Engine interface {
	Publish(ctx context.Context, m sdk.Message) error
	LookupInstance(ctx context.Context, processInstanceKey int64) (sdk.InstanceView, error)
}

// Options configure a Service. All but Rails, Retention, Decide, AwaitsRecovery and the two about approvals are required.
type Options struct {
	Tenants map[string]Tenant
	// Rails has the ids of each tenant's rails.
	Rails map[string][]string

	Engine Engine
	// Partitions returns the engine's number of partitions.
	Partitions func(context.Context) (int, error)
	// Receive puts a message into the exception queue.
	Receive func(context.Context, contract.Inbound) (contract.Receipt, error)
	// Decide takes a message out of it again.
	Decide func(ctx context.Context, key string, d contract.InboxDecision) (got string, settled bool, err error)
	// AwaitsRecovery reports whether the hub was restored and lacks its latest payments, whose postings would all be breaks.
	AwaitsRecovery func(context.Context) (bool, error)
	// DismissalsNeedApproval keeps one operator from removing a statement that has open breaks.
	DismissalsNeedApproval bool
	// UploadsNeedApproval holds a statement that one operator has uploaded or described until a second user has accepted it.
	UploadsNeedApproval bool
	// PaymentAPIs are the namespaces of idempotency keys under which payments are found.
	PaymentAPIs []string
	// Folder holds the scratch files. The service empties it.
	Folder string
	// Retention is that of the operations store, which reports share. Zero keeps them for ever.
	Retention time.Duration
	Log       *slog.Logger
	Now       func() time.Time
}

// pollEvery is how often a node looks for runs that another node has queued or left.
const pollEvery = time.Minute

// Service queues and executes reconciliation runs, one at a time on each node.
type Service struct {
	Options
	store *ops.Store
	runs  ops.Reconciliations
	wake  chan struct{}
	// scheduled has, by tenant, the due day for which Schedule has nothing left to do.
	scheduled sync.Map
}

// New returns a service. It executes nothing until Serve is called.
func New(store *ops.Store, options Options) *Service {
	return &Service{Options: options, store: store, runs: ops.NewReconciliations(store), wake: make(chan struct{}, 1)}
}

// InvalidError is a request that cannot be run.
type InvalidError struct{ error }

// Start validates and queues a run with the request's ID, Tenant, Date, By, DryRun, Statement, Accepts, Withdraws and Approved. It is
// idempotent by the ID. A Statement without content is read from its rail.
func (s *Service) Start(ctx context.Context, request ops.Reconciliation, statement []byte) (ops.Reconciliation, error) {
	if request.Statement != nil && request.Accepts == "" { // A held statement has its layout as the approver has seen it.
		options, err := s.withNamedLayout(ctx, request.Tenant, *request.Statement)
		if request.Statement = &options; err != nil {
			return request, err
		}
	}
	if err := s.validate(request, statement); err != nil {
		return request, InvalidError{err}
	}
	if request.Statement != nil {
		var err error
		if statement, err = s.Tenants[request.Tenant].decrypt(request.Statement.Rail, statement); err != nil {
			return request, InvalidError{err}
		}
	}
	request.CreatedAt = s.Now().UnixMilli()
	if err := s.completeEarlierDays(ctx, request); err != nil {
		return request, err
	}
	if err := s.enqueue(ctx, request, statement); err != nil {
		return request, err
	}
	return s.runs.Get(ctx, request.ID)
}

func (s *Service) enqueue(ctx context.Context, request ops.Reconciliation, statement []byte) error {
	request.State, request.Phase = ops.ReconciliationRunning, phaseWaiting
	request.CreatedAt, request.TimeZone = cmp.Or(request.CreatedAt, s.Now().UnixMilli()), s.Tenants[request.Tenant].Zone.String()
	if err := s.runs.Add(ctx, request, statement); err != nil {
		return err
	}
	s.wakeUp()
	return nil
}

// completeEarlierDays queues a run for each earlier day whose figures are incomplete. These go ahead of a request, so that its day can
// be signed as soon as it has ended.
func (s *Service) completeEarlierDays(ctx context.Context, request ops.Reconciliation) error {
	if request.DryRun {
		return nil
	}
	tenant := request.Tenant
	open, err := ops.NewBreakCases(s.store).OpenOnStatements(ctx, tenant)
	if err != nil {
		return err
	}
	days, err := ops.NewDays(s.store).Figures(ctx, tenant)
	for _, day := range days {
		again := ops.Reconciliation{Tenant: tenant, Date: day.Date, CreatedAt: request.CreatedAt - 1}
		switch {
		case day.Date >= request.Date:
			continue
		case day.ReadAt < day.EndsAt: // the hour in the id lets a failed run be tried again
			again.ID, again.By = fmt.Sprintf("ended-%s-%s-%d", tenant, day.Date, s.Now().Truncate(retryAfter).Unix()), "end of day"
		case day.Stated == nil && open[day.Date] > 0: // the breaks of data format 3 get their rows, so that they can be booked
			again.ID, again.By = fmt.Sprintf("upgraded-%s-%s", tenant, day.Date), "upgrade"
		default:
			continue
		}
		err = errors.Join(err, s.repeat(ctx, again))
	}
	return err
}

func (s *Service) wakeUp() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// repeat queues a further run of a day, unless one has its ID or the day is past the retention.
func (s *Service) repeat(ctx context.Context, request ops.Reconciliation) error {
	if s.validate(request, nil) != nil {
		return nil
	}
	_, err := s.runs.Get(ctx, request.ID)
	if errors.Is(err, ops.ErrNotFound) {
		return s.enqueue(ctx, request, nil)
	}
	return err
}

// Inspect shows how a tenant's file is read for a date, which may be empty.
func (s *Service) Inspect(ctx context.Context, tenant, date string, o ops.StatementOptions, content []byte) (statement.Preview, error) {
	o, err := s.withNamedLayout(ctx, tenant, o)
	if err != nil {
		return statement.Preview{}, err
	}
	if err := layoutOf(o).Validate(); err != nil {
		return statement.Preview{}, InvalidError{err}
	}
	content, err = s.Tenants[tenant].decrypt(o.Rail, content)
	if err != nil {
		return statement.Preview{}, InvalidError{err}
	}
	saved, err := ops.NewStatements(s.store).Layouts(ctx, tenant)
	options := readOptions(o, saved)
	options.Day, _ = time.Parse(time.DateOnly, date) // The run rejects an invalid one.
	return statement.Inspect(content, options), err
}

// archive copies the finished runs into the log. One correlation key keeps their parts in one partition, and so in order.
func (s *Service) archive(ctx context.Context) error {
	return s.runs.Archive(ctx, func(part ops.ArchivePart) error {
		const name = contract.MessageReconciliationArchive
		return s.Engine.Publish(ctx, sdk.Message{Name: name, CorrelationKey: name, Variables: part})
	})
}

func (s *Service) validate(request ops.Reconciliation, statement []byte) error {
	tenant, ok := s.Tenants[request.Tenant]
	if !ok {
		return fmt.Errorf("tenant %.64q is not one whose books this node can read (%s)", request.Tenant, strings.Join(slices.Sorted(maps.Keys(s.Tenants)), ", "))
	}
	day, err := dayOf(request.Date, tenant.Zone)
	switch {
	case err != nil:
		return fmt.Errorf("the date %.40q is not a day such as 2026-05-31", request.Date)
	case day.from.After(s.Now()):
		return fmt.Errorf("%s has not begun in the tenant's time zone %s", request.Date, tenant.Zone)
	case s.Retention > 0 && day.from.Before(s.Now().Add(-s.Retention)):
		return fmt.Errorf("the payments of %s are no longer all in the operations store: operations.retention is %s", request.Date, s.Retention)
	case request.Statement != nil && len(statement) == 0 && tenant.Statements[request.Statement.Rail] == nil:
		return fmt.Errorf("the tenant has no rail %.64q that offers a statement: give the statement as a file", request.Statement.Rail)
	case request.Statement != nil:
		if err := checkRail(request.Statement.Rail, s.Rails[request.Tenant]); err != nil {
			return err
		}
		return checkStatementOptions(request.Statement)
	}
	return nil
}

// Serve executes runs until ctx ends. A run that is interrupted starts again, on this node or on another.
func (s *Service) Serve(ctx context.Context) {
	if err := os.RemoveAll(s.Folder); err != nil {
		s.Log.Warn("cannot delete old scratch files of reconciliation", "error", err)
	}
	for failed := false; ; {
		err := errors.Join(s.scheduleBookedDays(ctx), s.drain(ctx), s.archive(ctx))
		if err != nil && !failed && ctx.Err() == nil {
			s.Log.Warn("reconciliation is delayed; it is retried every minute", "error", err)
		}
		failed = err != nil
		select {
		case <-ctx.Done():
			return
		case <-s.wake:
		case <-time.After(pollEvery):
		}
	}
}

// Expire deletes the runs that are past the retention.
func (s *Service) Expire(ctx context.Context, now time.Time) error {
	if s.Retention == 0 {
		return nil
	}
	return s.runs.Forget(ctx, now.Add(-s.Retention))
}

// drain executes queued runs until there are none.
func (s *Service) drain(ctx context.Context) error {
	for len(s.Tenants) > 0 && ctx.Err() == nil {
		lease, statement, err := s.runs.Claim(ctx, slices.Sorted(maps.Keys(s.Tenants)), s.Now(), s.Now().Add(leaseTime))
		if errors.Is(err, ops.ErrNotFound) {
			return nil
		}
		if err == nil {
			err = s.execute(ctx, lease, statement)
		}
		if err != nil && !errors.Is(err, ops.ErrLeaseLost) {
			return err
		}
	}
	return nil
}
