package reconcile

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/rowmatch"
)

// A bank may book a whole submission as one row. That row is stored as it is, under the submission's id, and each run itemises it
// again, because the rejections that explain its amount may come later.

// members are the payouts of a submission. alias leads to the submission as a whole.
type members struct {
	shares []rowmatch.Member
	alias  alias
}

func isSubmission(key string) bool {
	_, isID := submission.OpenedOn(key)
	return isID
}

// submissionNamedBy returns the id of the submission that a row may be the sum of, or may take back; "" if there is none.
func submissionNamedBy(row statement.Row) string {
	if row.Kind != statement.Payment && row.Kind != statement.Reversal {
		return ""
	}
	if id := row.Identify().Submission; isSubmission(id) {
		return id
	}
	return ""
}

// memberships returns the attempts of a payment that a submission has sealed.
func memberships(t *ops.PaymentRecord) []*model.Operation {
	return slices.DeleteFunc(slices.Clone(t.Payment.Operations), func(o *model.Operation) bool { return !model.IsMember(o) })
}

// addPayout adds what only a payout, a returned payment or a return has.
func (t *transit) addPayout(source *model.Payment) {
	if payee := source.Leg(model.PayeeLeg); payee != nil && payee.OnRail() {
		t.Payee = payee.Party.ID
	}
	t.Returns = source.Terms.ReturnOf
	if payout, isRejection := submission.RejectedPayout(cmp.Or(source.Terms.Received, source.Terms.PaidOut)); isRejection && t.Returns != "" {
		t.Void = true
		t.Undoes, _ = splitReference(payout)
	}
	if source.Terms.IsRelink() {
		t.Undoes = source.Terms.Relink.Booking
	}
	for _, r := range source.Returns {
		t.Void = t.Void || model.IsRejection(r) && r.State == model.ReturnBooked
	}
}

// findMembers reads the payments that were not final when a submission was opened, and have started before a time. It also gives each
// member to visit.
func (r *intake) findMembers(ctx context.Context, id string, before int64, visit func(*ops.PaymentRecord, payment)) (*members, error) {
	found, seen := &members{alias: alias{Key: id}}, map[string]bool{}
	add := func(t *ops.PaymentRecord) error {
		for _, o := range memberships(t) {
			at := t.Payment.PlaceOf(o)
			isMember := o.Member.Submission == id || o.Member.Former == id
			if !isMember || at.Tenant != r.tenant || seen[o.Reference] {
				continue
			}
			found.shares, seen[o.Reference] = append(found.shares, submission.MemberOf(t.Payment, o)), true
			found.alias.Place, found.alias.Started = ops.PlaceRailPrefix+at.Rail, min(cmp.Or(found.alias.Started, t.StartedAt), t.StartedAt)
			visit(t, r.paymentOf(t))
		}
		return errors.Join(r.scratch.err, ctx.Err())
	}
	opened, _ := submission.OpenedOn(id)
	if err := r.payments.Unfinished(ctx, r.tenant, opened.UnixMilli(), add); err != nil {
		return nil, err
	}
	err := r.payments.Started(ctx, r.tenant, ops.Period{From: opened.UnixMilli(), To: before}, add)
	slices.SortFunc(found.shares, func(a, b rowmatch.Member) int { return cmp.Compare(a.Reference, b.Reference) })
	return found, err
}

// loadMembers copies the members of a submission that a row of the day names.
func (r *intake) loadMembers(ctx context.Context, id string) (_ *members, err error) {
	if r.members[id] == nil {
		before := r.day.to.Add(cutoffMargin).UnixMilli()
		r.members[id], err = r.findMembers(ctx, id, before, func(t *ops.PaymentRecord, p payment) { r.addPayment(t, p, false) })
	}
	return r.members[id], err
}

// compareMembersAgain makes the members of the submissions among some keys part of the comparison.
func (r *intake) compareMembersAgain(ctx context.Context, keys []string) error {
	for _, id := range slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !isSubmission(key) }) {
		_, err := r.findMembers(ctx, id, r.began.UnixMilli(), func(t *ops.PaymentRecord, p payment) { r.addPayment(t, p, true) })
		if err != nil {
			return err
		}
	}
	return nil
}

// batchEntry names an entry of an account in a currency.
type batchEntry struct{ id, account, currency string }

// detailed is what the transactions of a batch entry add up to, and the file that lists them.
type detailed struct {
	minor     int64
	run, file string
}

// addUpDetails returns the batch entries whose transactions the day's files list, as a camt.054 does.
func (r *intake) addUpDetails() (map[batchEntry]detailed, error) {
	all := map[batchEntry]detailed{}
	if !r.hasParts {
		return all, nil
	}
	return all, r.stage.eachGroup(func(g *group) error {
		for _, s := range r.distinctRows(g) {
			if s.PartOf != "" && s.moves() && s.from.Date == r.date {
				entry := batchEntry{s.PartOf, s.account(), string(s.Amount.Currency)}
				all[entry] = detailed{all[entry].minor + s.Amount.Minor, s.Run, s.File}
			}
		}
		return nil
	})
}

