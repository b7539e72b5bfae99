package dayclose

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/ops"
)

// openingAccount takes the other side of the money that a rail had before the first journal.
const openingAccount = "opening-balances"

type accountKey struct{ account, currency string }

func (k accountKey) compare(other accountKey) int {
	return cmp.Or(cmp.Compare(k.currency, other.currency), cmp.Compare(k.account, other.account))
}

// accountTotals are one row of a trial balance. broughtForward and openingFloat are negative for a credit.
type accountTotals struct{ broughtForward, openingFloat, debits, credits string }

type ledger map[accountKey]*accountTotals

func (l ledger) at(account, currency string) *accountTotals {
	key := accountKey{account, currency}
	if l[key] == nil {
		l[key] = &accountTotals{}
	}
	return l[key]
}

// post adds a day's journal and opening floats. A float is what a rail opens with beyond its closing position on the previous day.
func (l ledger) post(day, previous *Figures) {
	for _, line := range day.Journal() {
		t := l.at(line.Account, line.Currency)
		t.debits, t.credits = add(line.Currency, t.debits, line.Debit), add(line.Currency, t.credits, line.Credit)
	}
	closings := map[positionKey]string{}
	for _, p := range previous.Positions {
		closings[positionKey{p.Place, p.Currency}] = p.Closing
	}
	for _, p := range day.Positions {
		amount := add(p.Currency, p.Opening, minus(closings[positionKey{p.Place, p.Currency}]))
		if isZero(amount) || !strings.HasPrefix(p.Place, ops.PlaceRailPrefix) {
			continue
		}
		rail := l.at(day.accountCode(p.Place, p.Place), p.Currency)
		rail.openingFloat = add(p.Currency, rail.openingFloat, amount)
		contra := l.at(day.accountCode(openingAccount, p.Place), p.Currency)
		contra.openingFloat = add(p.Currency, contra.openingFloat, minus(amount))
	}
}

func (t *accountTotals) balance(currency string) string {
	return add(currency, t.broughtForward, t.openingFloat, t.debits, minus(t.credits))
}

// TrialBalance has each account's balance at the end of the signed day to. Its debits and credits are those of the signed journals of
// the days from and to and between them, and earlier days are brought forward. It reads only signed figures, so it never changes.
func (c *Calendar) TrialBalance(from, to string) Table {
	accounts, previous := ledger{}, &Figures{}
	for i := 0; i < len(c.signed) && c.signed[i].Date <= to; i++ {
		day := &c.signed[i].Figures
		accounts.post(day, previous)
		previous = day
		if day.Date < from {
			for key, t := range accounts {
				*t = accountTotals{broughtForward: t.balance(key.currency)}
			}
		}
	}
	table := Table{Name: "Trial balance", Numbers: []string{
		"broughtForward", "openingFloat", "journalDebits", "journalCredits", "debit", "credit",
	}}
	table.Rows = [][]string{append([]string{"tenantId", "from", "date", "account", "currency"}, table.Numbers...)}
	for _, key := range slices.SortedFunc(maps.Keys(accounts), accountKey.compare) {
		t, row := accounts[key], []string{c.tenant, from, to, key.account, key.currency}
		debit, credit := sides(t.balance(key.currency))
		for _, amount := range []string{t.broughtForward, t.openingFloat, t.debits, t.credits, debit, credit} {
			row = append(row, add(key.currency, amount))
		}
		table.Rows = append(table.Rows, row)
	}
	return table
}
