//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The backup has both payments before their dates, and lacks the fee. The first one is paid before the restore.
func TestScheduledPaymentsKeepAFeeThatTheBackupLacks(t *testing.T) {
	const (
		order = `{"from":{"type":"MSISDN","id":"` + dev.Payer + `"},"to":{"type":"MSISDN","id":"` + dev.Payee + `"},` +
			`"amount":"100","currency":"USD","executeAt":%q}`
		settings = "hub: {tenants: [{id: greenbank, hooks: {payer: {fees: {decision: fees-and-limits}}}}, {id: bluebank}]}"
		asPayer  = "Platform-TenantId: " + dev.PayerBank
	)
	hubtest.Test(t, func(t *testing.T) {
		d := &disaster{t: t, backups: t.TempDir()}
		p := dev.Start(t, "", "--backup.store", d.backups, "--flows", dev.Root()+"/examples/fees-and-limits")
		schedule := func(delay time.Duration) (created public.Payment) {
			body := fmt.Sprintf(order, time.Now().Add(delay).Format(time.RFC3339))
			p.Ask(http.MethodPost, "/v1/payments", body, asPayer, "Content-Type: application/json", "Idempotency-Key: "+delay.String()).
				JSON(t, &created)
			return created
		}
		first, second := schedule(8*time.Second), schedule(20*time.Second)
		d.backUp(p)
		file := filepath.Join(t.TempDir(), "payhub.yaml")
		if err := os.WriteFile(file, []byte(settings), 0o600); err != nil {
			t.Fatal(err)
		}
		if code, _, stderr := p.Command("config", "apply", file); code != 0 {
			t.Fatal(stderr)
		}
		p.AwaitEnd(first.ID)
		p = d.restore(p)
		time.Sleep(time.Until(second.ExecuteAt) + time.Second)
		d.recover(p, 0)
		for _, id := range []string{first.ID, second.ID} {
			if end, _ := p.AwaitEnd(id); end.TransferState != "COMMITTED" {
				t.Errorf("the payment is %+v", end)
			}
			testkit.Contains(t, `"role":"fee","amount":"1.50"`, func() string { return p.Ask(http.MethodGet, "/v1/payments/"+id, "", asPayer).Body })
		}
		testkit.Contains(t, "green 797.00 (held 0.00), blue 200.00", p.Money)
	})
}
