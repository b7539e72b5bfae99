package intake

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/hub/internal/rules/directory"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/retry"
)

// Engine is what a [Service] needs of the engine. The server gives it a [Starter].
type Engine interface {
	Creator
	refund.Engine
	BindShared(ctx context.Context, key sdk.OnceKey, processInstanceKey int64) ([]int64, error)
	CheckRecovered(ctx context.Context) error
	FinishRoute(ctx context.Context, r *Request) error
}

// Service accepts orders. It keeps no state, and is safe for concurrent use.
type Service struct {
	Engine  Engine
	Tenants *tenant.Directory
	Rails   places.Set
	// Reader is a [JournalReader] and Refunder a [BookRefunder], or wrappers around them.
	Reader   Reader
	Refunder Refunder
	// Directories may be nil.
	Directories directory.Set
	// Archive has the payments that have left the engine. It may be nil.
	Archive *archive.Archive
	// FindHolder looks a tenant's customer up. The result is empty if there is none. It may be nil.
	FindHolder func(ctx context.Context, tenant string, party contract.Party) (payment.Holder, error)
	// Foreign may be nil.
	Foreign ForeignKeys
	Now     func() time.Time
	Log     *slog.Logger
	// JobWait is how long accepted payments may wait for workers before new ones are rejected; 0 is no limit.
	JobWait time.Duration
	// Admit applies JobWait without a call, if the gateway is in this process. It may be nil.
	Admit func(sdk.Once) (done func(), err error)
}

// Accepted names what an order has started.
type Accepted struct {
	Key sdk.OnceKey
	// Repeated is true if the same request had been accepted before.
	Repeated bool
	// RunsThrough is true for a new payment that waits neither for its caller nor for a date.
	RunsThrough bool
}

// Refunds returns the reservations of refunds.
func (s *Service) Refunds() *refund.Service { return refund.New(s.Engine, s.Tenants, s.Archive, s.Now) }

// FlowFor returns the flow that a tenant has for a purpose. pairs are placeholders such as {scheme}, each with its validated value.
func FlowFor(t tenant.Tenant, purpose string, pairs ...string) (string, error) {
	flow, _ := t.FlowFor(purpose)
	if flow == "" {
		return "", &UnsupportedError{Reason: "no flow for " + purpose + " is configured for tenant " + t.ID + " (name one in hub.tenants, flows)"}
	}
	return strings.NewReplacer(pairs...).Replace(flow), nil
}

// Hash tells requests apart by their content and by the further values that change what is done.
func Hash(content []byte, values ...string) []byte {
	h := sha256.New()
	for _, text := range values {
		h.Write([]byte(text))
		h.Write([]byte{0})
	}
	h.Write(content)
	return h.Sum(nil)
}

// start starts an instance with its companions, unless the engine sheds load.
func (s *Service) start(ctx context.Context, r Request) (Accepted, error) {
	r.Once.Calls = []string{r.Once.Tenant, r.Counterparty}
	if r.IsPayment() {
		r.Once.Calls = append(r.Once.Calls, r.Terms.Targets()...)
	}
	if r.Terms.Received == "" { // money that has arrived is never shed, because its provider may not repeat the report
		r.Once.MaxJobWait = s.JobWait
		if s.Admit != nil {
			done, err := s.Admit(r.Once)
			if err != nil {
				return Accepted{}, err
			}
			defer done()
			r.Once.MaxJobWait = 0
		}
	}
	return s.create(ctx, r)
}

// create repeats a start while the engine has no leader. The log decides whether an earlier attempt got through.
func (s *Service) create(ctx context.Context, r Request) (Accepted, error) {
	var created bool
	isUnavailable := func(err error) bool { return status.Code(err) == codes.Unavailable }
	err := retry.While(ctx, retry.Backoff{Min: 50 * time.Millisecond}, isUnavailable, func() (err error) {
		created, err = StartOn(ctx, s.Engine, r)
		return err
	})
	return Accepted{Key: r.Once.OnceKey, Repeated: !created}, explainUndeployed(r.Once, err)
}

func explainUndeployed(once sdk.Once, err error) error {
	_, explained := errors.AsType[*hooks.BindingError](err)
	if status.Code(err) != codes.NotFound || explained {
		return err
	}
	reason := fmt.Sprintf("the flow %q is not deployed", once.ProcessID)
	if once.Version > 0 {
		reason += fmt.Sprintf(" in version %d", once.Version)
	}
	return &hooks.BindingError{Reason: reason}
}
