//go:build integration || slow

package access

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	payhub "github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/phee/imported"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

const (
	exportHeadings = "transaction_id,request_id,outcome,completed_at,amount,currency,payer_type,payer\n"
	exportedPhone  = "254700000009"
	export         = exportHeadings + "old-paid,order-1,paid,1999-12-31 10:00:00,250,KES,MSISDN," + exportedPhone + "\n" +
		"old-failed,order-2,failed,1999-12-31 10:00:00,,,,\nold-open,order-3,paid,,,,,\n"
)

// importFile runs payhub phee import as a user. out has the rows that it names, also if it succeeds.
func (h *hub) importFile(user, content string, flags ...string) (out string, code int) {
	file := filepath.Join(h.t.TempDir(), "export.csv")
	h.must(os.WriteFile(file, []byte(content), 0o600))
	args := append([]string{"phee", "import", file, "--tenant", "greenbank"}, flags...)
	var both strings.Builder
	environ := []string{"PAYHUB_TOKEN=" + h.idp.Token(user), "PAYHUB_ADDRESS=" + h.GRPC, "PAYHUB_HTTP_ADDRESS=" + h.HTTP}
	code = payhub.Run(h.t.Context(), args, environ, &both, &both)
	return both.String(), code
}

var actionToApprove = regexp.MustCompile(`payhub action approve ([0-9a-f-]+)`)

// approveImport has the approver agree to the action that a first attempt names.
func (h *hub) approveImport(attempt string) (action string) {
	h.t.Helper()
	match := actionToApprove.FindStringSubmatch(attempt)
	if match == nil {
		h.t.Fatalf("the import needs no approval: %s", attempt)
	}
	h.run("approver", "action", "approve", match[1], "--reason", "the checksum is that of my dry run")
	return match[1]
}

// mustImport imports a file under maker-checker.
func (h *hub) mustImport(content string, flags ...string) string {
	h.t.Helper()
	attempt, _ := h.importFile("operator", content, flags...)
	h.approveImport(attempt)
	out, code := h.importFile("operator", content, flags...)
	if code != 0 {
		h.t.Fatal(out)
	}
	return out
}

func (e *effects) imports() {
	e.mustImport(export)
	e.routes = append(e.routes, "POST /api/v1/imports/{tenant}")
	e.records = append(e.records, `"what":"POST /api/v1/imports/[^"]+",[^{}]*"changes":\[[^\]]*3 payments of greenbank are imported`)
}

func (h *hub) payUnder(key string) response {
	h.t.Helper()
	return h.asGreenClient("POST /channel/transfer", transferBody, "X-CorrelationID", key, "X-PayeeDFSP-ID", "bluebank")
}

