package mojaloop

import (
	"errors"
	"fmt"
	"math/big"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// This file has the equations of API Definition §5.1 for both sides.

const (
	receive              = "RECEIVE"
	defaultMaxFeePercent = 10
)

// decimal reads an amount that a decoder has validated; an absent or malformed one is 0.
func decimal(m *fspiop.Money) *big.Rat {
	if m != nil && fspiop.IsAmount(m.Amount) {
		value, _ := new(big.Rat).SetString(m.Amount)
		return value
	}
	return new(big.Rat)
}

func inCurrency(value *big.Rat, currency string) contract.Amount {
	const decimals = 4 // the most that FSPIOP has
	return contract.Amount{Value: amountOf(contract.Amount{Value: value.FloatString(decimals)}).Amount, Currency: currency}
}

func followsRequest(quote fspiop.QuotesPost) bool {
	return quote.TransactionRequestID != "" || quote.TransactionType.Initiator == "PAYEE"
}

// isNetQuote reports whether a request is a quote whose amount must be left after our fees.
func isNetQuote(body any) bool {
	quote, _ := body.(fspiop.QuotesPost)
	return quote.AmountType == receive && !followsRequest(quote)
}

// payeeAmounts returns the amounts of our terms. The account system and the payee's hook may each have a fee. We pay no commission.
func payeeAmounts(quote fspiop.QuotesPost, fees ...contract.Amount) (terms contract.Terms, err error) {
	currency := quote.Amount.Currency
	if quote.Fees != nil && quote.Fees.Currency != currency {
		return terms, errors.New("the payer's fees are in another currency than the amount")
	}
	transfer, charge := decimal(&quote.Amount), new(big.Rat)
	for _, fee := range fees {
		if fee.Currency == currency {
			charge.Add(charge, decimal(new(amountOf(fee))))
		}
	}
	// The payer of a request to pay has agreed to its amount, so the fee stays between the payee and us: an internal fee.
	declared := charge.Sign() > 0 && (quote.AmountType != receive || !followsRequest(quote))
	switch {
	case quote.AmountType != receive:
		transfer.Sub(transfer, decimal(quote.Fees))
	case declared:
		transfer.Add(transfer, charge)
	}
	if transfer.Sign() < 0 || transfer.Sign() == 0 && quote.Fees != nil {
		return terms, errors.New("the payer's fees leave nothing to transfer")
	}
	terms.TransferAmount = inCurrency(transfer, currency)
	if declared {
		terms.PayeeFee = inCurrency(charge, currency)
	}
	if charge.Sign() > 0 && charge.Cmp(transfer) <= 0 {
		terms.PayeeReceives = inCurrency(transfer.Sub(transfer, charge), currency)
	}
	return terms, nil
}

// payerDebit is what the payer pays under the terms: the amount, or the transfer amount if that is more. A commission stays with the
// payer's institution. The debit is empty if the transfer amount equals the amount or does not follow from it. The error is a fee
// above the limit.
func payerDebit(asked contract.Amount, feesOnTop bool, terms fspiop.QuotesPut, maxFeePercent int) (contract.Amount, error) {
	for _, m := range []*fspiop.Money{&terms.TransferAmount, terms.PayeeFSPFee, terms.PayeeFSPCommission} {
		if m != nil && m.Currency != asked.Currency {
			return contract.Amount{}, nil
		}
	}
	sent := amountOf(asked)
	amount, transfer := decimal(&sent), decimal(&terms.TransferAmount)
	want := new(big.Rat).Sub(amount, decimal(terms.PayeeFSPCommission))
	if feesOnTop {
		want.Add(want, decimal(terms.PayeeFSPFee))
	}
	payable, err := money.Parse(terms.TransferAmount.Amount, asked.Currency)
	switch {
	case err != nil || transfer.Cmp(want) != 0 || transfer.Cmp(amount) == 0:
		return contract.Amount{}, nil
	case transfer.Cmp(amount) < 0:
		return asked, nil
	case transfer.Cmp(amount.Mul(amount, big.NewRat(int64(100+maxFeePercent), 100))) > 0:
		return contract.Amount{}, fmt.Errorf("the payee's fee is more than %d %% of the amount (mojaloop.maxFeePercent)", maxFeePercent)
	}
	return contract.Amount{Value: payable.Decimal(), Currency: asked.Currency}, nil
}

// payeeReceives is what a quote gives the payee, in the currency of the transfer.
func payeeReceives(terms fspiop.QuotesPut) money.Amount {
	currency := terms.TransferAmount.Currency
	given := func(m *fspiop.Money) bool { return m != nil && m.Currency == currency }
	value := decimal(&terms.TransferAmount)
	if given(terms.PayeeFSPFee) {
		value.Sub(value, decimal(terms.PayeeFSPFee))
	}
	if given(terms.PayeeFSPCommission) {
		value.Add(value, decimal(terms.PayeeFSPCommission))
	}
	if given(terms.PayeeReceiveAmount) {
		value = decimal(terms.PayeeReceiveAmount)
	}
	received, _ := money.Round(inCurrency(value, currency).Value, currency, money.Down) // a fee above the amount leaves nothing
	return received
}
