package railtest

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
)

var amountRules = []rule{
	{
		"an operation that the provider has for another amount is a mismatch",
		"return the provider's amount with done (in Go, use rail.Executed). If the provider reports none, pass --without-amounts", otherAmount,
	},
	{
		"an amount with minor units is moved exactly or rejected",
		"convert amounts with a decimal type, and reject one that the provider cannot move without rounding", exactAmount,
	},
	{
		"an operation is on the statement once",
		"list each movement with its providerReference or reference, and money that has left the account as negative", onStatement,
	},
}

var errNoAmounts = unproven{
	"the provider reports no amounts", "return the provider's amount, and leave out --without-amounts; or reconcile daily",
}

// otherAmount needs no faulty provider: it pays one amount, and then claims that the operation was for another.
func otherAmount(ctx context.Context, t trial) error {
	if t.WithoutAmounts {
		return errNoAmounts
	}
	op, done, err := t.pay(ctx)
	if err != nil {
		return err
	}
	other := op
	other.Amount.Minor, other.ProviderReference = 2*op.Amount.Minor, done.ProviderReference
	var result rail.Result
	if _, reads := t.Rail.(rail.CallbackReader); reads && t.Hub != nil {
		first, err := t.awaitCallback(ctx, op, true)
		if err == nil {
			result = t.deliver(ctx, other, first)
		}
	}
	if t.can.NoQuery {
		var pushed bool
		if result, pushed = t.lastPush(other); !pushed {
			return noQuery
		}
	}
	if result.State == rail.Unknown {
		result = t.queryRail(ctx, other)
	}
	if err := expect(fmt.Sprintf("an operation for %s that was executed for %s", other.Amount, op.Amount), result, rail.Mismatch); err != nil {
		return err
	}
	if result.ProviderReference == "" && done.ProviderReference != "" {
		return fmt.Errorf("the mismatch lacks the provider's reference %s, by which an operator finds the money", done.ProviderReference)
	}
	return nil
}

// awkwardAmounts adds minor units that a conversion may lose: a leading zero, a trailing zero, and those of the first amount that is
// too small in binary floating point, as 1.13 is 112.99… cents.
func awkwardAmounts(base money.Amount) []money.Amount {
	unit := oneUnit(base.Currency)
	plus := func(minor int64) money.Amount {
		return money.Amount{Minor: base.Minor + minor, Currency: base.Currency}
	}
	isTruncated := func(minor int64) bool { return int64(float64(float64(minor)/float64(unit))*float64(unit)) != minor }
	odd := int64(13)
	for next := odd; next < 10*unit; next++ {
		if isTruncated(base.Minor + next) {
			odd = next
			break
		}
	}
	return []money.Amount{plus(odd), plus(5), plus(unit / 2)}
}

// exactAmount finds a rail that drops or rounds minor units. The audit sees that in the order, and the provider reports a mismatch.
func exactAmount(ctx context.Context, t trial) error {
	switch places, _ := t.Amount.Currency.Scale(); {
	case places == 0:
		return skip("the currency has no minor units")
	case t.WithoutAmounts && t.unobserved != nil:
		return errNoAmounts
	case t.Paid.ID == "":
		return noParty("--party")
	}
	for _, t.Amount = range awkwardAmounts(t.Amount) {
		if !t.allows(t.Amount) {
			continue
		}
		op := t.operation(t.Paid)
		if _, err := t.settle(ctx, op, t.send(ctx, op)); err != nil {
			return err
		}
	}
	return t.unobserved
}

// clockSkew is how far the provider's clock may be from the kit's.
const clockSkew = time.Minute

const noStatement skip = "the rail has no statement, so it is reconciled with files"

func isPaymentOf(m rail.Movement, reference, receipt string) bool {
	named := rail.ExpandReference(m.Reference) == reference || m.ProviderReference != "" && m.ProviderReference == receipt
	return named && m.Kind == rail.MovementPayment
}

func onStatement(ctx context.Context, t trial) error {
	reader, reads := t.Rail.(rail.StatementReader)
	if !reads || !t.can.Statement {
		return noStatement
	}
	op, done, err := t.pay(ctx)
	if err != nil {
		return err
	}
	want := op.Amount
	if op.Kind == rail.Payout {
		want = want.Neg()
	}
	listed := func(from, to time.Time) (count int, err error) {
		statement, err := reader.Statement(ctx, from, to)
		for _, m := range statement.Movements {
			if !isPaymentOf(m, op.Reference, done.ProviderReference) {
				continue
			}
			count++
			if m.Amount != want {
				return count, fmt.Errorf("the statement has the operation as %s, expected %s", m.Amount, want)
			}
		}
		return count, err
	}
	from := op.SentAt.Add(-clockSkew)
	during, err := listed(from, time.Now().Add(clockSkew))
	before, earlierErr := listed(from.Add(-time.Hour), from)
	switch {
	case err != nil || earlierErr != nil:
		return cmp.Or(err, earlierErr)
	case during != 1:
		return fmt.Errorf("the statement has the operation %d times", during)
	case before > 0:
		return fmt.Errorf("the statement of the hour before %s has the operation too", from.UTC().Format(time.RFC3339))
	}
	return nil
}