func TestAnImportedPaymentIsFoundAndNotPaidAgain(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		audit := t.TempDir()
		h := startSite(t, "--operations.fourEyes", "[refund]", "--engine.idempotency.retention", "10m",
			"--exporters", "[{kind: file, dir: "+audit+", payments: true}]")
		if out := h.mustImport(export); !strings.Contains(out, "3 payments: 1 COMMITTED, 1 ABORTED, 1 IN_DOUBT") {
			t.Errorf("the import prints %s", out)
		}
		for key, want := range map[string][2]string{
			"order-1": {"old-paid", "COMMITTED"}, "order-2": {"old-failed", "ABORTED"}, "order-3": {"old-open", "RESERVED"},
		} {
			h.want(http.StatusConflict, h.payUnder(key))
			h.want(http.StatusConflict, h.asGreenClient("POST /v1/payments", orderToBlue("1"), "Idempotency-Key", key))
			_, err := h.dial(sdk.WithToken(h.idp.Token("channel"))).Create(t.Context(), siteFlow, collection("new-"+key, key))
			if status.Code(err) != codes.AlreadyExists {
				t.Errorf("%s through the site's channel: %v", key, err)
			}
			for _, path := range []string{"txnState/" + key, "transfer/" + want[0]} {
				if got := h.asGreenClient("GET /channel/"+path, ""); [2]string{got.field("transactionId"), got.field("transferState")} != want {
					t.Errorf("%s: %s", path, got.body)
				}
			}
		}
		h.awaitListed("old-paid", "COMMITTED")
		h.wantImportedShown()
		if out := h.run("operator", "payment", "show", "old-open"); !strings.Contains(out, "IN_DOUBT") {
			t.Errorf("payment show prints %s", out)
		}
		h.wantNoActionOnImported()
		if out := h.mustImport(exportHeadings + "old-open,,failed,1999-12-31 11:00:00,,,,\n"); !strings.Contains(out, "1 change the state") {
			t.Errorf("the correction prints %s", out)
		}
		if out, code := h.importFile("operator", export); code != 0 {
			t.Errorf("a repeated import: %s", out)
		}
		if got := h.asGreenClient("GET /channel/txnState/order-3", ""); got.field("transferState") != "ABORTED" {
			t.Errorf("after its correction: %s", got.body)
		}
		h.wantExported(audit, "old-paid")
		if strings.Contains(h.exported(audit), exportedPhone) {
			t.Error("the audit stream has a payer's number")
		}
		listed := h.as("operator", "GET /api/v1/transfers?sort=transactionId", "").values("transactionId")
		if slices.Sort(listed); !slices.Equal(listed, []string{"old-failed", "old-open", "old-paid"}) {
			t.Errorf("the hub has the payments %v", listed)
		}
		if events := h.want(http.StatusOK, h.asGreenClient("GET /v1/events", "")).body; strings.Contains(events, `"id":"old-paid"`) {
			t.Errorf("a caller hears of an old payment: %s", events)
		}
		time.Sleep(15 * time.Minute) // An imported key expires like any other.
		h.want(http.StatusOK, h.payUnder("order-1"))
	})
}

func TestAnImportedDoubtIsListedAndKeptUntilItIsDecided(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startSite(t, "--operations.fourEyes", "[refund]", "--engine.idempotency.retention", "2m")
		h.mustImport(export)
		time.Sleep(10 * time.Minute)
		h.want(http.StatusConflict, h.payUnder("order-3"))
		doubts := h.as("green-operator", "GET /api/v1/transfers?state=IN_DOUBT", "").values("transactionId")
		if work := h.as("green-operator", "GET /api/v1/work/items", "").body; len(doubts) != 1 || !strings.Contains(work, "old-open") {
			t.Errorf("the doubts are %v, and the work is %s", doubts, work)
		}
		if shown := h.awaitListed("old-paid", "COMMITTED"); !strings.Contains(shown.body, `"endedAt":946634400000`) {
			t.Errorf("it lacks the time of its end: %s", shown.body)
		}
		h.run("green-operator", "payment", "decide", "old-open", "succeeded", "--reason", "it is on the statement")
		h.awaitListed("old-open", "COMMITTED")
		h.want(http.StatusConflict, h.payUnder("order-3"))
		if got := h.asGreenClient("GET /channel/txnState/order-3", ""); got.field("transferState") != "COMMITTED" {
			t.Errorf("after the decision: %s", got.body)
		}
	})
}

func TestAnImportedIDOfTwoTenantsIsAmbiguous(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startSite(t, "--operations.fourEyes", "[refund]")
		h.mustImport(export)
		h.mustImport(export, "--tenant", "redbank")
		testkit.Contains(t, "at redbank", func() string { return h.as("operator", "GET /api/v1/transfers/old-open", "").body })
		h.want(http.StatusConflict, h.as("operator", "POST /api/v1/transfers/old-open/decide", `{"decision":"done","reason":"r"}`))
		h.run("green-operator", "payment", "decide", "old-open", "succeeded", "--reason", "it sees only its own tenant's")

		shown := h.asGreenClient("GET /v1/payments/old-paid", "")
		repeat := h.asGreenClient("POST /v1/payments", orderToBlue("1"), "Idempotency-Key", "order-1")
		if !strings.HasPrefix(shown.field("completedAt"), "1999-") || repeat.field("code") != "idempotency_key_reused" {
			t.Errorf("its caller reads %s, and a repeat gets %s", shown.body, repeat.body)
		}
	})
}

