package reconcile

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// loadHistory reads the stored statements and the bookings.
func (r *intake) loadHistory(ctx context.Context) (err error) {
	if r.statements, err = r.history.List(ctx, r.tenant); err != nil {
		return err
	}
	all, err := r.history.Bookings(ctx, r.tenant)
	r.bookings = indexBookings(all)
	return err
}

// joinEntries gives a row the key under which its entry is stored. A notification may have references that the statement lacks.
func (r *intake) joinEntries(ctx context.Context, lines []line) error {
	if len(r.statements) == 0 || r.options.Replace {
		return nil
	}
	entries := make([]string, len(lines))
	for i, l := range lines {
		entries[i] = l.entry(r.tenant)
	}
	stored, err := r.history.Entries(ctx, slices.DeleteFunc(slices.Clone(entries), func(entry string) bool { return entry == "" }))
	if err != nil {
		return err
	}
	keys := map[string][]string{}
	for _, row := range stored {
		keys[row.Entry] = append(keys[row.Entry], row.Key)
	}
	for i, l := range lines {
		known := keys[entries[i]]
		if len(known) != 1 || known[0] == l.Key { // some banks give one id to all entries of a batch
			continue
		}
		if _, err := r.loadNamed(ctx, known); err != nil {
			return err
		}
		payment := r.scratch.resolve(known[0]).Key
		if payment == "" || r.scratch.resolve(l.Key).Key == "" {
			lines[i].Key = cmp.Or(payment, known[0])
		}
	}
	return nil
}

// loadRowsOfDay copies the rows that the day's other statements have stored, and their payments. The day's figures need them all.
func (r *intake) loadRowsOfDay(ctx context.Context) error {
	if err := errors.Join(r.loadFormerMatches(ctx), r.compareSetsOfDay(ctx)); err != nil {
		return err
	}
	var linked []string
	for _, b := range r.bookings.links {
		if b.Day == r.date {
			linked = append(linked, b.Reference)
		}
	}
	if _, err := r.loadNamed(ctx, linked); err != nil {
		return err
	}
	for _, s := range r.statements {
		for after := int64(0); s.Date == r.date && s.Run != r.id; {
			rows, err := r.history.RowsOf(ctx, s.Run, after)
			if err != nil {
				return err
			}
			if len(rows) == 0 {
				break
			}
			var unknown []string
			for _, row := range rows {
				if after = row.Number; r.scratch.resolve(row.Key).Key == "" {
					unknown = append(unknown, row.Key)
				}
			}
			if _, err := r.loadNamed(ctx, unknown); err != nil {
				return err
			}
			for _, id := range slices.DeleteFunc(unknown, func(key string) bool { return !isSubmission(key) }) {
				if _, err := r.loadMembers(ctx, id); err != nil {
					return err
				}
			}
			if err := r.stageStored(rows); err != nil {
				return err
			}
		}
	}
	return nil
}

// loadRowsOfOtherDays copies the rows that other days have for the payments and references of the run.
func (r *intake) loadRowsOfOtherDays(ctx context.Context) error {
	other := map[string]bool{}
	for _, s := range r.statements {
		if s.Date != r.date {
			other[s.Run] = true
		}
	}
	if len(other) == 0 {
		return nil
	}
	load := func(names []string) error {
		if len(names) == 0 {
			return nil
		}
		rows, err := r.history.Rows(ctx, withCapitals(names))
		return errors.Join(err, r.stageStored(slices.DeleteFunc(rows, func(row ops.StatementRow) bool { return !other[row.Run] })))
	}
	for _, b := range r.bookings.links {
		if r.scratch.paymentOfBooking(b) == "" {
			continue
		}
		if err := load([]string{b.Key}); err != nil {
			return err
		}
	}
	if err := load(r.bookings.writtenOffGains()); err != nil {
		return err
	}
	for ids := range slices.Chunk(slices.AppendSeq(r.bookings.sets.keys(), maps.Keys(r.submissions)), batchSize) {
		if err := load(ids); err != nil {
			return err
		}
	}
	all := func(*sortedItem) bool { return true }
	return errors.Join(r.stage.eachStrayKey(all, load), r.scratch.eachAlias(load), r.scratch.eachStrayKey(all, load))
}

