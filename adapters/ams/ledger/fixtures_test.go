package ledger_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/flows/contract/money"
)

func alias(n int) ams.PartyID { return ams.PartyID{Type: "MSISDN", Identifier: fmt.Sprint(`"27\`, n)} }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// posting is an operation on the books of sharedBooks.
type posting func(context.Context, *ledger.Ledger) error

func credit(reference ams.Reference, account ams.Account) posting {
	return func(ctx context.Context, l *ledger.Ledger) error {
		return l.Credit(ctx, ams.CreditRequest{Reference: reference, Account: account, Amount: usd(10)}).Err()
	}
}

func hasAlice(t *testing.T, books *ledger.Ledger) bool {
	return books.Balance(t.Context(), "alice").Kind() == ams.KindDone
}

func usd(cents int64) money.Amount { return money.Amount{Minor: cents, Currency: "USD"} }