func TestNeitherARollbackNorABatchPaysAnImportedRequestAgain(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startSite(t, "--operations.fourEyes", "[refund]")
		change := func(args ...string) {
			h.approveImport(h.run("administrator", append(args, "--reason", "test")...))
			time.Sleep(10 * time.Second)
		}
		for _, more := range []string{"", ", importedPayments: true"} {
			file := filepath.Join(t.TempDir(), "payhub.yaml")
			h.must(os.WriteFile(file, []byte("hub: {tenants: [{id: greenbank, conflictStatus: 409"+more+"}, bluebank, redbank]}"), 0o600))
			change("config", "apply", file)
		}
		h.mustImport(export)
		change("config", "rollback", "1")
		h.want(http.StatusConflict, h.payUnder("order-1"))

		var rows []string
		for i, key := range []string{"order-1", "order-2", "order-3", "new"} {
			rows = append(rows, strings.Replace(orderToBlue(fmt.Sprint(i+1)), "zqreference", key, 1))
		}
		accepted := h.asGreenClient("POST /v1/batches", `{"payments":[`+strings.Join(rows, ",")+`]}`, "Idempotency-Key", "wages")
		if accepted.status >= http.StatusMultipleChoices {
			t.Fatal(accepted.body)
		}
		id := accepted.field("id")
		testkit.Contains(t, `"aborted":2`, func() string { return h.asGreenClient("GET /v1/batches/"+id, "").body })
		time.Sleep(5 * time.Second) // for the operations store
		result := strings.Split(h.asGreenClient("GET /v1/batches/"+id+"/result.csv", "").body, "\n")
		for i, want := range []string{"ABORTED.*old-paid", "COMMITTED", "ABORTED.*old-open", "COMMITTED"} {
			if len(result) <= i+1 || !regexp.MustCompile(want).MatchString(result[i+1]) {
				t.Fatalf("row %d is not %s: %q", i+1, want, result)
			}
		}
		// The rows that were aborted have paid nothing, so a later import does not name them.
		if out, _ := h.importFile("operator", export); strings.Contains(out, `"old-paid" may be paid twice`) {
			t.Error(out)
		}
	})
}

func TestARecoveryBringsImportedPaymentsBack(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		since := time.Now().UTC().Format(time.RFC3339)
		old := startSite(t, "--operations.fourEyes", "[refund]")
		old.mustImport(export + "old-decided,order-4,,,,,,\n")
		old.awaitListed("old-decided", "IN_DOUBT")
		old.run("green-operator", "payment", "decide", "old-decided", "failed", "--reason", "it is not on the statement")
		old.awaitListed("old-decided", "ABORTED")
		old.stop()

		// The backup has only the doubt that was decided since.
		h := startSite(t, "--operations.fourEyes", "[refund]")
		h.mustImport(exportHeadings + "old-decided,order-4,,,,,,\n")
		h.run("hub", "backup", "recover", "--store", filepath.Join(old.dir, "data", "operations.db"), "--since", since)
		for i, want := range [][2]string{
			{"old-paid", "COMMITTED"}, {"old-failed", "ABORTED"}, {"old-open", "IN_DOUBT"}, {"old-decided", "ABORTED"},
		} {
			h.want(http.StatusConflict, h.payUnder(fmt.Sprint("order-", i+1)))
			h.awaitListed(want[0], want[1])
		}
	})
}

// wantNoActionOnImported checks that no money moves for a payment whose refunds and postings the hub does not know.
func (h *hub) wantNoActionOnImported() {
	h.t.Helper()
	h.want(http.StatusConflict, h.as("operator", "POST /api/v1/transfers/old-paid/refund", `{"reason":"r"}`))
	if got := h.want(http.StatusOK, h.as("operator", "GET /api/v1/transfers/old-paid/record", "")); strings.Contains(got.body, "refundable") {
		h.t.Errorf("its record is %s", got.body)
	}
	refund := h.asGreenClient("POST /channel/transfer/old-paid/refund", "{}", "X-CorrelationID", "refund").field("transactionId")
	time.Sleep(time.Minute)
	if got := h.asGreenClient("GET /channel/transfer/"+refund, ""); got.field("transferState") != "ABORTED" {
		h.t.Errorf("its refund is %s", got.body)
	}
}

