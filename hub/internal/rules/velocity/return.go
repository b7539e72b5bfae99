package velocity

import (
	"context"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

const entryReturned = "returned"

// returned is money that has come back to the payer. A payment that comes back whole no longer counts as one.
type returned struct {
	// ID is that of the payment which books the return.
	ID     string       `json:"id"`
	Amount money.Amount `json:"amount"`
	Whole  bool         `json:"whole,omitempty"`
}

func (t *tally) free(r returned) {
	if slices.Contains(t.Returns, r.ID) {
		return
	}
	t.Returns = append(t.Returns, r.ID)
	t.Sums[r.Amount.Currency] -= r.Amount.Minor
	if r.Whole {
		t.Counts[r.Amount.Currency]--
	}
}

// Free gives the payer of a payout back what a booked return has brought, in the periods that counted the payout. It is idempotent.
// The payment's returns must not have that booking yet.
func (l Limits) Free(ctx context.Context, p *payment.Payment, r payment.Return) error {
	principal := payment.Principal(p)
	claimed, err := money.Parse(principal.Value, principal.Currency)
	payer := p.Leg(payment.PayerLeg)
	if err != nil || payer.OnRail() || claimed.Currency != r.Amount.Currency {
		return err
	}
	left := claimed.Minor - payment.Returned(p).Minor
	if left <= 0 {
		return nil
	}
	back := returned{ID: r.TransactionID, Amount: r.Amount, Whole: r.Amount.Minor >= left}
	back.Amount.Minor = min(back.Amount.Minor, left)
	for period := range Periods {
		if err := l.chainOf(p, payer.PartyAccount(), period).free(ctx, entry.KeyOf(p.Terms), back); err != nil {
			return err
		}
	}
	return nil
}

// Forget takes a COMMITTED payment out of the periods that have counted it for an account. It is idempotent.
func (l Limits) Forget(ctx context.Context, p *payment.Payment, account string) error {
	principal := payment.Principal(p)
	claimed, err := money.Parse(principal.Value, principal.Currency)
	if err != nil {
		return err
	}
	back := returned{ID: p.Terms.TransactionID, Amount: claimed, Whole: true}
	for _, limit := range l.List {
		if err := l.chainOf(p, account, limit.Period).free(ctx, entry.KeyOf(p.Terms), back); err != nil {
			return err
		}
	}
	return nil
}

// free appends a return until a segment has it before its seal.
func (ch chain) free(ctx context.Context, key sdk.OnceKey, r returned) error {
	if counted, err := ch.hasCounted(ctx, key); !counted || err != nil {
		return err
	}
	for {
		n, t, err := headOf(ctx, ch, ch.heads.get(ch.key), fold)
		if err != nil || slices.Contains(t.Returns, r.ID) {
			return err
		}
		if err := ch.segment(n).Append(ctx, sdk.Append{Name: entryReturned, Variables: r}); err != nil {
			return err
		}
	}
}

// hasCounted reports whether any segment has counted a payment. It has not if the limit is newer than the payment.
func (ch chain) hasCounted(ctx context.Context, key sdk.OnceKey) (bool, error) {
	for n := 0; ; n++ {
		entries, err := ch.segment(n).Read(ctx)
		if err != nil {
			return false, err
		}
		t, err := fold(entries)
		if _, counted := t.counted[key]; counted || !t.sealed || err != nil {
			return counted, err
		}
	}
}
