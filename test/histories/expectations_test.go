//go:build integration || slow

package histories

// expectations are the steps that only scripts have. The judge accepts an action that the hub rejects, so a script that is about an
// action states its result.
var expectations = []action{
	{verb: "compare-views", onWorld: func(w *world, _ step) { w.judgeRemainders() }},
	{verb: "expect", onItem: (*world).expect, fitsItem: func(*world, *item) bool { return true }},
}

// expect compares what an item's money has added to some accounts and wallets, as in "expect d1 shop=0 bob=26".
func (w *world) expect(it *item, s step) {
	balances := w.balances(it.money)
	for account, amount := range s.options {
		if balances[account] != parseCents(amount) {
			w.fail(books, "a script expects other balances", it.money, "%s", s)
			return
		}
	}
}