// wantImportedShown checks who finds the paid row of the export through the operations API.
func (h *hub) wantImportedShown() {
	h.t.Helper()
	for _, path := range []string{
		"transfers/old-paid", "transfers?clientCorrelationId=order-1", "transfers?page=0&transactionId=old-paid", "search?q=order-1",
		"transactionRequests?clientCorrelationId=order-1",
	} {
		get := func(user, tenant string) string {
			return h.as(user, "GET /api/v1/"+path, "", "Platform-TenantId", tenant).body
		}
		if got := get("green-operator", "greenbank"); !strings.Contains(got, exportedPhone) {
			h.t.Errorf("%s for an operator: %s", path, got)
		}
		if got := get("green-viewer", "greenbank"); !strings.Contains(got, "KES") || strings.Contains(got, exportedPhone) {
			h.t.Errorf("%s for a viewer: %s", path, got)
		}
		if got := get("red-operator", "redbank"); strings.Contains(got, "KES") {
			h.t.Errorf("%s for another tenant: %s", path, got)
		}
	}
	h.want(http.StatusOK, h.as("green-operator", "GET /api/v1/transfers/old-paid/timeline", ""))
}

func TestAnImportNeedsItsRoleItsTenantAndTheApprovalOfEveryRow(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startSite(t, "--operations.fourEyes", "[refund]")
		content := exportHeadings + "bad,,COMPLETED,,,,,\n"
		for i := range imported.MaxRows + 1 {
			content += fmt.Sprintf("old-%d,order-%[1]d,,,,,,\n", i)
		}
		for _, user := range []string{"viewer", "green-operator", "green-client", "worker"} {
			if out, _ := h.importFile(user, content); !strings.Contains(out, "permission") {
				t.Errorf("as %s: %s", user, out)
			}
		}
		if out, _ := h.importFile("operator", content, "--tenant", "nobank"); !strings.Contains(out, "no such tenant") {
			t.Errorf("for an unknown tenant: %s", out)
		}
		const rejection = `line 2 is rejected (transaction_id "bad")`
		if out, code := h.importFile("operator", content, "--dry-run"); code != 1 || !strings.Contains(out, rejection) {
			t.Errorf("a dry run: %d %s", code, out)
		}
		file := func() imported.File { return imported.File{Content: strings.NewReader(content), Zone: time.UTC} }
		plan, err := imported.Check(file(), func(int, imported.Row, error) {})
		h.must(err)
		var parts []string
		h.must(plan.Send(file(), func(p imported.Part) error {
			text, err := json.Marshal(p)
			parts = append(parts, string(text))
			return err
		}))
		send := func(part string) response { return h.as("operator", "POST /api/v1/imports/greenbank", part) }
		action := h.approveImport(h.want(http.StatusConflict, send(parts[0])).body)
		if shown := h.run("approver", "action", "show", action); !strings.Contains(shown, plan.Checksum) {
			t.Errorf("the approver sees %s", shown)
		}
		h.want(http.StatusNotFound, h.asGreenClient("GET /channel/transfer/old-0", ""))
		h.want(http.StatusUnprocessableEntity, send(parts[1]))
		h.want(http.StatusUnprocessableEntity, send(strings.Replace(parts[0], "order-7", "forged", 1)))
		h.want(http.StatusUnprocessableEntity, send(strings.Replace(parts[0], `"next"`, `"correct":true,"next"`, 1)))
		h.want(http.StatusOK, send(parts[0]))
		h.want(http.StatusUnprocessableEntity, send(strings.Replace(parts[1], `"next"`, `"correct":true,"next"`, 1)))
		h.want(http.StatusUnprocessableEntity, send(strings.Replace(parts[1], "order-", "forged-", 1)))

		// The import was interrupted after its first part, and goes on without another approval.
		if out, code := h.importFile("operator", content); code != 1 || !strings.Contains(out, "501 of 501 rows") {
			t.Errorf("the second run: %d %s", code, out)
		}
		h.want(http.StatusConflict, h.payUnder(fmt.Sprint("order-", imported.MaxRows)))
	})
}

