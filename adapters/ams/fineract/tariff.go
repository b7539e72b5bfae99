package fineract

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
)

// The ids of Fineract's enumerations of charges.
const (
	chargedOnWithdrawal = 5
	chargedAsPercentage = 2
	restartsInMonths    = 2
)

// charge is a charge of a savings account.
type charge struct {
	Definition  int64       `json:"chargeId"`
	Active      bool        `json:"isActive"`
	Time        enumeration `json:"chargeTimeType"`
	Calculation enumeration `json:"chargeCalculationType"`
	Rate        json.Number `json:"amountOrPercentage"`
	// With HasFree, the first Free withdrawals of each period are not charged.
	HasFree    bool `json:"isFreeWithdrawal"`
	Free       int  `json:"freeWithdrawalChargeFrequency"`
	Period     int  `json:"restartFrequency"`
	PeriodUnit int  `json:"restartFrequencyEnum"`
}

// withdrawalCharges are the charges that a withdrawal can incur.
func (s savings) withdrawalCharges() []charge {
	return slices.DeleteFunc(slices.Clone(s.Charges), func(c charge) bool { return !c.Active || c.Time.ID != chargedOnWithdrawal })
}

// withdrawal predicts the charges on one withdrawal. A booking can fail if too little was held, so a charge counts unless Fineract's
// API proves that it will not be taken.
type withdrawal struct {
	core    *core
	account savings
	amount  money.Amount
	// paymentType is zero for the interoperation API.
	paymentType int64
}

// tariff is the prediction for a withdrawal.
type tariff struct {
	due []charge
	// free is true if a charge was left out because a free withdrawal remains.
	free bool
}

// quote returns the fee to hold beside the amount.
func (w withdrawal) quote(ctx context.Context) ams.Outcome[quoted] {
	holds, err := w.competingHolds(ctx)
	if err != nil {
		return ams.NotSent[quoted](err)
	}
	t, err := w.tariff(ctx, len(holds)+1)
	if err != nil {
		return ams.NotSent[quoted](err)
	}
	return then(w.account.sum(t.due, w.amount), func(fee int64) ams.Outcome[quoted] {
		return ams.Done(quoted{Fee: fee, Overdraft: w.account.Overdraft, Free: t.free})
	})
}

// confirm checks a quote with a free withdrawal after its hold was placed. Concurrent payments may all have been quoted the same free
// withdrawal. The account must then be able to pay the charges on all of them.
func (w withdrawal) confirm(ctx context.Context, q quoted) ams.Outcome[quoted] {
	holds, err := w.competingHolds(ctx)
	if err != nil {
		return ams.NotSent[quoted](err)
	}
	t, err := w.tariff(ctx, len(holds))
	if err != nil {
		return ams.NotSent[quoted](err)
	}
	left, err := w.account.withdrawable()
	if err != nil {
		return ams.NotSent[quoted](err)
	}
	return then(w.account.sum(t.due, w.amount), func(own int64) ams.Outcome[quoted] {
		if own <= q.Fee {
			return ams.Done(q)
		}
		return then(w.account.sum(t.due, holds...), func(all int64) ams.Outcome[quoted] {
			if left.Minor+q.Fee < all {
				return ams.Rejected[quoted](ams.CodeInsufficientFunds,
					"account %q has no free withdrawal left, and cannot pay the charge", w.account.name())
			}
			return ams.Done(q)
		})
	})
}

// tariff predicts the charges on the last of a number of upcoming withdrawals.
func (w withdrawal) tariff(ctx context.Context, upcoming int) (t tariff, err error) {
	for _, c := range w.account.withdrawalCharges() {
		tiedTo, err := w.paymentTypeOf(ctx, c)
		if err != nil {
			return t, err
		}
		applies, err := w.mayHaveType(ctx, tiedTo)
		if err != nil {
			return t, err
		}
		if !applies {
			continue
		}
		remaining, err := w.freeWithdrawals(ctx, c, tiedTo)
		if err != nil {
			return t, err
		}
		if remaining >= max(upcoming, 1) {
			t.free = true
		} else {
			t.due = append(t.due, c)
		}
	}
	return t, nil
}

// paymentTypeOf returns the payment type that a charge is tied to. It is zero if there is none, or if the user may not read it.
func (w withdrawal) paymentTypeOf(ctx context.Context, c charge) (paymentType, error) {
	definition, err := readIfPermitted[struct {
		Tied bool        `json:"isPaymentType"`
		Type paymentType `json:"paymentTypeOptions"`
	}](ctx, w.core, fmt.Sprint("/charges/", c.Definition))
	if !definition.Tied {
		return paymentType{}, err
	}
	return definition.Type, nil
}

