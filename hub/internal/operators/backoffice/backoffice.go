// Package backoffice is the operations API over HTTP (/api/v1). Its lists read the operations store, which lags slightly behind the log.
// Its actions only decode a request, and hand it to package action.
package backoffice

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/reconcile"
	v1 "github.com/payhub/payhub/hub/internal/clients/v1"
	"github.com/payhub/payhub/hub/internal/clients/webhook"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/admin"
	"github.com/payhub/payhub/hub/internal/operators/action/breaks"
	"github.com/payhub/payhub/hub/internal/operators/action/instances"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	placeactions "github.com/payhub/payhub/hub/internal/operators/action/places"
	"github.com/payhub/payhub/hub/internal/operators/recovery"
	"github.com/payhub/payhub/hub/internal/operators/work"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/returns"
	"github.com/payhub/payhub/hub/internal/records/apikeys"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/mask"
)

// Dependencies are what an [API] works with. Engine, Log, Now, Timeout, Gate, Doctor and Admin.Client are required. The API has no lists
// without Store.
type Dependencies struct {
	action.Dependencies
	// Timeout bounds a request.
	Timeout time.Duration
	Gate    Gate
	// StallTimeout is how long a flow may wait without a timer before it is listed. Zero lists none.
	StallTimeout time.Duration
	// MaskFields names further fields that are masked for viewers.
	MaskFields []string
	Tenants    []string
	// Cluster is nil on a node outside the cluster, where Doctor gets nil.
	Cluster func(context.Context) Cluster
	Doctor  func(context.Context, *Cluster) Diagnosis

	Payments PaymentParts
	Places   PlaceParts
	Admin    AdminParts
}

// DefaultTimeout bounds a request.
const DefaultTimeout = 12 * time.Second

// PaymentParts start and judge payments. They are nil on a node without tenants.
type PaymentParts struct {
	Refunds  payments.Refunds
	Intake   *intake.Service
	Client   *sdk.Client
	Drafter  Drafter
	Importer Importer
	// Suspense returns a tenant's suspense account for a currency, or "".
	Suspense func(tenant string, currency money.Currency) string
	// Systems finds a tenant's account system.
	Systems    func(tenant string) (ams.System, bool)
	Returns    *returns.Service
	Exceptions breaks.ExceptionQueue
	Reconciler *reconcile.Service
	// WrapDecider is that of [payments.Kinds]. A node without tenants has it too.
	WrapDecider payments.Wrapper
}

// PlaceParts are the tenants' account systems and rails. The zero value has none.
type PlaceParts struct {
	Directory   places.Directory
	Rails       places.Set
	Submissions *submission.Service
	Ledgers     map[string]*ledger.Ledger
}

// AdminParts are described at [admin.Kinds].
type AdminParts struct {
	Settings      admin.SettingsService
	Webhooks      *webhook.Service
	Orders        *v1.API
	Client        *sdk.Client
	PreviousStore string
	FileKeys      func() []guard.Key
	WrapRecoverer recovery.Wrapper
}

// API serves the endpoints. Make one with [New].
type API struct {
	store    *ops.Store
	engine   action.Engine
	actions  *action.Service
	kinds    kinds
	work     *work.Board
	drafter  Drafter
	importer Importer
	cluster  func(context.Context) Cluster
	doctor   func(context.Context, *Cluster) Diagnosis
	gate     Gate
	log      *slog.Logger
	now      func() time.Time
	timeout  time.Duration
	tenants  []string
	maskers

	listeners chan struct{} // as many as there are listeners to events
	ending    chan struct{}
	closeOnce sync.Once
}

// kinds has the declarations of all actions, by subject.
type kinds struct {
	payments  *payments.Kinds
	instances *instances.Kinds
	breaks    *breaks.Kinds
	places    *placeactions.Kinds
	admin     *admin.Kinds
}

