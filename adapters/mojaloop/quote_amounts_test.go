package mojaloop

import (
	"fmt"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract"
)

func dollars(amount string) *fspiop.Money {
	if amount == "" {
		return nil
	}
	return &fspiop.Money{Amount: amount, Currency: "USD"}
}

func TestThePayeesAmounts(t *testing.T) {
	for _, c := range []struct{ amountType, payerFee, request, fee, want string }{
		{"SEND", "", "", "0.00", "transfer 100, fee , receives 100"},
		{"SEND", "", "", "1.50", "transfer 100, fee 1.5, receives 98.5"},
		{"SEND", "1", "", "1.00", "transfer 99, fee 1, receives 98"},
		{"RECEIVE", "", "", "1.50", "transfer 101.5, fee 1.5, receives 100"},
		{"RECEIVE", "1", "", "0.00", "transfer 100, fee , receives 100"},
		{"RECEIVE", "", anID, "1.50", "transfer 100, fee , receives 98.5"},
		{"SEND", "100", "", "0.00", "the payer's fees leave nothing to transfer"},
	} {
		quote := fspiop.QuotesPost{AmountType: c.amountType, Amount: *dollars("100"), Fees: dollars(c.payerFee), TransactionRequestID: c.request}
		terms, err := payeeAmounts(quote, contract.Amount{Value: c.fee, Currency: "USD"})
		got := fmt.Sprint(err)
		if body := termsBody(terms); err == nil {
			got = fmt.Sprintf("transfer %s, fee %s, receives %s", body.TransferAmount.Amount, terms.PayeeFee.Value, body.PayeeReceiveAmount.Amount)
		}
		if got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestThePayersDebit(t *testing.T) {
	for _, c := range []struct {
		feesOnTop                        bool
		transfer, fee, commission, debit string
		overLimit                        bool
	}{
		{false, "99", "", "1", "100.00", false},
		{false, "99", "5", "1", "100.00", false},
		{true, "101", "2", "1", "101.00", false},
		{true, "99", "", "1", "100.00", false},
		{true, "110", "10", "", "110.00", false},
		{true, "110.01", "10.01", "", "", true},
		{false, "100", "5", "5", "", false}, // as Mojaloop's simulator responds: the flow accepts the payment's own amount
		{false, "101", "1", "", "", false},
		{false, "98", "", "1", "", false},
		{true, "102", "1", "", "", false},
		{true, "100.001", "0.001", "", "", false},
		{false, "0", "", "100", "", false},
	} {
		terms := fspiop.QuotesPut{TransferAmount: *dollars(c.transfer), PayeeFSPFee: dollars(c.fee), PayeeFSPCommission: dollars(c.commission)}
		debit, err := payerDebit(contract.Amount{Value: "100.00", Currency: "USD"}, c.feesOnTop, terms, 10)
		if debit.Value != c.debit || (err != nil) != c.overLimit {
			t.Errorf("%+v: %+v, %v", c, debit, err)
		}
	}
}
