package fineractdouble

import (
	"encoding/json"
	"math/big"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// Product is the savings product of an account. Amounts are in minor units, and the zero value has no rules.
type Product struct {
	// WholeUnits rounds every amount to no decimals.
	WholeUnits bool
	// Overdraft is how far the balance may go below zero, MinimumBalance how much must stay.
	Overdraft, MinimumBalance int64
	// LockinDays is how long after the opening no withdrawal is possible.
	LockinDays int
	// FlatFee and FeeBasisPoints are charged on every withdrawal. Quotes name them only with QuotesFee.
	FlatFee, FeeBasisPoints int64
	QuotesFee               bool
	// FeePaymentType, from 1 to PaymentTypes, limits the fees to withdrawals of that type. The first FreeWithdrawals of those in a
	// calendar month are not charged.
	FeePaymentType  int64
	FreeWithdrawals int
	// FixedDeposit accepts holds, and no deposit or withdrawal.
	FixedDeposit bool
}

// productOf is an account's product, with Options.WithdrawalFee if it has no charge of its own.
func (s *Server) productOf(a *account) Product {
	p := a.product
	if p.FlatFee == 0 && p.FeeBasisPoints == 0 && s.options.WithdrawalFee > 0 {
		p.FlatFee, p.QuotesFee = s.options.WithdrawalFee, true
	}
	return p
}

// basisPoints is the number of them in a whole.
const basisPoints = 10_000

func minorUnits(currency money.Currency) int64 {
	scale, _ := currency.Scale()
	return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(scale)), nil).Int64()
}

// halfEven divides in Fineract's default rounding mode.
func halfEven(n, by int64) int64 {
	quotient, rest := n/by, n%by
	if 2*rest > by || 2*rest == by && quotient%2 == 1 {
		quotient++
	}
	return quotient
}

// stored is what the books keep of an amount.
func (p Product) stored(a money.Amount) money.Amount {
	if unit := minorUnits(a.Currency); p.WholeUnits {
		a.Minor = halfEven(a.Minor, unit) * unit
	}
	return a
}

// fees are the charges on a withdrawal, one for each transaction.
func (p Product) fees(withdrawn money.Amount) (fees []money.Amount) {
	for _, minor := range []int64{p.FlatFee, halfEven(withdrawn.Minor*p.FeeBasisPoints, basisPoints)} {
		if minor > 0 {
			fees = append(fees, p.stored(money.Amount{Minor: minor, Currency: withdrawn.Currency}))
		}
	}
	return fees
}

// quoted is the fee in a quote, which is not rounded, in basis points of a minor unit.
func (p Product) quoted(withdrawn money.Amount) int64 {
	if !p.QuotesFee {
		return 0
	}
	return p.FlatFee*basisPoints + withdrawn.Minor*p.FeeBasisPoints
}

func fraction(n, of int64) json.Number { return json.Number(big.NewRat(n, of).FloatString(6)) }

// withdrawable is what interoperation calls available: it counts the overdraft and the minimum balance.
func (a *account) withdrawable() money.Amount {
	sum := a.available()
	sum.Minor += a.product.Overdraft - a.product.MinimumBalance
	return sum
}

// covers reports whether a debit leaves enough once a hold of freed has ended. While any other hold is open, the overdraft does not count.
func (a *account) covers(debit, freed int64) bool {
	if held := a.balance().Minor - a.available().Minor; held > freed && a.available().Minor+freed-a.product.MinimumBalance < debit {
		return false
	}
	return a.withdrawable().Minor+freed >= debit
}

func (a *account) lockedIn(now time.Time) bool {
	return a.product.LockinDays > 0 && now.Before(a.opened.AddDate(0, 0, a.product.LockinDays))
}
