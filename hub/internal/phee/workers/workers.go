// Package workers builds, from the tenants' settings, the job handlers and callbacks that only flows without legs need: Payment Hub EE's
// connectors, the ams.* jobs, the mobile money providers and the hold reaper.
package workers

import (
	"log/slog"
	"net/http"
	"sync"

	adapter "github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	pheegsma "github.com/payhub/payhub/internal/phee/gsma"
	"github.com/payhub/payhub/internal/phee/jobs"
	pheempesa "github.com/payhub/payhub/internal/phee/mpesa"
)

// Options are the parts of a node that the workers use.
type Options struct {
	Settings *config.Loaded
	Engine   *sdk.Client
	Log      *slog.Logger
	// Systems opens the tenants' default account systems.
	Systems func() (jobs.Systems, error)
	// Participants open the clients of the Mojaloop switch, by tenant.
	Participants map[string]func() (*adapter.Participant, error)
	// HTTP returns a client for one provider of one tenant.
	HTTP   func(tenant string, limits netconf.Limits) *http.Client
	Tokens mpesa.ShareTokens
	// Simulate is nil outside payhub dev. It serves a simulated provider, and returns its address and the one that it calls back.
	Simulate func(provider string) (url, callbackURL string, err error)
}

// Workers serves one version of the tenants' settings.
type Workers struct {
	Options
	// Several connectors share the clients of the providers. They are opened on first use.
	Wallets    func() (pheegsma.Providers, error)
	Businesses func() (pheempesa.Providers, error)
}

// New opens nothing yet.
func New(o Options) *Workers {
	w := &Workers{Options: o}
	w.Wallets, w.Businesses = sync.OnceValues(w.openWallets), sync.OnceValues(w.openBusinesses)
	return w
}

// Connector is what serves one provider. Callbacks handles the requests below Path.
type Connector struct {
	Handlers  []sdk.Handler
	Callbacks http.Handler
	Path      string
}

func (w *Workers) tenants() []tenant.Tenant { return w.Settings.Hub.Tenants }

// simulated returns empty addresses outside payhub dev.
func (w *Workers) simulated(provider string) (url, callbackURL string, err error) {
	if w.Simulate == nil {
		return "", "", nil
	}
	return w.Simulate(provider)
}
