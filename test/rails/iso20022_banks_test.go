//go:build integration || slow

package rails

import (
	"encoding/xml"
	"flag"
	"fmt"
	"math/big"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

var payrollRows = flag.Int("payroll-rows", 21, "the size of the payroll that goes through each kind of bank; at most 10,000")

// bankRow is a row of a pain.001.
type bankRow struct {
	Reference string `xml:"PmtId>EndToEndId"`
	Amount    string `xml:"Amt>InstdAmt"`
	IBAN      string `xml:"CdtrAcct>Id>IBAN"`
}

// The fate of a row follows from its account, which is its number in the sheet.
func (r bankRow) isRejected() bool { return strings.HasSuffix(r.IBAN, "3") }
func (r bankRow) isReturned() bool { return strings.HasSuffix(r.IBAN, "07") }

func (r bankRow) entry(direction, id, more string) string {
	return isoEntry(r.Amount, direction, id+r.IBAN, r.Reference, more)
}

func (r bankRow) creditBack() string {
	return r.entry("CRDT", "C", "<RtrInf><Rsn><Cd>AC04</Cd></Rsn></RtrInf>")
}

func totalOf(rows []bankRow) (cents int64) {
	for _, r := range rows {
		amount, _ := money.Parse(r.Amount, "USD") // A wrong one changes the total.
		cents += amount.Minor
	}
	return cents
}

func entriesOf(rows []bankRow, entry func(bankRow) string) string {
	var entries strings.Builder
	for _, r := range rows {
		entries.WriteString(entry(r))
	}
	return entries.String()
}

// bookings has the entries with which each kind of bank books a submission.
var bookings = map[string]func(id string, paid, rejected []bankRow) string{
	"each row": func(_ string, paid, _ []bankRow) string {
		return entriesOf(paid, func(r bankRow) string {
			return r.entry("DBIT", "D", "<RltdPties><CdtrAcct><Id><IBAN>"+r.IBAN+"</IBAN></Id></CdtrAcct></RltdPties>")
		})
	},
	"also the rejected rows": func(_ string, paid, rejected []bankRow) string {
		debit := func(r bankRow) string { return r.entry("DBIT", "D", "") }
		return entriesOf(paid, debit) + entriesOf(rejected, debit) + entriesOf(rejected, bankRow.creditBack)
	},
	"the net sum": func(id string, paid, _ []bankRow) string { return isoSum(dollars(totalOf(paid)), "D1", id) },
	"the whole sum": func(id string, paid, rejected []bankRow) string {
		return isoSum(dollars(totalOf(paid)+totalOf(rejected)), "D1", id) + entriesOf(rejected, bankRow.creditBack)
	},
}

func staffOf(count int) string {
	var rows strings.Builder
	for i := range count {
		number, _ := new(big.Int).SetString(fmt.Sprintf("22241220%010d232100", i), 10) // MOCK, the account and NL00, in digits
		check := 98 - number.Mod(number, big.NewInt(97)).Int64()
		fmt.Fprintf(&rows, "Worker %d,NL%02dMOCK%010d,%s\n", i, check, i, dollars(int64(1+i%9)))
	}
	return rows.String()
}

// The bank gives each file out once. It gets the payroll on one day, books it on the next, and returns some rows on the third.
func TestAPayrollEndsExactAndCleanAtEachKindOfBank(t *testing.T) {
	for name, book := range bookings {
		hubtest.Run(t, name, func(t *testing.T) {
			time.Sleep(2*24*time.Hour + 10*time.Hour) // It is Monday morning.
			work := 15*time.Second + time.Duration(*payrollRows)*10*time.Millisecond
			w := isoWay{bank: &isoBank{givenOut: map[int]bool{}}}
			const https = `statement: true, https: {url: %q, uploadPath: /in, listPath: /out, fetchPath: "/out/{id}"}`
			w.tenants = fmt.Sprintf(isoRail, bankAccount, fmt.Sprintf(https, hubtest.NewServer(t, w.bank).URL), "sunday")
			w.v1Client, _ = v1Clients(startDev(t, "--hub.tenants", w.tenants))
			batch := w.approvePayroll(staffOf(*payrollRows))

			id := w.awaitSubmission("RECEIVED")
			paid, rejected, returned := w.rejectRows(id)
			days := []time.Time{time.Now()}
			w.deliver(isoStatement("1000.00", "1000.00", ""))
			time.Sleep(work)
			w.restartAfter(24 * time.Hour)
			left := 1000_00 - totalOf(paid)
			w.deliver(isoStatement("1000.00", dollars(left), book(id, paid, rejected)))
			days = append(days, time.Now())
			w.awaitSubmission("COMPLETED")
			w.restartAfter(24 * time.Hour)
			w.deliver(isoStatement(dollars(left), dollars(left+totalOf(returned)), entriesOf(returned, bankRow.creditBack)))
			time.Sleep(work)

			w.expectBooks("green-1 " + dollars(left+totalOf(returned)))
			w.expectAt("/batch/Summary/"+batch, fmt.Sprintf(`"failed":%d,`, len(rejected)))
			for _, day := range append(days, time.Now(), days[0]) {
				out := w.run("reconcile", "--tenant", "greenbank", "--date", day.UTC().Format(time.DateOnly), "--rail", "acme")
				if !strings.Contains(out, "CLEAN") {
					t.Errorf("the report is %.2000s", out)
				}
			}
			awaitExceptions(w.hub, 0)
			closed := w.Ask(http.MethodGet, "/api/v1/day-closes/greenbank/"+time.Now().UTC().Format(time.DateOnly), "").Body
			expectText(t, closed, `"difference":"0.00"`)
		})
	}
}

// rejectRows reports on the file that the bank has got, and returns its rows by their fate.
func (w isoWay) rejectRows(id string) (paid, rejected, returned []bankRow) {
	var file struct {
		Rows []bankRow `xml:"CstmrCdtTrfInitn>PmtInf>CdtTrfTxInf"`
	}
	if err := xml.Unmarshal(w.sentFile(id), &file); err != nil || len(file.Rows) != *payrollRows {
		w.t.Fatalf("the file has %d rows; error: %v", len(file.Rows), err)
	}
	for _, r := range file.Rows {
		if r.isReturned() {
			returned = append(returned, r)
		}
		if r.isRejected() {
			rejected = append(rejected, r)
		} else {
			paid = append(paid, r)
		}
	}
	report := entriesOf(rejected, func(r bankRow) string { return isoRejection(r.Reference, "AC04") })
	w.deliver(isoPayroll{id: id}.statusReport("PART", report))
	return paid, rejected, returned
}
