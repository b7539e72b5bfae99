package ops

import (
	"context"
	"database/sql"

	"github.com/payhub/payhub/flows/contract"
)

// RewindState says what an earlier [Store.Rewind] has left in a store.
type RewindState struct {
	// Begun is true from the copy of the tail until a restored cluster writes to the store.
	Begun bool
	// Unrecovered is true if a restored cluster has written to it, but no action has finished the recovery. Only the earlier tail then
	// has what the old cluster did.
	Unrecovered bool
}

// ReadRewindState returns the zero value for a store that was never rewound.
func (s *Store) ReadRewindState(ctx context.Context) (state RewindState, err error) {
	const query = `SELECT EXISTS (SELECT 1 FROM savepoints WHERE tail <> ''), EXISTS (
		SELECT 1 FROM savepoints WHERE rewound = 1 AND tail = '' AND NOT EXISTS (
			SELECT 1 FROM actions WHERE state = 'DONE' AND started_at > taken_at AND kind IN (?, ?)))`
	kinds := []any{string(contract.ActionRecover), string(contract.ActionSkipRecovery)}
	err = s.one(ctx, query, kinds, func(r row) error { return r.Scan(&state.Begun, &state.Unrecovered) })
	return state, err
}

// keepLostActions copies the actions that a rewind is about to remove, and whose effect a recovery brings back without a new action.
// The tail of a second restore from the same backup would otherwise lack them.
func keepLostActions(t *transaction, backup int64) {
	t.exec(`INSERT INTO lost_actions SELECT id, kind, operator, state, started_at, changed_at, ended, record FROM actions
		WHERE state = 'DONE' AND kind IN (?, ?, ?) AND changed_at >= (SELECT min(taken_at) FROM savepoints WHERE backup = ?)
		ON CONFLICT DO NOTHING`,
		string(contract.ActionApplySettings), string(contract.ActionPauseRail), string(contract.ActionResumeRail), backup)
}

// readLostActions returns those of earlier rewinds as rows of actions. Their keys are negative, because the engine reuses the real ones.
func readLostActions(t *transaction) image {
	rows := image{}
	t.each("SELECT -row_number() OVER () AS instance_key, l.* FROM lost_actions AS l", nil, func(r row) error {
		values, err := scanColumns(r.(*sql.Rows))
		rows["actions"] = append(rows["actions"], values)
		return err
	})
	return rows
}
