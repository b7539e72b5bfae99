package reconcile

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit"
)

func TestASignOrAFeeHasOneMeaning(t *testing.T) {
	const fees = "id,amount,fee,balance\nin,10,0,110\n"
	for content, want := range map[string]string{
		"id,amount\nout,10\nin,10\nx,-1\n": "[out different-direction x missing-in-hub]",
		fees + "out,-10,1,99\n":            "[]",
		fees + "out,-11,1,99\n":            "[]",
		fees + "out,-11,1,98\n":            "[out different-amount]",
	} {
		w := traded()
		w.run(t, content)
		expect(t, fmt.Sprint(w.found), want)
	}
}

// payouts returns a world with some payouts, and the cells of their rows in a signed table without balances.
func payouts(count int) (w *world, rows [][]string) {
	w = &world{}
	for i := range count {
		id := fmt.Sprintf("PAY%07d", i)
		w.pay(id, contract.Committed, "1h", "1h")
		w.post(id+":book", "a", -1000, "1h")
		rows = append(rows, []string{"2026-05-31", id, "-10.00", "completed"})
	}
	return w, rows
}

func tableOf(rows [][]string) string {
	var text strings.Builder
	text.WriteString("Date,Reference,Amount,Status\n")
	for _, row := range rows {
		text.WriteString(strings.Join(row, ",") + "\n")
	}
	return text.String()
}

func TestNoChangedTableIsClean(t *testing.T) {
	random := rand.New(rand.NewPCG(uint64(testkit.Seed(t)), 0))
	for range 5 {
		for _, change := range []string{"none", "sign", "amount", "status", "reference", "drop", "double"} {
			w, rows := payouts(2 + random.IntN(4))
			switch i := random.IntN(len(rows)); change {
			case "sign":
				rows[i][2] = "10.00"
			case "amount":
				rows[i][2] = usd(-1001 - random.Int64N(500)).Decimal()
			case "status":
				rows[i][3] = []string{"pending", "failed", "reversed", "gebucht"}[random.IntN(4)]
			case "reference":
				rows[i][1] = fmt.Sprintf("PAY%07d", (i+1+random.IntN(len(rows)))%(len(rows)+1))
			case "drop":
				rows = slices.Delete(rows, i, i+1)
			case "double":
				rows = append(rows, rows[i])
			}
			if _, err := w.try(t, tableOf(rows)); (err == nil && len(w.found) == 0) != (change == "none") {
				t.Errorf("the change %s gives %v and %v:\n%s", change, w.found, err, tableOf(rows))
			}
		}
	}
}

// read returns the run of a file of the rail bank for 5 January.
func (m *month) read(options ops.StatementOptions, content string) ops.Reconciliation {
	options.Rail, options.Currency = "bank", "USD"
	request := ops.Reconciliation{ID: uuid.NewString(), Tenant: "green", Date: january(5), Statement: &options}
	_, err := m.service.Start(m.t.Context(), request, []byte(content))
	must(m.t, errors.Join(err, m.service.drain(m.t.Context())))
	report, err := m.service.runs.Get(m.t.Context(), request.ID)
	must(m.t, err)
	return report
}

func TestARowKeepsItsIDWhenALayoutReadsMoreOfIt(t *testing.T) {
	const header = "Date,Details,Credit,Balance,Purpose\n"
	memo := ops.StatementOptions{Columns: map[string]string{"memo": "Purpose"}}
	for name, c := range map[string]struct {
		first, second string
		options       ops.StatementOptions
	}{
		"a further line":      {"2000-01-05,Deposit,7,97,\n", "2000-01-05,Deposit,7,97,\n,INV00017,,,\n", ops.StatementOptions{}},
		"a line of words":     {"2000-01-05,Deposit,7,97,\n", "2000-01-05,Deposit,7,97,\n,by Ada,,,\n", ops.StatementOptions{}},
		"a further column":    {"2000-01-05,Deposit,7,97,INV00017\n", "2000-01-05,Deposit,7,97,INV00017\n", memo},
		"a further reference": {"2000-01-05,SLIP0001,7,97,INV00017\n", "2000-01-05,SLIP0001,7,97,INV00017\n", memo},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := newMonth(t)
			time.Sleep(5 * 24 * time.Hour)
			m.read(ops.StatementOptions{}, header+c.first)
			before := m.openBreaks()
			again, after := m.read(c.options, header+c.second), m.openBreaks()
			if again.Result == nil || again.Result.Statement.Repeated != 1 || len(after) != 1 || after[0].ID != before[0].ID {
				t.Errorf("%s: %s, with the breaks %+v", name, again.Error, after)
			}
		})
	}
}

func TestASavedLayoutIsChangedAndDeleted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMonth(t)
		time.Sleep(5 * 24 * time.Hour)
		const file = "Beleg;Soll\nX1;7.000\n"
		layouts := ops.NewStatements(m.store)
		own := ops.StatementOptions{Columns: map[string]string{"id": "Beleg", "debit": "Soll"}, SaveAs: "own"}
		own.DecimalMark = ","
		expect(t, m.read(own, file).Error, "")
		own.SaveAs = "second"
		if got := m.read(own, file).Error; !strings.Contains(got, "would never be used") {
			t.Errorf("a second layout gives %q", got)
		}
		expect(t, m.read(ops.StatementOptions{Layout: "own", SaveAs: "own", End: "Ende"}, file).Error, "")
		saved, err := layouts.Layout(t.Context(), "green", "own")
		expect(t, fmt.Sprint(saved.Columns, saved.DecimalMark+saved.End, err), "map[debit:Soll id:Beleg],Ende<nil>")
		expect(t, m.read(ops.StatementOptions{}, file).Result.Statement.Layout, "own")
		must(t, layouts.DeleteLayout(t.Context(), "green", "own"))
		expect(t, string(m.read(ops.StatementOptions{}, file).State), "FAILED")
	})
}
