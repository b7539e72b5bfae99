package server

import (
	"context"
	"os"
	"time"

	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/dev/sandbox"
	"github.com/payhub/payhub/hub/internal/execution/ledgers"
	"github.com/payhub/payhub/hub/internal/execution/setback"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/failure"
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

func startLedger(ctx context.Context, n *node, t tenant.Tenant) (*ledger.Ledger, error) {
	books, await, err := ledgers.Open(ctx, n.Loaded, t, n.log, func(ctx context.Context, books *ledger.Ledger) error {
		if !n.dev {
			return nil
		}
		return sandbox.Seed(ctx, t, books)
	})
	if err != nil {
		return nil, err
	}
	n.onStop("ledger of "+t.ID, func(context.Context) error { return books.Close() })
	if await != nil {
		n.background(await)
	}
	return books, nil
}

// ledgerWitness returns what notices that a tenant's built-in ledger was set back, or nil if this node has no such ledger. Like the
// ledger, it outlives a change of the settings.
func ledgerWitness(h *Host, t tenant.Tenant) *setback.Witness {
	books := h.ledgers[t.ID]
	if books == nil {
		return nil
	}
	witness, _ := keep(h.node, books, func(p process) (*setback.Witness, error) {
		w := ledgers.NewWitness(p.Loaded, t, books, h.Client, p.log)
		p.onStop("mark of the ledger of "+t.ID, func(ctx context.Context) error {
			w.Close(ctx)
			return nil
		})
		p.background(w.Run)
		return w, nil
	})
	return witness
}

// auditLedgers lets each witness compare its ledger with the operations store, which may be nil.
func auditLedgers(h *Host, store *ops.Store) error {
	directory, err := h.places()
	if err != nil || store == nil {
		return err
	}
	log := reconcile.New(store, reconcile.Options{Engine: h.Client, Partitions: partitionCount(h.Client), Now: time.Now})
	audit := ledgers.Audit{Store: store, Places: directory, Ledgers: h.ledgers, CatchUp: log.CatchUp}
	for _, t := range h.Hub.Tenants {
		if witness := ledgerWitness(h, t); witness != nil {
			h.onActive(func() { witness.AuditWith(audit.FindLost(t.ID)) })
		}
	}
	return nil
}
