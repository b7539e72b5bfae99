package reconcile

import (
	"cmp"
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
)

// matchSet is an approved match of rows and payments that add up. Its rows leave their references, and each of its payments gets a share
// with the approved amount in their place. So the equation still finds a payment that changes later, or that gets a further row.
type matchSet struct {
	contract.MatchSet
	currency string
	// changedAt is the time of its last booking or reversal.
	changedAt int64
	// booked counts its breaks whose bookings stand. isSuperseded reports that one of its rows has a later booking.
	booked       int
	isSuperseded bool
	// present counts the rows that the run has found, and fees is the sum of theirs.
	present int
	fees    int64
}

// isApproved reports whether the set counts, provided that statements still have its rows.
func (m *matchSet) isApproved() bool { return m.booked == m.Breaks && !m.isSuperseded }

func (m *matchSet) holds() bool { return m != nil && m.isApproved() && m.present == len(m.Rows) }

// lastRow has the shares and the charge. Until its day, the earlier rows are open items.
func (m *matchSet) lastRow() contract.MatchedRow {
	return slices.MaxFunc(m.Rows, func(a, b contract.MatchedRow) int { return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.ID, b.ID)) })
}

func (m *matchSet) paymentIDs() (ids []string) {
	for _, p := range m.Payments {
		ids = append(ids, p.TransactionID)
	}
	return ids
}

// matchSets are those of a tenant, with the reversed ones.
type matchSets struct {
	byID map[string]*matchSet
	// byRow has the latest set of each row.
	byRow     map[string]*matchSet
	byPayment map[string][]*matchSet
}

// add indexes the next booking of any kind.
func (x matchSets) add(b ops.Booking) {
	if b.Set == nil {
		if earlier := x.byRow[b.Row]; earlier != nil && b.ReversedAt == 0 {
			earlier.isSuperseded = true
		}
		return
	}
	m := x.byID[b.Set.ID]
	if m == nil {
		m = &matchSet{MatchSet: contract.MatchSet{ID: b.Set.ID, Breaks: b.Set.Breaks}, currency: b.Amount.Currency}
		x.byID[m.ID] = m
	}
	m.Rows, m.Payments = append(m.Rows, b.Set.Rows...), append(m.Payments, b.Set.Payments...)
	m.Charge, m.changedAt = cmp.Or(m.Charge, b.Set.Charge), max(m.changedAt, b.At, b.ReversedAt)
	if b.ReversedAt == 0 {
		m.booked++
	}
	for _, p := range b.Set.Payments {
		x.byPayment[p.TransactionID] = append(x.byPayment[p.TransactionID], m)
	}
	for _, row := range b.Set.Rows {
		if earlier := x.byRow[row.ID]; earlier != nil && earlier != m {
			earlier.isSuperseded = true
		}
		x.byRow[row.ID] = m
	}
}

