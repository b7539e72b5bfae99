package server

import (
	"context"
	"path/filepath"
	"time"

	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/ledgers"
	"github.com/payhub/payhub/hub/internal/execution/repost"
	"github.com/payhub/payhub/hub/internal/execution/setback"
	"github.com/payhub/payhub/internal/ops"
)

// ledgerWitness returns what notices that a tenant's built-in ledger was set back, or nil if this node has no such ledger. Like the
// ledger, it outlives a change of the settings.
func ledgerWitness(h *Host, t tenant.Tenant) *setback.Witness {
	books := h.ledgers[t.ID]
	if books == nil {
		return nil
	}
	witness, _ := keep(h.node, books, func(p process) (*setback.Witness, error) {
		w := setback.New(setback.Options{
			Books: books, Engine: h.Client, Owner: ledgers.Owner(t), Now: time.Now, Log: p.log.With("tenant", t.ID),
			// The name differs from the ledger's, so that a copy of ledger-* does not set the mark back too.
			File: filepath.Join(p.Engine.Data, "mark-"+t.ID+".json"),
		})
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
	for _, t := range h.Hub.Tenants {
		witness := ledgerWitness(h, t)
		if witness == nil {
			continue
		}
		findLost := func(ctx context.Context, since time.Time) ([]ledger.Record, error) {
			if err := log.CatchUp(ctx); err != nil {
				return nil, err
			}
			source, err := repost.SourceOf(ctx, store, directory, h.ledgers, t.ID)
			if err != nil {
				return nil, err
			}
			return source.FindLost(ctx, since)
		}
		h.onActive(func() { witness.AuditWith(findLost) })
	}
	return nil
}
