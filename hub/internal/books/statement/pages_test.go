package statement

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestNoWrappedLineIsATag(t *testing.T) {
	const file = ":20:S\n:25:1\n:60F:C260531EUR9,\n:61:260531D1,NTRFa\n:86:at 14\n%[1]s\n:61:260531D1,NTRFb\n%[1]s\n:62M:C260531EUR7,\n" +
		":86:printed at 14\n%[1]s\n-\n:20:S\n:25:1\n:60M:C260531EUR7,\n:61:260531D1,NTRFc\n:62F:C260531EUR6,\n"
	for minute := range 60 {
		content, rows := fmt.Sprintf(file, fmt.Sprintf(":%02d:07 by card", minute)), ""
		summary, err := Read([]byte(content), Options{}, func(r Row) error {
			rows += r.Account + r.Receipt + fmt.Sprint(strings.Contains(r.Text, "by card"), " ")
			return nil
		})
		got := fmt.Sprint(rows, summary.Balances, summary.Discrepancies, err)
		if got != "1atrue 1btrue 1cfalse [{1 9.00 EUR 6.00 EUR}] [] <nil>" {
			t.Errorf("minute %d gives %s", minute, got)
		}
	}
}

// camtPages writes a debit of 1.00 on each page. A page has balances such as OPBD=9.
func camtPages(pages ...string) string {
	text := "<Document>"
	for _, balances := range pages {
		text += "\n<Stmt>"
		for balance := range strings.FieldsSeq(balances) {
			code, amount, _ := strings.Cut(balance, "=")
			text += "<Bal><Tp><CdOrPrtry><Cd>" + code + `</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">` + amount + "</Amt><CdtDbtInd>CRDT</CdtDbtInd></Bal>"
		}
		text += `<Ntry><Amt Ccy="EUR">1</Amt><CdtDbtInd>DBIT</CdtDbtInd><Sts>BOOK</Sts></Ntry></Stmt>`
	}
	return text + "</Document>"
}

func TestEachWayOfPagingKeepsTheBalances(t *testing.T) {
	const header, row = "Reference,Debit,Balance,Currency\n", "a,1,,EUR\n"
	const top = "Account:,7\nOpening Balance:,9\n"
	for name, content := range map[string]string{
		"interim balances":   camtPages("OPBD=9 ITBD=8", "ITBD=8 ITBD=7", "ITBD=7 CLBD=6"),
		"only at the ends":   camtPages("OPBD=9", "", "CLBD=6"),
		"on every page":      camtPages("OPBD=9 CLBD=6", "OPBD=9 CLBD=6", "OPBD=9 CLBD=6"),
		"carried forward":    top + header + row + "Balance c/f,,8,\n" + header + "Balance b/f,,8,\n" + row + row + "Closing balance,,6,\n",
		"brought forward":    top + header + row + "Account:,7\nOpening Balance:,8\n" + header + row + row + "Closing Balance:,6\n",
		"closing at the top": top + "Closing Balance:,6\n" + header + row + "Balance c/f,,8,\nBalance b/f,,8,\n" + row + row,
	} {
		if got := read(content, Options{}); !strings.HasSuffix(got, "-1.00 EUR; from 9.00 to 6.00 EUR") {
			t.Errorf("%s: %s", name, got)
		}
		for _, balance := range []string{"9", "8", "6"} {
			changed := strings.NewReplacer(">"+balance+"<", ">5<", ","+balance, ",5").Replace(content)
			if got := read(changed, Options{}); changed != content && !strings.Contains(got, ", not ") {
				t.Errorf("%s with 5 for %s: %s", name, balance, got)
			}
		}
	}
	for content, want := range map[string]string{
		camtPages("CLBD=6"):                             "from 7.00 to 6.00 EUR",
		top + header + row + "Account:,8\n" + row:       "line 5: it names another account",
		header + "\"a,1.00,,EUR\nb\",2.00,,EUR\n" + row: "line 2: a cell in quotes contains what looks like further rows",
	} {
		if got := read(content, Options{}); !strings.Contains(got, want) {
			t.Errorf("%q is read as %q, want %q", content, got, want)
		}
	}
}

func TestALayoutSaysWhatDirectionMarksMean(t *testing.T) {
	marks := Layout{Directions: map[string]string{"S": "out", "H": "in", "D": "in", "-": "out"}, Currency: "EUR"}
	for content, want := range map[string]string{
		"id,amount,direction\na,1,S\nb,2,h\nc,3,D\nd,4,-\ne,5,DR\n": "a -1.00 EUR; b 2.00 EUR; c 3.00 EUR; d -4.00 EUR; e -5.00 EUR",
		"id,amount,type\na,1,S\n":                                   "a -1.00 EUR",
		"id,amount\na,1.50 S\nb,2H\n":                               "a -1.50 EUR; b 2.00 EUR",
		"id,amount,direction\na,1,C\n":                              `the direction "C" is unknown`,
	} {
		if got := read(content, Options{Layout: marks}); !strings.Contains(got, want) {
			t.Errorf("%q is read as %q, want %q", content, got, want)
		}
	}
	if got := read("id,amount,S/H\na,1,S\n", Options{Layout: marks}); !strings.Contains(got, "name their column") {
		t.Errorf("marks in an unknown column give %q", got)
	}
	marks.Columns = map[string]string{"direction": "S/H"}
	if got := read("id,amount,S/H\na,1,S\n", Options{Saved: []Layout{marks}}); got != "a -1.00 EUR" {
		t.Errorf("a saved layout gives %q", got)
	}
}

func TestAFileHasOneOrderOfDayAndMonth(t *testing.T) {
	day := time.Date(2026, 5, 4, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		dates    string
		declared DateOrder
		want     string
	}{
		{"05/04/2026 04/05/2026 20/04/2026", "", "2026-04-05 2026-05-04 2026-04-20 []"},
		{"05/04/2026 04/05/2026 04/20/2026", "", "2026-05-04 2026-04-05 2026-04-20 []"},
		{"05/04/2026 05/03/2026", "", "2026-05-04 2026-05-03 []"},
		{"05/04/2026", DayFirst, "2026-04-05 [no row is dated within 7 days"},
		{"01/02/2026", "", "the dates do not show whether the day or the month comes first: state --date-order"},
		{"20/04/2026 04/21/2026", "", `"20/04/2026" in line 2 begins with the day, and "04/21/2026" in line 3 with the month`},
		{"20/04/2026", MonthFirst, "does not have the order mdy"},
	} {
		content, got := "date,id,amount\n"+strings.ReplaceAll(c.dates+" ", " ", ",a,1\n"), ""
		summary, err := Read([]byte(content), Options{Day: day, Layout: Layout{Currency: "EUR", DateOrder: c.declared}}, func(r Row) error {
			got += r.Day(day) + " "
			return nil
		})
		if got += fmt.Sprint(summary.Warnings, err); !strings.Contains(got, c.want) {
			t.Errorf("%s gives %q, want %q", c.dates, got, c.want)
		}
	}
}
