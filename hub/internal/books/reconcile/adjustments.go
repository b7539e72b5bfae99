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

// adjustments index the later payments that have moved money to the positions of rails, or from them. No statement has a row for those.
// They change what the row of their original must have, which [lineage.Lineage.Moved] computes.
type adjustments struct {
	// lineages are those of the originals, by key.
	lineages map[string]*lineage.Lineage
	// rebooked has the minor units that undoing a return, and booking it again, have given to the position, by its first booking.
	rebooked map[string]int64
	// originals has the key of the original for each of the later payments, and ofDay for those of the run's day.
	originals map[string]string
	ofDay     []string
}

// loadAdjustments reads the tenant's corrections at a position, its returns without a row, and its undone returns.
func (r *run) loadAdjustments(ctx context.Context) error {
	r.adjustments = adjustments{lineages: map[string]*lineage.Lineage{}, rebooked: map[string]int64{}, originals: map[string]string{}}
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
	a := &r.adjustments
	original, err := r.adjustedBy(ctx, p)
	if original == nil || err != nil || a.originals[p.Terms.TransactionID] != "" {
		return err
	}
	key := original.Terms.TransactionID
	switch isReturn := p.Terms.ReturnOf != ""; {
	case model.HasNoRow(original.Terms) && (isReturn || model.RailLeg(original).Side == model.Debit):
		// Such a return adjusts the payment that it undoes.
		a.originals[key], key = original.Terms.ReturnOf, original.Terms.ReturnOf
		original, err = r.findOwn(ctx, key)
	case isReturn:
		a.rebooked[key] += lineage.ToPosition(p)
	}
	a.originals[p.Terms.TransactionID] = key
	if r.day.has(time.UnixMilli(p.History.AcceptedAt)) {
		a.ofDay = append(a.ofDay, key)
	}
	if original != nil && a.lineages[key] == nil {
		a.lineages[key], err = r.payments.Lineage(ctx, original)
	}
	return err
}

// findOwn returns the tenant's payment with an id; nil if the store no longer has it.
func (r *run) findOwn(ctx context.Context, id string) (*model.Payment, error) {
	named, err := r.payments.AllNamed(ctx, id)
	for _, p := range named {
		if p.Terms.TransactionID == id && p.Terms.Owner() == r.tenant {
			return p, err
		}
	}
	return nil, err
}

// adjustedBy returns the payment whose money a correction has moved, or the first booking of a return. It is nil if the store no longer
// has that.
func (r *run) adjustedBy(ctx context.Context, p *model.Payment) (*model.Payment, error) {
	earlier := lineage.Parent
	if p.Terms.ReturnOf != "" {
		earlier = func(p *model.Payment) string { return p.Terms.Relink.Booking }
	}
	for id := earlier(p); id != ""; id = earlier(p) {
		var err error
		if p, err = r.findOwn(ctx, id); p == nil || err != nil {
			return nil, err
		}
	}
	return p, nil
}

// compareWrittenOff compares each payment again, whatever its day, that is both written off and corrected, or that was
// adjusted on this day.
func (r *run) compareWrittenOff(ctx context.Context) error {
	keys := slices.Clone(r.adjustments.ofDay)
	for key := range r.adjustments.lineages {
		if r.bookings.amounts[key] != 0 {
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
func (a adjustments) apply(p *payment) {
	if original := a.originals[p.ID]; original != "" {
		p.Transit.Undoes = original
	}
	l := a.lineages[p.Key]
	if l == nil {
		return
	}
	sign := int64(1) // What the position gets adds to a payout, and lessens a deposit.
	if p.Transit.Incoming {
		sign = -1
	}
	moved := l.Moved()
	if moved.Currency == "" { // It books a return, or has failed since.
		toPosition := l.AtPosition() + a.rebooked[p.Key]
		if toPosition == 0 {
			return
		}
		moved.Minor = p.Transferred.Minor + sign*toPosition
	} else if moved.Minor == 0 && l.AtPosition() == 0 { // It keeps its amount, because a bank may have debited that and credited it back.
		p.Transit.Void = true
		return
	}
	p.Transit.Void, p.Transit.NeverCame = moved.Minor == 0, sign*(moved.Minor-p.Transferred.Minor)
	p.Transferred.Minor = moved.Minor
}

// storedPayments implements [Payments] on the operations store.
type storedPayments struct {
	ops.PaymentRecords
	store *ops.Store
}

// AllNamed implements [Payments].
func (s storedPayments) AllNamed(ctx context.Context, name string) ([]*model.Payment, error) {
	return s.store.AllPaymentsNamed(ctx, name)
}

// Lineage implements [Payments].
func (s storedPayments) Lineage(ctx context.Context, p *model.Payment) (*lineage.Lineage, error) {
	return s.store.LineageOf(ctx, p)
}
