package blnk

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/big"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
)

// minorUnits is the number of minor units in one unit of a currency.
func minorUnits(currency money.Currency) int64 {
	scale, _ := currency.Scale()
	factor := int64(1)
	for range scale {
		factor *= 10
	}
	return factor
}

func (c *core) precision(currency money.Currency) int64 {
	return cmp.Or(c.options.Precision, minorUnits(currency))
}

// checkPrecision rejects a balance that is kept at another precision. A balance is a bare integer to which Blnk adds amounts of any
// precision, so the first transaction into it decides what it means.
func (c *core) checkPrecision(ctx context.Context, b balance) ams.Outcome[balance] {
	first, err := filter[transaction](ctx, c, "transactions", query{Filters: []condition{is("destination", b.ID)}, Limit: 1, SortBy: "created_at", Order: "asc"})
	if err != nil {
		return ams.NotSent[balance](err)
	}
	if want := c.precision(money.Currency(b.Currency)); len(first) > 0 && first[0].Precision != 0 && first[0].Precision != want {
		return ams.Rejected[balance](ams.CodeUnsupported, "balance %q is kept at precision %d, not %d (see accountSystem.precision)", b.ID, first[0].Precision, want)
	}
	return ams.Done(b)
}

// precise converts an amount to Blnk's units. It is not an integer if the precision is too coarse.
func (c *core) precise(a money.Amount) *big.Rat {
	units := big.NewRat(c.precision(a.Currency), minorUnits(a.Currency))
	return units.Mul(units, big.NewRat(a.Minor, 1))
}

// toMinor converts Blnk's units to an amount, rounded down. An absent number is zero.
func toMinor(n json.Number, precision int64, currency string) (amount money.Amount, exact bool, err error) {
	units, ok := new(big.Rat).SetString(cmp.Or(string(n), "0"))
	if !ok {
		return amount, false, fmt.Errorf("%q is not a number", n)
	}
	units.Mul(units, big.NewRat(minorUnits(money.Currency(currency)), precision))
	minor := new(big.Int).Div(units.Num(), units.Denom())
	if !minor.IsInt64() {
		return amount, false, fmt.Errorf("%s is out of range", n)
	}
	return money.Amount{Minor: minor.Int64(), Currency: money.Currency(currency)}, units.IsInt(), nil
}

// amount is that of a transaction. One that was read by its reference has no precision.
func (c *core) amount(t transaction) (money.Amount, error) {
	amount, exact, err := toMinor(t.Amount, cmp.Or(t.Precision, c.precision(money.Currency(t.Currency))), t.Currency)
	if err == nil && !exact {
		err = fmt.Errorf("transaction %s is not a whole number of minor units", t.ID)
	}
	return amount, err
}
