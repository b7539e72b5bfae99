package reconcile

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/payhub/payhub/internal/ops"
)

// namedRow identifies a movement by one of its references.
type namedRow struct {
	name, day string
	amount    amount
}

// joinEarlierCopies gives a row the key under which it was stored before its payment existed, so that it still counts once. The row of
// a return, for example, is stored under the payment that it undoes. matches has the payment of each line.
func (r *intake) joinEarlierCopies(ctx context.Context, lines []line, matches []alias) error {
	if len(r.statements) == 0 || r.options.Replace {
		return nil
	}
	var keys, originals []string
	namesakes := make([][]string, len(lines)) // An id led to one return until another rail's got it too.
	for i, l := range lines {
		if matches[i].Key != "" {
			keys = append(keys, r.keyOf(l))
		} else {
			for _, name := range l.Names() {
				namesakes[i] = slices.AppendSeq(namesakes[i], maps.Values(r.scratch.returnsNamed(name)))
			}
			keys = append(keys, namesakes[i]...)
		}
		if matches[i].Refund {
			originals = append(originals, l.Names()...)
		}
	}
	if _, err := r.loadNamed(ctx, originals); err != nil {
		return err
	}
	for _, name := range originals {
		keys = append(keys, cmp.Or(r.scratch.resolve(name).Key, name))
	}
	stored, err := r.storedKeys(ctx, keys)
	if err != nil || len(stored) == 0 {
		return err
	}
	for i, l := range lines {
		for _, name := range l.Names() {
			key := stored[namedRow{name, l.Day, amount(l.Amount)}]
			if key == "" || key == l.Key {
				continue
			}
			// A layout may find a payment's reference within the id under which the row is stored.
			isUnderOwnID := key == name && name == r.keyOf(l)
			if isUnderOwnID || slices.Contains(namesakes[i], key) || r.scratch.resolve(name).Key == l.Key {
				lines[i].Key = cmp.Or(r.scratch.resolve(key).Key, key)
			}
		}
	}
	return nil
}

// storedKeys indexes the rows that are stored under some keys. It skips those of lists, which the run's statement may replace.
func (r *intake) storedKeys(ctx context.Context, keys []string) (map[namedRow]string, error) {
	stored := map[namedRow]string{}
	err := r.eachStored(ctx, keys, func(l line) {
		if from := r.statementOf(l); from.List || from.StoredAt == 0 {
			return
		}
		for _, name := range l.Names() {
			stored[namedRow{name, l.Day, amount(l.Amount)}] = l.Key
		}
	})
	return stored, err
}

// eachStored visits the rows that the tenant's statements have under some keys.
func (r *intake) eachStored(ctx context.Context, keys []string, visit func(line)) error {
	for batch := range slices.Chunk(keys, batchSize) {
		rows, err := r.history.Rows(ctx, batch)
		if err != nil {
			return err
		}
		for _, row := range rows {
			if !slices.ContainsFunc(r.statements, func(s ops.StoredStatement) bool { return s.Run == row.Run }) {
				continue
			}
			var l line
			if err := json.Unmarshal(row.Record, &l); err != nil {
				return err
			}
			l.Run, l.Key = row.Run, row.Key
			visit(l)
		}
	}
	return nil
}
