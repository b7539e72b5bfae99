//go:build integration || slow

package opsstore_test

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit"
)

// migratesAfterATimeout stands for a store that is so large that no call can wait for its new indexes.
func migratesAfterATimeout(t *testing.T, address string) {
	store, err := ops.Open(t.Context(), address)
	check(t, err)
	defer store.Close()
	expired, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := store.Progress(expired, 1); err == nil {
		t.Fatal("the call has outlasted its context")
	}
	conn, err := pgx.Connect(t.Context(), address)
	check(t, err)
	defer conn.Close(t.Context())
	testkit.Succeeds(t, "the schema has its index", func() error {
		_, err := conn.Exec(t.Context(), "SELECT 'payments_late'::regclass")
		return err
	})
}
