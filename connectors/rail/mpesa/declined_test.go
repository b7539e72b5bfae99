package mpesa

import (
	"encoding/json"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
)

func TestAPayoutThatIsDeclinedWithoutACauseGetsAFewAttempts(t *testing.T) {
	const body = `{"Result":{"ResultCode":0,"ResultParameters":{"ResultParameter":[{"Key":"TransactionStatus","Value":"Declined"}]}}}`
	var message result
	if err := json.Unmarshal([]byte(body), &message); err != nil {
		t.Fatal(err)
	}
	for halts, again := range []bool{true, true, true, false} {
		if got := readStatus(rail.Operation{Halts: halts}, message); got.State != rail.Rejected || got.Halted != again {
			t.Errorf("after %d attempts, the result is %+v", halts, got)
		}
	}
}