func (h *hub) wantImportOutput(out string, texts ...string) {
	h.t.Helper()
	for _, text := range texts {
		if !strings.Contains(out, text) {
			h.t.Errorf("%q is missing from %s", text, out)
		}
	}
}

func TestAnImportChangesAKnownOutcomeOnlyAsAnApprovedCorrection(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startSite(t, "--operations.fourEyes", "[refund]")
		wantState := func(want string, keys ...string) {
			t.Helper()
			for _, key := range keys {
				if got := h.asGreenClient("GET /channel/txnState/"+key, ""); got.field("transferState") != want {
					t.Errorf("%s is not %s: %s", key, want, got.body)
				}
			}
		}
		const paid = exportHeadings + "old-failed,order-2,paid,1999-12-31 11:00:00,,,,\nold-open,order-3,paid,1999-12-31 11:00:00,,,,\n"
		h.mustImport(export)
		h.wantImportOutput(h.mustImport(paid), `"old-failed" stays ABORTED`, `"old-open" changes from IN_DOUBT to COMMITTED`, "--correct")
		wantState("ABORTED", "order-2")

		attempt, _ := h.importFile("operator", paid, "--correct")
		if shown := h.run("approver", "action", "show", h.approveImport(attempt)); !regexp.MustCompile(`correct\W+true`).MatchString(shown) {
			t.Errorf("the approver sees %s", shown)
		}
		out, _ := h.importFile("operator", paid, "--correct")
		h.wantImportOutput(out, `"old-failed" changes from ABORTED to COMMITTED`, "1 change the state")

		// A later export has the old cells, and contradicts itself.
		out = h.mustImport(export + "new,order-4,paid,1999-12-31 12:00:00,,,,\nnew,order-5,failed,1999-12-31 12:00:00,,,,\n")
		h.wantImportOutput(out, `"old-failed" stays COMMITTED`, `"old-open" stays COMMITTED`, `"new" stays COMMITTED`, "3 are not applied")
		wantState("COMMITTED", "order-1", "order-2", "order-3", "order-4", "order-5")

		// An approval that was used cannot undo a later correction.
		h.mustImport(export, "--correct")
		out, _ = h.importFile("operator", paid, "--correct")
		h.wantImportOutput(out, `"old-failed" stays ABORTED`, "a later import")
		wantState("ABORTED", "order-2")
		h.awaitListed("old-failed", "ABORTED")
		h.awaitListed("old-open", "IN_DOUBT")
	})
}

func TestAnImportNamesTheRequestsThatTheHubHasPaidToo(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startSite(t, "--operations.fourEyes", "[refund]")
		transfer := h.want(http.StatusOK, h.payUnder("order-1")).field("transactionId")
		_, err := h.dial(sdk.WithToken(h.idp.Token("channel"))).Create(t.Context(), siteFlow, collection("straggler", "order-2"))
		h.must(err)
		time.Sleep(5 * time.Second) // for the operations store

		content := export + "by-amount,250,,,,,,\n" // The store also finds the collection by this text.
		attempt, _ := h.importFile("operator", content)
		h.approveImport(attempt)
		out, code := h.importFile("operator", content)
		h.wantImportOutput(out, `"old-paid" may be paid twice: payhub's payment `+transfer+" (COMMITTED)",
			`"old-failed" may be paid twice: payhub's payment straggler (`, "2 imported requests", "cancel payhub's payment")
		if code != 1 {
			t.Errorf("with duplicates, the exit code is %d", code)
		}
		h.want(http.StatusOK, h.asGreenClient("GET /channel/transfer/old-paid", ""))

		store := testkit.OpenDatabase(t, "sqlite", filepath.Join(h.dir, "data", "operations.db"))
		_, err = store.ExecContext(t.Context(), "ALTER TABLE payment_names RENAME TO lost_names")
		h.must(err)
		if out, code := h.importFile("operator", content); code != 1 || !strings.Contains(out, "4 rows are imported, but the operations store") {
			t.Errorf("with a broken store: %d %s", code, out)
		}
		_, err = store.ExecContext(t.Context(), "ALTER TABLE lost_names RENAME TO payment_names")
		h.must(err)
	})
}
