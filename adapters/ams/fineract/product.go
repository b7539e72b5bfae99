package fineract

import (
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/adapters/ams/wire"
	"github.com/payhub/payhub/flows/contract/money"
)

// Fineract accepts holds that it will not book, and rounds credits silently. This file validates a move against the account's
// product before anything is sent.

// The ids of Fineract's enumerations of charges.
const (
	chargedOnWithdrawal = 5
	chargedAsPercentage = 2
)

type enumeration struct {
	ID int `json:"id"`
}

// unit is the smallest amount that the account stores, in minor units of its currency.
func (s savings) unit() int64 {
	scale, _ := money.Currency(s.Currency.Code).Scale()
	unit := int64(1)
	if s.Currency.Places == nil {
		return unit
	}
	for range int(scale) - *s.Currency.Places {
		unit *= 10
	}
	if *s.Currency.Places == 0 {
		unit *= max(s.Currency.Multiples, 1)
	}
	return unit
}

// storing reads an account, and rejects an amount that it cannot store exactly.
func (c *core) storing(ctx context.Context, id ams.Account, amount money.Amount) ams.Outcome[savings] {
	return then(c.savings(ctx, id), func(s savings) ams.Outcome[savings] {
		switch unit := (money.Amount{Minor: s.unit(), Currency: amount.Currency}); {
		case s.Currency.Code != string(amount.Currency):
			return ams.Rejected[savings](ams.CodeCurrencyMismatch, "account %q is in %s, not %s", id, s.Currency.Code, amount.Currency)
		case amount.Minor%unit.Minor != 0:
			return ams.Rejected[savings](ams.CodeInvalidRequest, "account %q stores multiples of %s only, not %s", id, unit, amount)
		}
		return ams.Done(s)
	})
}

// lockedUntil is the first day after the lock-in period; zero without one.
func (s savings) lockedUntil() time.Time {
	n, from := s.Lockin, s.Timeline.Activated.Time
	if n == 0 {
		return time.Time{}
	}
	switch s.LockinUnit.ID {
	case 0:
		return from.AddDate(0, 0, n)
	case 1:
		return from.AddDate(0, 0, 7*n)
	case 2:
		return from.AddDate(0, n, 0)
	default:
		return from.AddDate(n, 0, 0)
	}
}

// bookable returns the fee to hold beside a move's amount, or why Fineract would not book that hold.
func (c *core) bookable(ctx context.Context, m guard.Move) ams.Outcome[int64] {
	return then(c.storing(ctx, m.Account, m.Amount), func(s savings) ams.Outcome[int64] {
		year, month, date := c.options.Now().In(c.options.Zone).Date()
		switch until := s.lockedUntil(); {
		case s.SubStatus.Block || s.SubStatus.BlockDebit:
			return ams.Rejected[int64](ams.CodeAccountFrozen, "account %q is blocked for debits", m.Account)
		case time.Date(year, month, date, 0, 0, 0, 0, time.UTC).Before(until):
			return ams.Rejected[int64](ams.CodeAccountFrozen, "account %q is in its lock-in period until %s", m.Account, until.Format(time.DateOnly))
		}
		return then(c.withdrawalFee(ctx, s, m), func(fee int64) ams.Outcome[int64] {
			balance, _ := wire.Amount(s.Summary.Balance, s.Currency.Code) // absent is zero
			held, _ := wire.Amount(s.OnHold, s.Currency.Code)
			if s.Overdraft && held.Minor > 0 && balance.Minor-held.Minor < m.Amount.Minor+fee {
				return ams.Rejected[int64](ams.CodeInsufficientFunds, "account %q cannot use its overdraft while another hold is open", m.Account)
			}
			return ams.Done(fee)
		})
	})
}

// withdrawalFee is the quoted fee or, where the product keeps it out of quotes, the sum of the account's charges on withdrawals.
func (c *core) withdrawalFee(ctx context.Context, s savings, m guard.Move) ams.Outcome[int64] {
	return then(c.askFee(ctx, m), func(quoted json.Number) ams.Outcome[int64] {
		if s.QuotesFee {
			return s.roundUp(rational(quoted))
		}
		type charged struct {
			Charges []struct {
				Active      bool        `json:"isActive"`
				Time        enumeration `json:"chargeTimeType"`
				Calculation enumeration `json:"chargeCalculationType"`
				Rate        json.Number `json:"amountOrPercentage"`
			} `json:"charges"`
		}
		return then(ask[charged](ctx, c, fmt.Sprintf("/savingsaccounts/%d?associations=charges", s.ID)), func(account charged) ams.Outcome[int64] {
			sum := rational(quoted)
			for _, charge := range account.Charges {
				fee := rational(charge.Rate)
				if charge.Calculation.ID == chargedAsPercentage {
					fee.Mul(fee, rational(json.Number(m.Amount.Decimal()))).Quo(fee, big.NewRat(100, 1))
				}
				if charge.Active && charge.Time.ID == chargedOnWithdrawal {
					sum.Add(sum, fee)
				}
			}
			return s.roundUp(sum)
		})
	})
}

// rational reads a JSON number; an absent one is zero.
func rational(n json.Number) *big.Rat {
	if r, ok := new(big.Rat).SetString(string(n)); ok {
		return r
	}
	return new(big.Rat)
}

// roundUp converts a fee to minor units. Fineract quotes fees unrounded and its rounding mode is a setting, so only rounding up
// always covers what it charges.
func (s savings) roundUp(fee *big.Rat) ams.Outcome[int64] {
	unit := money.Amount{Minor: s.unit(), Currency: money.Currency(s.Currency.Code)}
	units := new(big.Rat).Quo(fee, rational(json.Number(unit.Decimal())))
	whole := new(big.Int).Quo(units.Num(), units.Denom())
	if !units.IsInt() {
		whole.Add(whole, big.NewInt(1))
	}
	if whole.Mul(whole, big.NewInt(unit.Minor)); !whole.IsInt64() || fee.Sign() < 0 {
		return ams.NotSent[int64](fmt.Errorf("fineract's fee %s is out of range", fee.FloatString(6)))
	}
	return ams.Done(whole.Int64())
}
