//go:build integration || slow

package node

import (
	"log/slog"
	"testing"

	"github.com/payhub/payhub/engine/record"
)

func TestAPendingRoleDoesNotUndoAnExporterChange(t *testing.T) {
	h := &Hosted{roles: make(chan role, 1), changes: make(chan func()), stop: make(chan struct{}), exporting: &exporting{}, log: slog.New(slog.DiscardHandler)}
	h.ended.Add(1)
	go h.follow()
	defer h.ended.Wait()
	defer close(h.stop)
	for range 100 {
		h.roles <- role{}
		h.changeExporter("audit", record.ExporterDisabled, nil)
		h.changeExporter("other", record.ExporterDisabled, nil)
		if len(h.roles) > 0 || h.exporting.wanted["audit"] != record.ExporterDisabled {
			t.Fatalf("%d roles are pending, and the statuses are %v", len(h.roles), h.exporting.wanted)
		}
	}
}
