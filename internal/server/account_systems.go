package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/amssim"
	"github.com/payhub/payhub/adapters/ams/blnk"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	amshttp "github.com/payhub/payhub/adapters/ams/http"
	"github.com/payhub/payhub/adapters/ams/jobs"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/api"
	"github.com/payhub/payhub/hub/sim"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/config"
	"github.com/payhub/payhub/internal/payment/notes"
	"github.com/payhub/payhub/internal/server/simulator"
)

// ledgers are the books that this node keeps itself, by tenant.
type ledgers struct {
	books  map[string]*ledger.Ledger
	faults *sim.Faults
	// systems are the account systems of all tenants, once they are open.
	systems jobs.Systems
}

// openLedgers opens the ledger of each tenant whose account system is one. In dev each begins with its accounts, and faults
// can be set on it.
func (n *node) openLedgers(ctx context.Context) (*ledgers, error) {
	l := &ledgers{books: map[string]*ledger.Ledger{}, faults: sim.NewFaults(amssim.Kinds(), amssim.Operations(), simulator.GSMA().System, simulator.MPESA().System)}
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
		path, remedy := t.AccountSystem.URL, "check that the database of accountSystem.url exists, and its schema"
		if path == "" {
			path, remedy = filepath.Join(n.Engine.Data, "ledger-"+t.ID+".db"), "restore ledger-"+t.ID+".db from its backup: it is the only copy of these books"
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

// accountSystems returns the account systems of all tenants, in dev with the simulator's faults in front of each. Each is opened once.
func (n *node) accountSystems(client *sdk.Client, l *ledgers) (jobs.Systems, error) {
	if l.systems != nil {
		return l.systems, nil
	}
	var tenants []notes.Tenant
	for _, t := range n.Hub.Tenants {
		tenants = append(tenants, notes.Tenant{ID: t.ID, OverScheme: t.Scheme == tenant.SchemeMojaloop})
	}
	systems := map[string]ams.System{}
	for _, t := range n.Hub.Tenants {
		system, err := n.accountSystem(t, notes.InJournals(client, t.ID, tenants, api.TransferAPIs()), l)
		if err != nil {
			return nil, failed("start", "hub.tenants: "+t.ID+": accountSystem: "+err.Error(), "")
		}
		if n.dev {
			system = amssim.NewFaulty(system, t.ID, l.faults)
		}
		systems[t.ID] = system
	}
	l.systems = func(tenant string) (ams.System, bool) {
		system, ok := systems[tenant]
		return system, ok
	}
	return l.systems, nil
}

// accountSystem opens the account system of a tenant.
func (n *node) accountSystem(t config.Tenant, notes guard.Notes, l *ledgers) (ams.System, error) {
	settings, err := n.AccountSystemSettings(t)
	if err == nil {
		settings, err = n.resolved(settings)
	}
	if err != nil {
		return nil, err
	}
	open := accountSystemKinds[cmp.Or(t.AccountSystem.Kind, "ledger")] // checked with the configuration
	return open(tenantSetup{node: n, id: t.ID, notes: notes, books: l.books[t.ID]}, settings)
}

// tenantSetup is what a kind of account system is given beside its settings.
type tenantSetup struct {
	node  *node
	id    string
	notes guard.Notes
	books *ledger.Ledger
}

type accountSystemKind func(tenantSetup, map[string]any) (ams.System, error)

// accountSystemKinds are the values of accountSystem.kind.
var accountSystemKinds = registry[accountSystemKind]{
	"ledger":   systemOf(func(t tenantSetup, _ config.AccountSystem) (ams.System, error) { return t.books, nil }),
	"fineract": systemOf(openFineract),
	"blnk":     systemOf(openBlnk),
	"http":     systemOf(openHTTPAdapter),
}

// systemOf makes a kind from a function with typed settings.
func systemOf[C any](open func(tenantSetup, C) (ams.System, error)) accountSystemKind {
	return func(t tenantSetup, settings map[string]any) (ams.System, error) {
		return withSettings(settings, func(c C) (ams.System, error) { return open(t, c) })
	}
}

func openFineract(t tenantSetup, a config.AccountSystem) (ams.System, error) {
	zone, err := time.LoadLocation(a.TimeZone)
	if err != nil {
		return nil, fmt.Errorf("timeZone: %w (name one such as Africa/Nairobi)", err)
	}
	return fineract.New(fineract.Options{
		URL: a.URL, Tenant: a.Tenant, User: a.User, Password: a.Password, OAuth: clientCredentials(a), Zone: zone, Notes: t.notes, HTTP: limitedClient(t.id, a.Limits),
	})
}

func openBlnk(t tenantSetup, a config.AccountSystem) (ams.System, error) {
	return blnk.New(blnk.Options{URL: a.URL, Key: a.Password, Precision: int64(a.Precision), Notes: t.notes, HTTP: limitedClient(t.id, a.Limits)})
}

func openHTTPAdapter(t tenantSetup, a config.AccountSystem) (ams.System, error) {
	switch {
	case a.User != "" || a.Password != "":
		return nil, errors.New("the kind http has no user and password: use tls or oauth")
	case a.OAuth != (config.OAuth{}) && (a.OAuth.TokenURL == "" || a.OAuth.ClientID == ""):
		return nil, errors.New("oauth needs tokenUrl and clientId")
	case a.TLS.On() && !strings.HasPrefix(a.URL, "https://"):
		return nil, errors.New("tls is set, so url must begin with https://")
	}
	client, err := t.adapterClient(a.URL, a.TLS, a.Limits)
	if err != nil {
		return nil, err
	}
	o := amshttp.Options{URL: a.URL, Notes: t.notes, DebitHolds: a.Holds == "debit", HTTP: client, OAuth: clientCredentials(a)}
	if o.OAuth != nil {
		if o.TokenHTTP, err = t.adapterClient(a.OAuth.TokenURL, a.TLS, config.Limits{}); err != nil {
			return nil, err
		}
	}
	return amshttp.New(o)
}

// adapterClient returns a client for one address, whose connections close with the node.
func (t tenantSetup) adapterClient(address string, files config.Certificates, limits config.Limits) (*http.Client, error) {
	parsed, err := url.Parse(address)
	if err != nil || parsed.Host == "" {
		return nil, errors.New("url and oauth.tokenUrl must be addresses such as https://bank.example/payhub") // not quoted: it may hold a password
	}
	security, err := t.node.certificatesFor("account system of "+t.id, parsed.Hostname(), files)
	if err != nil {
		return nil, fmt.Errorf("tls: %w", err)
	}
	transport := PooledTransport(security)
	t.node.onStop("connections to the account system of "+t.id, func(context.Context) error { transport.CloseIdleConnections(); return nil })
	return limitedClientOn(transport, t.id, limits), nil
}

// clientCredentials returns nil without a token URL.
func clientCredentials(a config.AccountSystem) *clientcredentials.Config {
	if a.OAuth.TokenURL == "" {
		return nil
	}
	return &clientcredentials.Config{TokenURL: a.OAuth.TokenURL, ClientID: a.OAuth.ClientID, ClientSecret: a.OAuth.ClientSecret, Scopes: a.Scopes}
}
