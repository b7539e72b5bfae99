package reconcile

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/payhub/payhub/hub/internal/payments/submission"
	"github.com/payhub/payhub/hub/internal/statement"
	"github.com/payhub/payhub/hub/ops"
	model "github.com/payhub/payhub/internal/payment"
)

// A bank may book a whole submission as one row. That row is stored as it is, under the submission's id, and each run itemises it
// again, because the rejections that explain its amount may come later.

// members are the payouts of a submission. alias leads to the submission as a whole.
type members struct {
	shares []submission.Share
	alias  alias
}

func isSubmission(key string) bool {
	_, isID := submission.OpenedOn(key)
	return isID
}

// submissionNamedBy returns the id of the submission that a row may be the sum of, or may take back; "" if there is none.
func submissionNamedBy(row statement.Row) string {
	i := slices.IndexFunc(row.References, isSubmission)
	if i < 0 || row.Kind != statement.Payment && row.Kind != statement.Reversal {
		return ""
	}
	return row.References[i]
}

// memberships returns the attempts of a payment that a submission has sealed.
func memberships(t *ops.PaymentRecord) []*model.Operation {
	if t.Payment == nil {
		return nil
	}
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
			share := submission.Share{Reference: o.Reference, Amount: t.Payment.Leg(o.Leg).Amount, Standing: submission.StandingOf(t.Payment, o)}
			found.shares, seen[o.Reference] = append(found.shares, share), true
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
	slices.SortFunc(found.shares, func(a, b submission.Share) int { return cmp.Compare(a.Reference, b.Reference) })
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
// to the members of its submission. Both explain only one sum: the earliest, in whatever order the statements were stored.
func (r *intake) itemise(ctx context.Context, key string, rows []*sourced, details map[batchEntry]detailed) ([]*sourced, error) {
	var counted []*sourced
	mayBeTotal := isSubmission(key)
	byDay := func(a, b *sourced) int { return cmp.Compare(a.from.Date, b.from.Date) }
	for _, s := range slices.SortedStableFunc(slices.Values(rows), byDay) {
		_, isLinked := r.bookings.links[s.ID]
		if isLinked || r.bookings.amounts[s.ID] != 0 || !s.moves() || s.PartOf != "" && !mayBeTotal {
			counted = append(counted, s)
			continue
		}
		entry := batchEntry{s.EntryID, s.account(), string(s.Amount.Currency)}
		parts, isDetailed := details[entry]
		isDetailed = isDetailed && parts.minor == s.Amount.Minor && s.from.Date == r.date && (parts.run != s.Run || parts.file != s.File)
		var shares []*sourced
		if isDetailed {
			delete(details, entry)
		} else if mayBeTotal && s.Kind == statement.Payment && s.Amount.Minor < 0 {
			var err error
			if shares, err = r.sharesOf(ctx, key, s); err != nil {
				return nil, err
			}
		}
		if isDetailed || len(shares) > 0 {
			s, mayBeTotal = new(*s), false
			s.Itemised = true
		}
		counted = append(append(counted, s), shares...)
	}
	return counted, nil
}

// sharesOf returns a row for each member that a debit stands for; none if it is no total of the submission.
func (r *intake) sharesOf(ctx context.Context, id string, sum *sourced) (shares []*sourced, err error) {
	if r.members[id] == nil { // The row is of another day, and counts only for the payments that the run has already.
		day, _ := dayOf(sum.from.Date, r.day.from.Location()) // it was validated
		r.members[id], err = r.findMembers(ctx, id, day.to.Add(cutoffMargin).UnixMilli(), func(*ops.PaymentRecord, payment) {})
		if err != nil {
			return nil, err
		}
	}
	total, includedFee := sum.size().money(), int64(0)
	covered := submission.Allocate(total, r.members[id].shares)
	if covered == nil && sum.Fee > 0 {
		total.Minor, includedFee = total.Minor-sum.Fee, sum.Fee
		covered = submission.Allocate(total, r.members[id].shares)
	}
	for i, member := range covered {
		share := *sum
		share.ID, share.Amount, share.Payee = sum.ID+"/"+digest(member.Reference), member.Amount.Neg(), ""
		share.Member, _ = splitReference(member.Reference)
		if i == 0 { // One share has the fee of the whole.
			share.Amount.Minor -= includedFee
		} else {
			share.Fee = 0
		}
		shares = append(shares, &share)
	}
	return shares, nil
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
