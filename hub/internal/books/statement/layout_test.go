package statement

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const (
	framedHeader = "Statement of account\nDate,Text,Cheque,Paid,Received,Balance\n****,****,****,****,****,****\n"
	framedRows   = "31/05/26,NEFT-700100200301-ANN,0000700100200301,30.00,,70.00\n" +
		"31/05/26,NEFT-700100200302-BOB,0000700100200302,,5.00,75.00\n"
	framedFooter = "SUMMARY\nOpening Balance,,,Debits,Credits,Closing Bal\n100.00,,,30.00,5.00,75.00\n,,,Dr Count,Cr Count,\n,,,1,1,\n" +
		"Printed on:,31/05/26 16:41,Printed by:,4711,Branch:,NET\n"
	framed = framedHeader + framedRows + framedFooter
)

func framedLayout(change func(*Layout)) Layout {
	l := Layout{
		Columns:  map[string]string{"id": "Cheque", "debit": "Paid", "credit": "Received", "description": "Text"},
		Currency: "USD", Reference: "0000{ref}", End: "summary",
	}
	change(&l)
	return l
}

// readDeclared sums up the receipt and the amount of each row, the ignored lines, and what the balances show.
func readDeclared(content string, options Options) string {
	var parts []string
	summary, err := Read([]byte(content), options, func(r Row) error {
		parts = append(parts, r.Receipt+" "+r.Amount.Decimal())
		return nil
	})
	if err != nil {
		return err.Error()
	}
	for _, row := range summary.Ignored {
		parts = append(parts, fmt.Sprint("-", row.Line))
	}
	for _, b := range summary.Balances {
		parts = append(parts, b.Opening.Decimal()+" to "+b.Closing.Decimal())
	}
	for _, d := range summary.Discrepancies {
		parts = append(parts, "wrong "+d.What)
	}
	return strings.Join(parts, ", ")
}

func TestALayoutHidesNoMovement(t *testing.T) {
	const cannotIgnore = "so the layout cannot ignore it"
	asItIs := func(*Layout) {}
	for name, c := range map[string]struct {
		content string
		change  func(*Layout)
		want    string
	}{
		"a footer":           {framed, asItIs, "700100200301 -30.00, 700100200302 5.00, -6, -7, -8, -9, -10, -11, 100.00 to 75.00"},
		"an end above rows":  {framed, func(l *Layout) { l.End = "****" }, cannotIgnore},
		"an ignored row":     {framed, func(l *Layout) { l.Ignore = []string{"NEFT-700100200302"} }, cannotIgnore},
		"a row below":        {framed + "31/05/26,Charge,,1.00,,\n", asItIs, cannotIgnore},
		"an unreadable row":  {framed + ",Charge,X17,1.0O,,\n", asItIs, cannotIgnore},
		"an ignored balance": {strings.Replace(framed, "5.00,75.00\n,", "5.00,74.00\n,", 1), asItIs, "wrong closing balance"},
		"an undated row between two others": {
			framedHeader + "31/05/26,A,A1,30.00,,70.00\n,Duty,,1.00,,\n31/05/26,B,B1,,5.00,74.00\n",
			func(l *Layout) { l.Ignore = []string{"Duty"} }, "wrong balance before the row",
		},
		"an amount without balances": {
			"Date,Text,Cheque,Paid,Received\n31/05/26,A,A1,30.00,\n,Duty,,1.00,\n",
			func(l *Layout) { l.Ignore = []string{"Duty"} }, "no balances show",
		},
		"a column that is not read": {
			"Date,Text,Cheque,Paid,Received,Other,Balance\n31/05/26,A,A1,30.00,0,0,70.00\n31/05/26,B,B1,0,0,5.00,75.00\n",
			asItIs, "wrong balance after a row without an amount",
		},
		"another column as the balance": {
			"Date,Text,Cheque,Paid,Received,Other,Balance\n31/05/26,A,A1,30.00,,,70.00\n",
			func(l *Layout) { l.Columns["balance"] = "Other" }, `hides the column "Balance"`,
		},
	} {
		if got := readDeclared(c.content, Options{Layout: framedLayout(c.change)}); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestColumnsAreDeclaredByPosition(t *testing.T) {
	const content = "Wallet report,,,,,\nId,Amount,Currency,Balance,Currency,\nA1,-5.00,USD,95.00,USD,R1\n"
	if got := readDeclared(content, Options{}); !strings.Contains(got, "--column currency=#3") {
		t.Errorf("a repeated heading gives %q", got)
	}
	for want, columns := range map[string]map[string]string{
		"A1 -5.00, 100.00 to 95.00": {"currency": "#3"},
		"R1 -5.00, 100.00 to 95.00": {"id": "#6", "amount": "#2", "currency": "#3"},
	} {
		if got := readDeclared(content, Options{Layout: Layout{Columns: columns}}); got != want {
			t.Errorf("%v gives %q, want %q", columns, got, want)
		}
	}
}

func TestATemplateMarksTheReference(t *testing.T) {
	for _, c := range []struct{ template, cell, want string }{
		{`{ref}\*`, `700100200301\HQB`, "700100200301"},
		{"NEFT-{ref}-*", "neft-700100200301-ANN-4411", "700100200301"},
		{"* ref {ref}", "Wages ref 700100200301", "700100200301"},
		{"NEFT-{ref}-*", "Monthly charge", "BANK1"},
	} {
		layout := Layout{Columns: map[string]string{"reference": "Details"}, Currency: "USD", Reference: c.template}
		var got Row
		_, err := Read([]byte("Id,Details,Amount\nBANK1,"+c.cell+",1\n"), Options{Layout: layout}, func(r Row) error {
			got = r
			return nil
		})
		// What a description has is never the row's own receipt.
		if err != nil || !slices.Contains(got.References, c.want) || fmt.Sprint(got.Declared()) != "[BANK1]" {
			t.Errorf("%s in %s gives %+v, %v", c.template, c.cell, got, err)
		}
	}
	for _, template := range []string{"NEFT-*", "{ref}-{ref}", "*{ref}"} {
		if (Layout{Reference: template}).Validate() == nil {
			t.Errorf("the template %s is accepted", template)
		}
	}
}

func TestASavedPositionFitsOnlyItsOwnHeader(t *testing.T) {
	saved := Layout{Columns: map[string]string{"id": "#2"}, Currency: "USD", Headings: []string{"Id", "Id", "Amount"}}
	for content, want := range map[string]string{
		"ID,ID,Amount,\nA1,B1,1,\n":      "B1 1.00",
		"Id,Currency,Amount\nA1,USD,1\n": "A1 1.00",
	} {
		if got := readDeclared(content, Options{Saved: []Layout{saved}}); got != want {
			t.Errorf("%q is read as %q, want %q", content, got, want)
		}
	}
}
