//go:build integration || slow

package mobile

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/gsmasim"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

type wallets struct {
	*hub
	provider *gsmasim.Provider
}

func startWallets(t *testing.T) wallets {
	provider := gsmasim.New()
	t.Cleanup(provider.Close)
	provider.Open(dev.Payee, money.Amount{Currency: "USD"})
	return wallets{start(t, provider, `gsma: {url: %q, callbackUrl: %q}`), provider}
}

func (w wallets) pay(phone string, faults ...gsmasim.Fault) string {
	w.t.Helper()
	w.provider.Script(faults...)
	return w.post("/channel/gsma/transfer", gsmaBody(phone))
}

func gsmaBody(phone string) string {
	return fmt.Sprintf(`{"amount":"10.00","currency":"USD","type":"transfer",
		"debitParty":[{"key":"msisdn","value":%q}],"creditParty":[{"key":"msisdn","value":%q}]}`, dev.Payer, phone)
}

// expect checks the books after so many transfers were paid, and so many more are held.
func (w wallets) expect(paid, held int) {
	w.t.Helper()
	want := fmt.Sprintf("green %d.00 (held %d.00), blue 0.00, wallet %d.00", 1000-10*paid, 10*held, 10*paid)
	if got := w.Money() + ", wallet " + w.provider.Balance(dev.Payee).Decimal(); got != want {
		w.t.Errorf("%s, want %s", got, want)
	}
}

func TestAWalletIsPaidOnceWhateverTheProviderDoes(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		w, paid := startWallets(t), 0
		w.await(w.pay("27000000000"), "ABORTED")
		for _, fault := range gsmasim.Faults() {
			id := w.pay(dev.Payee, fault)
			time.Sleep(20 * time.Second)
			w.provider.Settle()
			state := "COMMITTED"
			switch fault {
			case gsmasim.Declined, gsmasim.FailsLater, gsmasim.Contradicts, gsmasim.Expired:
				state = "ABORTED"
			default:
				paid++
			}
			t.Logf("fault %q", fault)
			w.await(id, state)
			w.expect(paid, 0)
		}
		w.expectNoException()
		w.ExpectReconciled(dev.PayerBank, "")
	})
}

func TestAPendingTransferKeepsItsHold(t *testing.T) {
	hubtest.Run(t, "an operator rejects it", func(t *testing.T) {
		w := startWallets(t)
		id := w.pay(dev.Payee, gsmasim.Pending)
		w.await(id, "RESERVED")
		time.Sleep(2 * time.Minute)
		w.decide(id, "rejected")
		time.Sleep(time.Minute)
		w.expect(0, 1)
		w.provider.Settle()
		w.await(id, "COMMITTED")
		w.expect(1, 0)
	})
	hubtest.Run(t, "an operator cancels it", func(t *testing.T) {
		w := startWallets(t)
		id := w.pay(dev.Payee, gsmasim.Pending)
		time.Sleep(time.Second)
		w.operate("/instances/"+w.await(id, "RESERVED").ProcessInstanceKey+"/cancel", "")
		time.Sleep(3 * time.Minute)
		w.await(id, "IN_DOUBT")
		w.expect(0, 1)
		w.provider.Settle()
		time.Sleep(5 * time.Minute)
		w.await(id, "COMMITTED")
		w.expect(1, 0)
	})
}

func TestATransferOfAnotherAmountIsInDoubt(t *testing.T) {
	for name, faults := range map[string][]gsmasim.Fault{"at once": nil, "later": {gsmasim.Pending}} {
		hubtest.Run(t, name, func(t *testing.T) {
			provider := gsmasim.New()
			t.Cleanup(provider.Close)
			provider.Open(dev.Payee, money.Amount{Currency: "USD"})
			paysLess := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body) // the simulator rejects a part of it
				r.Body = io.NopCloser(strings.NewReader(strings.Replace(string(body), `"amount":"10`, `"amount":"9`, 1)))
				provider.ServeHTTP(w, r)
			})
			w := wallets{start(t, paysLess, `gsma: {url: %q, callbackUrl: %q}`), provider}
			id := w.pay(dev.Payee, faults...)
			time.Sleep(20 * time.Second)
			provider.Settle()
			time.Sleep(time.Minute)
			if told := w.Show(id); told.Code() != "IN_DOUBT" {
				t.Fatalf("the caller sees %s, and the wallet has %s", told.TransferState, provider.Balance(dev.Payee))
			}
			testkit.Contains(t, "gsma.other-amount", func() string { return w.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").Body })
			w.decide(id, "done")
			w.await(id, "COMMITTED")
			if got := w.Money() + ", wallet " + provider.Balance(dev.Payee).Decimal(); got != "green 990.00 (held 0.00), blue 0.00, wallet 9.00" {
				t.Error(got)
			}
		})
	}
}

func TestAnOperatorEndsATransferThatTheProviderNeverGot(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		w := startWallets(t)
		id := w.pay(dev.Payee, gsmasim.Broken, gsmasim.Declined)
		time.Sleep(time.Minute)
		w.decide(id, "rejected")
		w.await(id, "ABORTED")
		w.expect(0, 0)
	})
}