func (r *intake) stageStored(rows []ops.StatementRow) error {
	for _, row := range rows {
		l, err := fastjson.Decode[line](row.Record)
		if err != nil {
			return fmt.Errorf("row %d of the statement of run %s: %w", row.Number, row.Run, err)
		}
		l.Run, l.Key, r.hasParts = row.Run, row.Key, r.hasParts || l.PartOf != ""
		if l.ID == "" {
			day, _ := time.Parse(time.DateOnly, r.statementOf(l).Date) // it was validated
			l.Day = l.Row.Day(day)
		}
		r.stage.addLine(cmp.Or(r.scratch.resolve(row.Key).Key, row.Key), true, l)
	}
	return r.stage.err
}

// merge passes one copy of each row on to the comparison, stores those that are new, and checks the day's balances.
func (r *intake) merge(ctx context.Context) error {
	moved, booked, newAccount := accountSums{}, map[string]bool{}, r.hasNewAccount()
	var fresh []ops.StatementRow
	overlapping := overlaps{}
	details, err := r.addUpDetails()
	if err = errors.Join(err, r.findRowsOfSets()); err != nil {
		return err
	}
	err = r.stage.eachGroup(func(g *group) error {
		rows := r.distinctRows(g)
		r.noteOverlaps(overlapping, g, rows)
		if newAccount {
			if err := r.checkSpelling(g.key, rows); err != nil {
				return err
			}
		}
		counted, err := r.itemise(ctx, g.key, rows, details)
		if err != nil {
			return err
		}
		for _, s := range counted {
			if r.bookings.amounts[s.ID] != 0 {
				booked[s.ID] = true
			}
			if s.from.Date == r.date {
				moved.add(s)
			}
			notified, err := r.notifiedSince(ctx, s.line)
			if err != nil {
				return err
			}
			if err := r.place(ctx, cmp.Or(s.Member, notified, g.key), s); err != nil {
				return err
			}
		}
		for _, s := range rows {
			if s.Run != "" && s.Listed > 0 && !slices.Contains(r.current.Repeats, s.Run) {
				r.current.Repeats = append(r.current.Repeats, s.Run)
			}
			if s.Run != "" {
				continue
			}
			key := s.Key
			s.Key, s.Listed = "", 0
			record, err := json.Marshal(s.line)
			if err != nil {
				return err
			}
			fresh = append(fresh, ops.StatementRow{Number: s.Number, Key: key, Entry: s.entry(r.tenant), Record: record})
		}
		if len(fresh) < 4*batchSize {
			return ctx.Err()
		}
		err = r.storeRows(ctx, fresh)
		fresh = fresh[:0]
		return err
	})
	if err != nil {
		return err
	}
	if err := r.checkOverlaps(overlapping, moved); err != nil {
		return err
	}
	return errors.Join(r.storeRows(ctx, fresh), r.chainBalances(ctx, moved), r.findWithdrawn(ctx, booked), r.scratch.err)
}

func (r *intake) distinctRows(g *group) []*sourced {
	copies := make([]*sourced, len(g.lines))
	for i, l := range g.lines {
		if l.Run == "" {
			l.Listed, l.Directed = 1, l.Directed || r.survey.signed
		}
		if l.Run == "" && l.ID == "" {
			l.Key = g.key
		}
		copies[i] = &sourced{l, r.statementOf(l)}
	}
	x := distinct(r.tenant, copies)
	for _, date := range x.displaced {
		r.outcome.changedDays[date] = r.began.UnixMilli()
	}
	return x.rows
}

// place puts a row beside its payment: the one that it names, or the one that it is booked to.
func (r *intake) place(ctx context.Context, key string, s *sourced) (err error) {
	l := s.line
	if m := r.bookings.sets.byRow[l.ID]; m.holds() {
		return r.placeInSet(ctx, m, s)
	}
	if link, linked := r.bookings.links[l.ID]; linked && !isSubmission(link.Reference) {
		payment := r.scratch.paymentOfBooking(link)
		key, l.Elsewhere, l.Kind = cmp.Or(payment, key), payment == "", statement.Payment
		l.InCreditText = false
	}
	if r.returns[key] && l.moves() {
		if l.NamedOriginal, err = r.namedOriginal(ctx, key, l); err != nil {
			return err
		}
	}
	if len(r.submissions) == 0 { // Only the suggestions need them.
		l.References = nil
	} else if l.moves() && l.Amount.Minor < 0 {
		r.executed[r.scratch.resolve(key).Member.Submission] = true
	}
	r.scratch.addLine(key, l.Listed > 0 || s.from.Date == r.date, l)
	return nil
}
