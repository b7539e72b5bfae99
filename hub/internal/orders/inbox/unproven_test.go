package inbox

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

// The payee's institution knows the fulfilment of its quote, also when the payer had too little.
func TestNoPolicyBelievesTheSuccessOfWhatWasNeverSent(t *testing.T) {
	success := contract.Inbound{Name: contract.MessageTransfers, Variables: []byte(`{"answer":{"condition":"C1"}}`)}
	for _, hold := range []contract.Outcome{contract.Done, contract.Rejected, ""} {
		payment := standing{Terms: contract.Terms{Condition: "C1"}}
		payment.Hold.Outcome = hold
		if why := payment.unproven(success); (why == "") != (hold == contract.Done) {
			t.Errorf("hold %q: %q", hold, why)
		}
		payment.Credit = contract.Result{Outcome: contract.Rejected, Source: contract.SourceScheme}
		if payment.unproven(success) == "" {
			t.Errorf("hold %q: it is believed against the scheme", hold)
		}
	}
}
