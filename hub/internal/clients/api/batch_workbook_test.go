package api_test

import (
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

// twoPayments returns a workbook with payments in lines 4 and 5, and an empty column payee_dfsp_id in I, after change has edited it.
func twoPayments(t *testing.T, change func(f *excelize.File) error) string {
	t.Helper()
	return workbook(t, func(f *excelize.File, _ func(string, any, string)) {
		err := f.SetSheetRow("Sheet1", "A5", &[]any{2, "msisdn", 27710101999, "msisdn", 27713803913, 2, "USD", "bonus"})
		if err == nil {
			err = change(f)
		}
		if err != nil {
			t.Fatal(err)
		}
	})
}

func withSheet(t *testing.T, name string, visible bool, row ...any) string {
	t.Helper()
	return twoPayments(t, func(f *excelize.File) error {
		_, _ = f.NewSheet(name)
		_ = f.SetSheetVisible(name, visible)
		return f.SetSheetRow(name, "A1", &row)
	})
}

func TestWhatAWorkbookShowsIsWhatIsPaid(t *testing.T) {
	const both = "1 27713803912 1.5 USD wages\n2 27713803913 2 USD bonus"
	merged := func(from, to string) string {
		return twoPayments(t, func(f *excelize.File) error { return f.MergeCell("Sheet1", from, to) })
	}
	formula := func(cell string) string {
		return twoPayments(t, func(f *excelize.File) error { return f.SetCellFormula("Sheet1", cell, `"old"&"bank"`) })
	}
	struck := &excelize.Font{Strike: true}
	expectOutcomes(t, map[string][2]string{
		"merged title":              {merged("A1", "H1"), both},
		"merged note":               {merged("H4", "H9"), strings.Replace(both, "bonus", "wages", 1)},
		"merged amount":             {merged("F4", "F5"), "!line 5, amount is merged"},
		"formula without a result":  {formula("I5"), "!line 5, payee_dfsp_id is a formula without a saved result"},
		"row of such formulas":      {formula("E6"), "!line 6, payee_identifier is a formula without a saved result"},
		"such a formula in a title": {formula("A2"), both},
		"empty result":              {rezip(t, formula("I5"), strings.NewReplacer("</f>", "</f><v></v>").Replace), both},
		"such a formula as a total": {twoPayments(t, func(f *excelize.File) error {
			_ = f.SetCellValue("Sheet1", "A6", "Total")
			return f.SetCellFormula("Sheet1", "F6", "SUM(F4:F5)")
		}), both},
		"struck row": {twoPayments(t, func(f *excelize.File) error {
			style, _ := f.NewStyle(&excelize.Style{Font: struck})
			return f.SetCellStyle("Sheet1", "A5", "H5", style)
		}), "!line 5 is struck through"},
		"struck part of a cell": {twoPayments(t, func(f *excelize.File) error {
			return f.SetCellRichText("Sheet1", "E5", []excelize.RichTextRun{{Text: "12", Font: struck}, {Text: "34"}})
		}), "!line 5 is struck through"},
		"rows on a second sheet": {withSheet(t, "Page 2", true, 3, "msisdn", 27710101999,
			"msisdn", 27713803914, 3, "USD"), `!worksheet "Page 2", line 1`},
		"three decimals": {
			workbook(t, func(_ *excelize.File, set func(string, any, string)) { set("F4", 12.396, "0.00") }),
			"!line 4, amount shows 12.40 but holds 12.396",
		},
	})
}

func TestAMergedInstitutionCountsForEachOfItsRows(t *testing.T) {
	h := newHub(t)
	got := h.batch(twoPayments(t, func(f *excelize.File) error {
		_ = f.SetCellValue("Sheet1", "I4", "oldbank")
		return f.MergeCell("Sheet1", "I4", "I5")
	}))
	rows, _ := h.kept()
	if len(rows) != 2 || rows[0].PayeeTenant != "oldbank" || rows[1].PayeeTenant != "oldbank" {
		t.Errorf("%s: %+v, want both rows at oldbank", got.text, rows)
	}
}

func TestWhatIsNotReadGetsAWarning(t *testing.T) {
	for warning, file := range map[string]string{
		`the worksheet \"Help\" was not read`: withSheet(t, "Help", true, "Use the type", "msisdn"),
		`the worksheet \"May\" was not read`:  withSheet(t, "May", false, 3, "msisdn", 27710101999, "msisdn", 27713803914, 3, "USD"),
		"column 1 has names":                  "name," + header + "Ada," + wage,
		"line 3 is a signature":               header + wage + "Prepared by Ada",
	} {
		if got := newHub(t).batch(file); got.status != 202 || !strings.Contains(got.text, warning) {
			t.Errorf("%d %s, want the warning %s", got.status, got.text, warning)
		}
	}
}
