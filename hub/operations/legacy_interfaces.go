package operations

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/hub/internal/records/settings"
)

// Engine is what actions need of the engine. Errors are gRPC statuses: NOT_FOUND for keys that the engine does not know, or
// knows no more.
type Engine interface {
	Deploy(ctx context.Context, resources ...sdk.Resource) ([]sdk.Definition, error)
	CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error)
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
	LookupInstance(ctx context.Context, processInstanceKey int64) (sdk.InstanceView, error)
	PublishRemembered(ctx context.Context, m sdk.Message, memory time.Duration) (sdk.PublishOutcome, error)
	Cancel(ctx context.Context, processInstanceKey int64) error
	SetVariables(ctx context.Context, elementInstanceKey int64, variables any) error
	MoveToken(ctx context.Context, processInstanceKey, elementInstanceKey int64, to string, variables any) error
	UpdateJobRetries(ctx context.Context, jobKey int64, retries int32) error
	ResolveIncident(ctx context.Context, incidentKey int64) error
}

// Refunds gives payments back; [github.com/payhub/payhub/hub/internal/clients/api.API] does.
type Refunds interface {
	// Refund has the tenant that was paid give a payment back, once for each callerID, and returns the refund's transaction id. Without
	// an amount it is all of the payment.
	Refund(ctx context.Context, tenant, original, callerID string, amount *contract.Amount, reason string) (string, error)
	// RefundOf finds the last refund of a payment, with its state; sdk.ErrNotFound if there is none.
	RefundOf(ctx context.Context, tenant, original string) (string, contract.Status, error)
}

// Desk settles messages from outside that nobody waited for; [github.com/payhub/payhub/hub/internal/orders/inbox.Inbox] does.
type Desk interface {
	// Decide carries a decision out, once for each ActionID, and tells what came of it, and whether the message is settled by it;
	// sdk.ErrNotFound if no message with this key waits for one.
	Decide(ctx context.Context, key string, d contract.InboxDecision) (got string, settled bool, err error)
}

// Migrator is implemented by an Engine that can migrate process instances.
type Migrator interface {
	// Migrate moves an instance to a process definition. elements has the target element id for each source element id.
	Migrate(ctx context.Context, instance, definition int64, elements map[string]string) error
}

// Drafter validates rows and stores them as a held batch; [github.com/payhub/payhub/hub/internal/clients/api.Batches] is one.
type Drafter interface {
	Draft(ctx context.Context, tenant string, order contract.BatchOrder, file []byte) (id string, warnings []string, err error)
	HoldRetry(ctx context.Context, retry batch.Retry) (id string, created bool, err error)
}

// SettingsService checks and applies changes of the tenants' settings.
type SettingsService interface {
	// Propose validates a change, and completes it with its base and its diff.
	Propose(ctx context.Context, c settings.Change) (settings.Change, error)
	// Apply checks a change again and stores it. It is idempotent.
	Apply(ctx context.Context, action contract.OperatorAction, c settings.Change) (settings.Version, error)
	History(ctx context.Context) (settings.History, error)
	Document(ctx context.Context, v settings.Version) (string, error)
}

// extensionsOf gives a released [Engine] the further calls that it happens to have.
type extensionsOf struct{ engine Engine }

func (e extensionsOf) AppendJournal(ctx context.Context, entry sdk.Append) ([]byte, bool, error) {
	if engine, ok := e.engine.(interface {
		AppendJournal(context.Context, sdk.Append) ([]byte, bool, error)
	}); ok {
		return engine.AppendJournal(ctx, entry)
	}
	return nil, false, sdk.ErrNotSupported
}

func (e extensionsOf) Claim(ctx context.Context, key sdk.OnceKey, instance int64) (bool, error) {
	if engine, ok := e.engine.(interface {
		Claim(context.Context, sdk.OnceKey, int64) (bool, error)
	}); ok {
		return engine.Claim(ctx, key, instance)
	}
	return false, status.Error(codes.Unimplemented, "this engine cannot record approvals")
}

func (e extensionsOf) Migrate(ctx context.Context, instance, definition int64, elements map[string]string) error {
	if engine, ok := e.engine.(Migrator); ok {
		return engine.Migrate(ctx, instance, definition, elements)
	}
	return sdk.ErrNotSupported
}

func (e extensionsOf) WritesFormat(ctx context.Context, format int) (bool, error) {
	if engine, ok := e.engine.(interface {
		WritesFormat(context.Context, int) (bool, error)
	}); ok {
		return engine.WritesFormat(ctx, format)
	}
	return false, sdk.ErrNotSupported
}

// fullRefunds gives released [Refunds] the further methods that they happen to have.
type fullRefunds struct {
	Refunds
	parts *backoffice.PaymentParts
	// originals has the original of each refund whose status can only be read through that.
	originals sync.Map
}

type statusReader interface {
	RefundStatus(ctx context.Context, tenant, id string) (contract.Status, error)
}

func (r *fullRefunds) Refund(ctx context.Context, tenant, original, key string, amount *contract.Amount, reason string) (string, error) {
	id, err := r.Refunds.Refund(ctx, tenant, original, key, amount, reason)
	if _, readsByID := r.Refunds.(statusReader); !readsByID && err == nil {
		r.originals.Store(id, original)
	}
	return id, err
}

func (r *fullRefunds) RefundStatus(ctx context.Context, tenant, id string) (contract.Status, error) {
	if reader, readsByID := r.Refunds.(statusReader); readsByID {
		return reader.RefundStatus(ctx, tenant, id)
	}
	stored, _ := r.originals.Load(id)
	original, _ := stored.(string)
	_, latest, err := r.RefundOf(ctx, tenant, original)
	if latest.State.Final() {
		r.originals.Delete(id)
	}
	return latest, err
}

func (r *fullRefunds) AllowsPartialRefunds(tenant string) bool {
	tenants, ok := r.Refunds.(interface{ AllowsPartialRefunds(string) bool })
	return ok && tenants.AllowsPartialRefunds(tenant)
}

func (r *fullRefunds) Assign(ctx context.Context, tenant, paymentID, key, account string) (string, contract.Status, error) {
	if r.parts.Intake != nil {
		return r.parts.Intake.Assign(ctx, tenant, paymentID, key, account)
	}
	if assigner, ok := r.Refunds.(interface {
		Assign(ctx context.Context, tenant, paymentID, key, account string) (string, contract.Status, error)
	}); ok {
		return assigner.Assign(ctx, tenant, paymentID, key, account)
	}
	return "", contract.Status{State: contract.Aborted, Reason: "this hub cannot assign"}, nil
}

func fullDrafter(d Drafter) backoffice.Drafter {
	if full, ok := d.(backoffice.Drafter); ok || d == nil {
		return full
	}
	return templateDrafter{d}
}

// templateDrafter is a released [Drafter], which reads only the template's columns.
type templateDrafter struct{ Drafter }

func (d templateDrafter) DraftUpload(ctx context.Context, upload payroll.Upload) (string, []string, error) {
	if upload.Layout != nil {
		return "", nil, action.Unsupported("use the columns of the template", "this hub reads no layouts")
	}
	return d.Draft(ctx, upload.Tenant, upload.Order, upload.Content)
}
