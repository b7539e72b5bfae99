package reconcile

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/payhub/payhub/hub/internal/books/statement"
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
			key := stored[namedRow{name, cmp.Or(l.Day, l.Date), amount(l.Amount)}]
			if l.IsReread() {
				key = cmp.Or(key, stored[namedRow{name, l.Date, amount(l.Amount)}])
			}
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

// joinPlainerReadings gives a row the key under which it was stored without references, when its layout did not read its date or its
// further lines. Under a new key it would count twice, and could be credited twice.
func (r *intake) joinPlainerReadings(ctx context.Context, lines []line) error {
	if len(r.statements) == 0 || r.options.Replace {
		return nil
	}
	formerKeys := map[string][]int{}
	for i, l := range lines {
		if !l.IsReread() {
			continue
		}
		plain := line{Row: statement.Row{Date: l.Date, Amount: l.Amount}}
		for _, plain.Text = range []string{l.Text, firstLine(l.Text)} {
			for _, plain.Day = range []string{l.Day, ""} {
				formerKeys[r.keyOf(plain)] = append(formerKeys[r.keyOf(plain)], i)
			}
		}
	}
	return r.eachStored(ctx, slices.Sorted(maps.Keys(formerKeys)), func(stored line) {
		for _, i := range formerKeys[stored.Key] {
			if l := lines[i]; !r.statementOf(stored).List && stored.Date == l.Date && isSameText(stored.Text, storedText(l.Text)) {
				lines[i].Key = stored.Key
			}
		}
	})
}

// storedKeys indexes the rows that are stored under some keys. It skips those of lists, which the run's statement may replace.
func (r *intake) storedKeys(ctx context.Context, keys []string) (map[namedRow]string, error) {
	stored := map[namedRow]string{}
	err := r.eachStored(ctx, keys, func(l line) {
		if from := r.statementOf(l); from.List || from.StoredAt == 0 {
			return
		}
		for _, name := range l.Names() {
			stored[namedRow{name, cmp.Or(l.Day, l.Date), amount(l.Amount)}] = l.Key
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

// printedRow is what a file says of a row, whatever the hub knows of its references.
type printedRow struct {
	account, receipt, day, text string
	amount                      amount
	status                      statement.Status
}

func (l line) printed() printedRow {
	return printedRow{l.Account, l.Receipt, l.Day, firstLine(l.Text), amount(l.Amount), l.Status}
}

// loadBookedRows reads the rows of the day that are booked in the journal or in a set, with the other rows under their keys.
func (r *intake) loadBookedRows(ctx context.Context) error {
	mayBeReplaced := func(s ops.StoredStatement) bool { return s.Date == r.date && (r.options.Replace || s.List) }
	if !slices.ContainsFunc(r.statements, mayBeReplaced) {
		return nil
	}
	keys := r.bookings.sets.keys()
	for _, b := range r.bookings.ofRows {
		if b.Day == r.date {
			keys = append(keys, b.Key)
		}
	}
	r.bookedRows = map[printedRow][]line{}
	return r.eachStored(ctx, slices.Compact(slices.Sorted(slices.Values(keys))), func(l line) {
		from := r.statementOf(l)
		isOfRail := r.options.Rail == "" || placeOf(from) == ops.PlaceRailPrefix+r.options.Rail
		if mayBeReplaced(*from) && isOfRail && l.ID != "" {
			r.bookedRows[l.printed()] = append(r.bookedRows[l.printed()], l)
		}
	})
}

// keepBookedID gives a row of a replacement the id and the key that it was stored under, and reports whether it did. A new id would
// depend on the payments that the hub has learnt of since. The row would lose its booking, and get a break that invites a second one.
func (r *intake) keepBookedID(l *line) bool {
	printed := l.printed()
	if l.IsReread() && len(r.bookedRows[printed]) == 0 {
		printed.day = ""
	}
	copies := r.bookedRows[printed]
	if len(copies) == 0 || !r.options.Replace && !l.IsReread() {
		return false
	}
	stored := copies[0]
	isBooked := r.bookings.counts[stored.ID] > 0 || r.bookings.sets.byRow[stored.ID] != nil
	if !isBooked && !slices.Equal(stored.References, l.References) { // A corrected layout may have found its payment.
		return false
	}
	l.ID, l.Key, r.bookedRows[printed] = stored.ID, stored.Key, copies[1:]
	return true
}
