//go:build integration || slow

package payments_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const correctFirstRow = `{"rows":[{"row":1,"payeeId":"` + dev.Payee + `"}]}`

// mistyped gives the first row of a file a payee who has no account.
func mistyped(file string) string { return strings.Replace(file, dev.Payee, "27700000404", 1) }

// retryRows returns the status of the response, and the path of the new batch.
func retryRows(t *testing.T, p *dev.Process, batch, key, body string) (int, string) {
	var created struct{ PollingPath string }
	a := p.Ask(http.MethodPost, "/batchtransactions/"+path.Base(batch)+"/retry", body,
		"Content-Type: application/json", "Platform-TenantId: "+dev.PayerBank, "X-CorrelationID: "+key)
	a.JSON(t, &created)
	return a.Status, created.PollingPath
}

// batchCommand runs a command that prints a batch, and returns the batch's path and the output.
func batchCommand(t *testing.T, p *dev.Process, args ...string) (batch, output string) {
	t.Helper()
	var printed struct{ BatchID string }
	code, out, errs := p.Command(append(append([]string{"batch"}, args...), "--tenant", dev.PayerBank, "-o", "json")...)
	if err := json.Unmarshal([]byte(out), &printed); code != 0 || err != nil {
		t.Fatalf("%v: %s%s", args, out, errs)
	}
	return "/batch/Summary/" + printed.BatchID, out
}

func TestConcurrentRetriesPayAFailedRowOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		first := sendBatch(t, p, "first", mistyped(payroll(7, 7)))
		expectBatch(t, p, first, `"failed":1,`)
		for body, want := range map[string]int{
			`{"rows":[{"row":2}]}`:               http.StatusConflict,
			`{"rows":[]}`:                        http.StatusBadRequest,
			`{"rows":[{"row":1},{"row":1}]}`:     http.StatusBadRequest,
			`{"rows":[{"row":1,"amount":"9"}]}`:  http.StatusBadRequest,
			`{"rows":[{"row":1,"payeeId":"x"}]}`: http.StatusBadRequest,
		} {
			if status, _ := retryRows(t, p, first, "invalid", body); status != want {
				t.Errorf("%s: %d, want %d", body, status, want)
			}
		}
		_, second := retryRows(t, p, first, "unchanged", "{}")
		expectBatch(t, p, second, `"total":1,`, `"failed":1,`, path.Base(first))
		if _, repeated := retryRows(t, p, first, "unchanged", "{}"); repeated != second {
			t.Errorf("the repeated request got %q, want %s", repeated, second)
		}
		retries := make([]string, 6)
		var running sync.WaitGroup
		for i := range retries {
			running.Go(func() { _, retries[i] = retryRows(t, p, []string{first, second}[i%2], fmt.Sprint(i), correctFirstRow) })
		}
		running.Wait()
		accepted := strings.Fields(strings.Join(retries, " "))
		if len(accepted) != 1 {
			t.Fatalf("these retries were accepted: %v", accepted)
		}
		expectBatch(t, p, accepted[0], `"successful":1,`)
		expectMoney(t, p, money(14))
	})
}

func TestARetryAndACorrectedFilePayARowOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--hub.tenants", holdingTenants)
		first := sendBatch(t, p, "file first", mistyped(payroll(1)))
		expectBatch(t, p, first, `"failed":1,`)
		expectBatch(t, p, sendBatch(t, p, "corrected", payroll(1)), `"successful":1,`)
		_, retry := retryRows(t, p, first, "retry", "{}")
		expectBatch(t, p, retry, `"skipped":1,`)

		first = sendBatch(t, p, "retry first", mistyped(payroll(10)))
		expectBatch(t, p, first, `"failed":1,`)
		batchCommand(t, p, "retry", path.Base(first), "--row", "1="+dev.Payee, "--watch")
		expectBatch(t, p, sendBatch(t, p, "another payee", mistyped(payroll(10))), "HELD")
		expectMoney(t, p, money(11))
	})
}

