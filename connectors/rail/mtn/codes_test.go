package mtn

import (
	"testing"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

func TestTheReasonOfAFailedCollectionHasItsCodeAndRejectsNoRequest(t *testing.T) {
	for reason, want := range map[string]contract.Code{
		"COULD_NOT_PERFORM_TRANSACTION":                     contract.CodeTimeout,
		"LOW_BALANCE_OR_PAYEE_LIMIT_REACHED_OR_NOT_ALLOWED": contract.CodeInsufficientFunds,
		"SENDER_ACCOUNT_NOT_ACTIVE":                         contract.CodeAccountFrozen,
	} {
		if result, proves := rejection(rail.Collect, problem{Code: reason}); result.Code != want || result.Halted || proves {
			t.Errorf("%s gives %+v, and proves a failure by itself: %t", reason, result, proves)
		}
	}
}
