package statement

import (
	"archive/zip"
	"fmt"
	"strings"
	"testing"
	"time"
)

func page(account string, opening int, description string) string {
	return fmt.Sprintf(":20:S\n:25:%s\n:60F:C260531EUR%d,\n:61:260531D1,NTRFEREF\n:86:%s\n:62F:C260531EUR%d,\n-\n",
		account, opening, description, opening-1)
}

func TestADeclaredReferenceIsKeptWhole(t *testing.T) {
	for description, want := range map[string]string{
		"/EREF/4417002931/BENM//NAME/ADA":          "4417002931",
		"/EREF/INV/26/7.1//CNTP/X/":                "INV/26/7.1",
		"/TRTP/SEPA/EREF/31-05-2026 \n12:00 77":    "31-05-2026 12:00 77",
		"166?20EREF+Order 17 of?21 May?22SVWZ+Tea": "Order 17 of May",
		"166?20KREF+A.1?30BANK":                    "A.1",
	} {
		_, err := Read([]byte(page("1", 9, description)), Options{}, func(r Row) error {
			if r.Receipt != want || r.References[0] != want {
				t.Errorf("%q has the references %q, want %q", description, r.References, want)
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	}
}

func TestThePagesOfAnArchiveAreJoinedByAccount(t *testing.T) {
	for want, files := range map[string][]string{
		"from 9.00 to 6.00 EUR":                            {page("1", 8, ""), page("1", 9, ""), page("1", 7, "")},
		"from 9.00 to 8.00 EUR; from 8.00 to 7.00 EUR":     {page("1", 9, ""), page("2", 8, "")},
		"opening balance of a further page 5.00, not 8.00": {page("1", 9, ""), page("1", 5, "")},
		"p1 -10.50 EUR fee 50":                             {sample(t, "camt053.xml"), sample(t, "camt054.xml")},
		`"1": it is neither camt nor MT940`:                {page("1", 9, ""), plain},
		"the archive is empty":                             {},
	} {
		var content strings.Builder
		archive := zip.NewWriter(&content)
		for i, file := range files {
			member, err := archive.Create(fmt.Sprint(i))
			if err != nil {
				t.Fatal(err)
			}
			fmt.Fprint(member, file)
		}
		if err := archive.Close(); err != nil {
			t.Fatal(err)
		}
		if got := read(content.String(), Options{}); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestEachSpellingOfADateGivesTheSameDay(t *testing.T) {
	for _, date := range []string{
		"2026-05-03", "2026-05-03T23:00:00+03:00", "03/05/2026", "5/3/2026, 8:00:00 PM", "03.05.26", "260503", "03-MAY-2026", "May 3, 2026",
		"46145",
	} {
		if got := (&Row{Date: date}).Day(time.Date(2026, 5, 4, 0, 0, 0, 0, time.UTC)); got != "2026-05-03" {
			t.Errorf("%s is read as %q", date, got)
		}
	}
}

func TestAnUnknownLayoutIsShown(t *testing.T) {
	p := Inspect([]byte("Konto;7\nBeleg;Soll;Haben\na;1,50;\n"), Options{})
	if got := fmt.Sprint(p.Headings, p.Rows); got != "[Beleg Soll Haben] [[a 1,50 ]]" || p.Problem == "" {
		t.Errorf("the preview is %+v", p)
	}
	long := "id,amount,currency\n" + strings.Repeat("A1,1,USD\n", 70) + "Summary,,\n"
	table := Inspect([]byte(long), Options{}).Table
	if got := fmt.Sprint(len(table.Rows), table.Rows[50], table.Positions); got != "51 {72 [Summary  ]} map[amount:2 currency:3 id:1]" {
		t.Errorf("a readable table has the cells %s", got)
	}
}
