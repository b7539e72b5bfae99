package cli

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/amssim"
	"github.com/payhub/payhub/adapters/ams/blnk"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/adapters/ams/jobs"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/api"
	"github.com/payhub/payhub/hub/sim"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/config"
	"github.com/payhub/payhub/internal/payment/notes"
)

// ledgers are the books that this node keeps itself, by tenant.
type ledgers struct {
	books  map[string]*ledger.Ledger
	faults *sim.Faults
}

// openLedgers opens the ledger of each tenant whose account system is one. In dev each begins with its accounts, and faults
// can be set on it.
func (n *node) openLedgers(ctx context.Context) (*ledgers, error) {
	l := &ledgers{books: map[string]*ledger.Ledger{}, faults: sim.NewFaults(amssim.Kinds(), amssim.Operations(), gsmaSystem().System, mpesaSystem().System)}
	if !n.HasRole("connectors") && !n.dev {
		return l, nil
	}
	if err := os.MkdirAll(n.Engine.Data, 0o700); err != nil {
		return nil, failed("start", "engine.data: "+err.Error(), "name a folder that this process may write")
	}
	for _, t := range n.Hub.Tenants {
		if kind := t.AccountSystem.Kind; kind != "" && kind != "ledger" {
			continue
		}
		path, remedy := t.AccountSystem.URL, "see that the database of accountSystem.url is there, and its schema"
		if path == "" {
			path, remedy = filepath.Join(n.Engine.Data, "ledger-"+t.ID+".db"), "restore ledger-"+t.ID+".db from its backup: nothing else knows these books"
		}
		books, err := ledger.Open(ctx, ledger.Options{Path: path})
		if err != nil {
			return nil, failed("start", "ledger of "+t.ID+": "+err.Error(), remedy)
		}
		n.onStop("ledger of "+t.ID, func(context.Context) error { return books.Close() })
		if n.dev {
			if err := amssim.Seed(ctx, books, t.ID); err != nil {
				return nil, failed("start", "ledger of "+t.ID+": "+err.Error(), "")
			}
		}
		l.books[t.ID] = books
	}
	return l, nil
}

// accountSystems are the account systems of all tenants, in dev with the simulator's faults in front of each.
func (n *node) accountSystems(client *sdk.Client, l *ledgers) (jobs.Systems, error) {
	var tenants []notes.Tenant
	for _, t := range n.Hub.Tenants {
		tenants = append(tenants, notes.Tenant{ID: t.ID, OverScheme: t.Scheme == tenant.SchemeMojaloop})
	}
	systems := map[string]ams.System{}
	for _, t := range n.Hub.Tenants {
		system, err := accountSystem(t, notes.InJournals(client, t.ID, tenants, api.TransferAPIs()), l)
		if err != nil {
			return nil, failed("start", "hub.tenants: "+t.ID+": accountSystem: "+err.Error(), "")
		}
		if n.dev {
			system = amssim.NewFaulty(system, t.ID, l.faults)
		}
		systems[t.ID] = system
	}
	return func(tenant string) (ams.System, bool) {
		system, ok := systems[tenant]
		return system, ok
	}, nil
}

// accountSystem is the one of a tenant.
func accountSystem(t config.Tenant, notes guard.Notes, l *ledgers) (ams.System, error) {
	a := t.AccountSystem
	switch a.Kind {
	case "fineract":
		zone, err := time.LoadLocation(a.TimeZone)
		if err != nil {
			return nil, fmt.Errorf("timeZone: %w (name one such as Africa/Nairobi)", err)
		}
		o := fineract.Options{URL: a.URL, Tenant: a.Tenant, User: a.User, Password: a.Password, Zone: zone, Notes: notes, HTTP: limitedClient(t.ID, a.Limits)}
		if a.OAuth.TokenURL != "" {
			o.OAuth = &clientcredentials.Config{TokenURL: a.OAuth.TokenURL, ClientID: a.OAuth.ClientID, ClientSecret: a.OAuth.ClientSecret}
		}
		return fineract.New(o)
	case "blnk":
		return blnk.New(blnk.Options{URL: a.URL, Key: a.Password, Notes: notes, HTTP: limitedClient(t.ID, a.Limits)})
	}
	return l.books[t.ID], nil
}