// keys returns those under which the rows of the approved sets are stored.
func (x matchSets) keys() (keys []string) {
	for _, m := range x.byID {
		for _, row := range m.Rows {
			if m.isApproved() {
				keys = append(keys, row.Key)
			}
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// compareSetsOfDay adds the payments of the sets that have a row on the day, and has the days of their other rows repeated.
func (r *intake) compareSetsOfDay(ctx context.Context) error {
	var ids []string
	for _, m := range r.bookings.sets.byID {
		if !slices.ContainsFunc(m.Rows, func(row contract.MatchedRow) bool { return row.Day == r.date }) {
			continue
		}
		ids = append(ids, m.paymentIDs()...)
		changedAt := m.changedAt
		if r.current != nil || len(r.removed) > 0 { // One of its rows may have come or gone.
			changedAt = r.began.UnixMilli()
		}
		for _, row := range m.Rows {
			r.outcome.changedDays[row.Day] = max(r.outcome.changedDays[row.Day], changedAt)
		}
	}
	return r.compareAgain(ctx, ids)
}

// findRowsOfSets decides which sets hold. One lapses with any of its rows, whose statement may have been withdrawn.
func (r *intake) findRowsOfSets() error {
	keys := map[string]bool{}
	for _, key := range r.bookings.sets.keys() {
		keys[key], keys[cmp.Or(r.scratch.resolve(key).Key, key)] = true, true
	}
	if len(keys) == 0 {
		return nil
	}
	return r.stage.eachKey(func(ofKey []*sortedItem) error {
		g := &group{key: ofKey[0].key}
		if !keys[g.key] {
			return nil
		}
		for _, item := range ofKey {
			if err := g.add(item.kind, item.data); err != nil {
				return err
			}
		}
		for _, s := range r.distinctRows(g) {
			if m := r.bookings.sets.byRow[s.ID]; m != nil {
				m.present, m.fees = m.present+1, m.fees+s.Fee
			}
		}
		return nil
	})
}

// placeInSet puts a row beside the others of its set. The last one also gives each payment its share.
func (r *intake) placeInSet(ctx context.Context, m *matchSet, s *sourced) error {
	l, key, charge := s.line, "match "+m.ID, signedMinor(m.Charge, m.currency)
	isWanted := l.Listed > 0 || s.from.Date == r.date
	mayIncludeFee := s.from.FeesIncluded || len(s.from.Summary.Balances) == 0
	if l.Set = m.ID; mayIncludeFee && m.fees == charge { // The operator has named the fees that the rows state, so they count once.
		l.Fee = 0
	}
	if l.ID != m.lastRow().ID {
		r.scratch.addLine(key, isWanted, l)
		return nil
	}
	shareOf := func(member string, minor int64) line {
		share := line{Number: l.Number, ID: l.ID + "/" + digest(m.ID, member), Day: l.Day, Key: l.Key, Run: l.Run, Listed: l.Listed}
		share.Line, share.File, share.Account, share.Date, share.Text = l.Line, l.File, l.Account, l.Date, l.Text
		share.Amount, share.Directed, share.Member = amount{minor, l.Amount.Currency}.money(), true, member
		return share
	}
	for _, p := range m.Payments {
		payment := r.scratch.resolve(p.TransactionID).Key
		share := shareOf(p.TransactionID, signedMinor(p.Amount, m.currency))
		share.Elsewhere, l.Unshared = payment == "", l.Unshared-share.Amount.Minor
		if err := r.place(ctx, cmp.Or(payment, p.TransactionID), &sourced{share, s.from}); err != nil {
			return err
		}
	}
	if charge != 0 {
		kept := shareOf("charge of "+key, -charge)
		kept.Set, kept.Kind, l.Unshared = m.ID, statement.Charge, l.Unshared+charge
		r.scratch.addLine(kept.Member, isWanted, kept)
	}
	r.scratch.addLine(key, isWanted, l)
	return nil
}

// maxOpenRows bounds the rows that a break lists for a match.
const maxOpenRows = 50

// openRows returns the rows of a payment that a set may take; nil if no set can explain its break.
func (r *rules) openRows(p *payment, s *rowSet, left remainder) []line {
	rows := left.rows
	if left.isMissing { // They cancel each other, and would be taken for the payment's own beside a share.
		rows = slices.Concat(rows, s.reversed)
	}
	isUnfit := func(l line) bool {
		isOtherMoney := left.isMissing && p.hasOtherPayee(l) || l.Amount.Currency != rows[0].Amount.Currency
		return !l.Directed || l.Member != "" || l.booked != 0 || l.Status != statement.Settled || isOtherMoney
	}
	// The credit of a rejected member must reach its submission, which only a match of that one row does.
	if p.Transit.Place == "" || p.Transit.Member.IsRejected || len(rows) > maxOpenRows || slices.ContainsFunc(rows, isUnfit) {
		return nil
	}
	return rows
}

// addOpenRows lets a match take the rows of a payment's break.
func (r *rules) addOpenRows(f *finding, p *payment, s *rowSet, left remainder) {
	if f.Item == nil || r.isWrittenOff(p) {
		return
	}
	f.open, f.Item.LacksRow = r.openRows(p, s, left), left.isMissing
	for _, l := range f.open {
		row := contract.MatchedRow{ID: l.ID, Key: l.Key, Day: r.statementOf(l).Date, Amount: l.Amount.Decimal()}
		f.Item.OpenRows = append(f.Item.OpenRows, row)
	}
}

// rowOfSet accounts for a row that a set explains, or for its charge. Operators have approved that, so no limit applies.
func rowOfSet(l line) accountedRow {
	if l.Member != "" {
		return accountedRow{l, rowFate(statement.Charge), ""}
	}
	return accountedRow{l, rowMatched, ""}
}
