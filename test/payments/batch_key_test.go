//go:build integration || slow

package payments_test

import (
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

var briefBatches = []string{"--engine.idempotency.retention", "1m", "--hub.tenants", holdingTenants}

// outliveBatch waits until a batch has left the engine.
func outliveBatch(t *testing.T, p *dev.Process, summary string) {
	t.Helper()
	time.Sleep(90 * time.Second)
	if a := p.Ask(http.MethodGet, summary, "", "Platform-TenantId: "+dev.PayerBank); a.Status != http.StatusNotFound {
		t.Fatalf("the engine still has the batch: %d %s", a.Status, a.Body)
	}
}

func withoutStore(t *testing.T, p *dev.Process) *dev.Process {
	down := []string{"--operations.store", "postgres://payhub@" + hubtest.FreeAddress(t) + "/payhub"}
	return p.Again(syscall.SIGTERM, slices.Concat(briefBatches, down)...)
}

func uploadDraft(t *testing.T, p *dev.Process, key, content string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "wages.csv")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	summary, _ := batchCommand(t, p, "upload", file, "--id", key)
	return summary
}

func TestABatchKeyThatIsReusedAfterTheRetention(t *testing.T) {
	for name, storeIsDown := range map[string]bool{"with the store": false, "without it": true} {
		hubtest.Run(t, name, func(t *testing.T) {
			p := dev.Start(t, "", briefBatches...)
			sendSame := func() []string {
				order := `{"payments":[{` + dollarFrom("MSISDN:"+dev.Payer) + `}]}`
				return []string{
					sendBatch(t, p, "channel", payroll(200)),
					"/batch/Summary/" + path.Base(createAt(t, p, "/v1/batches", "v1", order)),
					uploadDraft(t, p, "draft", payroll(300)),
				}
			}
			old, oldWages := sendSame(), sendBatch(t, p, "wages", payroll(10, 20))
			outliveBatch(t, p, oldWages)
			if storeIsDown {
				p = withoutStore(t, p)
			}

			var sending sync.WaitGroup
			wages := make([]string, 3)
			for i := range wages {
				sending.Go(func() { wages[i] = sendBatch(t, p, "wages", payroll(10, 40)) })
			}
			sending.Wait()
			if wages = slices.Compact(wages); len(wages) != 1 || wages[0] == oldWages {
				t.Fatalf("the key named %s, and then %v", oldWages, wages)
			}
			expectBatch(t, p, wages[0], "COMPLETED", `"successful":2,`, `"ongoing":0,`)

			again := sendSame()
			for i := range again {
				expectBatch(t, p, again[i], "HELD", `"duplicateRows":1,`, `"possibleDuplicateOf":"`+path.Base(old[i]))
			}
			decideBatch(t, p, "approve-new-rows", again[0])
			decideBatch(t, p, "approve", again[1])
			expectBatch(t, p, again[0], "COMPLETED", `"skipped":1,`)
			expectBatch(t, p, again[1], "COMPLETED", `"successful":1,`)
			if repeated := sendSame(); !slices.Equal(repeated, again) {
				t.Errorf("the repeats name %v, want %v", repeated, again)
			}

			outliveBatch(t, p, wages[0])
			expectBatch(t, p, sendBatch(t, p, "wages", payroll(70)), "COMPLETED", `"successful":1,`, `"ongoing":0,`)
			expectMoney(t, p, money(330+50+100+70))
		})
	}
}

func TestAReusedBatchKeySurvivesARestore(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d := &disaster{t: t, backups: t.TempDir()}
		p := dev.Start(t, "", "--backup.store", d.backups, "--engine.idempotency.retention", "1m",
			"--hub.tenants", "[{id: greenbank, defaultPayee: bluebank}, bluebank, redbank]")
		sendBatch(t, p, "held", payroll(300))
		outliveBatch(t, p, sendBatch(t, p, "paid", payroll(100)))
		d.backUp(p)
		paid, held := sendBatch(t, p, "paid", payroll(200)), sendBatch(t, p, "held", payroll(300))
		expectBatch(t, p, paid, `"successful":1,`)

		// The files are invalid without a default payee, so only their keys can lead to the batches.
		p = d.restore(p, "--engine.idempotency.retention", "1m", "--hub.tenants", "[greenbank, bluebank, redbank]")
		d.recover(p, 0)
		if sendBatch(t, p, "paid", payroll(200)) != paid || sendBatch(t, p, "held", payroll(300)) != held {
			t.Error("a repeat names another batch")
		}
		expectBatch(t, p, paid, `"successful":1,`)
		expectBatch(t, p, held, "HELD")
		expectMoney(t, p, money(600))
	})
}
