package reconcile

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/dayclose"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// neverCame has what later payments have moved to the positions of rails, or from them. No statement has a row for those payments. They
// change what the row of their original must have instead.
type neverCame struct {
	// amounts are the minor units that have gone to the position, by the key of the original. rowless has those of the returns of money that
	// never moved, and of the payments that have taken such a return back.
	amounts, rowless map[string]int64
	// originals has the key of the original for each of the later payments, and ofDay for those of the run's day.
	originals map[string]string
	ofDay     []string
}

// loadNeverCame reads the tenant's corrections at a position, its returns without a row, and its undone returns.
func (r *run) loadNeverCame(ctx context.Context) error {
	r.neverCame = neverCame{amounts: map[string]int64{}, rowless: map[string]int64{}, originals: map[string]string{}}
	rails, err := r.railsEverUsed(ctx)
	if err != nil {
		return err
	}
	for _, rail := range rails {
		named, err := r.payments.AllNamed(ctx, model.JournalLeg(r.tenant, model.RolePosition, rail).Account)
		if err != nil {
			return err
		}
		for _, p := range named {
			adjusts := p.Terms.Kind == model.KindCorrection || model.AdjustedRail(p) != ""
			if !adjusts || p.Terms.Owner() != r.tenant || p.Status().State != contract.Committed {
				continue
			}
			if err := r.addAdjustment(ctx, p); err != nil {
				return err
			}
		}
	}
	return nil
}

// railsEverUsed includes the rails that are no longer configured, because their statements are still compared.
func (r *run) railsEverUsed(ctx context.Context) ([]string, error) {
	statements, err := r.history.List(ctx, r.tenant)
	rails := slices.Clone(r.rails)
	for i := range statements {
		rail, isRail := strings.CutPrefix(dayclose.RailOf(&statements[i]), ops.PlaceRailPrefix)
		if isRail && !slices.Contains(rails, rail) {
			rails = append(rails, rail)
		}
	}
	return rails, err
}

func (r *run) addAdjustment(ctx context.Context, p *model.Payment) error {
	n := &r.neverCame
	first, err := r.adjustedBy(ctx, p)
	if first == nil || err != nil {
		return err
	}
	sums, key := n.amounts, first.Terms.TransactionID
	if model.HasNoRow(first.Terms) && (p.Terms.ReturnOf != "" || model.RailLeg(first).Side == model.Debit) {
		// It counts as if it had met the position in place of the rail.
		sums, key = n.rowless, first.Terms.ReturnOf
		n.add(sums, key, &model.Payment{Terms: first.Terms, Legs: model.Relinked(first.Terms, r.tenant, model.Relink{}).Legs})
	}
	n.add(sums, key, p)
	if r.day.has(time.UnixMilli(p.History.AcceptedAt)) {
		n.ofDay = append(n.ofDay, key)
	}
	return nil
}

// add counts a payment for its original, once.
func (n neverCame) add(sums map[string]int64, original string, p *model.Payment) {
	if id := p.Terms.TransactionID; n.originals[id] == "" {
		n.originals[id] = original
		sums[original] += lineage.ToPosition(p)
	}
}

// adjustedBy returns the payment whose money a correction has moved, or the first booking of a return. It is nil if the store no longer
// has that.
func (r *run) adjustedBy(ctx context.Context, p *model.Payment) (*model.Payment, error) {
	earlier := lineage.Parent
	if p.Terms.ReturnOf != "" {
		earlier = func(p *model.Payment) string { return p.Terms.Relink.Booking }
	}
	for id := earlier(p); id != ""; id = earlier(p) {
		named, err := r.payments.AllNamed(ctx, id)
		i := slices.IndexFunc(named, func(o *model.Payment) bool { return o.Terms.TransactionID == id && o.Terms.Owner() == r.tenant })
		if i < 0 {
			return nil, err
		}
		p = named[i]
	}
	return p, nil
}

// compareWrittenOff compares each payment again, whatever its day, that is both written off and corrected, or that was
// adjusted on this day.
func (r *run) compareWrittenOff(ctx context.Context) error {
	keys := slices.Clone(r.neverCame.ofDay)
	for key, minor := range r.neverCame.amounts {
		if minor != 0 && r.bookings.amounts[key] != 0 {
			keys = append(keys, key)
		}
	}
	return r.lookUp(ctx, keys, func(t *ops.PaymentRecord, p payment) {
		if slices.Contains(keys, p.Key) {
			r.addPayment(t, p, true)
		}
	})
}

// apply changes what a statement must have of a payment. The open items of the payment and of its adjustments then cancel.
func (n neverCame) apply(p *payment) {
	if original := n.originals[p.ID]; original != "" {
		p.Transit.Undoes = original
	}
	less := func(toPosition int64) int64 {
		if p.Transit.Incoming {
			return p.Transferred.Minor - toPosition
		}
		return p.Transferred.Minor + toPosition
	}
	minor := n.amounts[p.Key]
	rowless, hasRowless := n.rowless[p.Key]
	if minor == 0 && rowless != 0 && less(rowless) == 0 { // It keeps its amount, because a bank may have debited that and credited it back.
		p.Transit.Void = true
		return
	}
	if minor += rowless; minor != 0 || hasRowless {
		p.Transferred.Minor = less(minor)
		p.Transit.Void, p.Transit.NeverCame = p.Transferred.Minor == 0, minor
	}
}

// storedPayments implements [Payments] on the operations store.
type storedPayments struct {
	ops.PaymentRecords
	store *ops.Store
}

// AllNamed implements [Payments].
func (s storedPayments) AllNamed(ctx context.Context, name string) ([]*model.Payment, error) {
	return ops.AllPaymentsNamed(ctx, s.store, name)
}
