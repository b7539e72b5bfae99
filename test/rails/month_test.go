//go:build integration || slow

package rails

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const openingFloat = 5000_00

func dollars(cents int64) string { return money.Amount{Minor: cents, Currency: "USD"}.Decimal() }

func currentDay() string { return time.Now().UTC().Format(time.DateOnly) }

// floatAccount is an account at a provider. Each of its statements repeats the rows of the day before.
type floatAccount struct {
	moved            int64
	yesterday, today string
}

func (a *floatAccount) post(reference, text string, cents int64) {
	a.moved += cents
	a.today += strings.Join([]string{currentDay(), reference, text, dollars(cents), dollars(openingFloat + a.moved), "USD\n"}, ",")
}

func (a *floatAccount) statement() string {
	rows := a.yesterday + a.today
	a.yesterday, a.today = a.today, ""
	return "Date,Reference,Details,Amount,Balance,Currency\n" + rows
}

// backOffice is greenbank, which pays out on the rail acme and receives on the rail till.
type backOffice struct {
	*hub
	args       []string
	stream     string
	random     *rand.Rand
	acme, till floatAccount
	// wallet and shop are what the customers must have, in cents.
	wallet, shop int64
	// bookings has the flags that book a row, by its description.
	bookings map[string]string
	// payouts has the id of each day's first payout.
	payouts []string
}

func startBackOffice(t *testing.T) *backOffice {
	acme, till := &adapter{capabilities: `{"operations":["payout"]}`}, &adapter{capabilities: `{"operations":[],"issuer":"till"}`}
	o := &backOffice{stream: t.TempDir(), random: rand.New(rand.NewPCG(testkit.Seed(t), 0)), wallet: 1000_00}
	o.bookings = map[string]string{"Stamp duty": "charge --rule-limit 1.00"}
	const tenants = `[{id: greenbank, rails: [{id: acme, kind: http, url: %q}, {id: till, kind: http, url: %q, incomingKeys: [%q]}], ` +
		`reconciliation: {accountCodes: {"rail:acme": "1310", "rail:till": "1320", "provider-charges:acme": "6110"}, ` +
		`accountRules: [{text: stamp duty, account: "6120"}]}}, bluebank]`
	const exporters = "[{kind: file, dir: %q, mask: false, filter: {include: [usual, job_batch, journal, message_memory]}}]"
	o.args = []string{
		"--hub.tenants", fmt.Sprintf(tenants, hubtest.NewServer(t, acme).URL, hubtest.NewServer(t, till).URL, incomingKey),
		"--exporters", fmt.Sprintf(exporters, o.stream),
	}
	time.Sleep(9 * time.Hour)
	o.hub = startDev(t, o.args...)
	o.adapter = acme
	return o
}

// whileStopped stops the hub for something, because a running one would poll through the night.
func (o *backOffice) whileStopped(do func()) {
	o.End(syscall.SIGTERM)
	do()
	o.Process = dev.StartCommand(o.t, o.Data, append([]string{"dev", "--data", o.Data}, o.args...)...)
}

func (o *backOffice) pay(receipt string) (id string, cents int64) {
	cents = 100 + o.random.Int64N(900)
	o.adapter.respond(strings.Replace(done, "R-1", receipt, 1), none)
	id = o.payOut(dollars(cents))
	o.await(id, "COMMITTED")
	o.wallet -= cents
	return id, cents
}

func (o *backOffice) notify(receipt string, cents int64) {
	body := incomingBody(receipt, `"account":"green-shop"`, dollars(cents))
	report := o.Ask(http.MethodPost, "/rails/incoming/greenbank/till", body, asJSON, "Authorization: Bearer "+incomingKey)
	o.await(o.accepted(report), "COMMITTED")
}

// trade makes a day's payments, and one kind of difference. It returns what happens after the day is signed.
func (o *backOffice) trade(day int) (afterwards func()) {
	name := func(prefix string) string { return fmt.Sprint(prefix, "-", day) }
	payout, cents := o.pay(name("OUT"))
	o.payouts = append(o.payouts, payout)
	o.acme.post(name("OUT"), "Payout", -cents)
	o.acme.post("", "Stamp duty", -25)
	o.notify(name("IN"), cents)
	o.till.post(name("IN"), "Paybill", cents)
	o.shop += cents
	switch day % 7 {
	case 0:
		o.till.post(name("LOST"), "Lost paybill", 700)
		o.shop, o.bookings["Lost paybill"] = o.shop+700, "credit --account green-shop"
		return func() { o.notify(name("LOST"), 700) }
	case 1:
		o.acme.post(name("OUT"), "Account closed", cents-10)
		o.wallet, o.bookings["Account closed"] = o.wallet+cents-10, "return"
	case 2:
		id, cents := o.pay(name("HIDDEN"))
		o.acme.post(name("BANK"), "Unnamed payout", -cents)
		o.bookings["Unnamed payout"] = "match --payment " + id
	case 3:
		o.acme.post("", "Top-up", 300_00)
		o.bookings["Top-up"] = "transfer"
	case 4:
		o.till.post(name("PORTAL"), "Paid in the portal", -cents)
		o.bookings["Paid in the portal"] = "write-off"
	case 5:
		return func() {
			_, cents := o.pay(name("LATE"))
			o.acme.post(name("LATE"), "Payout", -cents)
		}
	case 6:
		id, cents := o.pay(name("BACK"))
		o.acme.post(name("BACK"), "Payout", -cents)
		o.acme.post(name("RT"), "Unpaid", cents)
		o.wallet, o.bookings["Unpaid"] = o.wallet+cents, "return --payment "+id
	}
	return func() {}
}

