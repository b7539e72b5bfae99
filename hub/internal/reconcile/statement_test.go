package reconcile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/payhub/payhub/hub/ops"
)

func read(content string, options ops.StatementOptions) string {
	var rows []string
	err := readStatement([]byte(content), &options, func(l line) error {
		sign := map[bool]string{true: "-"}[l.Negative]
		rows = append(rows, fmt.Sprintf("%s %s%s fee %d status %d", l.ID, sign, l.Amount.money(), l.Fee, l.Status))
		return nil
	})
	if err != nil {
		return err.Error()
	}
	return strings.Join(rows, "; ")
}

func TestStatementsAreReadAsPeopleSaveThem(t *testing.T) {
	const header = "id,amount,currency\n"
	for content, want := range map[string]string{
		"Settlement report\r\n\r\nTransfer ID;Amount;Ccy;Status\r\na;1.234,50;eur;Completed\r\nTotal;1.234,50;;\r\nEnd of report\r\n": "a 1234.50 EUR fee 0 status 0",
		"Receipt No.,Paid In,Withdrawn,Currency,Charges\nQ1,10.00,,KES,0.5\nQ2,0.00,-7,KES,\n":                                        "Q1 10.00 KES fee 50 status 0; Q2 -7.00 KES fee 0 status 0",
		header + "a,(1.50),USD\n" + header + "b,$2.5000,USD\nc,USD 3 DR,USD\n":                                                        "a -1.50 USD fee 0 status 0; b 2.50 USD fee 0 status 0; c -3.00 USD fee 0 status 0",
		header + "6F0C6D2E-52B5-5E2A-9C0C-6AE6D6B3B1A4,1,JPY\n":                                                                       "6f0c6d2e-52b5-5e2a-9c0c-6ae6d6b3b1a4 1 JPY fee 0 status 0",
		"id,amount,currency,state\na,,USD,ABORTED\n":                                                                                  "a 0.00 USD fee 0 status 1",
		header: "",
	} {
		if got := read(content, ops.StatementOptions{}); got != want {
			t.Errorf("%q is read as %q, want %q", content, got, want)
		}
	}
}

func TestAnUnreadableStatementNamesTheLineAndTheCause(t *testing.T) {
	const header = "id,amount,currency\n"
	for content, want := range map[string]string{
		header + "a,\"1,234\",USD\n":              "line 2: the amount \"1,234\" is ambiguous",
		header + "a,1.234,USD\n":                  "at most 2 decimals",
		header + "a,1,234.50,USD\n":               "more cells than the header",
		header + "a,--1,USD\n":                    "is not an amount",
		header + "a,1.23457E+06,USD\n":            "has an exponent",
		header + "a,1,USD\n,2,USD\n":              "line 3: the id is empty",
		header + "4.00173E+11,1,USD\n":            "reformatted as a number",
		header + "a,,USD\n":                       "empty or zero",
		header + "a,1,XXQ\n":                      "XXQ",
		"id,amount,currency,status\na,1,USD,hm\n": `the status "hm" is unknown`,
		"id,amount,amount,currency\n":             "twice",
		"id,debit,credit,currency\na,1,2,USD\n":   "both a debit and a credit",
		"what,ever\n":                             "no row has the headings",
	} {
		if got := read(content, ops.StatementOptions{}); !strings.Contains(got, want) {
			t.Errorf("%q is read as %q, want %q", content, got, want)
		}
	}
}

func TestAWorkbookWithItsOwnHeadings(t *testing.T) {
	book := excelize.NewFile()
	defer book.Close()
	for i, row := range [][]any{{"Statement of 31 May"}, {"ID", "Our ref", "Betrag"}, {1, "a", -10.1}, {2, "b", 0.1 + float64(len("ab"))/10}} {
		if err := book.SetSheetRow("Sheet1", fmt.Sprint("A", i+1), &row); err != nil {
			t.Fatal(err)
		}
	}
	content, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	got := read(content.String(), ops.StatementOptions{Columns: map[string]string{"id": "our REF", "amount": "Betrag"}, Currency: "EUR"})
	if want := "a -10.10 EUR fee 0 status 0; b 0.30 EUR fee 0 status 0"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
