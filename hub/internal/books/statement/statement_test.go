package statement

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

// read describes the rows and the summary of a statement, or returns its error.
func read(content string, options Options) string {
	var parts []string
	summary, err := Read([]byte(content), options, func(r Row) error {
		words := []string{strings.Join(r.References, "|"), r.Amount.String(), string(r.Kind), string(r.Status)}
		if r.Fee != 0 {
			words = append(words, fmt.Sprint("fee ", r.Fee))
		}
		if !r.Directed {
			words = append(words, "undirected")
		}
		parts = append(parts, strings.Join(strings.Fields(strings.Join(words, " ")), " "))
		return nil
	})
	if err != nil {
		return err.Error()
	}
	for _, b := range summary.Balances {
		parts = append(parts, fmt.Sprintf("from %s to %s", b.Opening.Decimal(), b.Closing))
	}
	for _, d := range summary.Discrepancies {
		parts = append(parts, fmt.Sprintf("line %d: %s %s, not %s", d.Line, d.What, d.Stated.Decimal(), d.Computed.Decimal()))
	}
	if summary.Window != "" {
		parts = append(parts, "window "+summary.Window)
	}
	return strings.Join(append(parts, summary.Warnings...), "; ")
}

func sample(t testing.TB, name string) string {
	t.Helper()
	content, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

const (
	id    = "40b2ef5f-dde4-5c9d-adaa-cec233fdb8cb"
	short = "40b2ef5fdde45c9dadaacec233fdb8cb"
	plain = "id,amount,currency\n"
	bank  = "Date,Description,Reference,Debit,Credit,Balance,Currency\n"
)

var samples = map[string]string{
	"mpesa.csv": "TLQ9000001 -900.00 KES sweep; TLQ0000002|TLQ9000002 -500.00 KES reversal; TLQ0000003 70.00 KES failed; " +
		"TLQ0000002 500.00 KES; TLQ0000001 1000.00 KES; TLQ0000001 -15.00 KES charge; from 100.00 to 185.00 KES",
	"mojaloop-settlement.csv":     "t1 -10.00 USD; t2 50.00 USD; t3 -1250.00 KES",
	"mojaloop-reconciliation.csv": "t1 10.00 USD undirected; t2 5.00 USD failed undirected; t3 5.00 USD failed undirected; window 12",
	"bank-columns.csv":            "p1 -10.00 USD; p2 1250.50 USD; -2.50 USD; " + id + " -7.00 USD; from 100.00 to 1331.00 USD",
	"bank-drcr.csv":               "p1 -10.00 USD; p2 1250.50 USD; p1 10.00 USD",
	"camt053.xml": id + "|" + short + "|B1 -10.00 EUR; p2|B2 20.00 EUR; p3|B2 30.50 EUR; B3 -1.25 EUR charge; p4|B4 5.00 EUR reversal; " +
		"from 100.00 to 144.25 EUR",
	"camt054.xml": "p1 -10.50 EUR fee 50; p2 7.00 EUR pending",
	"mt940.sta": "B1|" + id + "|" + id[:22] + "|" + id[22:] + " -10.00 EUR; " +
		"p2|B2 1250.50 EUR; -1.25 EUR charge; p4 5.00 EUR reversal; from 100.00 to 1344.25 EUR",
}

func TestProvidersFilesAreReadWithoutOptions(t *testing.T) {
	for name, want := range samples {
		if got := read(sample(t, name), Options{}); got != want {
			t.Errorf("%s is read as\n%s, want\n%s", name, got, want)
		}
	}
}

func TestMPESAsTransfersBetweenOwnAccountsAreSweeps(t *testing.T) {
	const rows = "Q1,Business Transfer from MMF Account to Utility Account via web by ann,Completed,500.00,\n" +
		"Q2,Funds Transfer from Utility Account to Working Account,Completed,,-200.00\n" +
		"Q3,Funds Transfer from 254700000000 - Ann,Completed,10.00,\n"
	const want = "Q1 500.00 KES sweep; Q2 -200.00 KES sweep; Q3 10.00 KES"
	for _, suffix := range []string{"", " (KSHs)", " (Ksh)", " (KES)"} {
		header := fmt.Sprintf("Receipt No.,Details,Transaction Status,Paid In%s,Withdrawn%[1]s\n", suffix)
		if got := read(header+rows, Options{}); got != want {
			t.Errorf("with %q the rows are read as %q, want %q", header, got, want)
		}
	}
}

func TestTotalsAndBalancesAreCheckedAgainstTheRows(t *testing.T) {
	for _, c := range []struct{ file, old, changed, want string }{
		{"mpesa.csv", `Opening Balance:,"100.00"`, `Opening Balance:,"90.00"`, "line 4: opening balance 90.00, not 100.00"},
		{"mpesa.csv", `"1,500.00"`, `"1,600.00"`, "line 5: total 1600.00, not 1570.00"},
		{
			"bank-columns.csv", "26/12/2026,Monthly ledger fee,,2.50,,\"1,338.00\",USD\n", "",
			"line 5: balance before the row 1338.00, not 1340.50",
		},
		{"bank-columns.csv", "BALANCE C/F,,,,\"1,331.00\"", "BALANCE C/F,,,,1.00", "line 7: closing balance 1.00, not 1331.00"},
		{"bank-columns.csv", "19.50", "29.50", "line 8: total 29.50, not 19.50"},
		{"camt053.xml", "144.25", "145.25", "closing balance 145.25, not 144.25"},
		{"camt053.xml", "OPBD", "OPAV", "the balance in line 10 was not checked"},
		{"mojaloop-settlement.csv", "KES\n", "KES\nTotal,,,,,,1260.00,\n", "the figure in line 7 names no currency"},
		{"camt053.xml", "<Sum>55.50", "<Sum>65.50", "total 65.50, not 55.50"},
		{"camt053.xml", ">30.50", ">30.00", "amount of the batch entry 50.50, not 50.00"},
		{"mt940.sta", "EUR1344,25", "EUR1344,", "closing balance 1344.00, not 1344.25"},
	} {
		if got := read(strings.Replace(sample(t, c.file), c.old, c.changed, 1), Options{}); !strings.Contains(got, c.want) {
			t.Errorf("%s with %s is read as %s, want %s", c.file, c.changed, got, c.want)
		}
	}
}

func TestTablesAreReadAsPeopleSaveThem(t *testing.T) {
	for content, want := range map[string]string{
		"Report\r\n\r\nTransfer ID;Amount;Ccy;Status\r\na;1.234,50;eur;Completed\r\nTotal;1.234,50;;\r\nThe end": "a 1234.50 EUR undirected",

		"Receipt No.,Paid In,Withdrawn,Charges\nQ1,10.00,,0.5\nQ2,0.00,-7,\n": "Q1 10.00 KES fee 50; Q2 -7.00 KES",
		plain + "a,(1.50),USD\n" + plain + "b,$2.5000,USD\nc,USD 3 DR,USD\n": "a -1.50 USD undirected; b 2.50 USD undirected; c -3.00 USD; " +
			"line 4 has no debit or credit mark although other rows do, so its direction is not certain",
		plain + strings.ToUpper(id) + ",1,JPY\n":                             id + "|" + strings.ToUpper(id) + " 1 JPY undirected",
		"id,amount,currency,state\na,,USD,ABORTED\n":                         "a 0.00 USD failed undirected",
		"id,amount,currency,Txn Outcome\na,1,USD,Failed\n":                   "a 1.00 USD failed undirected",
		"Currency:,GBP\nReference,Money out,Money in\na,1,\n":                "a -1.00 GBP",
		"Reference,Amount (EUR),Type\na,1,Debit\n":                           "a -1.00 EUR",
		plain + "a,1,USD\nSubtotal,1,\nb,2,USD\nSubtotal,2,\nGrand total,3,": "a 1.00 USD undirected; b 2.00 USD undirected",
		plain + "a,1,USD\nTotal for the day,5001,USD\n":                      "a 1.00 USD undirected; line 3: total 5001.00, not 1.00",
		bank + "26/12/2026,school fees,,5000,,,USD\n":                        "-5000.00 USD",
		bank + "26/12/2026,Total Energies,r1,5,,,USD\n":                      "r1 -5.00 USD",
		bank + "26/12/2026,x,a,1,,9,USD\n26/12/2026,x,b,2,,9,USD\n": "a -1.00 USD; b -2.00 USD; " +
			"the USD balance column does not change with each row, so it was not checked",
		"id,amount,currency,x,y\n,,,EUR,heading\na,1,,,\n": "a 1.00 EUR undirected",
		plain: "",

		"Date,Details,Debit,Credit,Balance (USD)\n26/12/2026,Paid INV/2026/17,1,,9\n": "INV/2026/17 -1.00 USD; from 10.00 to 9.00 USD",

		bank + "26/12/2026,Total Energies,,5,,,USD\n":                             "-5.00 USD",
		bank + "26/12/2026,x,a,-5,,,USD\n26/12/2026,x,b,-1,,,USD\n":               "a -5.00 USD; b -1.00 USD",
		bank + "26/12/2026,x,a,5,,,USD\n26/12/2026,x,a,-5,,,USD\nTotal,,,0,,,USD": "a -5.00 USD; a 5.00 USD",
	} {
		if got := read(content, Options{}); got != want {
			t.Errorf("%q is read as %q, want %q", content, got, want)
		}
	}
}

func TestAnUnreadableStatementNamesTheLineAndTheCause(t *testing.T) {
	mt940, camt := sample(t, "mt940.sta"), sample(t, "camt053.xml")
	for content, want := range map[string]string{
		plain + "a,\"1,234\",USD\n":                    "line 2: the amount \"1,234\" is ambiguous",
		plain + "a,1.234,USD\n":                        "at most 2 decimals",
		plain + "a,1,234.50,USD\n":                     "more cells than the header",
		plain + "a,--1,USD\n":                          "is not an amount",
		plain + "a,1.23457E+06,USD\n":                  "has an exponent",
		plain + "a,1,USD\n,2,USD\n":                    "line 3: the id is empty",
		plain + "4.00173E+11,1,USD\n":                  "reformatted as a number",
		plain + "a,,USD\n":                             "the amount is empty",
		plain + "a,€1,USD\n":                           "symbol of another currency",
		plain + "a,1,XXQ\n":                            "XXQ",
		plain + "a,1,USD\nb;5000;USD;unknown debit\n":  "line 3: it has another separator",
		plain + "a,1,USD\nb 5000.00 USD\n":             "line 3: it has an amount",
		plain + "a,1,USD\nid,currency,amount\n":        "line 3: it is a header with other columns",
		"id,amount,currency,status\na,1,USD,hm\n":      `the status "hm" is unknown`,
		"id,amount,currency,Txn State,Final Result\n":  "may be the status",
		"id,amount,currency,Dr/Cr\na,1,USD,\n":         "the direction",
		"id,amount,amount,currency\n":                  "twice",
		"id,debit,credit,currency\na,1,2,USD\n":        "both a debit and a credit",
		"hubTxnID,reconciliationAmount,currency\n":     "lists failed transfers too",
		"what,ever\n":                                  "no row has the headings",
		"<html></html>":                                "is not camt.052",
		camt[:len(camt)/2]:                             "XML syntax error",
		strings.Replace(camt, "DBIT", "DEBIT", 1):      "must be CRDT or DBIT",
		mt940[:strings.LastIndex(mt940, ":62F:")]:      "may be cut off",
		strings.Replace(mt940, "C1250,5", "1250,5", 1): "line 9: the field :61:",
	} {
		if got := read(content, Options{}); !strings.Contains(got, want) {
			t.Errorf("%.80q is read as %q, want %q", content, got, want)
		}
	}
}

func TestAnUncertainDirectionIsNamed(t *testing.T) {
	for content, want := range map[string]string{
		"id,debit,credit\na,200.00 CR,\n":          `a 200.00 USD; line 2: the debit "200.00 CR" has the mark of the other column`,
		"id,debit,credit\na,,200.00 Dr\n":          `a -200.00 USD; line 2: the credit "200.00 Dr" has the mark of the other column`,
		"id,debit,credit,Dr/Cr\na,2,,CR\n":         "a -2.00 USD; line 2: its direction or type contradicts the column",
		"id,debit,credit\na,-2,\nb,3,\n":           "as many debits are negative as positive",
		"id,amount,Dr/Cr\na,2 CR,DR\n":             `line 2: its direction or type contradicts the mark of the amount "2 CR"`,
		"id,amount,type\na,2,Debit\nb,3,Payment\n": "line 3 has no debit or credit mark",

		"id,debit,credit\nOpening balance,9 CR,\na,2 DR,\nClosing balance,7 CR,\n": "a -2.00 USD; from 9.00 to 7.00 USD",
	} {
		if got := read(content, Options{Layout: Layout{Currency: "USD"}}); !strings.Contains(got, want) {
			t.Errorf("%q is read as %q, want %q", content, got, want)
		}
	}
}

func TestAnMT940NeedsNoReference(t *testing.T) {
	const page = ":25:%d\n:60F:C260531EUR9,\n:61:260531D1,NTRFa\n:62F:C260531EUR8,\n:86:a remark\n"
	const want = "a -1.00 EUR; a -1.00 EUR; from 9.00 to 8.00 EUR; from 9.00 to 8.00 EUR"
	if got := read(fmt.Sprintf(page+page, 1, 2), Options{}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAReportNamesAPaymentByItsULID(t *testing.T) {
	content := strings.Replace(sample(t, "mojaloop-settlement.csv"), "t1", "7M000000000000000000000000", 1)
	if got := read(content, Options{}); !strings.HasPrefix(got, "00000000-0000-5000-8000-000000000000 -10.00 USD") {
		t.Errorf("got %q", got)
	}
}

func TestOneWindowOfAReportIsSelected(t *testing.T) {
	content := strings.Replace(sample(t, "mojaloop-reconciliation.csv"), "INVALID,", "COMMITTED,13", 1)
	if got, want := read(content, Options{Window: "13"}), "t3 5.00 USD undirected; window 13"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func workbook(t *testing.T, sheets ...[][]any) string {
	book := excelize.NewFile()
	defer book.Close()
	for n, rows := range sheets {
		name := fmt.Sprint("Sheet", n+1)
		if _, err := book.NewSheet(name); err != nil {
			t.Fatal(err)
		}
		for i, row := range rows {
			if err := book.SetSheetRow(name, fmt.Sprint("A", i+1), &row); err != nil {
				t.Fatal(err)
			}
		}
	}
	content, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	return content.String()
}

func TestASavedLayoutIsRecognisedByItsHeadings(t *testing.T) {
	page := [][]any{{"Statement of 31 May"}, {"ID", "Our ref", "Betrag"}, {1, "a", -10.1}, {2, "b", 0.1 + float64(len("ab"))/10}}
	options := Options{Saved: []Layout{
		{Name: "other", Columns: map[string]string{"id": "Their ref", "amount": "Betrag"}, Currency: "CHF"},
		{Name: "own", Columns: map[string]string{"id": "our REF", "amount": "Betrag"}, Currency: "EUR"},
	}}
	const want = "a -10.10 EUR undirected; b 0.30 EUR undirected"
	if got := read(workbook(t, page, [][]any{{"Printed by Ada"}}), options); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := read(workbook(t, page, [][]any{{3, "c", 5}}), options); !strings.Contains(got, `worksheet "Sheet2", line 1`) {
		t.Errorf("a second page is read as %q", got)
	}
}

func FuzzRead(f *testing.F) {
	for name := range samples {
		f.Add(sample(f, name))
	}
	f.Fuzz(func(_ *testing.T, content string) { read(content, Options{}) })
}
