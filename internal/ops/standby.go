package ops

import (
	"context"
	"errors"
)

// A commit whose wait for a synchronous standby has timed out or was cancelled is visible, and a failover can still lose it. PostgreSQL
// replicates in order, so a later commit that the standby confirms proves every earlier one.

// replicatedCommit locks a row if the transaction has written nothing, as a repeated request does. Its commit would otherwise not wait
// for the standby. This kind of lock blocks no other node.
const replicatedCommit = `SET LOCAL client_min_messages = warning;
	SELECT 1 FROM goose_db_version WHERE txid_current_if_assigned() IS NULL LIMIT 1 FOR KEY SHARE;
	COMMIT`

var errWaitCancelled = errors.New("the wait for the synchronous standby was cancelled")

// commitReplicated returns nil only once the synchronous standbys, if any, have all that the transaction has read and written.
func (t *transaction) commitReplicated() error {
	cancelled := t.store.cancelledWaits.Load()
	if _, err := t.conn.ExecContext(t.ctx, replicatedCommit); err != nil {
		return err
	}
	if t.store.cancelledWaits.Load() != cancelled {
		return errWaitCancelled
	}
	return nil
}

// ConfirmReads returns nil once all that was read from a store would survive a failover to a synchronous standby.
func (s *Store) ConfirmReads(ctx context.Context) error {
	if !s.server {
		return nil
	}
	return s.update(ctx, func(*transaction) {})
}
