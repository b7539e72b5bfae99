package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/blnk"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	amshttp "github.com/payhub/payhub/adapters/ams/http"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/dev/sandbox"
	"github.com/payhub/payhub/hub/internal/execution/ledgers"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/platform/retry"
	"github.com/payhub/payhub/internal/sim/amssim"
	"golang.org/x/oauth2/clientcredentials"
)

// openLedgers opens the built-in ledgers, by tenant, on a node with the role connectors. In dev they are seeded with accounts.
func openLedgers(ctx context.Context, n *node) (map[string]*ledger.Ledger, error) {
	opened := map[string]*ledger.Ledger{}
	if !n.HasRole("connectors") && !n.dev {
		return opened, nil
	}
	if err := os.MkdirAll(n.Engine.Data, 0o700); err != nil {
		return nil, failure.New("start", "engine.data: "+err.Error(), "name a folder that this process may write")
	}
	for _, t := range n.Hub.Tenants {
		if kind := t.AccountSystem.Kind; kind != "" && kind != "ledger" {
			continue
		}
		type ledgerKey struct {
			tenant, url, owner string
			connections        int
		}
		key := ledgerKey{t.ID, t.AccountSystem.URL, ledgers.Owner(t), t.AccountSystem.Connections}
		books, err := keep(n, key, func(p process) (*ledger.Ledger, error) {
			return startLedger(ctx, p.node, t)
		})
		if err != nil {
			return nil, err
		}
		opened[t.ID] = books
	}
	return opened, nil
}

// startLedger opens a tenant's ledger. If its server is down, the node starts without it: other tenants and the quorum need the node.
func startLedger(ctx context.Context, n *node, t tenant.Tenant) (*ledger.Ledger, error) {
	path, hint := t.AccountSystem.URL, "check that the database of accountSystem.url exists, and its schema"
	if path == "" {
		path, hint = ledgers.File(n.Loaded, t.ID), "restore ledger-"+t.ID+".db from its backup: it is the only copy of these books"
	}
	var down error
	books, err := ledger.Open(ctx, ledger.Options{
		Path: path, Owner: ledgers.Owner(t), Connections: t.AccountSystem.Connections, OnDown: func(cause error) { down = cause },
	})
	if errors.Is(err, ledger.ErrOtherOwner) {
		hint = "give each tenant a schema of its own; if they are to share their accounts, set accountSystem.ledgerOwner to that tenant"
	}
	if err != nil {
		return nil, failure.New("start", "ledger of "+t.ID+": "+err.Error(), hint)
	}
	n.onStop("ledger of "+t.ID, func(context.Context) error { return books.Close() })
	if owner := ledger.OwnerOf(books); owner != "" && owner != ledgers.Owner(t) {
		n.log.Error("a tenant uses the ledger of another one; see payhub doctor", "tenant", t.ID, "owner", owner)
	}
	if down != nil {
		n.log.Error("a ledger is down; the node starts without it and keeps connecting", "tenant", t.ID, "error", down)
		n.background(func(ctx context.Context) { awaitLedger(ctx, n, t, books) })
	} else if err := seedLedger(ctx, n, t, books); err != nil {
		return nil, failure.New("start", "ledger of "+t.ID+": "+err.Error(), "")
	}
	return books, nil
}

// awaitLedger finishes the start of a ledger that was down.
func awaitLedger(ctx context.Context, n *node, t tenant.Tenant, books *ledger.Ledger) {
	const attemptsPerLogLine = 60
	for attempt := 1; retry.Sleep(ctx, time.Second); attempt++ {
		err := books.Health(ctx)
		if err == nil {
			err = seedLedger(ctx, n, t, books)
		}
		if err == nil {
			n.log.Info("a ledger is up", "tenant", t.ID)
			return
		}
		if attempt%attemptsPerLogLine == 0 {
			n.log.Error("a ledger is still down", "tenant", t.ID, "error", err)
		}
	}
}

func seedLedger(ctx context.Context, n *node, t tenant.Tenant, books *ledger.Ledger) error {
	if !n.dev {
		return nil
	}
	return sandbox.Seed(ctx, t, books)
}

