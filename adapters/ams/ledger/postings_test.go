package ledger_test

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/internal/testkit"
)

const (
	dayMillis     = 86_400_000
	creditsPerDay = 1000
)

// history is a ledger whose credits are written by SQL, as a node of any release leaves them.
type history struct {
	t     *testing.T
	books *ledger.Ledger
	db    *sql.DB
}

func openHistory(t *testing.T, driver, address string) history {
	books, err := ledger.Open(t.Context(), ledger.Options{Path: address})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = books.Close() })
	h := history{t, books, testkit.OpenDatabase(t, driver, address)}
	h.exec(`INSERT INTO accounts (id, kind, holder, currency, standing, balance, held) VALUES ('a', 'CUSTOMER', '', 'USD', 'OPEN', 0, 0)`)
	return h
}

func (h history) exec(statement string) {
	h.t.Helper()
	if _, err := h.db.ExecContext(h.t.Context(), statement); err != nil {
		h.t.Fatal(err)
	}
}

// credit adds some sequence numbers. Every third comes from a node whose clock is ten minutes behind, and 2500 is a repost of day 0.
func (h history) credit(first, last int) {
	h.exec(fmt.Sprintf(`WITH RECURSIVE numbers (n) AS (SELECT CAST(%d AS BIGINT) UNION ALL SELECT n + 1 FROM numbers WHERE n < %d)
		INSERT INTO operations SELECT n, 'r' || n, 'credit', '', '', '', 'a', 1, 'USD', '',
			CASE WHEN n = 2500 THEN 1 WHEN n %% 3 = 0 THEN n * %[3]d - 600000 ELSE n * %[3]d END FROM numbers`,
		first, last, dayMillis/creditsPerDay))
	h.exec(fmt.Sprintf(`INSERT INTO entries SELECT 'a', seq, 1, seq FROM operations WHERE seq >= %d`, first))
}

// checkDay compares a day's postings with a scan of the journal.
func (h history) checkDay(day int64) {
	h.t.Helper()
	lines, err := h.books.Journal(h.t.Context(), 0, 100_000)
	if err != nil {
		h.t.Fatal(err)
	}
	var want []ams.Reference
	for _, line := range lines {
		if at := line.At.UnixMilli(); at >= day*dayMillis && at < (day+1)*dayMillis {
			want = append(want, line.Reference)
		}
	}
	if got := h.postings(day); len(want) == 0 || !slices.Equal(got, want) {
		h.t.Errorf("day %d has %d postings, want %d", day, len(got), len(want))
	}
	if slices.Reverse(want); !slices.Equal(h.newestFirst(day), want) {
		h.t.Errorf("the account's history of day %d is not its %d postings, newest first", day, len(want))
	}
}

// newestFirst reads a day of the account's history in several pages.
func (h history) newestFirst(day int64) (references []ams.Reference) {
	h.t.Helper()
	request := ledger.HistoryRequest{NewestFirst: true, From: time.UnixMilli(day * dayMillis), To: time.UnixMilli((day + 1) * dayMillis)}
	request.Account, request.Limit = "a", 400
	for {
		page, isRead := h.books.History(h.t.Context(), request).Value()
		if !isRead {
			h.t.Fatal("the history cannot be read")
		}
		for _, line := range page.Lines {
			references, request.After = append(references, line.Reference), line.Sequence
		}
		if !page.More {
			return references
		}
	}
}

func (h history) postings(day int64) (references []ams.Reference) {
	h.t.Helper()
	err := h.books.Postings(h.t.Context(), time.UnixMilli(day*dayMillis), time.UnixMilli((day+1)*dayMillis), func(p ams.Posting) error {
		references = append(references, p.Reference)
		return nil
	})
	if err != nil {
		h.t.Fatal(err)
	}
	return references
}

func (h history) checkSkewedDays() {
	h.credit(1, 1500)
	h.checkDay(0)
	h.checkDay(1)
	h.credit(1501, 3000)
	for day := range int64(3) {
		h.checkDay(day)
	}
}

func TestADayHasThePostingsOfSkewedClocksAndReposts(t *testing.T) {
	openHistory(t, "sqlite", filepath.Join(t.TempDir(), "books.db")).checkSkewedDays()
}
