package ledger_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/adapters/ams/ledger"
)

// idleBooks returns books with the account alice, after they have been idle.
func idleBooks(t *testing.T) (books *ledger.Ledger, path string) {
	path = filepath.Join(t.TempDir(), "books.db")
	books, err := ledger.Open(t.Context(), ledger.Options{Path: path})
	must(t, err)
	t.Cleanup(func() { must(t, books.Close()) })
	must(t, books.OpenAccount(t.Context(), ledger.AccountSpec{Account: "alice", Opening: usd(0)}))
	hasAlice(t, books)
	time.Sleep(5 * time.Second)
	return books, path
}

func TestAnIdleLedgerClosesItsFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		books, path := idleBooks(t)
		if _, err := os.Stat(path + "-wal"); !errors.Is(err, os.ErrNotExist) { // The last connection removes it.
			t.Errorf("a connection is still open: %v", err)
		}
		if !hasAlice(t, books) {
			t.Error("a read finds no account")
		}
		must(t, credit("later", "alice")(t.Context(), books))
	})
}

func TestAFileThatIsRemovedOrReplacedWhileIdleGetsNoPosting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		books, path := idleBooks(t)
		_, other := idleBooks(t)
		must(t, os.Rename(path, path+".kept"))
		if credit("removed", "alice")(t.Context(), books) == nil {
			t.Error("a missing file was credited")
		}
		if _, err := os.Stat(path); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("a file was created: %v", err)
		}
		must(t, os.Rename(other, path))
		if credit("replaced", "alice")(t.Context(), books) == nil {
			t.Error("other books were credited")
		}
		must(t, os.Rename(path+".kept", path))
		must(t, credit("back", "alice")(t.Context(), books))
	})
}
