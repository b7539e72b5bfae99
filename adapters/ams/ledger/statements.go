package ledger

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
)

// statements are the writer's statements, prepared once: parsing SQL costs more than running it.
type statements struct {
	begin, end                          *sql.Stmt
	newest, referenceAt                 *sql.Stmt
	account, addAccount, setAccount     *sql.Stmt
	addAlias, aliasOwner                *sql.Stmt
	operation, addOperation, reversalOf *sql.Stmt
	hold, addHold, endHold              *sql.Stmt
	addEntry                            *sql.Stmt
}

func (s *statements) prepare(ctx context.Context, conn *sql.Conn, store store) error {
	type statement struct {
		into **sql.Stmt
		text string
	}
	needed := []statement{
		{&s.account, `SELECT kind, holder, currency, standing, balance, held FROM accounts WHERE id = ?`},
		{&s.aliasOwner, `SELECT account FROM aliases WHERE type = ? AND identifier = ? AND sub_id = ?`},
		{&s.operation, `SELECT seq, operation, body, code, reason, account, amount, currency, target, at FROM operations WHERE reference = ?`},
		{&s.reversalOf, `SELECT reference FROM operations WHERE operation = 'reverse' AND code = '' AND account <> '' AND target = ?`},
		{&s.hold, `SELECT account, amount, booked, state, expires, ended_by FROM holds WHERE reference = ?`},
	}
	inFile := []statement{
		{&s.begin, `BEGIN IMMEDIATE`},
		{&s.end, `COMMIT`},
		{&s.newest, `SELECT seq, reference, at FROM operations ORDER BY seq DESC LIMIT 1`},
		{&s.referenceAt, `SELECT reference FROM operations WHERE seq = ?`},
		{&s.addAccount, `INSERT INTO accounts (id, kind, holder, currency, standing, balance, held) VALUES (?, ?, ?, ?, 'OPEN', 0, 0)`},
		{&s.setAccount, `UPDATE accounts SET standing = ?, balance = ?, held = ? WHERE id = ?`},
		{&s.addAlias, `INSERT INTO aliases (type, identifier, sub_id, account) VALUES (?, ?, ?, ?)`},
		{&s.addOperation, `INSERT INTO operations (seq, reference, operation, body, code, reason, account, amount, currency, target, at) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`},
		{&s.addHold, `INSERT INTO holds (reference, account, amount, state, expires) VALUES (?, ?, ?, 'HELD', ?)`},
		{&s.endHold, `UPDATE holds SET state = ?, booked = ?, ended_by = ? WHERE reference = ? AND state = 'HELD'`},
		{&s.addEntry, `INSERT INTO entries (account, operation, amount, balance) VALUES (?, ?, ?, ?)`},
	}
	if !store.remote {
		needed = append(needed, inFile...)
	}
	for _, p := range needed {
		stmt, err := conn.PrepareContext(ctx, store.sql(p.text))
		if err != nil {
			return errors.Join(fmt.Errorf("prepare %q: %w", p.text, err), s.close())
		}
		*p.into = stmt
	}
	return nil
}

func (s *statements) close() error {
	var all error
	for _, stmt := range []*sql.Stmt{
		s.begin, s.end, s.newest, s.referenceAt, s.account, s.addAccount, s.setAccount, s.addAlias, s.aliasOwner, s.operation,
		s.addOperation, s.reversalOf, s.hold, s.addHold, s.endHold, s.addEntry,
	} {
		if stmt != nil {
			all = errors.Join(all, stmt.Close())
		}
	}
	return all
}
