//go:build slow

package live

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/gsmasim"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// toWallet is an overdue payment to a wallet of a mobile money provider.
type toWallet struct {
	overdue
	provider *gsmasim.Provider
}

// Where the money is.
const (
	nothingMoved = "green 1000.00 (held 0.00), blue 0.00, wallet 0.00"
	onlyHeld     = "green 1000.00 (held 10.50), blue 0.00, wallet 0.00"
	heldAndPaid  = "green 1000.00 (held 10.50), blue 0.00, wallet 10.50"
	bothHaveIt   = "green 1000.00 (held 0.00), blue 0.00, wallet 10.50"
	walletPaid   = "green 989.50 (held 0.00), blue 0.00, wallet 10.50"
)

// transferTimer finds how long the published flow waits for the provider, before it asks.
var transferTimer = regexp.MustCompile(`(?s)(attachedToRef="Activity_1gw7o1y".*?)PT60S`)

// payWallet sends a transfer by the published flow, with another time to wait, and has things go wrong with it.
func payWallet(t *testing.T, policy contract.LatePolicy, wait string, faults ...gsmasim.Fault) *toWallet {
	flow, err := os.ReadFile(filepath.Join(corpus(t), "gsma_base_transaction-DFSPID.bpmn"))
	if err != nil {
		t.Fatal(err)
	}
	flow = transferTimer.ReplaceAll(bytes.ReplaceAll(flow, []byte("DFSPID"), []byte(dev.PayerBank)), []byte("${1}"+wait))
	w := &toWallet{overdue: overdue{t: t}, provider: gsmasim.New()}
	w.provider.Open(dev.Payee, money.Amount{Currency: "USD"})
	w.provider.Script(faults...)
	api := hubtest.NewServer(t, w.provider)
	t.Cleanup(w.provider.Close)
	t.Cleanup(api.Close)
	w.run(fmt.Sprintf(`latePolicy: %s, flows: {gsma-transfer: "gsma_base_transaction-{dfspid}"}, gsma: {url: %q, callbackUrl: %q}`, policy, api.URL, w.door()), flow)
	return w
}

// send starts the payment, and waits until the provider has answered.
func (w *toWallet) send() *toWallet {
	w.t.Helper()
	w.begin("/channel/gsma/transfer", "gsma.transfer", fmt.Sprintf(`{"amount":"10.50","currency":"USD","type":"transfer",
		"debitParty":[{"key":"msisdn","value":%q}],"creditParty":[{"key":"msisdn","value":%q}]}`, dev.Payer, dev.Payee), "gsmaCorrelationId")
	return w
}

// is waits for a state, and says where the money must be then.
func (w *toWallet) is(state contract.State, money string) {
	w.t.Helper()
	w.becomes(state)
	if got := w.Money() + ", wallet " + w.provider.Balance(dev.Payee).Decimal(); got != money {
		w.t.Errorf("%s with %s, want %s", state, got, money)
	}
	w.CheckBooks()
}

// giveUp tells the flow that the transfer has failed, as a person may who is mistaken.
func (w *toWallet) giveUp() {
	w.t.Helper()
	failed := sdk.Message{Name: "transferResponse", CorrelationKey: w.id, TimeToLive: time.Minute, Variables: map[string]any{"transactionFailed": true}}
	if err := w.client.Publish(w.t.Context(), failed); err != nil {
		w.t.Fatal(err)
	}
}

// checkHold starts what the reaper starts for a hold that is there for an hour.
func (w *toWallet) checkHold() (instance int64) {
	w.t.Helper()
	hold := contract.ForgottenHold{HoldKey: contract.Key(w.id, contract.OpHold), ReleaseKey: contract.Key(w.id, contract.OpRelease)}
	check, _, err := w.client.CreateOnce(w.t.Context(), sdk.Once{
		OnceKey: sdk.OnceKey{Tenant: dev.PayerBank, API: contract.APIHoldCheck, Key: hold.HoldKey}, BodyHash: []byte{1}, ProcessID: contract.HoldCheck,
		Variables: contract.HoldCheckStart{Tenant: dev.PayerBank, TransactionID: w.id, RetryDelay: 3600, Forgotten: hold},
	})
	if err != nil {
		w.t.Fatal(err)
	}
	return check.Key
}

