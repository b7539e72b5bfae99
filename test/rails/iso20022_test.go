//go:build integration || slow

package rails

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const (
	bankAccount = "NL41MOCK0000000001"
	isoRail     = `[{id: greenbank, rails: [{id: acme, kind: iso20022, account: {name: Green, iban: %s, currency: USD}, %s,
		pollEvery: 2s, calendar: {cutOffs: ["15:00"], weekend: [%s]}}], reconciliation: {maxExplained: {charge: {USD: "0.50"}}}}, bluebank]`
)

// isoBank takes files over HTTP, and serves those that a test delivers. An empty one cannot be fetched.
type isoBank struct {
	mu               sync.Mutex
	uploads, mailbox []string
	// givenOut has the files that it no longer lists. It is nil if the bank keeps them.
	givenOut map[int]bool
}

func (b *isoBank) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch r.URL.Path {
	case "/in":
		file, _ := io.ReadAll(r.Body) // The test parses it.
		b.uploads = append(b.uploads, string(file))
	case "/out":
		ids := []int{}
		for id := range b.mailbox {
			if !b.givenOut[id] {
				ids = append(ids, id)
			}
		}
		_ = json.NewEncoder(w).Encode(ids) // The rail reports a broken response.
	default:
		id, _ := strconv.Atoi(filepath.Base(r.URL.Path))
		if b.mailbox[id] == "" || b.givenOut[id] {
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		if b.givenOut != nil {
			b.givenOut[id] = true
		}
		fmt.Fprint(w, b.mailbox[id])
	}
}

func isoStatement(opening, closing, entries string) string {
	const balance = `<Bal><Tp><CdOrPrtry><Cd>%s</Cd></CdOrPrtry></Tp><Amt Ccy="USD">%s</Amt><CdtDbtInd>CRDT</CdtDbtInd>` +
		`<Dt><Dt>%s</Dt></Dt></Bal>`
	day := time.Now().UTC().Format(time.DateOnly)
	return "<Document><BkToCstmrStmt><Stmt><Acct><Id><IBAN>" + bankAccount + "</IBAN></Id></Acct>" +
		fmt.Sprintf(balance, "OPBD", opening, day) + fmt.Sprintf(balance, "CLBD", closing, day) + entries + "</Stmt></BkToCstmrStmt></Document>"
}

func isoEntry(amount, direction, id, reference, more string) string {
	return fmt.Sprintf(`<Ntry><Amt Ccy="USD">%s</Amt><CdtDbtInd>%s</CdtDbtInd><Sts>BOOK</Sts><BookgDt><Dt>%s</Dt></BookgDt>`+
		`<AcctSvcrRef>%s</AcctSvcrRef><NtryDtls><TxDtls><Refs><EndToEndId>%s</EndToEndId></Refs>%s</TxDtls></NtryDtls></Ntry>`,
		amount, direction, time.Now().UTC().Format(time.DateOnly), id, reference, more)
}

// isoWay is how files travel: payhub exchanges them with an isoBank, or an operator carries them.
type isoWay struct {
	bankHub
	bank *isoBank // nil for a portal
}

func (w isoWay) sentFile(id string) []byte {
	if w.bank != nil {
		w.bank.mu.Lock()
		defer w.bank.mu.Unlock()
		if len(w.bank.uploads) != 1 {
			w.t.Fatalf("the bank has got %d files", len(w.bank.uploads))
		}
		return []byte(w.bank.uploads[0])
	}
	name := filepath.Join(w.t.TempDir(), "payroll.xml")
	w.run(onAcme("download", id, "--file", name, "--by", "ada")...)
	file, err := os.ReadFile(name)
	if err != nil {
		w.t.Fatal(err)
	}
	return file
}

// deliver returns the arguments with which a reconciliation gets the file.
func (w isoWay) deliver(content string) []string {
	if w.bank != nil {
		w.bank.mu.Lock()
		w.bank.mailbox = append(w.bank.mailbox, content)
		w.bank.mu.Unlock()
		time.Sleep(5 * time.Second)
		return nil
	}
	file := filepath.Join(w.t.TempDir(), "response.xml")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		w.t.Fatal(err)
	}
	w.operate("upload", file)
	time.Sleep(5 * time.Second)
	return []string{"--statement", file}
}

// restartAfter lets time pass while the hub is stopped, because an idle day of it takes half a minute.
func (w isoWay) restartAfter(pause time.Duration) {
	w.End(syscall.SIGTERM)
	time.Sleep(pause)
	w.hub.Process = dev.StartCommand(w.t, w.Data, "dev", "--data", w.Data, "--hub.tenants", w.tenants)
}

func (w isoWay) expectClean(statement []string) {
	w.t.Helper()
	args := []string{"reconcile", "--tenant", "greenbank", "--date", time.Now().UTC().Format(time.DateOnly), "--rail", "acme"}
	if out := w.run(slices.Concat(args, statement)...); !strings.Contains(out, "CLEAN") {
		w.t.Errorf("the report is %s", out)
	}
}

