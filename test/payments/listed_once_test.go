//go:build integration || slow

package payments_test

import (
	"testing"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// The operations store lists every instance with a transaction id as a payment, unless it knows the process.
func TestNoCalledFlowIsListedAsASecondPayment(t *testing.T) {
	calls := 0
	for _, f := range flows.Supporting() {
		model, err := bpmn.Read(f.File, f.BPMN())
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range model.Processes[0].Elements {
			for _, input := range e.Inputs {
				if e.Called == nil || input.Target[0] != contract.VarTransactionID {
					continue
				}
				calls++
				if called := e.Called.ProcessID.Text(); called != flows.RequestToPay && !ops.IsAboutPayment(called) {
					t.Errorf("%s passes its transaction id to %s: add that to ops.IsAboutPayment", f.ProcessID, called)
				}
			}
		}
	}
	if calls == 0 {
		t.Error("no call activity was found")
	}
}
