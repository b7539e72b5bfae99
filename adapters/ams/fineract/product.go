package fineract

import (
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/wire"
)

// Fineract accepts holds that it will not book, and rounds credits silently. This file validates a move against the account's
// product before anything is sent.

// savingsDeposit is the id of the only type of account that is known to book what it has accepted to hold.
const savingsDeposit = 100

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

// storing reads an account, and rejects another type than savings and an amount that it cannot store exactly.
func (c *core) storing(ctx context.Context, id ams.Account, amount money.Amount) ams.Outcome[savings] {
	return then(c.savings(ctx, id), func(s savings) ams.Outcome[savings] {
		switch unit := (money.Amount{Minor: s.unit(), Currency: amount.Currency}); {
		case s.Type.ID != savingsDeposit:
			why := fmt.Sprintf("account %q is not a savings account", id)
			return ams.Rejected[savings](ams.CodeUnsupported, "%s", ams.WithSystemCode(why, s.Type.Code))
		case s.GroupID != 0 && s.ClientID == 0:
			return ofAGroup[savings](id)
		case s.Currency.Code != string(amount.Currency):
			return wrongCurrency[savings](id, s.Currency.Code, amount)
		case amount.Minor%unit.Minor != 0:
			return ams.Rejected[savings](ams.CodeInvalidRequest, "account %q stores multiples of %s only, not %s", id, unit, amount)
		}
		return ams.Done(s)
	})
}

func wrongCurrency[T any](id ams.Account, currency string, amount money.Amount) ams.Outcome[T] {
	return ams.Rejected[T](ams.CodeCurrencyMismatch, "account %q is in %s, not %s", id, currency, amount.Currency)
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

// bookable returns the fee to hold beside an amount, or why Fineract would not book that hold.
func (c *core) bookable(ctx context.Context, s savings, amount money.Amount, paymentType int64) ams.Outcome[quoted] {
	if s.SubStatus.Block || s.SubStatus.BlockDebit {
		return ams.Rejected[quoted](ams.CodeAccountFrozen, "account %q is blocked for debits", s.name())
	}
	if until := s.lockedUntil(); !until.IsZero() {
		today, err := c.postingDate(ctx, savingsTemplate(s.ID))
		if err != nil {
			return ams.NotSent[quoted](err)
		}
		if today.Before(until) {
			return ams.Rejected[quoted](ams.CodeAccountFrozen, "account %q is in its lock-in period until %s", s.name(), until.Format(time.DateOnly))
		}
	}
	return then(withdrawal{c, s, amount, paymentType}.quote(ctx), func(q quoted) ams.Outcome[quoted] {
		if balance, held := s.funds(); s.Overdraft && held > 0 && balance-held < amount.Minor+q.Fee {
			return overdrawn(s.name())
		}
		return ams.Done(q)
	})
}

// funds are the balance and what is on hold, in minor units. An absent number is zero.
func (s savings) funds() (balance, held int64) {
	ledger, _ := wire.Amount(s.Summary.Balance, s.Currency.Code)
	onHold, _ := wire.Amount(s.OnHold, s.Currency.Code)
	return ledger.Minor, onHold.Minor
}

func overdrawn(id ams.Account) ams.Outcome[quoted] {
	return ams.Rejected[quoted](ams.CodeInsufficientFunds, "account %q cannot use its overdraft while another hold is open", id)
}

// hold places a hold by the interoperation API.
func (c *core) hold(ctx context.Context, m guard.Move, q quoted) ams.Outcome[time.Time] {
	s := steps(m)[0]
	return c.keepIfCovered(ctx, m, q, c.take(ctx, []step{s}, q.Fee), func() error {
		s.action = actionRelease
		return c.take(ctx, []step{s}, 0).Err()
	})
}

// keepIfCovered checks a hold that relies on an overdraft or a free withdrawal after it was placed, and releases one that Fineract would
// not book. Another node may have placed one at the same time, and the savings API holds up to an overdraft's limit
// even if that is used up.
func (c *core) keepIfCovered(
	ctx context.Context, m guard.Move, q quoted, placed ams.Outcome[time.Time], release func() error,
) ams.Outcome[time.Time] {
	contested := q.Overdraft || q.Free
	if !contested || placed.Kind() != ams.KindDone {
		return placed
	}
	verdict := c.decide(ctx, "overdraft:"+transferCode(m.Reference), func() ams.Outcome[quoted] {
		return then(c.savings(ctx, m.Account), func(account savings) ams.Outcome[quoted] {
			if balance, held := account.funds(); held > m.Amount.Minor+q.Fee && balance < held {
				return overdrawn(m.Account)
			}
			if left, _ := account.withdrawable(); left.Minor < 0 {
				return ams.Rejected[quoted](ams.CodeInsufficientFunds, "account %q would exceed its overdraft", m.Account)
			}
			if q.Free {
				return withdrawal{c, account, m.Amount, c.route(ctx, m, m.Account).PaymentType}.confirm(ctx, q)
			}
			return ams.Done(q)
		})
	})
	err := verdict.Err()
	if no, rejected := verdict.Rejection(); rejected {
		if err = release(); err == nil {
			return ams.Rejected[time.Time](no.Code, "%s", no.Reason)
		}
	}
	if err != nil {
		return ams.Unknown[time.Time](err)
	}
	return placed
}

// rational reads a JSON number; an absent one is zero.
func rational(n json.Number) *big.Rat {
	if r, ok := new(big.Rat).SetString(string(n)); ok {
		return r
	}
	return new(big.Rat)
}

// roundUp converts a fee to minor units. Fineract's rounding mode is a setting, so only rounding up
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
