//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// post sends an operator's request, and checks the status of the response.
func (h *reconciled) post(by, path, body string, status int) (a ops.Action) {
	h.t.Helper()
	got := h.Ask(http.MethodPost, "/api/v1/"+path, body, "Content-Type: application/json", "X-Operator: "+by)
	if got.Status != status {
		h.t.Fatalf("%s by %s: %d %s", path, by, got.Status, got.Body)
	}
	got.JSON(h.t, &a)
	time.Sleep(2 * time.Second) // the store follows the log
	return a
}

func (h *reconciled) get(path string) string { return h.Ask(http.MethodGet, "/api/v1/"+path, "").Body }

func TestTwoOperatorsSignADayAndALaterPaymentIsAnAdjustment(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		audit := t.TempDir()
		h, today := startReconciled(t, nil, dev.ExportTo(audit)...), time.Now().UTC().Format(time.DateOnly)
		day, flags := "day-closes/greenbank/"+today, " --tenant greenbank --date "+today
		h.pay("first", "10.00", "COMMITTED")
		h.post("amina", day+"/sign", `{"reason":"early"}`, http.StatusNotFound)
		h.ExpectReconciled(dev.PayerBank, "")
		h.post("amina", day+"/sign", `{"reason":"stale","reconciliationId":"other"}`, http.StatusConflict)
		approve := "actions/" + h.post("amina", day+"/sign", `{"reason":"checked"}`, http.StatusAccepted).Action.ID + "/approve"
		h.post("ada", day+"/sign", `{"reason":"again"}`, http.StatusConflict)
		h.post("amina", approve, `{"reason":"alone"}`, http.StatusConflict)

		if got := h.get(day + "/positions.csv?report=trial-balance"); !strings.Contains(got, "is not signed") {
			t.Errorf("the trial balance of a pending day is %q", got)
		}

		h.pay("second", "5.00", "COMMITTED")
		h.ExpectReconciled(dev.PayerBank, "")
		h.post("grace", approve, `{"reason":"agreed"}`, http.StatusOK)
		expectOutput(t, h.Process, "day show"+flags, "SIGNED", "prepared by amina, signed by grace",
			"USD books 0.00 0.00 -10.00 0.00 0.00 0.00 0.00 0.00 -10.00 0.00 - -", "STATEMENT DIFFERENCE",
			"changed since: tenant:bluebank out -5.00 USD")
		expectOutput(t, h.Process, "day sign --reason again"+flags, "grace has signed this day already")
		want := fmt.Sprintf("\ufefftenantId,date,state,account,currency,debit,credit,memo\n"+
			"greenbank,%[1]s,signed,customers,USD,10.00,,Payments out\ngreenbank,%[1]s,signed,tenant:bluebank,USD,,10.00,Payments out\n", today)
		if got := h.get(day + "/journal.csv?bom=true"); got != want {
			t.Errorf("the journal is %q", got)
		}
		balance := filepath.Join(t.TempDir(), "balance.csv")
		expectOutput(t, h.Process, "day show --trial-balance "+balance+" --xlsx "+balance+".xlsx"+flags, "SIGNED")
		if got, err := os.ReadFile(balance); !strings.Contains(string(got), ",customers,USD,0.00,0.00,10.00,0.00,10.00,0.00\n") {
			t.Errorf("the trial balance is %q: %v", got, err)
		}
		testkit.Eventually(t, "the audit stream has the figures and the second signature", func() bool {
			var stream strings.Builder
			_ = filepath.WalkDir(audit, func(path string, _ os.DirEntry, _ error) error {
				content, _ := os.ReadFile(path) // a folder has none
				stream.WriteString(strings.ReplaceAll(string(content), `\`, ""))
				return nil
			})
			return strings.Contains(stream.String(), `"closing":"-10.00"`) && strings.Contains(stream.String(), `"by":"grace"`)
		})

		h.End(syscall.SIGTERM) // a running hub would poll through the whole day
		time.Sleep(24 * time.Hour)
		h.Process = dev.Start(t, h.Data, h.flags...)
		h.pay("next", "1.00", "COMMITTED")
		h.ExpectReconciled(dev.PayerBank, "")
		var next struct {
			Obstacle  string
			Positions []struct {
				Opening, Closing string
				Adjustments      struct{ Amount string }
			}
		}
		h.Ask(http.MethodGet, "/api/v1/day-closes/greenbank/"+time.Now().UTC().Format(time.DateOnly), "").JSON(t, &next)
		if p := next.Positions[0]; p.Opening != "-10.00" || p.Adjustments.Amount != "-5.00" || p.Closing != "-16.00" || next.Obstacle != "" {
			t.Errorf("the next day is %+v", next)
		}
	})
}

func TestBreaksAreAssignedResolvedInBulkAndCleared(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startReconciled(t, nil)
		credited := h.pay("credited", "5000.00", "ABORTED")
		for key, amount := range map[string]string{credited: "5000.00", "one": "1.00", "two": "2.00", "three": "3.00"} {
			h.credit(key+":credit", amount)
		}
		ids := map[string]string{}
		for _, b := range h.Reconcile(dev.PayeeBank, "").Breaks {
			ids[b.TransactionID] = b.Fingerprint
		}
		strays := ids["one"] + " " + ids["two"]
		expectOutput(t, h.Process, "break refund --reason wrong "+strays, "refund does not fit",
			"of the kind missing-in-hub: the actions that fit are dismiss, assign, note")
		expectOutput(t, h.Process, "break assign --to amina --by grace --reason hers "+strays, "DONE")
		expectOutput(t, h.Process, "break note --by amina --reason teller "+ids["one"], "DONE")
		time.Sleep(2 * time.Second)
		expectOutput(t, h.Process, "break list --owner amina", ids["one"], ids["two"])
		expectOutput(t, h.Process, "break dismiss --by amina --reason deposits "+strays, "DONE")

		refund := h.post("amina", "breaks/refund", fmt.Sprintf(`{"ids":[%q],"reason":"never paid for"}`, ids[credited]), http.StatusAccepted)
		expectMoney(t, h.Process, "green 1000.00 (held 0.00), blue 5006.00")
		done := h.post("grace", "actions/"+refund.Action.ID+"/approve", `{"reason":"agreed"}`, http.StatusOK)
		if done.State != contract.ActionStateDone {
			t.Fatalf("the refund is %+v", done.Result)
		}
		h.reverse(dev.PayeeBank, "three", "credit")
		expectMoney(t, h.Process, "green 1000.00 (held 0.00), blue 3.00")
		if r := h.Reconcile(dev.PayeeBank, ""); r.Result.Cleared != 1 || len(r.Breaks) != 2 || r.Breaks[0].Open || r.Result.Raised != 0 {
			t.Errorf("the next run has %+v and %+v", r.Result, r.Breaks)
		}
		time.Sleep(2 * time.Second)
		expectOutput(t, h.Process, "break show "+ids["one"], "CLOSED", "owner amina", "note amina", "teller", "dismiss amina")
		expectOutput(t, h.Process, "break show "+ids["three"], "CLEARED")
		for _, path := range []string{"breaks?state=OPEN", "inbox?open=true"} {
			if got := h.get(path); got != `{"items":[]}`+"\n" {
				t.Errorf("%s: %s", path, got)
			}
		}
	})
}

func TestSupportFindsAPaymentByAnySpellingOfAPhoneNumberAndByName(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		expectOutput(t, p, "account open green-2 --tenant greenbank --holder Zoë-Anne --currency USD --reason test --alias MSISDN:"+dev.Payee,
			"green-2")
		id := p.Begin("found", dev.TransferBody("10.5", "USD"), "X-PayeeDFSP-ID: greenbank")
		expectListed(t, p, id, "COMMITTED")
		for text, want := range map[string]bool{
			"+27710101999": true, "+27 71 010 1999": true, "0027 710101999": true, "071 010 1999": true, "+27 (0)71 010-1999": true,
			"710101999": true,
			"zoe":       true, "ZOË anne": true, "Anne": true,
			"+28710101999": false, "071 010 1998": false, "Zora": false,
		} {
			got := p.Ask(http.MethodGet, "/api/v1/search?q="+url.QueryEscape(text), "")
			if got.Status != http.StatusOK || strings.Contains(got.Body, id) != want {
				t.Errorf("the search for %q gives %d %.200s", text, got.Status, got.Body)
			}
		}
		for path, want := range map[string]string{
			"transfers.csv": ",10.50,USD,", "transfers.csv?bom=true": "\ufefftransactionId",
			"overview?tenant=greenbank": `"COMMITTED":1`, "overview?tenant=bluebank": `"COMMITTED":0`,
		} {
			if got := p.Ask(http.MethodGet, "/api/v1/"+path, "").Body; !strings.Contains(got, want) {
				t.Errorf("%s lacks %q: %.300s", path, want, got)
			}
		}
	})
}

func TestAHooksInstanceLeadsToItsPayment(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startHooks(t, "", "hooks: {payee: {screening: {process: screen}}}")
		h.deployWorkerHook("screen")
		id := h.Begin("screened", dev.TransferBody("10.00", "USD"))
		path := fmt.Sprintf("/api/v1/instances/%d/payment", h.nextJob("screen").ProcessInstanceKey)
		testkit.Contains(t, id, func() string { return h.Ask(http.MethodGet, path, "").Body })
	})
}
