package ops

import (
	"path/filepath"
	"slices"
	"testing"
)

func TestEveryTableIsFilteredByTenantOrKnownToBeShared(t *testing.T) {
	d, err := openSQLite(t.Context(), filepath.Join(t.TempDir(), "operations.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer d.write.Close()
	defer d.read.Close()
	known := []string{"rates", "definitions", "decisions", "decision_requirements", "forms", "chains", "topics", "goose_db_version", "sqlite_sequence"}
	for _, v := range tenantViews {
		known = append(known, v.table)
	}
	rows, err := d.read.QueryContext(t.Context(), "SELECT name FROM sqlite_master WHERE type = 'table'")
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	for rows.Next() {
		var table string
		if err := rows.Scan(&table); err != nil || !slices.Contains(known, table) {
			t.Errorf("the table %s needs an entry in tenantViews (%v)", table, err)
		}
	}
}