func TestAPayrollGoesThroughABankAsISO20022Files(t *testing.T) {
	for _, transport := range []string{"https", "portal"} {
		hubtest.Run(t, transport, func(t *testing.T) {
			bankingDay := time.Now().UTC().AddDate(0, 0, 2).Truncate(24 * time.Hour)
			time.Sleep(time.Until(bankingDay) - 30*time.Second) // The hub starts at the end of a weekend, because its idle hours cost time.
			var w isoWay
			settings, awaited := "portal: true", "SEALED"
			if transport == "https" {
				w.bank, awaited = &isoBank{}, "RECEIVED"
				const https = `statement: true, https: {url: %q, uploadPath: /in, listPath: /out, fetchPath: "/out/{id}"}`
				settings = fmt.Sprintf(https, hubtest.NewServer(t, w.bank).URL)
			}
			weekend := time.Now().UTC().Weekday()
			w.v1Client, _ = v1Clients(startDev(t, "--hub.tenants", fmt.Sprintf(isoRail, bankAccount, settings, weekend)))
			payOverTheWeekend(w, awaited, bankingDay)
		})
	}
}

// approvePayroll takes rows with a name, an IBAN and an amount. It returns the id of their batch.
func (w isoWay) approvePayroll(rows string) string {
	sheet := filepath.Join(w.t.TempDir(), "staff.csv")
	if err := os.WriteFile(sheet, []byte("Name,IBAN,Pay\n"+rows), 0o600); err != nil {
		w.t.Fatal(err)
	}
	w.run("batch", "upload", sheet, "--tenant", "greenbank", "--payer", "MSISDN:27710101999", "--currency", "USD", "--rail", "acme",
		"--payee-type", "IBAN", "--column", "Name=payee_name", "--column", "IBAN=payee_identifier", "--column", "Pay=amount")
	var batches struct{ Items []struct{ ID string } }
	time.Sleep(2 * time.Second)
	w.Ask(http.MethodGet, "/v1/batches", "", asGreenbank).JSON(w.t, &batches)
	var approval struct{ ActionID string }
	_, out, _ := w.Command("batch", "approve-new-rows", batches.Items[0].ID, "--tenant", "greenbank", "--by", "ada", "--reason", "test",
		"-o", "json")
	if err := json.Unmarshal([]byte(out), &approval); err != nil {
		w.t.Fatal(out, err)
	}
	w.approveAction(approval.ActionID, "DONE")
	return batches.Items[0].ID
}

func payOverTheWeekend(w isoWay, awaited string, bankingDay time.Time) {
	w.approvePayroll("Ada,NL30MOCK0000000005,10.00\nBen,NL14MOCK0000000002,10.00\nCy,NL84MOCK0000000003,10.00\n")
	id := w.awaitSubmission(awaited)
	var sent struct {
		Date string   `xml:"CstmrCdtTrfInitn>PmtInf>ReqdExctnDt>Dt"`
		Rows []string `xml:"CstmrCdtTrfInitn>PmtInf>CdtTrfTxInf>PmtId>EndToEndId"`
	}
	file := w.sentFile(id)
	if err := xml.Unmarshal(file, &sent); err != nil || len(sent.Rows) != 3 || sent.Date != bankingDay.Format(time.DateOnly) {
		w.t.Fatalf("the file is %s; error: %v", file, err)
	}
	w.deliver("<Document><CstmrPmtStsRpt><OrgnlGrpInfAndSts><OrgnlMsgId>" + id + "</OrgnlMsgId><GrpSts>PART</GrpSts></OrgnlGrpInfAndSts>" +
		"<OrgnlPmtInfAndSts><TxInfAndSts><OrgnlEndToEndId>" + sent.Rows[2] + "</OrgnlEndToEndId><TxSts>RJCT</TxSts>" +
		"<StsRsnInf><Rsn><Cd>AC04</Cd></Rsn></StsRsnInf></TxInfAndSts></OrgnlPmtInfAndSts></CstmrPmtStsRpt></Document>")
	w.expectBooks("green-1 1000.00 (held 20.00)")

	time.Sleep(time.Until(bankingDay))
	debits := isoEntry("10.00", "DBIT", "B1", sent.Rows[0], "") + isoEntry("10.00", "DBIT", "B2", sent.Rows[1], "")
	w.deliver("<Document><Ntfctn><Acct><Id><IBAN>" + bankAccount + "</IBAN></Id></Acct>" + debits + "</Ntfctn></Document>")
	w.expectBooks("green-1 980.00")

	// A part comes back. The bank reports that twice, under two ids.
	w.deliver("<Document><PmtRtr><TxInf><RtrId>R1</RtrId><OrgnlEndToEndId>" + sent.Rows[0] + "</OrgnlEndToEndId>" +
		`<RtrdIntrBkSttlmAmt Ccy="USD">4.00</RtrdIntrBkSttlmAmt></TxInf></PmtRtr></Document>`)
	w.expectBooks("green-1 984.00")
	w.expectClean(w.deliver(isoStatement("100.00", "84.00", debits+isoEntry("4.00", "CRDT", "B3", sent.Rows[0], "<RtrInf/>"))))
	w.expectBooks("green-1 984.00")
}
