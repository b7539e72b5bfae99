package contract_test

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func TestIncomingState(t *testing.T) {
	for variables, want := range map[string]contract.State{
		`{}`:                           contract.Received,
		`{"check":{"outcome":"done"}}`: contract.Received,
		`{"check":{"outcome":"rejected","code":"OTHER"},"transferState":"ABORTED"}`:                                        contract.Aborted,
		`{"check":{"outcome":"done"},"transferState":"RESERVED"}`:                                                          contract.Reserved,
		`{"check":{"outcome":"done"},"transferState":"RESERVED","credit":{"outcome":"done"}}`:                              contract.Committed,
		`{"check":{"outcome":"done"},"transferState":"ABORTED"}`:                                                           contract.Aborted,
		`{"check":{"outcome":"done"},"credit":{"outcome":"unknown"}}`:                                                      contract.InDoubt,
		`{"check":{"outcome":"done"},"credit":{"outcome":"rejected","code":"ACCOUNT_CLOSED"}}`:                             contract.Aborted,
		`{"check":{"outcome":"done"},"credit":{"outcome":"done"},"transferState":"COMMITTED","answered":{}}`:               contract.Committed,
		`{"check":{"outcome":"done"},"quote":{"outcome":"rejected","code":"ACCOUNT_CLOSED"},"transferState":"ABORTED"}`:    contract.Aborted,
		`{"check":{"outcome":"done"},"transferState":"COMMITTED"}`:                                                         contract.Reserved,
		`{"check":{"outcome":"done"},"transferState":"COMMITTED","credit":{"outcome":"rejected","code":"ACCOUNT_FROZEN"}}`: contract.InDoubt,
		`{"credit":{"outcome":"done"},"transferState":"RECEIVED"}`:                                                         contract.Reserved,
		`{"credit":{"outcome":"done"},"transferState":"ABORTED"}`:                                                          contract.InDoubt,
		`{"check":"broken"}`: contract.InDoubt,
	} {
		if got := contract.IncomingState([]byte(variables)); got.State != want || (want == contract.Aborted && got.Reason == "") {
			t.Errorf("%s: %+v, not %s", variables, got, want)
		}
	}
}
