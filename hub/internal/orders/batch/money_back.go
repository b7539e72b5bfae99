package batch

import (
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/payment"
)

// entryRefunded, followed by a row number, marks a payment of which a refund was requested. It is not entryChanged, because a refund
// has no bearing on duplicates and retries.
const entryRefunded = "refunded "

// RecordRefund marks a payment in the journal of its batch, so that [Find] reads its refunds. It is like [RecordChange] otherwise.
func RecordRefund(ctx context.Context, engine register.Engine, p contract.EndedPayment) error {
	return markRow(ctx, engine, p, entryRefunded)
}

// withMoneyBack adds what was returned and what was refunded of the payments that a batch's journal marks.
func withMoneyBack(ctx context.Context, engine Engine, s Summary, batch sdk.InstanceView) (Summary, error) {
	returned, err := addUp(ctx, engine, s, changedRows(batch), func(_ context.Context, p *payment.Payment) (money.Amount, error) {
		return payment.Returned(p), nil
	})
	if err != nil {
		return s, err
	}
	refunds := refund.New(engine, nil, nil, time.Now)
	refundedOf := func(ctx context.Context, p *payment.Payment) (money.Amount, error) {
		l, err := refunds.Lineage(ctx, p)
		if err != nil {
			return money.Amount{}, err
		}
		return l.Refunded(), nil
	}
	refunded, err := addUp(ctx, engine, s, markedRows(batch, entryRefunded, time.Time{}), refundedOf)
	s.Returned, s.Refunded = returned.rows, refunded.rows
	for i, sums := range s.Amounts {
		s.Amounts[i].ReturnedAmount, s.Amounts[i].RefundedAmount = returned.in(sums.Currency), refunded.in(sums.Currency)
	}
	if len(s.Amounts) == 1 {
		s.Sums = s.Amounts[0]
	}
	return s, err
}

// moneyBack counts the rows of which something has come back, and has the minor units of that in each currency.
type moneyBack struct {
	rows   int
	totals map[money.Currency]int64
}

// in returns the total in a currency, or "" if there is none.
func (m moneyBack) in(currency string) string {
	total := money.Amount{Minor: m.totals[money.Currency(currency)], Currency: money.Currency(currency)}
	if !total.IsPositive() {
		return ""
	}
	return total.Decimal()
}

func addUp(
	ctx context.Context, engine Engine, s Summary, rows []int, of func(context.Context, *payment.Payment) (money.Amount, error),
) (moneyBack, error) {
	amounts := make([]money.Amount, len(rows))
	err := each(ctx, paymentsAtOnce, len(rows), func(ctx context.Context, i int) error {
		p, err := load(ctx, engine, PaymentKey(s.PayerFSP, s.BatchID, rows[i]))
		if p != nil && err == nil {
			amounts[i], err = of(ctx, p)
		}
		return err
	})
	back := moneyBack{totals: map[money.Currency]int64{}} // They are within the batch's totals, which did not overflow.
	for _, amount := range amounts {
		if amount.IsPositive() {
			back.rows++
			back.totals[amount.Currency] += amount.Minor
		}
	}
	return back, err
}
