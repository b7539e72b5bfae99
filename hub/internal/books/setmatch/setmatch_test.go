package setmatch

import (
	"fmt"
	"testing"
	"time"
)

func row(minor int64, mentions ...string) Item {
	return Item{HasRows: true, Rows: minor, Mentions: mentions, NamesPayment: len(mentions) > 0}
}

func payment(name string, minor int64) Item {
	return Item{Name: name, NamesPayment: true, Payment: minor}
}

func later(item Item, days int) Item {
	item.Day = item.Day.Add(time.Duration(days) * 24 * time.Hour)
	return item
}

func TestSuggest(t *testing.T) {
	a, b, withFee := payment("a", 100), payment("b", 200), row(290)
	withFee.Fee = 10
	for name, c := range map[string]struct {
		items []Item
		want  string
	}{
		"a reference among equal amounts":   {[]Item{a, payment("b", 100), row(100, "b")}, "[{[1 2] 0 false}]"},
		"a unique amount":                   {[]Item{a, b, row(200)}, "[{[1 2] 0 false}]"},
		"equal amounts":                     {[]Item{a, payment("b", 100), row(100)}, "[]"},
		"equal amounts of two days":         {[]Item{a, later(payment("b", 100), 1), later(row(100), 1)}, "[{[1 2] 0 false}]"},
		"an amount of another week":         {[]Item{a, later(row(100), 7)}, "[]"},
		"the other direction":               {[]Item{a, row(-100)}, "[]"},
		"a row that names another payment":  {[]Item{a, row(100, "paid")}, "[]"},
		"a second debit and its credit":     {[]Item{row(-45, "paid"), row(45)}, "[{[0 1] 0 false}]"},
		"a withdrawal and a deposit":        {[]Item{row(-45), row(45)}, "[]"},
		"too much, and a correction":        {[]Item{payment("c", -45), row(-54, "c"), row(9)}, "[{[0 1 2] 0 false}]"},
		"a settlement":                      {[]Item{a, b, payment("c", -70), later(row(300), 1)}, "[{[0 1 3] 0 false}]"},
		"one that is net of payouts":        {[]Item{a, b, payment("c", -70), row(230)}, "[{[0 1 2 3] 0 false}]"},
		"one that states its fee":           {[]Item{a, b, withFee}, "[{[0 1 2] 10 false}]"},
		"one that does not":                 {[]Item{a, b, row(290)}, "[{[0 1 2] 10 true}]"},
		"one that lists its payments":       {[]Item{a, b, payment("c", 50), row(290, "a", "b")}, "[{[0 1 3] 10 true}]"},
		"two rows that may be a settlement": {[]Item{a, b, row(290), row(295)}, "[]"},
		"one before its payments":           {[]Item{later(a, 1), later(b, 1), row(300)}, "[]"},
		"one that lacks too much":           {[]Item{a, b, row(250)}, "[]"},
	} {
		if got := fmt.Sprint(Suggest(c.items)); got != c.want {
			t.Errorf("%s gives %s, want %s", name, got, c.want)
		}
	}
}
