// Package ledgers opens the tenants' built-in ledgers, and keeps a node from paying on the wrong books.
package ledgers

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/repost"
	"github.com/payhub/payhub/hub/internal/execution/setback"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/platform/retry"
)

// File is where a tenant's built-in ledger is kept unless it has a URL.
func File(c *config.Loaded, tenant string) string {
	return filepath.Join(c.Engine.Data, "ledger-"+tenant+".db")
}

// Owner is the tenant whose name the books of a tenant must have.
func Owner(t tenant.Tenant) string { return cmp.Or(t.AccountSystem.LedgerOwner, t.ID) }

// CheckFiles fails if other members of a cluster may serve a tenant from ledger files of their own, and so each execute the same
// operation. A process outside the cluster is not checked: it is how one file serves a whole cluster.
func CheckFiles(c *config.Loaded) error {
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

// Open opens a tenant's ledger, and calls prepare once that responds. If its server is down, the node starts without it, because other
// tenants and the quorum need the node. The caller then runs await in the background; it is nil otherwise.
func Open(
	ctx context.Context, c *config.Loaded, t tenant.Tenant, log *slog.Logger, prepare func(context.Context, *ledger.Ledger) error,
) (books *ledger.Ledger, await func(context.Context), err error) {
	path, hint := t.AccountSystem.URL, "check that the database of accountSystem.url exists, and its schema"
	if path == "" {
		path, hint = File(c, t.ID), "restore ledger-"+t.ID+".db from its backup: it is the only copy of these books"
	}
	var down error
	books, err = ledger.Open(ctx, ledger.Options{
		Path: path, Owner: Owner(t), Connections: t.AccountSystem.Connections, OnDown: func(cause error) { down = cause },
	})
	if errors.Is(err, ledger.ErrOtherOwner) {
		hint = "give each tenant a schema of its own; if they are to share their accounts, set accountSystem.ledgerOwner to that tenant"
	}
	if err != nil {
		return nil, nil, failure.New("start", "ledger of "+t.ID+": "+err.Error(), hint)
	}
	log = log.With("tenant", t.ID)
	if owner := ledger.OwnerOf(books); owner != "" && owner != Owner(t) {
		log.Error("a tenant uses the ledger of another one; see payhub doctor", "owner", owner)
	}
	if down != nil {
		log.Error("a ledger is down; the node starts without it and keeps connecting", "error", down)
		return books, func(ctx context.Context) { awaitLedger(ctx, books, log, prepare) }, nil
	}
	if err := prepare(ctx, books); err != nil {
		return nil, nil, failure.New("start", "ledger of "+t.ID+": "+errors.Join(err, books.Close()).Error(), "")
	}
	return books, nil, nil
}

// awaitLedger finishes the start of a ledger that was down.
func awaitLedger(ctx context.Context, books *ledger.Ledger, log *slog.Logger, prepare func(context.Context, *ledger.Ledger) error) {
	const attemptsPerLogLine = 60
	for attempt := 1; retry.Sleep(ctx, time.Second); attempt++ {
		err := books.Health(ctx)
		if err == nil {
			err = prepare(ctx, books)
		}
		if err == nil {
			log.Info("a ledger is up")
			return
		}
		if attempt%attemptsPerLogLine == 0 {
			log.Error("a ledger is still down", "error", err)
		}
	}
}

// Identify returns the Identify of a ledger's place. A database keeps its identity through a failover to another address. books is nil
// on a node that has not opened it.
func Identify(books *ledger.Ledger) func(context.Context) (string, error) {
	return func(ctx context.Context) (string, error) {
		if books == nil {
			return "", errors.New("only a node with the role connectors has the ledger")
		}
		id, err := books.Identity(ctx)
		return places.Identity("ledger", "", id), err
	}
}

// NewWitness returns what notices that a tenant's ledger was set back.
func NewWitness(c *config.Loaded, t tenant.Tenant, books *ledger.Ledger, engine *sdk.Client, log *slog.Logger) *setback.Witness {
	return setback.New(setback.Options{
		Books: books, Engine: engine, Owner: Owner(t), Now: time.Now, Log: log.With("tenant", t.ID),
		// The name differs from the ledger's, so that a copy of ledger-* does not set the mark back too.
		File: filepath.Join(c.Engine.Data, "mark-"+t.ID+".json"),
	})
}

// Audit compares the ledgers with the operations store.
type Audit struct {
	Store   *ops.Store
	Places  *places.Directory
	Ledgers map[string]*ledger.Ledger
	// CatchUp returns once the store has all that the log has.
	CatchUp func(context.Context) error
}

// FindLost returns the search for the records that the hub has made in a tenant's ledger, and that it lacks.
func (a Audit) FindLost(tenant string) func(ctx context.Context, since time.Time) ([]ledger.Record, error) {
	return func(ctx context.Context, since time.Time) ([]ledger.Record, error) {
		if err := a.CatchUp(ctx); err != nil {
			return nil, err
		}
		source, err := repost.SourceOf(ctx, a.Store, a.Places, a.Ledgers, tenant)
		if err != nil {
			return nil, err
		}
		return source.FindLost(ctx, since)
	}
}