func TestACorrectedRowWithoutAnIDIsPaidOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--hub.tenants", holdingTenants)
		withoutIDs := func(file string) string { return strings.Replace(file, "r0,", "#1,", 1) } // as payhub numbers such rows
		first := sendBatch(t, p, "first", withoutIDs(mistyped(payroll(1))))
		expectBatch(t, p, first, `"failed":1,`)
		batchCommand(t, p, "retry", path.Base(first), "--row", "1="+dev.Payee, "--watch")
		expectBatch(t, p, sendBatch(t, p, "the same sheet", withoutIDs(mistyped(payroll(1, 2)))), "HELD")

		// The account is opened after its row has failed, and a later file pays it before the correction does.
		first = sendBatch(t, p, "second", withoutIDs(mistyped(payroll(10))))
		expectBatch(t, p, first, `"failed":1,`)
		open := strings.Fields("account open late --tenant bluebank --holder Late --currency USD --alias MSISDN:27700000404 --reason test")
		if code, out, errs := p.Command(open...); code != 0 {
			t.Fatal(out, errs)
		}
		expectBatch(t, p, sendBatch(t, p, "later file", withoutIDs(mistyped(payroll(10)))), `"successful":1,`)
		_, retry := retryRows(t, p, first, "retry", correctFirstRow)
		expectBatch(t, p, retry, `"skipped":1,`)
	})
}

func TestADraftNeedsASecondUserAndWaitsForItsTime(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--engine.idempotency.retention", "240h")
		tooLate := time.Now().AddDate(0, 0, 6).Format(time.RFC3339)
		_, _, errs := p.Command("batch", "create", "testdata/wages.csv", "--tenant", dev.PayerBank, "--at", tooLate)
		if !strings.Contains(errs, "at most 120h") {
			t.Errorf("a start near the end of the retention: %s", errs)
		}
		approve := func(draft string) {
			proposed := act(t, p, "batches/"+path.Base(draft)+"/approve", `{"reason":"the wages are due"}`, "maker")
			expectBatch(t, p, draft, "HELD")
			act(t, p, "actions/"+proposed.Action.ID+"/approve", `{"reason":"checked"}`, "checker")
		}
		draft, preview := batchCommand(t, p, "upload", "testdata/wages.csv", "--at", time.Now().Add(15*time.Second).Format(time.RFC3339))
		const holders = 9 + 1 // of the payees that exist, and of the payer
		if strings.Count(preview, `"holder"`) != holders || !strings.Contains(preview, "PARTY_NOT_FOUND") {
			t.Errorf("the preview is %s", preview)
		}
		testkit.Eventually(t, "the draft is listed", func() bool {
			_, out, _ := p.Command("batch", "held")
			return strings.Contains(out, path.Base(draft))
		})
		approve(draft)
		time.Sleep(5 * time.Second)
		expectMoney(t, p, money(0))
		expectBatch(t, p, draft, `"successful":9,`)

		rejected, _ := batchCommand(t, p, "retry", path.Base(draft), "--draft")
		decideBatch(t, p, "reject", rejected)
		retry, preview := batchCommand(t, p, "retry", path.Base(draft), "--draft", "--row", "10="+dev.Payee)
		if !strings.Contains(preview, "samePayeeAs") {
			t.Errorf("a correction to the payee of another row is not marked: %s", preview)
		}
		approve(retry)
		testkit.Eventually(t, "the result has the row under its number", func() bool {
			_, out, _ := p.Command("batch", "result", path.Base(retry))
			return strings.Contains(out, "\n10,") && strings.Contains(out, "COMMITTED")
		})
		if _, out, errs := p.Command("batch", "held"); out+errs != "" {
			t.Errorf("still held: %s%s", out, errs)
		}
		expectMoney(t, p, money(5500))
	})
}
