package fineractdouble

import (
	"encoding/json"
	"math/big"

	"github.com/payhub/payhub/flows/contract/money"
)

// feesOn returns the charges on a withdrawal that follows an account's transactions. A reversal does not give a free withdrawal back.
func (p Product) feesOn(withdrawal *line, earlier []*line) []money.Amount {
	if !p.isCharged(withdrawal) {
		return nil
	}
	used := 0
	for _, l := range earlier {
		if used == p.FreeWithdrawals {
			break
		}
		sameMonth := l.at.Year() == withdrawal.at.Year() && l.at.Month() == withdrawal.at.Month()
		if sameMonth && p.isCharged(l) {
			used++
		}
	}
	if used < p.FreeWithdrawals {
		return nil
	}
	return p.fees(withdrawal.amount)
}

// isCharged reports whether the product's charges concern a transaction. The interoperation API posts with the first payment type.
func (p Product) isCharged(l *line) bool {
	return l.kind == typeWithdrawal && (p.FeePaymentType == 0 || p.FeePaymentType == max(l.paymentType, 1))
}

// charges are the product's charges as the savings API shows them. Their definition has the id of the account.
func (p Product) charges(a *account) (shown []any) {
	for calculation, rate := range []*big.Rat{big.NewRat(p.FlatFee, minorUnits(a.currency)), big.NewRat(p.FeeBasisPoints, 100)} {
		if rate.Sign() <= 0 {
			continue
		}
		charge := map[string]any{
			"isActive": true, "chargeTimeType": map[string]any{"id": 5}, "chargeCalculationType": map[string]any{"id": calculation + 1},
			"amountOrPercentage": json.Number(rate.FloatString(6)), "chargeId": a.id, "isFreeWithdrawal": p.FreeWithdrawals > 0,
		}
		if p.FreeWithdrawals > 0 {
			charge["freeWithdrawalChargeFrequency"], charge["restartFrequency"], charge["restartFrequencyEnum"] = p.FreeWithdrawals, 1, 2
		}
		shown = append(shown, charge)
	}
	return shown
}

// showCharge serves the definition of a charge, which alone shows its payment type.
func showCharge(c *call) answer {
	a := c.bank.byID(c.PathValue("id"))
	if a == nil {
		return failed(404, "error.msg.charge.id.invalid", "The charge does not exist", "")
	}
	shown := map[string]any{"id": a.id, "isPaymentType": a.product.FeePaymentType != 0}
	if a.product.FeePaymentType != 0 {
		shown["paymentTypeOptions"] = paymentType(a.product.FeePaymentType)
	}
	return answer{200, shown}
}
