//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const holdingTenants = "[{id: greenbank, defaultPayee: bluebank}, {id: bluebank}]"

// payroll is a file with a row for each amount.
func payroll(cents ...int) string {
	var file strings.Builder
	file.WriteString("request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency\n")
	for i, c := range cents {
		fmt.Fprintf(&file, "r%d,msisdn,%s,msisdn,%s,%d.%02d,USD\n", i, dev.Payer, dev.Payee, c/100, c%100)
	}
	return file.String()
}

func batchStatus(t *testing.T, p *dev.Process, batch string) string {
	t.Helper()
	return awaitBatch(t, p, batch, func(batchSummary) bool { return true }).Status
}

// expectBatch waits until a batch is not in progress, and checks parts of its summary.
func expectBatch(t *testing.T, p *dev.Process, batch string, parts ...string) {
	t.Helper()
	awaitBatch(t, p, batch, func(s batchSummary) bool { return s.Status != "IN_PROGRESS" })
	summary := p.Ask(http.MethodGet, batch, "", "Platform-TenantId: "+dev.PayerBank).Body
	for _, part := range parts {
		if !strings.Contains(summary, part) {
			t.Fatalf("the summary lacks %s: %s", part, summary)
		}
	}
}

func decideBatch(t *testing.T, p *dev.Process, verb, batch string) {
	t.Helper()
	if code, out, errs := p.Command("batch", verb, path.Base(batch), "--tenant", dev.PayerBank); code != 0 {
		t.Errorf("%s: %s%s", verb, out, errs)
	}
}

// cancelAt cancels the instance of a batch or a payment, given by its path in the operations API.
func cancelAt(t *testing.T, p *dev.Process, listed string) {
	t.Helper()
	var shown struct{ ProcessInstanceKey string }
	testkit.Eventually(t, listed+" is listed", func() bool {
		p.Ask(http.MethodGet, "/api/v1/"+listed, "").JSON(t, &shown)
		return shown.ProcessInstanceKey != ""
	})
	if id, isBatch := strings.CutPrefix(listed, "batches/"); isBatch {
		if code, out, errs := p.Command("batch", "cancel", id, "--reason", "a mistake", "--by", "ada"); code != 0 {
			t.Fatalf("batch cancel: %s%s", out, errs)
		}
		return
	}
	act(t, p, "instances/"+shown.ProcessInstanceKey+"/cancel", `{"reason":"a mistake"}`, "ada")
}

func TestACorrectedPayrollRetriesItsFailedRowOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--hub.tenants", holdingTenants)
		send := func(key, name string) string {
			file, err := os.ReadFile("testdata/" + name)
			if err != nil {
				t.Fatal(err)
			}
			return sendBatch(t, p, key, string(file))
		}
		first := send("first", "wages.csv")
		expectBatch(t, p, first, `"successful":9,`, `"failed":1,`)
		corrected, again := send("corrected", "wages-corrected.csv"), send("again", "wages-corrected.csv")
		expectBatch(t, p, corrected, "HELD", `"duplicateRows":9,`, path.Base(first))
		expectBatch(t, p, again, "HELD", `"duplicateRows":10,`)

		decideBatch(t, p, "approve-new-rows", again)
		decideBatch(t, p, "approve-new-rows", corrected)
		expectBatch(t, p, again, "COMPLETED", `"total":10,`, `"successful":1,`, `"skipped":9,`,
			`"skippedAmount":"45.00"`, `"pendingAmount":"0.00"`)
		expectBatch(t, p, corrected, "COMPLETED", `"successful":0,`, `"skipped":10,`)
		testkit.Eventually(t, "the result has every row", func() bool {
			result := p.Ask(http.MethodGet, "/api/v1/batches/"+path.Base(again)+"/result.csv", "").Body
			return strings.Count(result, ",SKIPPED,") == 9 && strings.Contains(result, "10.00,USD,,COMMITTED")
		})
		if code, _, errs := p.Command("batch", "approve", path.Base(again), "--tenant", dev.PayerBank); code == 0 {
			t.Errorf("a second decision was accepted: %s", errs)
		}
		send("again", "wages-corrected.csv") // a repeated request
		expectMoney(t, p, money(5500))
	})
}

