package ops

import (
	"slices"
	"testing"
)

func TestARewindAccountsForEveryTable(t *testing.T) {
	s, err := Open(t.Context(), newFile(t))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	corrected := []string{
		"payment_names", "rates", "volumes", "tenant_volumes", "batch_sums", "event_blocks", "event_partitions", "webhook_cursors",
		"event_topics", "savepoints", "before_images", "lost_actions", "tenant_rates",
	}
	kept := []string{
		"reconciliations", "reconciliation_files", "breaks", "break_cases", "break_notes", "statements", "statement_rows", "statement_layouts",
		"bookings", "day_items", "day_figures", "day_signatures", "tenant_volumes_start", "topics", "goose_db_version",
		"heartbeats", "work_notices", "rejections", "webhook_deliveries",
	}
	known := slices.Concat(corrected, kept)
	for _, table := range slices.Concat(entityTables, partitionTables, progressTables) {
		known = append(known, table.name)
	}
	err = s.each(t.Context(), "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%'", nil, func(r row) error {
		var table string
		err := r.Scan(&table)
		if !slices.Contains(known, table) {
			t.Errorf("add the table %s to entityTables, or to this test if a rewind corrects or keeps it", table)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