// New returns the API. The caller closes the store after the last request, and [API.Close] ends the streams of events.
func New(d Dependencies) (*API, error) {
	d.Log = slog.New(sdk.Masking(d.Log.Handler(), "id", "by"))
	a := &API{
		store: d.Store, engine: d.Engine, actions: action.New(d.Dependencies), drafter: d.Payments.Drafter, cluster: d.Cluster, doctor: d.Doctor,
		gate: d.Gate, log: d.Log, now: d.Now, timeout: d.Timeout, tenants: d.Tenants, importer: d.Payments.Importer,
		maskers:   maskers{secrets: mask.Secrets(true), personal: mask.Personal(true, d.MaskFields)},
		listeners: make(chan struct{}, maxListeners), ending: make(chan struct{}),
	}
	a.kinds = declareKinds(d, a.actions)
	k := a.kinds
	a.work = a.newBoard(d.StallTimeout)
	k.breaks.OpenWork = a.workToSign
	return a, a.actions.Register(slices.Concat(k.instances.All(), k.payments.All(), k.places.All(), k.breaks.All(), k.admin.All())...)
}

func declareKinds(d Dependencies, actions *action.Service) (k kinds) {
	systems := d.Payments.Systems
	if systems == nil {
		systems = func(string) (ams.System, bool) { return nil, false }
	}
	k.payments = &payments.Kinds{
		Store: d.Store, Engine: d.Engine, Tenants: d.Tenants,
		Refunds: d.Payments.Refunds, Intake: d.Payments.Intake, Systems: systems,
		Returns: d.Payments.Returns, WrapDecider: d.Payments.WrapDecider,
		Client: d.Payments.Client, Suspense: d.Payments.Suspense, Places: &d.Places.Directory,
	}
	k.instances = &instances.Kinds{Store: d.Store, Engine: d.Engine, MakerChecker: len(d.FourEyes) > 0}
	k.breaks = &breaks.Kinds{
		Store: d.Store, Payments: k.payments, Rails: d.Places.Rails, Now: d.Now,
		Exceptions: d.Payments.Exceptions, Reconciler: d.Payments.Reconciler, Submissions: d.Places.Submissions,
	}
	k.places = &placeactions.Kinds{
		Directory: &d.Places.Directory, Rails: d.Places.Rails, Submissions: d.Places.Submissions, Ledgers: d.Places.Ledgers, Log: d.Log,
	}
	if d.Payments.Intake != nil {
		k.places.Tenants = d.Payments.Intake.Tenants
	}
	if d.Store != nil && d.Payments.Reconciler != nil {
		k.places.Store, k.places.CatchUp = d.Store, d.Payments.Reconciler.CatchUp
	}
	k.admin = &admin.Kinds{
		Actions: actions, Tenants: d.Tenants, Settings: d.Admin.Settings, Webhooks: d.Admin.Webhooks, Orders: d.Admin.Orders,
		Client: d.Admin.Client, PreviousStore: d.Admin.PreviousStore, FileKeys: d.Admin.FileKeys, Store: d.Store,
		Keys: apikeys.NewStore(d.Admin.Client, d.Now), WrapRecoverer: d.Admin.WrapRecoverer,
	}
	return k
}

// Handlers serve the jobs of actions.
func (a *API) Handlers() []sdk.Handler { return a.actions.Handlers() }

// UseApproval is [admin.Kinds.UseApproval].
func (a *API) UseApproval(ctx context.Context, by string, c admin.Command) (string, error) {
	id, err := a.kinds.admin.UseApproval(ctx, by, c)
	return id, asProblem(err)
}

// OptionalApproval returns the kinds of action that need an approval under maker-checker only if operations.fourEyes lists them.
func OptionalApproval() (names []contract.ActionKind) {
	a, _ := New(Dependencies{Dependencies: action.Dependencies{Log: slog.Default()}}) // The rules do not depend on the other parts.
	for _, kind := range a.actions.Kinds() {
		if kind.Approval == action.IfListed && kind.ListedWith == "" {
			names = append(names, kind.Name)
		}
	}
	return names
}
