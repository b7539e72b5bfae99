package ops_test

import (
	"errors"
	"testing"

	"github.com/payhub/payhub/internal/ops"
)

func TestAFeatureRunsItsOwnSQL(t *testing.T) {
	store := filled(t)
	const rename = "UPDATE jobs SET type = ? WHERE key = 8"
	const query = "SELECT type FROM jobs WHERE key = ?"
	var jobType string
	scan := func(r ops.Row) error { return r.Scan(&jobType) }

	err := store.Update(t.Context(), func(tx ops.Tx) {
		tx.Exec(rename, "written")
		tx.Each(query, []any{8}, scan)
	})
	if err != nil || jobType != "written" {
		t.Fatalf("a transaction read %q after its own write: %v", jobType, err)
	}

	err = store.Update(t.Context(), func(tx ops.Tx) {
		tx.Exec(rename, "rolled back")
		tx.Exec("DELETE FROM no_such_table")
	})
	if err == nil {
		t.Error("a transaction with an invalid statement was committed")
	}
	if err := store.Each(t.Context(), query, []any{8}, scan); err != nil || jobType != "written" {
		t.Errorf("the type is %q after a failed transaction: %v", jobType, err)
	}
	if err := store.One(t.Context(), query, []any{404}, scan); !errors.Is(err, ops.ErrNotFound) {
		t.Errorf("a query without rows returned %v", err)
	}
}
