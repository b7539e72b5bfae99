package operations

import (
	"context"
	"log/slog"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	v1 "github.com/payhub/payhub/hub/internal/clients/v1"
	"github.com/payhub/payhub/hub/internal/clients/webhook"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
)

// Option sets something of an API.
type Option func(*API)

// Logger is where refused and failed requests are logged, without personal data; default slog.Default.
func Logger(log *slog.Logger) Option {
	return func(a *API) { a.parts.Log = log }
}

// Clock gives the time; default time.Now.
func Clock(now func() time.Time) Option {
	return func(a *API) { a.parts.Now = now }
}

// Patience is how long a request may take; default 10 s. A search that takes longer is given up.
func Patience(d time.Duration) Option {
	return func(a *API) { a.parts.Timeout = d }
}

// FourEyes names the kinds of actions that a second person has to agree to, and how long that person has. With any kind,
// funding an account and every action that sets variables, moves a token or migrates an instance need an approval too.
func FourEyes(within time.Duration, kinds ...contract.ActionKind) Option {
	return func(a *API) { a.parts.FourEyes, a.parts.ApprovalTime = kinds, within }
}

// Authorize sets the gate; default ReadOnly.
func Authorize(g Gate) Option {
	return func(a *API) { a.parts.Gate = g.served }
}

// MaskFields names further fields that are masked for viewers.
func MaskFields(fields []string) Option {
	return func(a *API) { a.parts.MaskFields = fields }
}

// Tenants names the hub's tenants, for GET /api/v1/tenants.
func Tenants(ids ...string) Option {
	return func(a *API) { a.parts.Tenants = ids }
}

// Engines tells of the cluster when it is asked; without it GET /api/v1/cluster is not available.
func Engines(f func(context.Context) Cluster) Option {
	return func(a *API) {
		if a.parts.Cluster = nil; f != nil {
			a.parts.Cluster = func(ctx context.Context) backoffice.Cluster { return f(ctx).served() }
		}
	}
}

// Doctor sets what examines the installation. It gets the cluster with its findings, or nil on a node outside the cluster.
func Doctor(examine func(context.Context, *Cluster) Diagnosis) Option {
	return func(a *API) {
		if a.parts.Doctor = nil; examine != nil {
			a.parts.Doctor = func(ctx context.Context, c *backoffice.Cluster) backoffice.Diagnosis {
				return examine(ctx, releasedCluster(c)).served()
			}
		}
	}
}

// Actions lets operators act, by the engine and by refunds; without it they can only look.
func Actions(e Engine, r Refunds) Option {
	return func(a *API) {
		a.parts.Engine, a.parts.Extensions, a.parts.Payments.Refunds = e, extensionsOf{e}, nil
		if r != nil {
			a.parts.Payments.Refunds = &fullRefunds{Refunds: r, parts: &a.parts.Payments}
		}
	}
}

// Intake lets operators assign money in suspense, and credit the rows of a statement.
func Intake(service *intake.Service) Option {
	return func(a *API) { a.parts.Payments.Intake = service }
}

// Inbox lets operators decide about messages from outside.
func Inbox(d Desk) Option {
	return func(a *API) { a.parts.Payments.Exceptions = d }
}

// Drafts lets operators prepare batches. systems finds a tenant's account system, which has the names of payees.
func Drafts(d Drafter, systems func(tenant string) (ams.System, bool)) Option {
	return func(a *API) { a.parts.Payments.Drafter, a.parts.Payments.Systems = fullDrafter(d), systems }
}

// ExpiredReturns lets operators report the return of a payment that has left the engine.
func ExpiredReturns(book bookReturn) Option {
	return func(a *API) { a.parts.Payments.BookExpired = book }
}

type bookReturn = func(context.Context, *payment.Payment, payment.Return) (payment.Booking, error)

// Reconciles lets operators start reconciliations. Without it they can only read reports.
func Reconciles(r *Reconciler) Option {
	return func(a *API) { a.parts.Payments.Reconciler = r }
}

// Places lets operators see the tenants' account systems and rails, and confirm that one has moved.
func Places(directory *places.Directory) Option {
	return func(a *API) { a.parts.Places.Directory = *directory }
}

// Rails lets operators see, pause and resume the tenants' rails.
func Rails(all places.Set) Option {
	return func(a *API) { a.parts.Places.Rails = all }
}

// Submissions lets operators see, seal and decide the submissions of rails, and carry their files.
func Submissions(service *submission.Service) Option {
	return func(a *API) { a.parts.Places.Submissions = service }
}

// Ledgers lets operators manage the accounts of the built-in ledgers, given by tenant.
func Ledgers(books map[string]*ledger.Ledger) Option {
	return func(a *API) { a.parts.Places.Ledgers = books }
}

// Settings lets administrators change the tenants' settings.
func Settings(service SettingsService) Option {
	return func(a *API) { a.parts.Admin.Settings = service }
}

// Clients lets operators see and stop what payment clients have set up.
func Clients(webhooks *webhook.Service, orders *v1.API) Option {
	return func(a *API) { a.parts.Admin.Webhooks, a.parts.Admin.Orders = webhooks, orders }
}

// Recovers lets operators recover a restored engine. previousStore is the address of the operations store from before the restore.
// It is a setting, and no part of the action, because it may have a password.
func Recovers(engine *sdk.Client, previousStore string) Option {
	return func(a *API) { a.parts.Admin.Client, a.parts.Admin.PreviousStore = engine, previousStore }
}
