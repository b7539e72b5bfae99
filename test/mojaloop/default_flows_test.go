//go:build integration || slow

package mojaloop

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const openFeeAccount = "account open fees --tenant greenbank --holder Fees --currency USD --alias ACCOUNT_ID:fees --reason test"

// tariff returns the settings that bind the example fees-and-limits.
func tariff() map[string]any {
	return map[string]any{
		"hooks": map[string]any{"payer": map[string]any{"fees": map[string]any{"decision": "fees-and-limits"}}},
		"fees":  map[string]any{"accounts": map[string]any{"USD": "fees"}},
	}
}

func (s *scheme) run(t *testing.T, command string) {
	t.Helper()
	if code, out, errs := s.Command(strings.Fields(command)...); code != 0 {
		t.Fatal(command, out, errs)
	}
}

func TestHooksLimitsAndRoutesApplyToTheScheme(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		settings := tariff()
		settings["payerLimits"] = []map[string]any{{"period": "day", "amount": "50", "currency": "USD"}}
		settings["routes"] = []map[string]any{{"prefix": "2771", "rails": []string{"mojaloop"}}}
		s := newScheme(t, nil, settings, "--flows", filepath.Join(dev.Root(), "examples", "fees-and-limits"))
		s.run(t, openFeeAccount)
		for _, c := range []struct{ name, amount, state string }{
			{"the tariff rejects it", "101.00", "ABORTED"},
			{"the tariff charges 1.5 %", "40.00", "COMMITTED"},
			{"the day's limit rejects it", "20.00", "ABORTED"},
		} {
			if end, _ := s.AwaitEnd(s.Begin(c.name, dev.TransferBody(c.amount, "USD"))); end.TransferState != c.state {
				t.Errorf("%s: the payment is %s with %+v, want %s", c.name, end.TransferState, end.ErrorInformation, c.state)
			}
		}
		awaitMoney(t, s, "green 959.40 (held 0.00), blue 40.00")
		if transfers := s.hub.Transfers(); len(transfers) != 1 || transfers[0].Amount.Amount != "40" {
			t.Errorf("the switch has %+v, want one transfer of 40", transfers)
		}
	})
}

func TestAPayeeAtTheSameTenantNeedsNoKeyFile(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		if err := os.Remove(filepath.Join(s.trusted, dev.PayerBank+".pem")); err != nil {
			t.Fatal(err)
		}
		s.restart(t, syscall.SIGTERM)
		s.run(t, "account open other --tenant greenbank --holder Other --currency USD --alias MSISDN:27710100001 --reason test")
		s.hub.RegisterParty("MSISDN", "27710100001", "", dev.PayerBank)
		body := strings.Replace(dev.TransferBody("5.00", "USD"), dev.Payee, "27710100001", 1)
		if end, _ := s.AwaitEnd(s.Begin("own", body)); end.TransferState != "COMMITTED" {
			t.Errorf("the payment is %s with %+v", end.TransferState, end.ErrorInformation)
		}
	})
}
