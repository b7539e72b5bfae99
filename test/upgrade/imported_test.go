//go:build integration || slow

package upgrade

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// importedArchive was written by bdbd59ee, which kept imported payments in the engine alone. So -release does not record it.
const importedArchive = "testdata/imported9.tar.gz"

var importedBy = flag.String("imported-by", "", "record "+importedArchive+" with this binary of bdbd59ee")

// importedPayment is a payment of Payment Hub EE, with the state that its last import has given it.
type importedPayment struct{ tenant, id, requestID, amount, state string }

var (
	importedPaid      = importedPayment{"greenbank", "0e0a1b52-7c1d-4a53-9a01-000000000001", "ee-paid", "10.50", "COMMITTED"}
	importedFailed    = importedPayment{"greenbank", "0e0a1b52-7c1d-4a53-9a01-000000000002", "ee-failed", "20", "ABORTED"}
	importedDoubt     = importedPayment{"greenbank", "0e0a1b52-7c1d-4a53-9a01-000000000003", "ee-doubt", "40", "IN_DOUBT"}
	importedResolved  = importedPayment{"greenbank", "0e0a1b52-7c1d-4a53-9a01-000000000004", "ee-resolved", "80", "COMMITTED"}
	importedCorrected = importedPayment{"greenbank", "0e0a1b52-7c1d-4a53-9a01-000000000005", "ee-corrected", "160", "ABORTED"}
	importedKeyless   = importedPayment{"greenbank", "0e0a1b52-7c1d-4a53-9a01-000000000006", "", "320", "COMMITTED"}
	importedElsewhere = importedPayment{"bluebank", "0e0a1b52-7c1d-4a53-9a01-000000000007", "ee-paid", "640", "COMMITTED"}
)

func (p importedPayment) row(outcome string) string {
	ended := "2026-12-01 10:00:30"
	if outcome == "" {
		ended = ""
	}
	return fmt.Sprintf("%s,%s,%s,2026-12-01 10:00:00,%s,%s,USD,MSISDN,27710101999,MSISDN,27713803912,\n",
		p.id, p.requestID, outcome, ended, p.amount)
}

func (h *hub) importRows(tenant, rows string, flags ...string) (string, error) {
	const headings = "transaction_id,request_id,outcome,started_at,completed_at,amount,currency,payer_type,payer,payee_type,payee,receipt\n"
	file := filepath.Join(h.t.TempDir(), "export.csv")
	must(h.t, os.WriteFile(file, []byte(headings+rows), 0o600))
	return h.try(append([]string{"phee", "import", file, "--tenant", tenant, "--zone", "UTC"}, flags...)...)
}

// writeImported leaves two versions of applied settings, of which only the second has importedPayments, and four imports.
func writeImported(t *testing.T, binary string) {
	h := &hub{t: t, binary: binary, dir: t.TempDir()}
	h.start("--data", "data")
	h.applySettings("hub: {tenants: [greenbank, bluebank]}")
	h.applySettings("hub: {tenants: [{id: greenbank, importedPayments: true}, {id: bluebank, importedPayments: true}]}")
	imports := func(tenant, rows string, flags ...string) {
		if out, err := h.importRows(tenant, rows, flags...); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	imports("greenbank", importedPaid.row("paid")+importedFailed.row("failed")+importedDoubt.row("")+importedResolved.row("")+
		importedCorrected.row("paid")+importedKeyless.row("paid"))
	imports("greenbank", importedCorrected.row("failed"), "--correct")
	imports("bluebank", importedElsewhere.row("paid"))
	// Without --correct, the first row resolves a doubt. The second is stored, but does not change a final state.
	if out, err := h.importRows("greenbank", importedResolved.row("paid")+importedPaid.row("failed")); !strings.Contains(out, "--correct") {
		t.Fatalf("the change of a final state is not reported: %v: %s", err, out)
	}
	own := h.pay("own", "1.00")
	h.awaitGet("/api/v1/transfers/"+own, `"state":"COMMITTED"`)
	h.checkImported()
	h.kill()
	h.packWith(own, importedArchive)
}

func TestImportedPaymentsOfFormat9(t *testing.T) {
	if *importedBy != "" {
		writeImported(t, *importedBy)
	}
	t.Parallel()
	h, own := unpack[string](t, importedArchive)
	h.start("--data", "data")
	h.checkImported()
	h.awaitState(own, "COMMITTED")
	h.awaitState(h.pay("new", "2.00"), "COMMITTED")
	h.kill()

	h.start("--data", "data")
	h.checkImported()
	h.expectBooks("997.00", "3.00")
}

// checkImported checks that each imported payment has its state, and that a repeat of its request is rejected.
func (h *hub) checkImported() {
	for _, p := range []importedPayment{
		importedPaid, importedFailed, importedDoubt, importedResolved, importedCorrected, importedKeyless, importedElsewhere,
	} {
		as := []string{"Platform-TenantId", p.tenant}
		// The repeat is first, so that it also meets a hub that has only just started.
		if p.requestID != "" {
			got := h.await(`^[^5].*`, func() string {
				return h.send("POST", "/channel/transfer", transfer(p.amount), append(as, "X-CorrelationID", p.requestID)...)
			})
			if !strings.HasPrefix(got, "409") || !strings.Contains(got, p.id) {
				h.t.Errorf("the repeat of %s gets %s, want 409 with its id", p.id, got)
			}
			h.await(p.id, func() string { return h.send("GET", "/channel/txnState/"+p.requestID, "", as...) })
		}
		channelState := `"(?:transferState|errorCode)":"` + p.state + `"`
		h.await(channelState, func() string { return h.send("GET", "/channel/transfer/"+p.id, "", as...) })
		shown := h.await(`"state":"`+p.state+`"`, func() string { return h.send("GET", "/api/v1/transfers/"+p.id, "", as...) })
		for _, fact := range []string{`"tenantId":"` + p.tenant, `"amount":"` + p.amount, "27710101999", "27713803912"} {
			if !strings.Contains(shown, fact) {
				h.t.Errorf("the imported payment lacks %s: %s", fact, shown)
			}
		}
	}
}