// release has a person rule that the transfer did not happen, when the provider's word has decided nothing.
func (w *toWallet) release() {
	w.t.Helper()
	w.has(w.checkHold(), `"scheme":{"outcome":"unknown"`)
	w.is(contract.InDoubt, onlyHeld)
	if err := w.client.Publish(w.t.Context(), sdk.Message{
		Name: contract.MessageOperatorDecision, CorrelationKey: contract.Key(w.id, contract.OpRelease), TimeToLive: time.Minute,
		Variables: map[string]any{"operator": map[string]string{"decision": "rejected"}},
	}); err != nil {
		w.t.Fatal(err)
	}
	w.is(contract.Aborted, nothingMoved)
}

// The provider pays the wallet when the flow has ended.
func TestALateSuccessOfAProvider(t *testing.T) {
	hubtest.Run(t, "by policy the hold is booked", func(t *testing.T) {
		w := payWallet(t, contract.LateBook, "PT0.1S", gsmasim.Pending).send()
		w.ends(contract.InDoubt)
		w.provider.Settle()
		w.is(contract.Committed, walletPaid)
	})
	hubtest.Run(t, "what is in a wallet cannot be reversed: a person has the hold booked", func(t *testing.T) {
		w := payWallet(t, contract.LateReverse, "PT0.1S", gsmasim.Pending).send()
		w.ends(contract.InDoubt)
		w.provider.Settle()
		message := w.atDesk("not done: the payee's account is at a provider")
		w.is(contract.InDoubt, heldAndPaid)
		w.order("/inbox/" + message + "/compensate")
		w.is(contract.Committed, walletPaid)
	})
	for name, lost := range map[string]bool{"": false, ", whose answer had been lost": true} {
		hubtest.Run(t, "it is ABORTED no more after the release of its hold"+name, func(t *testing.T) {
			w := payWallet(t, contract.LateOperator, "PT0.1S", gsmasim.Pending)
			if lost {
				if a := w.Ask(http.MethodPost, "/sim/faults", `{"kind":"answer-lost-after-commit","target":"greenbank/hold","count":1}`); a.Status/100 != 2 {
					t.Fatal(a.Body)
				}
			}
			w.send().ends(contract.InDoubt)
			w.release()
			w.provider.Settle()
			message := w.atDesk("its instance has ended")
			w.is(contract.InDoubt, bothHaveIt)
			w.order("/inbox/" + message + "/compensate")
			w.is(contract.Committed, walletPaid)
		})
	}
	hubtest.Run(t, "a failure that is not the provider's word leaves the hold to be booked", func(t *testing.T) {
		w := payWallet(t, contract.LateBook, "PT60S", gsmasim.Pending).send()
		w.giveUp()
		w.ends(contract.InDoubt)
		w.is(contract.InDoubt, onlyHeld)
		w.provider.Settle()
		w.is(contract.Committed, walletPaid)
	})
}

// The flow has ended with its hold in place, and no callback comes: the reaper asks the provider.
func TestTheHoldOfAnOverdueTransfer(t *testing.T) {
	for fault, want := range map[gsmasim.Fault]struct {
		state contract.State
		money string
	}{gsmasim.Pending: {contract.Committed, walletPaid}, gsmasim.Expired: {contract.Aborted, nothingMoved}} {
		hubtest.Run(t, string(want.state), func(t *testing.T) {
			w := payWallet(t, contract.LateOperator, "PT0.1S", fault).send()
			w.ends(contract.InDoubt)
			w.inside.Store(nil)
			w.provider.Settle()
			w.checkHold()
			w.is(want.state, want.money)
		})
	}
	hubtest.Run(t, "a success that a person has dismissed is not booked", func(t *testing.T) {
		w := payWallet(t, contract.LateOperator, "PT0.1S", gsmasim.Pending).send()
		w.ends(contract.InDoubt)
		w.provider.Settle()
		w.order("/inbox/" + w.atDesk("its instance has ended") + "/dismiss")
		w.has(w.checkHold(), "the late success was dismissed")
		w.is(contract.InDoubt, heldAndPaid)
	})
	hubtest.Run(t, "a request without an answer and without a trace is for a person", func(t *testing.T) {
		w := payWallet(t, contract.LateOperator, "PT0.1S", gsmasim.Broken, gsmasim.Declined).send()
		w.ends(contract.InDoubt)
		w.release()
	})
}
