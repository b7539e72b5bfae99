//go:build integration || slow

package mojaloop

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/sim/amssim"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// chargingLedger quotes a percentage of each credit.
type chargingLedger struct {
	*ledger.Ledger
	percent *atomic.Int64
}

func (l chargingLedger) Quote(_ context.Context, r ams.QuoteRequest) ams.Outcome[ams.Quote] {
	fee := r.Amount
	fee.Minor = (fee.Minor*l.percent.Load() + 50) / 100
	return ams.Done(ams.Quote{Reference: r.Reference, Amount: r.Amount, Fee: fee, Total: r.Amount})
}

func TestAQuoteCoversTheAccountSystemsFeeOnTheWholeCredit(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		var percent atomic.Int64
		file := filepath.Join(t.TempDir(), "books.db")
		p, flags := playSwitch(t, "", "accountSystem: {kind: charging}")
		p.Process = dev.StartCustom(t, hub.WithAccountSystem("charging", func(tenant hub.Tenant, _ struct{}) (ams.System, error) {
			books, err := ledger.Open(t.Context(), ledger.Options{Path: file})
			if err != nil {
				return nil, err
			}
			return chargingLedger{books, &percent}, amssim.Seed(t.Context(), books, tenant.ID)
		}), flags...)
		for _, c := range []struct {
			amountType         string
			quoted, charged    int64
			transfer, response string
		}{
			{"RECEIVE", 1, 1, "101.01", "RESERVED"},
			{"RECEIVE", 30, 30, "142.86", "RESERVED"},
			{"SEND", 1, 1, "100", "RESERVED"},
			{"SEND", 2, 1, "100", "RESERVED"},
			{"SEND", 1, 2, "100", `"` + fspiop.CodePayeeFSPRejectedTransaction + `"`},
		} {
			percent.Store(c.quoted)
			terms := p.quoteOfType(c.amountType, uuid.NewString(), "Tomas Velde", "ilpPacket")
			if terms.TransferAmount.Amount != c.transfer {
				t.Errorf("%s with %d %% transfers %s, want %s", c.amountType, c.quoted, terms.TransferAmount.Amount, c.transfer)
			}
			percent.Store(c.charged)
			p.transfer(uuid.NewString(), terms, c.response)
		}
		percent.Store(100)
		p.quote(uuid.NewString(), "Tomas Velde", "errorInformation")
	})
}

// The flow takes 2.00 of each credit, which no quote can foresee.
func TestAFlowsTaskBreaksNoPromise(t *testing.T) {
	model, err := os.ReadFile(filepath.Join(dev.Root(), "test", "mojaloop", "testdata", "fee-task.bpmn"))
	if err != nil {
		t.Fatal(err)
	}
	fee := string(model)
	split := strings.NewReplacer("payment.fee", "payment.split", `bearer: "PAYEE"`, `account: "fees"`).Replace(fee)
	const bound = ", flows: {incoming-transfer: fee-task}"
	for _, c := range []struct{ name, model, binding string }{
		{"a fee", fee, bound},
		{"a fee in a copy of the default flow", strings.ReplaceAll(fee, "fee-task", "payment-collection"), ""},
		{"a split", split, bound},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			folder := t.TempDir()
			if err := os.WriteFile(filepath.Join(folder, "flow.bpmn"), []byte(c.model), 0o600); err != nil {
				t.Fatal(err)
			}
			settings := "fees: {accounts: {USD: fees}}" + c.binding
			p := startPlayed(t, "", settings, "--flows", folder)
			if code, out, errs := p.Command(strings.Fields(openPayeeFeeAccount)...); code != 0 {
				t.Fatal(out, errs)
			}
			payWithoutPromise := func(amountType, books string) {
				terms := p.quoteOfType(amountType, uuid.NewString(), "Tomas Velde", "ilpPacket")
				if terms.PayeeReceiveAmount != nil {
					t.Errorf("the quote for %s has promised %s, and the payee gets 98", amountType, terms.PayeeReceiveAmount.Amount)
				}
				p.settle(p.transfer(uuid.NewString(), terms, "RESERVED"), "COMMITTED")
				testkit.Contains(t, books, p.Money)
			}
			payWithoutPromise("SEND", "blue 98.00")
			terms := p.quote(uuid.NewString(), "Tomas Velde", `"payeeReceiveAmount":{"amount":"100"`)
			p.shows(p.transfer(uuid.NewString(), terms, `"`+fspiop.CodePayeeFSPRejectedTransaction+`"`), "ABORTED")
		})
	}
}
