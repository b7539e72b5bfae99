package reconcile

import (
	"testing"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/statement"
)

func TestTheSumOfAStatementsRowsLeavesOutThoseThatAreNotSettled(t *testing.T) {
	s := survey{totals: moveSums{}}
	row := func(minor int64) statement.Row {
		return statement.Row{Amount: money.Amount{Minor: minor, Currency: "USD"}}
	}
	pending, failed := row(-2000), row(-4000)
	pending.Status, failed.Status = statement.Pending, statement.Failed
	for _, r := range []statement.Row{row(-700), pending, failed} {
		s.add(r, alias{})
	}
	if totals := s.totals.rows(); len(totals) != 1 || totals[0].Amount != "-7.00" {
		t.Errorf("the totals are %+v", totals)
	}
}
