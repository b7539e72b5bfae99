package ledger_test

import (
	"maps"
	"path/filepath"
	"testing"

	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestAttributesAreReplacedInAFile(t *testing.T) {
	testAttributes(t, filepath.Join(t.TempDir(), "books.db"))
}

func TestAttributesAreReplacedOnPostgreSQL(t *testing.T) {
	testkit.Integration(t)
	address, err := ledgertest.PostgresFor(t).Schema(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	testAttributes(t, address)
}

func testAttributes(t *testing.T, path string) {
	books, err := ledger.Open(t.Context(), ledger.Options{Path: path})
	if err != nil {
		t.Fatal(err)
	}
	defer books.Close()
	if err := books.OpenAccount(t.Context(), ledger.AccountSpec{Account: "alice", Opening: usd(50)}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []map[string]string{{"tier": "1", "branch": "north"}, {"tier": "2"}} {
		if err := books.SetAttributes(t.Context(), "alice", want); err != nil {
			t.Fatal(err)
		}
		if got, _ := books.AccountAttributes(t.Context(), "alice").Value(); !maps.Equal(got, want) {
			t.Errorf("the attributes are %v, want %v", got, want)
		}
	}
	if err := books.SetAttributes(t.Context(), "bob", nil); err == nil {
		t.Error("an unknown account gets attributes")
	}
}
