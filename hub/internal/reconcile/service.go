package reconcile

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/ops"
)

// Tenant is a tenant whose books this node can read.
type Tenant struct {
	System ams.System
	// Zone is the time zone of its days.
	Zone *time.Location
	// Daily is the time of day, such as 02:00, at which the previous day is reconciled. Empty turns the schedule off.
	Daily string
	// Statements has the rails that may offer a statement, by their ids.
	Statements map[string]StatementRail
}

// Engine is what the service needs of the engine. An *sdk.Client implements it.
type Engine interface {
	Publish(ctx context.Context, m sdk.Message) error
	LookupInstance(ctx context.Context, processInstanceKey int64) (sdk.InstanceView, error)
}

// Options configure a Service. All but Rails, Retention and Decide are required.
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
	// PaymentAPIs are the namespaces of idempotency keys under which payments are found.
	PaymentAPIs []string
	// Folder holds the scratch files. The service empties it.
	Folder string
	// Retention is that of the operations store, which reports share. Zero keeps them for ever.
	Retention time.Duration
	Log       *slog.Logger
	Now       func() time.Time
}

// pollEvery is how often a node looks for scheduled runs, and for runs that another node has left.
const pollEvery = time.Minute

// Service queues and executes reconciliation runs, one at a time on each node.
type Service struct {
	Options
	store *ops.Store
	runs  ops.Reconciliations
	wake  chan struct{}
}

// New returns a service. It executes nothing until Serve is called.
func New(store *ops.Store, options Options) *Service {
	return &Service{Options: options, store: store, runs: ops.NewReconciliations(store), wake: make(chan struct{}, 1)}
}

// InvalidError is a request that cannot be run.
type InvalidError struct{ error }

// Start validates and queues a run with the request's ID, Tenant, Date, By, DryRun and Statement. It is idempotent by the ID.
// A Statement without content is read from its rail.
func (s *Service) Start(ctx context.Context, request ops.Reconciliation, statement []byte) (ops.Reconciliation, error) {
	if err := s.validate(request, statement); err != nil {
		return request, InvalidError{err}
	}
	request.State, request.Phase, request.CreatedAt = ops.ReconciliationRunning, phaseWaiting, s.Now().UnixMilli()
	request.TimeZone = s.Tenants[request.Tenant].Zone.String()
	if err := s.runs.Add(ctx, request, statement); err != nil {
		return request, err
	}
	select {
	case s.wake <- struct{}{}:
	default:
	}
	return s.runs.Get(ctx, request.ID)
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
		err := errors.Join(s.schedule(ctx), s.drain(ctx))
		if s.Retention > 0 {
			err = errors.Join(err, s.runs.Forget(ctx, s.Now().Add(-s.Retention)))
		}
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