// mayHaveType reports whether the withdrawal can have a payment type; the zero value stands for any. Fineract compares types by name.
// The interoperation API takes the first type that is not cash from an unordered query, so only cash can be ruled out there.
func (w withdrawal) mayHaveType(ctx context.Context, tiedTo paymentType) (bool, error) {
	if tiedTo.ID == 0 || tiedTo.ID == w.paymentType {
		return true, nil
	}
	all, err := readIfPermitted[[]paymentType](ctx, w.core, "/paymenttypes")
	return len(all) == 0 || slices.ContainsFunc(all, func(t paymentType) bool {
		if w.paymentType == 0 {
			return t.Name == tiedTo.Name && !t.Cash
		}
		return t.Name == tiedTo.Name && t.ID == w.paymentType
	}), err
}

// readIfPermitted returns the zero value if the user lacks the permission, which Check reports, or if a gateway hides the resource.
func readIfPermitted[T any](ctx context.Context, c *core, path string) (T, error) {
	read := ask[T](ctx, c, path)
	value, _ := read.Value()
	hidden := errors.Is(read.Err(), errForbidden) || errors.Is(read.Err(), errNoRoute)
	if hidden || read.Kind() == ams.KindRejected {
		return value, nil
	}
	return value, read.Err()
}

// freeWithdrawals returns how many free withdrawals a charge has left, at least. The API does not show Fineract's counter, so this
// counts the withdrawals since the earliest day on which the counter can have restarted. A reversed withdrawal stays counted, and a
// period in days or weeks never ends, because Fineract subtracts its dates in the wrong order.
func (w withdrawal) freeWithdrawals(ctx context.Context, c charge, tiedTo paymentType) (int, error) {
	if !c.HasFree {
		return 0, nil
	}
	var since time.Time
	if c.PeriodUnit == restartsInMonths {
		today, err := w.core.postingDate(ctx, savingsTemplate(w.account.ID))
		if err != nil {
			return 0, err
		}
		since = time.Date(today.Year(), today.Month()+1-time.Month(c.Period), 1, 0, 0, 0, 0, time.UTC)
	}
	remaining := c.Free
	earlier := func(t transaction) bool { return t.Date.Before(since) && t.Submitted.Before(since) }
	read := w.core.history(ctx, w.account, search{
		types: []int{typeWithdrawal},
		keep: func(t transaction) bool {
			ofType := tiedTo.ID == 0 || t.Payment.Type.Name == tiedTo.Name
			if ofType && !earlier(t) {
				remaining--
			}
			return false
		},
		last: func(t transaction) bool { return remaining <= 0 || earlier(t) },
	})
	return remaining, read.Err()
}

// competingHolds returns the amounts of the open holds whose bookings will use up free withdrawals. They are read before the
// withdrawals, so that a booking in between is not missed.
func (w withdrawal) competingHolds(ctx context.Context) (amounts []money.Amount, err error) {
	_, unseen := w.account.funds()
	if unseen == 0 || !slices.ContainsFunc(w.account.withdrawalCharges(), func(c charge) bool { return c.HasFree }) {
		return nil, nil
	}
	read := w.core.history(ctx, w.account, search{
		types: []int{typeHold},
		keep: func(t transaction) bool {
			if t.Reversed || t.ReleaseID != 0 {
				return false
			}
			amount, unreadable := w.account.amount(t.Amount)
			unseen, err = unseen-amount.Minor, errors.Join(err, unreadable)
			if t.Reason == "" || strings.HasPrefix(t.Reason, holdPrefix) {
				amounts = append(amounts, amount)
			}
			return false
		},
		last: func(transaction) bool { return unseen <= 0 },
	})
	return amounts, errors.Join(err, read.Err())
}

// sum adds up charges on withdrawals, in minor units. Fineract rounds each by itself.
func (s savings) sum(charges []charge, withdrawals ...money.Amount) ams.Outcome[int64] {
	var sum int64
	for _, withdrawn := range withdrawals {
		for _, charge := range charges {
			fee := rational(charge.Rate)
			if charge.Calculation.ID == chargedAsPercentage {
				fee.Mul(fee, rational(json.Number(withdrawn.Decimal()))).Quo(fee, big.NewRat(100, 1))
			}
			rounded := s.roundUp(fee)
			minor, ok := rounded.Value()
			if !ok {
				return rounded
			}
			sum += minor
		}
	}
	return ams.Done(sum)
}