func TestWhichRowsAreDuplicates(t *testing.T) {
	const unaffordable = 200_000
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--hub.tenants", holdingTenants)
		for _, c := range []struct {
			name           string
			cents          []int
			decision, want string
		}{
			{"equal rows in one file", []int{1, 1, unaffordable}, "", `"successful":2,`},
			{"a third occurrence", []int{1, 1, 1}, "approve-new-rows", `"skipped":2,`},
			{"a fourth one beside skipped rows", []int{1, 1, 1, 1}, "approve-new-rows", `"skipped":3,`},
			{"an aborted row", []int{unaffordable, 2}, "", `"successful":1,`},
			{"a file that is rejected", []int{2, 3}, "reject", "CANCELLED"},
			{"a row of that file", []int{3}, "", `"successful":1,`},
			{"an approved duplicate", []int{3}, "approve", `"successful":1,`},
		} {
			t.Log(c.name)
			batch := sendBatch(t, p, c.name, payroll(c.cents...))
			if c.decision != "" {
				decideBatch(t, p, c.decision, batch)
			}
			expectBatch(t, p, batch, c.want)
		}
		expectMoney(t, p, money(12))
	})
}

func TestOverlappingFilesThatAreSentAndApprovedAtOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--hub.tenants", holdingTenants)
		batches := make([]string, 4)
		var running sync.WaitGroup
		for i := range batches {
			running.Go(func() { batches[i] = sendBatch(t, p, fmt.Sprint("file-", i), payroll(100, 1+i, 1+(i+1)%4)) })
		}
		running.Wait()
		held := slices.DeleteFunc(slices.Clone(batches), func(b string) bool { return batchStatus(t, p, b) != "HELD" })
		if len(held) != 3 {
			t.Fatalf("%d of 4 files are held", len(held))
		}
		for _, batch := range held {
			running.Go(func() { decideBatch(t, p, "approve-new-rows", batch) })
		}
		running.Wait()
		for _, batch := range batches {
			expectBatch(t, p, batch, "COMPLETED")
		}
		expectMoney(t, p, money(110))
	})
}

func TestTheEndOfALongQueueCountsUntilItIsCancelled(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--hub.tenants", holdingTenants)
		setFaults(t, p, dev.Fault{Kind: "stall", Target: "bluebank/credit", Share: 1, Delay: "3s"})
		long := sendBatch(t, p, "long", payroll(append(slices.Repeat([]int{1}, 2500), 2, 3)...))
		expectBatch(t, p, sendBatch(t, p, "queued", payroll(2)), "HELD")
		cancelAt(t, p, "batches/"+path.Base(long))
		expectBatch(t, p, sendBatch(t, p, "cancelled", payroll(3)), `"successful":1,`)
	})
}

func TestQueuedRowsAreDuplicatesUntilTheirBatchIsCancelled(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--hub.tenants", holdingTenants)
		setFaults(t, p, dev.Fault{Kind: "stall", Target: "bluebank/credit", Share: 1, Delay: "3s"})
		file := payroll(slices.Repeat([]int{1}, 130)...)
		first, second := sendBatch(t, p, "first", file), sendBatch(t, p, "second", file)
		expectBatch(t, p, second, "HELD", `"duplicateRows":130,`)
		cancelAt(t, p, "batches/"+path.Base(first))
		setFaults(t, p)
		time.Sleep(10 * time.Second)
		decideBatch(t, p, "approve-new-rows", second)
		expectBatch(t, p, second, "COMPLETED")
		expectMoney(t, p, money(130))
	})
}