// checkLedgerFiles fails if other members of a cluster may serve a tenant from ledger files of their own, and so each execute the same
// operation. A process outside the cluster is not checked: it is how one file serves a whole cluster.
func checkLedgerFiles(c *config.Loaded) error {
	onlyMember := c.HasRole("engine") && c.Engine.ClusterSize == 1 && c.Engine.NodeID == 0 // a node that joins it later is checked
	if !c.Clustered() || onlyMember || !c.HasRole("connectors") {
		return nil
	}
	for _, t := range c.Hub.Tenants {
		a := t.AccountSystem
		shared := strings.HasPrefix(a.URL, "postgres://") || strings.HasPrefix(a.URL, "postgresql://")
		if cmp.Or(a.Kind, "ledger") == "ledger" && !shared && !a.SingleNode {
			return failure.Usage("start", "the ledger of "+t.ID+" is a file on this node, so each node of the cluster would keep its own books",
				"set the tenant's accountSystem.url to postgres://…; or give the role connectors to one node only, and set accountSystem.singleNode")
		}
	}
	return nil
}

// systemsByTenant finds the account system of a tenant.
type systemsByTenant = func(tenant string) (ams.System, bool)

// openAccountSystems opens the account systems of all tenants, in dev with fault injection.
func openAccountSystems(h *Host) (systemsByTenant, error) {
	open := openSharedSystem(h)
	return connect.PerTenant(h.Hub.Tenants, func(t tenant.Tenant) (ams.System, error) {
		system, err := open(t)
		if err != nil {
			return nil, fmt.Errorf("accountSystem: %w", err)
		}
		if h.dev {
			system = amssim.NewFaulty(system, t.ID, h.faults)
		}
		return system, nil
	})
}

// reachableSystem returns a tenant's account systems for reads, or nil for a built-in ledger that this node has not opened.
func reachableSystem(h *Host, tenant string) (ams.System, error) {
	systems, err := readableSystems(h)
	if err != nil {
		return nil, err
	}
	system, _ := systems(tenant)
	if books, isLedger := system.(*ledger.Ledger); isLedger && books == nil {
		return nil, nil
	}
	return system, nil
}

// openAccountSystem opens the account system of a tenant. books is its ledger, if it has one.
func openAccountSystem(n *node, t tenant.Tenant, notes guard.Notes, books *ledger.Ledger) (ams.System, error) {
	settings, err := accountSystemSettings(n, t)
	if err != nil {
		return nil, err
	}
	open := accountSystemKinds[cmp.Or(t.AccountSystem.Kind, "ledger")] // checked with the configuration
	return open(Tenant{ID: t.ID, Notes: notes, node: n, books: books}, settings)
}

// accountSystemSettings returns the settings of a tenant's account system with their secrets resolved.
func accountSystemSettings(n *node, t tenant.Tenant) (map[string]any, error) {
	settings, err := n.AccountSystemSettings(t)
	if err != nil {
		return nil, err
	}
	return n.ResolveSecrets(context.Background(), settings)
}

// accountSystemHandlers serve the money tasks and the ams.* jobs of all tenants.
func accountSystemHandlers(h *Host) ([]sdk.Handler, error) {
	readable, err := readableSystems(h)
	if err != nil {
		return nil, err
	}
	steps, err := executorHandlers(h)
	if err != nil {
		return nil, err
	}
	return append(h.phee.AccountSystemHandlers(readable), steps...), nil
}

// Tenant is what a kind of account system is given beside its settings.
type Tenant struct {
	ID    string
	Notes guard.Notes
	node  *node
	books *ledger.Ledger
	// system is the id of a further account system.
	system string
}

// AccountSystemKinds returns the values of accountSystem.kind.
func AccountSystemKinds() []string { return accountSystemKinds.names() }

// openLedger returns what openLedgers has opened.
func openLedger(t Tenant, _ tenant.AccountSystem) (ams.System, error) { return t.books, nil }

func openFineract(t Tenant, a tenant.AccountSystem) (ams.System, error) {
	options, err := fineractOptions(t, a)
	if err != nil {
		return nil, err
	}
	return fineract.New(options)
}