func (o *backOffice) openBreaks() []ops.BreakCase {
	var open ops.List[ops.BreakCase]
	o.Ask(http.MethodGet, "/api/v1/breaks?state=OPEN", "").JSON(o.t, &open)
	return open.Items
}

// bookAndSign books each row that has a break, and signs the day once it equals the providers' balances.
func (o *backOffice) bookAndSign() {
	for _, c := range o.openBreaks() {
		if item := c.Break.Item; item != nil && item.Row != "" {
			if o.bookings[item.Text] == "" {
				o.t.Fatalf("on %s there is an unexpected break: %+v, with the row %+v", currentDay(), c.Break, *item)
			}
			book := append([]string{"break", "book", c.ID, "--as"}, strings.Fields(o.bookings[item.Text])...)
			delete(o.bookings, item.Text)
			if item.Text == "Account closed" {
				_, _, errs := o.Command(append(book, "--payment", o.payouts[0], "--reason", "a slip")...)
				if !strings.Contains(errs, "the row names the payment") {
					o.t.Errorf("a return of another payment gives %q", errs)
				}
			}
			o.approveAction(o.request(book...), "DONE")
			o.expectAt("/api/v1/breaks/"+c.ID, `"booked":true`)
			if _, _, errs := o.Command(append(book, "--reason", "again")...); !strings.Contains(errs, "booked already") {
				o.t.Errorf("a second booking gives %q", errs)
			}
			time.Sleep(4 * time.Second) // the day is reconciled again
		}
	}
	testkit.Succeeds(o.t, "every difference is booked", func() error {
		var day struct {
			Obstacle            string
			OpenBreaks          int
			OpenItems, Warnings []any
		}
		response := o.Ask(http.MethodGet, "/api/v1/day-closes/greenbank/"+currentDay(), "")
		response.JSON(o.t, &day)
		if day.Obstacle != "" || day.OpenBreaks > 0 || len(day.OpenItems)+len(day.Warnings) > 0 {
			return fmt.Errorf("the day is %s with the breaks %+v", response.Body, o.openBreaks())
		}
		return nil
	})
	o.approveAction(o.request("day", "sign", "--tenant", "greenbank", "--date", currentDay()), "DONE")
}

// rebuildStore replaces the operations store with one that is made from the audit stream.
func (o *backOffice) rebuildStore() {
	time.Sleep(10 * time.Second) // until the exporter has flushed
	before := o.Ask(http.MethodGet, "/api/v1/breaks", "").Body
	o.whileStopped(func() {
		store := filepath.Join(o.Data, "operations.db")
		if err := os.Remove(store); err != nil {
			o.t.Fatal(err)
		}
		if result := dev.Run(o.t, nil, "operations", "rebuild", o.stream, "--store", store, "--data", o.Data); result.Code != 0 {
			o.t.Fatalf("operations rebuild: %+v", result)
		}
	})
	if after := o.Ask(http.MethodGet, "/api/v1/breaks", "").Body; after != before || len(o.openBreaks()) == 0 {
		o.t.Fatalf("the breaks were %s, and are now %s", before, after)
	}
}

// ledger adds up the signed journals by account.
func (o *backOffice) ledger(from string) map[string]int64 {
	o.expectAt("/api/v1/day-closes/greenbank/"+currentDay(), "SIGNED")
	journal := o.Ask(http.MethodGet, "/api/v1/day-closes/greenbank/"+currentDay()+"/journal.csv?from="+from, "").Body
	lines, err := csv.NewReader(strings.NewReader(journal)).ReadAll()
	if err != nil {
		o.t.Fatalf("%v: %s", err, journal)
	}
	sums := map[string]int64{}
	for _, l := range lines[1:] {
		debit, _ := money.Parse(l[5], "USD") // one of the two is empty
		credit, _ := money.Parse(l[6], "USD")
		sums[l[3]] += debit.Minor - credit.Minor
	}
	return sums
}

func TestAMonthEndsWithEachFloatAtItsProvidersBalance(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		days := testkit.Scale(9, 30) // the events repeat each week, and the store is rebuilt on the ninth day
		o, first := startBackOffice(t), currentDay()
		for day := range days {
			if day > 0 {
				o.whileStopped(func() { time.Sleep(24 * time.Hour) })
			}
			afterwards := o.trade(day)
			o.Reconcile("greenbank", o.acme.statement(), "--rail", "acme")
			o.Reconcile("greenbank", o.till.statement(), "--rail", "till")
			if day == 8 {
				o.rebuildStore()
			}
			o.bookAndSign()
			afterwards()
		}
		o.expectBooks("green-1 " + dollars(o.wallet) + ", green-shop " + dollars(o.shop))
		got := o.ledger(first)
		want := map[string]int64{"1310": o.acme.moved, "1320": o.till.moved, "6120": int64(days) * 25, "customers": 1000_00 - o.wallet - o.shop}
		for account, cents := range want {
			if got[account] != cents {
				t.Errorf("the journals add %d to the account %s, want %d", got[account], account, cents)
			}
		}
		o.expectAt("/api/v1/day-closes/greenbank/"+currentDay()+"/items?place=rail:acme&currency=USD&category=charges", "Stamp duty")
	})
}
