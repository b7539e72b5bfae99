package reconcile

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/ops"
	model "github.com/payhub/payhub/internal/payment"
)

// neverCame has what corrections have given back to the positions of rails. No statement has that money.
type neverCame struct {
	// amounts are by the key of the payment that has credited the money, and originals has that key for each correction.
	amounts   map[string]int64
	originals map[string]string
}

// loadNeverCame reads the tenant's corrections to a position, and those that have undone one.
func (r *run) loadNeverCame(ctx context.Context) error {
	var positions []string
	for _, rail := range r.rails {
		positions = append(positions, model.JournalLeg(r.tenant, model.RolePosition, rail).Account)
	}
	corrections := map[string]*model.Payment{}
	err := r.payments.Named(ctx, positions, func(t *ops.PaymentRecord) error {
		isCorrection := t.Payment != nil && t.Payment.Terms.Kind == model.KindCorrection
		if isCorrection && t.Tenant == r.tenant && t.State == string(contract.Committed) {
			corrections[t.TransactionID] = t.Payment
		}
		return nil
	})
	if err != nil {
		return err
	}
	found := neverCame{amounts: map[string]int64{}, originals: map[string]string{}}
	for id, correction := range corrections {
		original, err := r.firstCredit(ctx, correction)
		if err != nil {
			return err
		}
		if original == "" {
			continue
		}
		found.originals[id] = original
		for _, l := range correction.Legs {
			switch {
			case l.Role != model.RolePosition:
			case l.Side == model.Credit:
				found.amounts[original] += l.Amount.Minor
			default:
				found.amounts[original] -= l.Amount.Minor
			}
		}
	}
	r.neverCame = found
	return nil
}

// compareWrittenOff compares each payment again, whatever its day, that is both written off and corrected.
func (r *run) compareWrittenOff(ctx context.Context) error {
	var keys []string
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

// firstCredit returns the key of the payment whose money a correction has moved; "" if the store no longer has it.
func (r *run) firstCredit(ctx context.Context, p *model.Payment) (key string, err error) {
	for err == nil && p != nil && p.Terms.PassesOn() {
		id := p.Terms.RefundOf
		p, key = nil, ""
		err = r.payments.Named(ctx, []string{id}, func(t *ops.PaymentRecord) error {
			if t.TransactionID == id && t.Payment != nil && t.Payment.Terms.Owner() == r.tenant {
				p, key = t.Payment, r.paymentOf(t).Key
			}
			return nil
		})
	}
	return key, err
}

// apply lowers what a statement must have of a payment. The open items of the payment and of its corrections then cancel.
func (n neverCame) apply(p *payment) {
	if original := n.originals[p.ID]; original != "" {
		p.Transit.Undoes = original
	}
	if minor := n.amounts[p.Key]; minor != 0 {
		p.Transferred.Minor -= minor
		p.Transit.Void, p.Transit.NeverCame = p.Transferred.Minor == 0, minor
	}
}
