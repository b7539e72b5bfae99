package badday

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// row is an entry on a provider's statement.
type row struct {
	entry
	receipt string
}

const (
	chargeText  = "Ledger fee"
	chargeCents = 35
	// chargesPerDay is how many equal charges a provider takes. They have no reference.
	chargesPerDay = 2
)

// statementRails are the rails that send statements.
var statementRails = []struct{ tenant, id string }{{Amber, mpesa}, {Amber, mtn}, {Cobalt, bank}}

// statementsOf returns a rail's interim statement and its final one, which repeats all rows of the first.
func statementsOf(rail, date string, rows []row) []string {
	lines, balance := []string{"Date,Reference,Details,Amount,Balance,Currency\n"}, int64(100*ample)
	add := func(reference, text string, cents int64) {
		balance += cents
		lines = append(lines, fmt.Sprintf("%s,%s,%s,%s,%s,KES\n", date, reference, text, decimal(cents), decimal(balance)))
	}
	for range chargesPerDay {
		add("", chargeText, -chargeCents)
	}
	for _, r := range rows {
		if r.place == rail {
			add(r.receipt, "Payment", -r.cents)
		}
	}
	interim := max(len(lines)-10, 1+chargesPerDay)
	return []string{strings.Join(lines[:interim], ""), strings.Join(lines, "")}
}

func decimal(cents int64) string { return money.Amount{Minor: cents, Currency: "KES"}.Decimal() }

// openBreak is a difference in the operations API.
type openBreak struct {
	ID    string
	Break struct {
		Kind, Source, TransactionID, Detail string
		Item                                struct{ ID, Place, Amount, Direction, DescriptionText string }
	}
}

// accountant reconciles a day that lies within one date.
type accountant struct {
	client
	date  string
	score *Score
}

// CloseBooks reconciles the day with the books and with the providers' overlapping statements, and adds each difference that is left
// to a score. The accountant books only the providers' charges, and matches the prompts whose receipt was in a lost callback.
func (d *Day) CloseBooks(s *Score) *Score {
	d.latency(Cobalt, "1ms", "1ms") // Fineract's books are read at night
	a, rows := accountant{d.client, d.began.UTC().Format(time.DateOnly), s}, d.world.railRows()
	for _, r := range statementRails {
		for _, content := range statementsOf(r.id, a.date, rows) {
			a.reconcile(r.tenant, map[string]any{"rail": r.id, "content": []byte(content)})
		}
	}
	a.reconcile(Jade, nil)
	a.book(a.bookings(d))
	for began := time.Now(); len(a.openBreaks()) > 0 && time.Since(began) < d.timeout; {
		time.Sleep(10 * time.Second)
	}
	time.Sleep(30 * time.Second) // the day is reconciled again
	for _, b := range a.openBreaks() {
		s.add(unexplained, fmt.Sprintf("a break is left: %+v", b.Break))
	}
	for _, r := range statementRails {
		a.checkPosition(r.tenant, r.id)
	}
	return s
}

func (a accountant) reconcile(tenant string, statement map[string]any) {
	body, err := json.Marshal(map[string]any{"tenantId": tenant, "date": a.date, "statement": statement})
	must(a.t, err)
	var run struct{ ID, State, Error string }
	must(a.t, a.do(Operator, http.MethodPost, "/api/v1/reconciliations", string(body), nil).decode(&run))
	for began := time.Now(); run.State == "RUNNING" && time.Since(began) < callerTimeout; {
		time.Sleep(time.Second)
		a.get(Operator, "/api/v1/reconciliations/"+run.ID, &run)
	}
	if run.State != "CLEAN" && run.State != "BREAKS" {
		a.score.add(unexplained, fmt.Sprintf("the reconciliation of %s has no result: %+v", tenant, run))
	}
}

func (a accountant) openBreaks() []openBreak { return list[openBreak](a.client, "/breaks?state=OPEN&") }

// book requests all bookings at once, because the day is reconciled again after them. Each has the fields of its request.
func (a accountant) book(bookings map[openBreak]string) {
	failures := make(chan string, len(bookings))
	var running sync.WaitGroup
	for b, fields := range bookings {
		running.Go(func() {
			if err := a.act("/breaks/book", fmt.Sprintf(`,"ids":[%q],%s`, b.ID, fields)); err != nil {
				failures <- fmt.Sprintf("a break cannot be booked: %+v: %v", b.Break, err)
			}
		})
	}
	running.Wait()
	close(failures)
	for failure := range failures {
		a.score.add(unexplained, failure)
	}
}

// bookings explains the charges, and the rows of M-PESA's prompts whose callback the hub may have missed. Only that has the receipt.
func (a accountant) bookings(d *Day) map[openBreak]string {
	groups, j := d.byAmount(), judge{troubles: d.troubles}
	bookings, charges := map[openBreak]string{}, 0
	for _, b := range a.openBreaks() {
		item := b.Break.Item
		switch p := owner(groups, entry{mpesa, "", -cents(item.Amount)}); {
		case item.DescriptionText == chargeText:
			bookings[b] = `"as":"charge"`
			charges++
		case item.ID != "" && p != nil && p.kind == prompt:
			if troubled, _ := j.troubled(p, p.life()); troubled {
				bookings[b] = fmt.Sprintf(`"as":"match","transactionId":%q`, p.listed.TransactionID)
				a.score.matchedByHand++
			}
		}
	}
	if want := chargesPerDay * len(statementRails); charges != want {
		a.score.add(unexplained, fmt.Sprintf("the statements have %d charges, and %d were open", want, charges))
	}
	return bookings
}

// checkPosition counts a rail whose position at the day's close is not its provider's balance.
func (a accountant) checkPosition(tenant, rail string) {
	var day struct {
		Positions []struct{ Place, Closing, StatementBalance string }
	}
	a.get(Operator, "/api/v1/day-closes/"+tenant+"/"+a.date, &day)
	for _, p := range day.Positions {
		if p.Place == "rail:"+rail && p.Closing == p.StatementBalance {
			return
		}
	}
	a.score.add(unexplained, fmt.Sprintf("the day of %s does not close at its provider's balance: %+v", rail, day.Positions))
}
