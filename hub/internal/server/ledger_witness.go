package server

import (
	"context"
	"path/filepath"
	"time"

	"github.com/payhub/payhub/hub/internal/payments/setback"
	"github.com/payhub/payhub/hub/internal/server/config"
)

// ledgerWitness returns what notices that a tenant's built-in ledger was set back, or nil if this node has no such ledger. Like the
// ledger, it outlives a change of the settings.
func ledgerWitness(h *Host, t config.Tenant) *setback.Witness {
	books := h.ledgers[t.ID]
	if books == nil {
		return nil
	}
	witness, _ := keep(h.node, books, func(p process) (*setback.Witness, error) {
		w := setback.New(setback.Options{
			Books: books, Engine: h.Client, Owner: ledgerOwner(t), Now: time.Now, Log: p.log.With("tenant", t.ID),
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
