package pgpool

import (
	"sync/atomic"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// NoteCancelledWaits sets a flag whenever the server stops waiting for a synchronous standby. The server then reports the commit as a
// success, with only a warning, so the transaction must keep client_min_messages at that level.
func NoteCancelledWaits(config *pgx.ConnConfig, cancelled *atomic.Bool) {
	config.OnNotice = func(_ *pgconn.PgConn, notice *pgconn.Notice) {
		if notice.Routine == "SyncRepWaitForLSN" { // the warning has no code of its own, and its text is translated
			cancelled.Store(true)
		}
	}
}
