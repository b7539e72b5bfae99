package pgpool

import (
	"sync/atomic"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// CountCancelledWaits counts the times at which the server stops waiting for a synchronous standby. The server then reports the commit
// as a success, with only a warning, so the transaction must keep client_min_messages at that level. A commit is confirmed only if the
// count is the same before and after it.
func CountCancelledWaits(config *pgx.ConnConfig, cancelled *atomic.Uint64) {
	config.OnNotice = func(_ *pgconn.PgConn, notice *pgconn.Notice) {
		if notice.Routine == "SyncRepWaitForLSN" { // the warning has no code of its own, and its text is translated
			cancelled.Add(1)
		}
	}
}