// itemise returns the rows of a key as they count. A sum gives its money to the transactions that another file lists for it, or else
// to members of its submission. The earliest sum comes first, in whatever order the statements were stored.
func (r *intake) itemise(ctx context.Context, key string, rows []*sourced, details map[batchEntry]detailed) ([]*sourced, error) {
	var counted, sums []*sourced
	byDay := func(a, b *sourced) int { return cmp.Compare(a.from.Date, b.from.Date) }
	for _, s := range slices.SortedStableFunc(slices.Values(rows), byDay) {
		link, isLinked := r.bookings.links[s.ID]
		isBooked := isLinked && !isSubmission(link.Reference) || r.bookings.amounts[s.ID] != 0 || r.bookings.sets.byRow[s.ID].holds()
		if isBooked || !s.moves() || s.PartOf != "" && !isSubmission(key) {
			counted = append(counted, s)
			continue
		}
		entry := batchEntry{s.EntryID, s.account(), string(s.Amount.Currency)}
		parts, isDetailed := details[entry]
		isDetailed = isDetailed && parts.minor == s.Amount.Minor && s.from.Date == r.date && (parts.run != s.Run || parts.file != s.File)
		isDebit, isCredit := s.Amount.Minor < 0 && s.Kind == statement.Payment, s.Amount.IsPositive() && s.Directed && !s.isTyped()
		isSum := isSubmission(key) && (isDebit || isCredit)
		if isDetailed || isSum {
			s = new(*s) // The row is stored as it was read.
		}
		if isDetailed {
			s.Itemised = true
			delete(details, entry)
		}
		if isSum {
			sums = append(sums, s)
		}
		counted = append(counted, s)
	}
	if len(sums) == 0 {
		return counted, nil
	}
	shares, err := r.share(ctx, key, sums)
	return append(counted, shares...), err
}

// share marks the sums of a submission with their readings, and returns a row for each member that they stand for.
func (r *intake) share(ctx context.Context, id string, sums []*sourced) (shares []*sourced, err error) {
	if r.members[id] == nil { // The rows are of another day, and count only for the payments that the run has already.
		day, _ := dayOf(sums[len(sums)-1].from.Date, r.day.from.Location()) // it was validated
		r.members[id], err = r.findMembers(ctx, id, day.to.Add(cutoffMargin).UnixMilli(), func(*ops.PaymentRecord, payment) {})
		if err != nil {
			return nil, err
		}
	}
	readings, includeFees := r.readSums(sums, r.members[id].shares)
	var fees int64
	for i, sum := range sums {
		sum.IsSuggestedSum = readings[i].Verdict == rowmatch.Suggested
		if sum.Itemised || readings[i].Verdict != rowmatch.Proved {
			continue
		}
		unshared := sum.Amount.Minor
		fees += sum.Fee
		for _, member := range readings[i].Members {
			share := *sum
			share.ID, share.Amount, share.Payee, share.InCreditText = sum.ID+"/"+digest(member.Reference), member.Amount, "", false
			share.Member, _ = splitReference(member.Reference)
			if sum.Amount.Minor < 0 {
				share.Amount = share.Amount.Neg()
			}
			share.Fee, fees = fees, 0 // One share has the fee of the whole.
			if includeFees {
				share.Amount.Minor -= share.Fee
			}
			shares, unshared = append(shares, &share), unshared-share.Amount.Minor
		}
		sum.Itemised, sum.Unshared = true, unshared
	}
	return shares, nil
}

// readSums takes the amounts to include their fees only if that explains more of the sums.
func (r *intake) readSums(rows []*sourced, members []rowmatch.Member) (_ []rowmatch.Reading, includeFees bool) {
	sums := make([]rowmatch.Sum, len(rows))
	read := func() (readings []rowmatch.Reading, explained int) {
		readings = rowmatch.Sums(sums, members)
		for _, reading := range readings {
			if reading.Verdict != rowmatch.Unexplained {
				explained++
			}
		}
		return readings, explained
	}
	for i, row := range rows {
		_, isApproved := r.bookings.links[row.ID]
		sums[i] = rowmatch.Sum{Amount: row.Amount, Count: row.Count, InCreditText: row.InCreditText, Approved: isApproved}
	}
	plain, explained := read()
	if !slices.ContainsFunc(rows, func(row *sourced) bool { return row.Fee != 0 }) {
		return plain, false
	}
	for i, row := range rows {
		sums[i].Amount.Minor += row.Fee
	}
	if net, explainedNet := read(); explainedNet > explained {
		return net, true
	}
	return plain, false
}

// storedID returns the id of the stored row that has a row's money: its own, or that of the sum which it is a share of.
func storedID(id string) string {
	stored, _, _ := strings.Cut(id, "/")
	return stored
}

// hasDetail reports whether a row is a share that a listed transaction replaces. A run of another day than theirs has both, because it
// does not add up that day's details.
func (r *rules) hasDetail(g *group, share line) bool {
	date := r.statementOf(share).Date
	if share.Member == "" || share.EntryID == "" || date == r.date {
		return false
	}
	return slices.ContainsFunc(g.lines, func(l line) bool {
		return l.Member == "" && l.PartOf == share.EntryID && r.statementOf(l).Date == date
	})
}
