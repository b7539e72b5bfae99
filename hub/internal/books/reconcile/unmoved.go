package reconcile

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
)

// addUnmoved gives a statement the balance of an account whose rows add up to nothing. That is the one which continues an earlier
// statement. If none does, any of them shows the gap.
func (r *intake) addUnmoved(c *ops.StoredStatement, u statement.Unmoved) {
	chosen := u.Candidates[0]
	b := ops.StatementBalance{Account: r.storedSpelling(cmp.Or(r.options.Account, u.Account)), Currency: string(chosen.Currency)}
	known := r.balancesToContinue(c, b)
	if len(known) == 0 {
		r.warn(fmt.Sprintf("the %s rows add up to nothing, and no earlier statement has a balance, so the file needs lines "+
			"with its opening and closing balance to give one", b.Currency))
		return
	}
	for _, decimal := range known {
		balance := money.Amount{Minor: signedMinor(decimal, b.Currency), Currency: chosen.Currency}
		if slices.Contains(u.Candidates, balance) {
			chosen = balance
			break
		}
	}
	b.Opening, b.Closing = chosen.Decimal(), chosen.Decimal()
	c.Summary.Balances = append(c.Summary.Balances, b)
}

// balancesToContinue returns those at which a statement's account may open: the last one before its day, and those of that day.
func (r *intake) balancesToContinue(c *ops.StoredStatement, of ops.StatementBalance) []string {
	byAge := func(a, b ops.StoredStatement) int {
		return cmp.Or(cmp.Compare(a.Date, b.Date), cmp.Compare(a.StoredAt, b.StoredAt))
	}
	key := keyOfAccount(c, of.Account, of.Currency)
	var known []string
	for _, old := range slices.SortedFunc(slices.Values(r.statements), byAge) {
		for _, b := range old.Summary.Balances {
			switch {
			case !sharePlace(c, &old), b.Currency != of.Currency:
			case keyOfAccount(&old, b.Account, b.Currency) != key:
			case old.Date < c.Date:
				known = []string{b.Closing}
			case old.Date == c.Date:
				known = append(known, b.Opening, b.Closing)
			}
		}
	}
	return known
}
