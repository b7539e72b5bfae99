package statement

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

func TestALayoutStatesWhatAFileDoesNotShow(t *testing.T) {
	type names = map[string]string
	const fees = "id,amount,fee,balance\na,50,2,148\nb,-8,0,140\n"
	for name, c := range map[string]struct {
		content        string
		columns        names
		notation       Notation
		without, wants string
	}{
		"a status in another column": {
			"id;credit;Hinweis\na;1;Zahlung vorgemerkt\nb;2;\n",
			names{"status": "Hinweis"},
			Notation{Statuses: names{"Zahlung vorgemerkt": "pending", "": "settled"}},
			"may not be settled", "a 1.00 USD pending; b 2.00 USD",
		},
		"no status": {"id,credit,Note\na,1,on hold\n", names{"status": "-"}, Notation{}, "--column status=-", "a 1.00 USD"},
		"balances and totals": {
			"Alter Stand;10,00\nText;id;debit\nx;a;4,00\nGesamt;;5,00\nNeuer Stand;;6,00 CR\n", nil,
			Notation{Opening: []string{"Alter Stand"}, Closing: []string{"neuer stand"}, Totals: []string{"Gesamt"}},
			"line 4: the id is empty", "a -4.00 USD; line 4: total 5.00, not 4.00",
		},
		"dates":           {"date,id,credit\n03MAR2026,a,1\n", nil, Notation{DateFormat: "DDMMMYYYY"}, "--date-format", "a 1.00 USD"},
		"thousands":       {"id;credit\na;7.000\n", nil, Notation{DecimalMark: ","}, "--decimal-mark", "a 7000.00 USD"},
		"another mark":    {"id;credit\na;7.50\n", nil, Notation{DecimalMark: ","}, "a 7.50 USD", "is not a number with the decimal mark"},
		"a card's signs":  {"id,amount\na,3\n", nil, Notation{Signs: positiveOut}, "undirected", "a -3.00 USD"},
		"fees on top":     {fees, nil, Notation{Fees: feesExtra}, "--fees included or --fees extra", "from 100.00 to 140.00 USD"},
		"an encoding":     {"id;\xc8\xe1stka\na;1\n", names{"credit": "Částka"}, Notation{Encoding: "windows-1250"}, "no row", "a 1.00 USD"},
		"a separator":     {"id~credit\na~1\n", nil, Notation{Separator: "~"}, "no row", "a 1.00 USD"},
		"no header":       {"Bank\na;1,5\nb;2\n", names{"id": "#1", "debit": "#2"}, Notation{NoHeader: true, HeaderLine: 1}, "no row", "a -1.50"},
		"a line's amount": {"date,details,debit\n2026-03-03,x,1\n,INV00017 9.50 EUR,\n", nil, Notation{Continued: true}, "line 3", "INV00017 -1"},
		"wider rows": {
			"id,credit\na,1,INV00017\n", names{"memo": "#3"}, Notation{HeaderLine: 1}, "more cells than the header", "a|INV00017 1.00 USD",
		},
		"figures beside labels": {
			"Solde initial;31.12.2026;USD;5,00\nid;credit\na;1,00\nSolde final: 6,00 USD\n", nil,
			Notation{Opening: []string{"Solde initial"}, Closing: []string{"Solde final"}},
			"mark it with", "from 5.00 to 6.00 USD",
		},
		"a worksheet": {
			workbook(t, [][]any{{"id", "credit"}, {"a", 1}}, [][]any{{"id", "credit"}, {"b", 2}}), nil,
			Notation{Sheet: "Sheet2"},
			"several worksheets", "b 2.00 USD",
		},
	} {
		layout := Layout{Currency: "USD"}
		if got := read(c.content, Options{Layout: layout}); !strings.Contains(got, c.without) {
			t.Errorf("%s without a layout: got %q, want %q", name, got, c.without)
		}
		layout.Columns, layout.Notation = c.columns, c.notation
		got := read(c.content, Options{Layout: layout})
		for want := range strings.SplitSeq(c.wants, "; ") {
			if !strings.Contains(got, want) || layout.Validate() != nil {
				t.Errorf("%s: got %q and %v, want %q", name, got, layout.Validate(), want)
			}
		}
	}
	known := Options{Layout: Layout{Currency: "USD"}, Closings: []money.Amount{{Minor: 100_00, Currency: "USD"}}}
	saved := Options{Saved: []Layout{{Name: "old", Columns: names{"id": "id"}, Currency: "USD"}}}
	for want, options := range map[string]Options{"from 100.00 to 140.00": known, "from 98.00 to 140.00 USD; the balances do not": saved} {
		if got := read(fees, options); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheWholeFileShowsHowToReadACell(t *testing.T) {
	for content, want := range map[string]string{
		"id;credit\na;7.000\nb;1,5\n":                                 "a 7000.00 USD; b 1.50 USD",
		"id,credit,details\na,1,12\" tiles\nb,2,\"x, y\"\n":           "a 1.00 USD; b 2.00 USD",
		"id,credit,currency\na,\"\\7,000\",JPY\nb,\"1,000.00\",JPY\n": "a 7000 JPY",
		"id,credit,created\na,1,2018-02-25T12:34:56Z\n":               `the column "created" looks like the date`,
		"id,credit,details\na,1,\"tiles\nb,2,y\n":                     "has a field in quotes that does not end",
		"date,details,debit\n2026-03-03,Transfer,1\n,INV00017 Ada\n":  "INV00017 -1.00 USD",
		"details,date,debit\nx,2026-03-03,1\nEUR\ny,2026-03-03,2\n":   "-1.00 USD; -2.00 EUR",
		"details,date,debit\nx,2026-03-03,1\ny;2026-03-03;2\n":        "it has another separator",
		page("1", 9, "105?00SEPA?20Bill?21INV00017?32Ada"):            "|INV00017 -1.00 EUR",
		page("1", 9, "020~00SEPA~20INV00017~32Ada"):                   "|INV00017 -1.00 EUR",
		":20:S\n:25:1\n:34F:EUR0,\n:61:260531D1,NTRFa\n":              "is an MT942",
	} {
		if got := read(content, Options{Layout: Layout{Currency: "USD"}}); !strings.Contains(got, want) {
			t.Errorf("%q is read as %q, want %q", content, got, want)
		}
	}
}

func TestAFormatGivesTheDay(t *testing.T) {
	for format, date := range map[string]string{
		"DDMMMYYYY": "30DEC2026", "YY/MM/DD": "26/12/30 08:15", "DD.MM": "30.12",
		"YYYY年MM月DD日": "2026年12月30日", "* DD MMM": "Wed 30 December",
	} {
		options := Options{Day: time.Date(2027, 1, 2, 0, 0, 0, 0, time.UTC), Layout: Layout{Currency: "USD"}}
		options.Layout.DateFormat = format
		if p := Inspect([]byte("date,id,credit\n"+date+",a,1\n"), options); len(p.Read) != 1 || p.Read[0].Day != "2026-12-30" {
			t.Errorf("%s gives %+v: %s", format, p.Read, p.Problem)
		}
	}
}

func TestALayoutsListsAreBounded(t *testing.T) {
	l := Layout{Directions: map[string]string{}}
	for i := range maxWords + 1 {
		l.Directions[fmt.Sprint(i)] = "in"
	}
	if err := l.Validate(); err == nil || !strings.Contains(err.Error(), "at most 200") {
		t.Errorf("got %v", err)
	}
}
