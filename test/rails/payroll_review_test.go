//go:build integration || slow

package rails

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// ownColumns are the flags of a sheet with the headings Name, Phone and Net Pay.
var ownColumns = []string{
	"--column", "Name=payee_name", "--column", "Phone=payee_identifier", "--column", "Net Pay=amount", "--payee-type", "MSISDN",
}

// uploadArgs returns the command that uploads a sheet of the employer.
func (h *hub) uploadArgs(text string, flags ...string) []string {
	file := filepath.Join(h.t.TempDir(), "staff.csv")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		h.t.Fatal(err)
	}
	args := []string{"batch", "upload", file, "--tenant", "greenbank", "--payer", "MSISDN:" + employer, "--currency", "KES", "--rail", "mpesa"}
	return append(args, flags...)
}

func (h *hub) uploadSheet(text string, flags ...string) (id string) {
	var draft struct{ BatchID string }
	if err := json.Unmarshal([]byte(h.run(h.uploadArgs(text, append(flags, "-o", "json")...)...)), &draft); err != nil {
		h.t.Fatal(err)
	}
	return draft.BatchID
}

// requestPayment requests the approval of a draft, and returns the id of that action.
func (h *hub) requestPayment(id string) string {
	var acted struct{ ActionID string }
	out := h.run("batch", "approve-new-rows", id, "--tenant", "greenbank", "--reason", "the month's wages", "--by", "ada", "-o", "json")
	if err := json.Unmarshal([]byte(out), &acted); err != nil {
		h.t.Fatal(err)
	}
	return acted.ActionID
}

func (h *hub) expectFailure(want string, args ...string) {
	h.t.Helper()
	if code, out, errs := h.Command(args...); code == 0 || !strings.Contains(errs, want) {
		h.t.Errorf("%v gives %s%s, want %q", args, out, errs, want)
	}
}

func expectText(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing from:\n%s", part, text)
		}
	}
}

func TestAPreviewMarksTheMistakesOfAPayroll(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		_, rail := mpesaRail(t, 500_000, "")
		h := startKenya(t, 10_000, rail, ", country: KE")
		first := h.uploadSheet("Name,Phone,Net Pay\nAda,0712000111,2500\nBaraka,712000112,1800\nChao,0712000113,100\n", ownColumns...)
		h.approveAction(h.requestPayment(first), "DONE")
		h.waitFor(3, "/batch/Summary/"+first, `"successful":3`)
		expectText(t, h.run("batch", "result", first, "--tenant", "greenbank"), "254712000112")
		h.expectFailure("no batch with this id", "batch", "result", first, "--tenant", "bluebank")

		// The columns are remembered, also in another order.
		second := h.uploadSheet("phone;NAME;Net Pay\n0712000111;Ada;25000\n0712000112;Baraka;1800\n0712000114;Dan;12,50\n" +
			"071200011;Eve;90\n0712000116;Fay;80\n+254712000116;Fay;81\n;Gil;0\n")
		summary := []string{
			"paid recently with another amount: 1", "of this or a recent batch: 1", "more than once: 2", "will reject: 2",
			"only 5600.00 KES is available", "new payees: 3, other amounts: 1, missing payees: 1", "missing: Chao 254712000113", "line 8: Gil",
		}
		expectText(t, h.run("batch", "preview", second, "--tenant", "greenbank"), append(summary,
			"was paid 2500.00 KES in batch "+first, "same payee as row 5", "the amount must be a multiple of 1.00 KES", "begins with 254")...)
		expectText(t, h.run("action", "show", h.requestPayment(second)), append(summary, "by ada", "the month's wages")...)
		if rejected := h.run("batch", "preview", second, "--mark", "rejected"); strings.Contains(rejected, "Fay") {
			t.Errorf("the rejected rows are:\n%s", rejected)
		}
		h.expectAt("/api/v1/batches/held", second)
		expectText(t, h.run("batch", "held", "--tenant", "greenbank"), second)

		h.Ask(http.MethodPost, "/sim/faults", `{"kind":"error-5xx","target":"greenbank/*","share":1}`, asJSON)
		expectText(t, h.run("batch", "preview", second), "its balance was not checked", "will reject: 2")
	})
}

func TestACopyInASheetIsNoNewRow(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		_, rail := mpesaRail(t, 500_000, "")
		h := startKenya(t, 10_000, rail, "")
		id := h.uploadSheet("Name,Phone,Net Pay\nAda,254712000111,250\nBaraka,254712000112,180\nAda,254712000111,250\n", ownColumns...)
		expectText(t, h.run("batch", "preview", id, "--tenant", "greenbank"), "3 rows, 1 duplicates")
		h.approveAction(h.requestPayment(id), "DONE")
		h.waitFor(3, "/batch/Summary/"+id, `"successful":2`)
		h.expectAt("/batch/Summary/"+id, `"skipped":1`)
	})
}

func TestNoRowOfAnOwnSheetIsMisread(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		_, rail := mpesaRail(t, 500_000, "")
		h := startKenya(t, 10_000, rail, ", country: KE")
		const header, ada = "Name,Phone,Net Pay\n", "Ada,0712000111,100\n"
		for text, want := range map[string]string{
			header + ",,KES\n" + ada:                    "neither a payment nor a total",
			ada + ada:                                   "has no row that names the columns",
			ada + header + ada:                          "is above the names of the columns",
			header + ada + "Total,712000111,100\n":      "looks like a total, but has a payee",
			header + ada + "Total,,200\n":               "is not the sum",
			header + ada + "Baraka,,50\n":               "line 3, Phone is missing",
			header + ada + "Baraka,0712000112,\n":       "line 3, Net Pay is missing",
			"Name,Phone,Net Pay,Status\nAda,0712,1,x\n": `the column "Status" needs a field`,
			header + "Ada,0712000111,0\n":               "the file has no payments",
		} {
			h.expectFailure(want, h.uploadArgs(text, ownColumns...)...)
		}
		// These names begin like a total and like a signature.
		text := "Month,12\n" + header + ada + "Suma Devi,0712000112,100\nDate Okoro,0712000113,100\nTotal,,300\nPrepared by: Ada,,\n"
		expectText(t, h.run(h.uploadArgs(text, ownColumns...)...), "HELD, 3 rows", "line 7 is a signature")
	})
}

func TestOnlyADraftLeavesOutARowOfZero(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		_, rail := mpesaRail(t, 500_000, "")
		h := startKenya(t, 10_000, rail, "")
		const row = "%s,msisdn," + employer + ",msisdn,254712000111,,mpesa,,%s,KES,\n"
		text := h.run("batch", "template") + fmt.Sprintf(row, "a", "10") + fmt.Sprintf(row, "b", "0.00")
		file := h.uploadArgs(text)[2]
		h.expectFailure("must be above zero", "batch", "create", file, "--tenant", "greenbank")
		expectText(t, h.run("batch", "upload", file, "--tenant", "greenbank"), "HELD, 1 rows", "line 3: 254712000111")
	})
}
