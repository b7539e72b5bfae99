package action

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// Namespace is that of actions' idempotency keys and ids. It never changes.
const Namespace = "operatorAction"

// resultTimeout is how long a caller waits for the result of an action, which continues after that.
const resultTimeout = 8 * time.Second

// Dependencies are what a [Service] works with.
type Dependencies struct {
	Engine Engine
	// Store is nil on a node without an operations store.
	Store *ops.Store
	Log   *slog.Logger
	Now   func() time.Time
	// FourEyes is operations.fourEyes, and ApprovalTime is how long an action waits for its approver.
	FourEyes     []contract.ActionKind
	ApprovalTime time.Duration
}

// Service plans, stores, approves and runs actions. It is safe for concurrent use once its kinds are registered.
type Service struct {
	Dependencies
	kinds map[contract.ActionKind]declared
	rules []Rules // in the order of registration
}

// New returns a service without kinds.
func New(d Dependencies) *Service {
	return &Service{Dependencies: d, kinds: map[contract.ActionKind]declared{}}
}

// Register adds kinds. It fails for one that is incomplete or already registered.
func (s *Service) Register(kinds ...Declaration) error {
	for _, k := range kinds {
		kind := k.declare()
		if err := kind.check(); err != nil {
			return err
		}
		if _, taken := s.kinds[kind.Name]; taken {
			return fmt.Errorf("the action kind %q is declared twice", kind.Name)
		}
		s.kinds[kind.Name] = kind
		s.rules = append(s.rules, kind.Rules)
	}
	return nil
}

// Kinds returns the rules of all kinds. The caller must not change them.
func (s *Service) Kinds() []Rules { return s.rules }

func (s *Service) kind(name contract.ActionKind) (declared, error) {
	kind, known := s.kinds[name]
	if !known {
		return kind, Unsupported("use a node of the newest version", "unknown action kind %q", name)
	}
	return kind, nil
}

// KeyOf returns the key of an action's instance.
func KeyOf(id string) sdk.OnceKey { return sdk.OnceKey{Tenant: "operations", API: Namespace, Key: id} }

// Get reads an action from the engine, which never lags. Another tenant's action is not found.
func (s *Service) Get(ctx context.Context, id string) (ops.Action, error) {
	view, err := s.Engine.Lookup(ctx, KeyOf(id))
	if err != nil {
		return ops.Action{}, err
	}
	found := ops.Action{InstanceKey: view.Key, ChangedAt: view.CreatedAt.UnixMilli()}
	if !view.EndedAt.IsZero() {
		found.ChangedAt = view.EndedAt.UnixMilli()
	}
	if err := json.Unmarshal(view.Variables, &found.ActionRecord); err != nil {
		return found, err
	}
	if CheckTenant(ctx, found.Action.Tenant) != nil {
		return ops.Action{}, ops.ErrNotFound
	}
	found.State = found.ActionRecord.State(view.Ended)
	return found, nil
}

// Await returns an action once it has ended or needs an approval, or as it is after some seconds.
func (s *Service) Await(ctx context.Context, id string) (ops.Action, error) {
	return s.await(ctx, id, func(state contract.ActionState) bool { return state != contract.ActionStateRunning })
}

func (s *Service) await(ctx context.Context, id string, reached func(contract.ActionState) bool) (latest ops.Action, err error) {
	err = Poll(ctx, resultTimeout, func(ctx context.Context) (bool, error) {
		found, err := s.Get(ctx, id)
		if err != nil {
			return false, err
		}
		latest = found
		return reached(latest.State), nil
	})
	if latest.Action.ID != "" { // It is in the log, even if the last read has failed.
		err = nil
	}
	return latest, err
}