func fineractOptions(t Tenant, a tenant.AccountSystem) (fineract.Options, error) {
	zone, err := time.LoadLocation(a.TimeZone)
	if err != nil {
		return fineract.Options{}, fmt.Errorf("timeZone: %w (name one such as Africa/Nairobi)", err)
	}
	return fineract.Options{
		URL: a.URL, Tenant: a.Tenant, User: a.User, Password: a.Password, OAuth: clientCredentials(a), Zone: zone, Notes: t.Notes,
		HTTP: t.node.limitedClient(t.ID, a.Limits, nil), Timeout: a.Timeout, PaymentTypes: a.PaymentTypes, ClearingAccounts: a.ClearingAccounts,
		NeedsReceipt: a.RequireReceipt, Disburses: a.DisburseLoans, Backdates: a.BackdateRepayments, Attributes: a.Attributes,
		AttributesTable: a.AttributesTable,
	}, nil
}

func openBlnk(t Tenant, a tenant.AccountSystem) (ams.System, error) {
	return blnk.New(blnk.Options{
		URL: a.URL, Key: a.Password, Precision: int64(a.Precision), Notes: t.Notes, HTTP: t.node.limitedClient(t.ID, a.Limits, nil),
		Timeout: a.Timeout,
	})
}

func openHTTPAdapter(t Tenant, a tenant.AccountSystem) (ams.System, error) {
	if a.User != "" || a.Password != "" {
		return nil, errors.New("the kind http has no user and password: use tls or oauth")
	}
	client, tokenClient, err := adapterClients(t.node, t.ID, "account system of "+payment.Place{Tenant: t.ID, System: t.system}.String(), a)
	if err != nil {
		return nil, err
	}
	options := amshttp.Options{
		URL: a.URL, Notes: t.Notes, DebitHolds: a.Holds == "debit", HTTP: client, OAuth: clientCredentials(a), TokenHTTP: tokenClient,
		SendInstruction: a.SendInstruction, Validate: a.Validate, Attributes: a.Attributes, NeedsReceipt: a.RequireReceipt, Timeout: a.Timeout,
		SendCustomData: a.SendCustomData, Stateless: a.Stateless,
	}
	if a.CreditOnly {
		return amshttp.NewCreditOnly(options)
	}
	return amshttp.New(options)
}

// adapterClients returns the clients of an HTTP adapter and, if it has one, of its token endpoint. use names the certificate in metrics.
func adapterClients(n *node, tenant, use string, a tenant.AccountSystem) (client, tokenClient *http.Client, err error) {
	switch {
	case a.OAuth != (netconf.OAuth{}) && (a.OAuth.TokenURL == "" || a.OAuth.ClientID == ""):
		return nil, nil, errors.New("oauth needs tokenUrl and clientId")
	case a.TLS.On() && !strings.HasPrefix(a.URL, "https://"):
		return nil, nil, errors.New("tls is set, so url must begin with https://")
	}
	client, err = adapterClient(n, tenant, use, a.URL, a.TLS, a.Limits)
	if err == nil && a.OAuth.TokenURL != "" {
		tokenClient, err = adapterClient(n, tenant, use, a.OAuth.TokenURL, a.TLS, netconf.Limits{})
	}
	return client, tokenClient, err
}

// adapterClient returns a client for one address, whose connections close with the node.
func adapterClient(n *node, tenant, use, address string, files netconf.Certificates, limits netconf.Limits) (*http.Client, error) {
	parsed, err := url.Parse(address)
	if err != nil || parsed.Host == "" {
		return nil, errors.New("url and oauth.tokenUrl must be addresses such as https://bank.example/payhub") // not quoted: it may hold a password
	}
	security, err := clientTLS(n, use, parsed.Hostname(), files)
	if err != nil {
		return nil, fmt.Errorf("tls: %w", err)
	}
	return n.limitedClient(tenant, limits, security), nil
}

// clientCredentials returns nil without a token URL.
func clientCredentials(a tenant.AccountSystem) *clientcredentials.Config {
	if a.OAuth.TokenURL == "" {
		return nil
	}
	return &clientcredentials.Config{TokenURL: a.OAuth.TokenURL, ClientID: a.OAuth.ClientID, ClientSecret: a.OAuth.ClientSecret, Scopes: a.Scopes}
}

func hasAccountSystems(h *Host) bool { return h.dev || h.HasRole("connectors") }
