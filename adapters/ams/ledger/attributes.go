package ledger

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/payhub/payhub/adapters/ams"
)

var _ ams.AttributeReader = (*Ledger)(nil)

// AccountAttributes implements ams.AttributeReader.
func (l *Ledger) AccountAttributes(ctx context.Context, id ams.Account) ams.Outcome[map[string]string] {
	var text string
	err := l.reads.QueryRowContext(ctx, `SELECT attributes FROM account_attributes WHERE account = ?`, id).Scan(&text)
	if errors.Is(err, sql.ErrNoRows) {
		return ams.Done[map[string]string](nil)
	}
	var attributes map[string]string
	if err == nil {
		err = json.Unmarshal([]byte(text), &attributes)
	}
	if err != nil {
		return ams.NotSent[map[string]string](fmt.Errorf("read the attributes of account %q: %w", id, err))
	}
	return ams.Done(attributes)
}

// SetAttributes replaces the attributes of a customer's account. The error is an ams.Rejection (CodeAccountNotFound), or means that the
// call can be repeated.
func (l *Ledger) SetAttributes(ctx context.Context, id ams.Account, attributes map[string]string) error {
	text, err := json.Marshal(attributes)
	if err != nil {
		return err
	}
	return submit(ctx, l, func(b *batch) (none ams.Outcome[struct{}], _ error) {
		a, err := b.customer(id)
		if err != nil {
			return none, err
		}
		if a == nil {
			return ams.Rejected[struct{}](ams.CodeAccountNotFound, "there is no account %q", id), nil
		}
		b.changes.Attributes = append(b.changes.Attributes, attributesRow{Account: id, JSON: string(text)})
		return ams.Done(struct{}{}), nil
	}).Err()
}

// writeAttributes stores decided rows. No posting depends on them, so on a server each is a transaction of its own.
func (w *writer) writeAttributes(rows []attributesRow) error {
	const upsert = `INSERT INTO account_attributes (account, attributes) VALUES (?, ?)
		ON CONFLICT (account) DO UPDATE SET attributes = excluded.attributes`
	for _, row := range rows {
		if err := w.call(w.store.sql(upsert), row.Account, row.JSON); err != nil {
			return fmt.Errorf("write the attributes of account %q: %w", row.Account, err)
		}
	}
	return nil
}
