//go:build integration || slow

package guards

import (
	"cmp"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/test/payments/dev"
)

// customer has an account at greenbank. Its phone number is used with a plus sign, so a later account that has exactly that number
// takes it over.
type customer struct{ account, phone, attributes string }

func (c customer) party() string {
	return fmt.Sprintf(`{"type":"MSISDN","id":"+%s","institution":"greenbank"}`, c.phone)
}

func (c customer) partyInfo() string {
	return fmt.Sprintf(`{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"+%s","fspId":"greenbank"}}`, c.phone)
}

// trial is one payment, with customers of its own. Its failures name the cell and end only that, because a bubble allows no subtests.
type trial struct {
	*hub
	way  way
	cell string
	// key is the order's idempotency key. apiKey is its credential, unless a signed-in client sends it.
	key, apiKey  string
	payer, payee customer
	// cents are unique in the hub, so they find the payment.
	cents int64
	// sender is the name of a payer outside the hub.
	sender string
	// earlier is the id of what the order builds on.
	earlier string
	dueAt   time.Time
	// before has the balances at the time that the order is accepted.
	before map[string]int64
}

var serial atomic.Int64

func (h *hub) newTrial(w way, cell string) *trial {
	n := h.trials.Add(1)
	x := &trial{hub: h, way: w, cell: cell, key: fmt.Sprint("order-", n), cents: 1000 + n, sender: "Some Sender"}
	x.payee = x.open("", "")
	x.payer = x.open("", fmt.Sprintf(`,"savings":%q`, x.payee.account))
	return x
}

func (x *trial) token() string { return cmp.Or(x.apiKey, x.client()) }

func (x *trial) errorf(format string, args ...any) {
	x.t.Helper()
	x.t.Errorf("%s: %s", x.cell, fmt.Sprintf(format, args...))
}

func (x *trial) must(err error) {
	x.t.Helper()
	if err != nil {
		x.errorf("%v", err)
		runtime.Goexit()
	}
}

func decimal(cents int64) string { return money.Amount{Minor: cents, Currency: "USD"}.Decimal() }

func (x *trial) amount() string { return decimal(x.cents) }

// larger is the amount of a payment that the order builds on.
func (x *trial) larger() string { return decimal(x.cents + 2000) }

// call sends a request for greenbank. route is such as "POST /path".
func (x *trial) call(token, key, route, body string, header ...string) dev.Answer {
	x.t.Helper()
	method, path, _ := strings.Cut(route, " ")
	if len(header) == 0 {
		header = []string{"Platform-TenantId: greenbank"}
	}
	key = cmp.Or(key, fmt.Sprint("call-", serial.Add(1)))
	a, err := x.Try(method, path, body, append(header,
		"Authorization: Bearer "+token, "Content-Type: application/json", "X-CorrelationID: "+key, "Idempotency-Key: "+key)...)
	x.must(err)
	return a
}

// idOf returns the id in the response to a request that must succeed.
func (x *trial) idOf(a dev.Answer) string {
	x.t.Helper()
	if a.Status >= http.StatusMultipleChoices {
		x.must(fmt.Errorf("a request gets %d %s", a.Status, a.Body))
	}
	var created struct {
		ID     string
		Action struct{ ID string }
	}
	a.JSON(x.t, &created)
	return cmp.Or(created.Action.ID, created.ID)
}

// request asks for an operator's action, and approves it if it needs that. It returns the action's path, or "" if it is rejected.
func (x *trial) request(key, path, members string) string {
	x.t.Helper()
	a := x.call(x.staff(), key, "POST "+path, `{"reason":"a test"`+members+`}`)
	if a.Status >= http.StatusMultipleChoices {
		return ""
	}
	action := "/api/v1/actions/" + x.idOf(a)
	if strings.Contains(a.Body, `"WAITING"`) {
		x.call(x.idp.Token("checker", "approver"), "", "POST "+action+"/approve", `{"reason":"a test"}`)
	}
	return action
}

// act is request for an action that must be done.
func (x *trial) act(path, members string) {
	x.t.Helper()
	action := x.request("", path, members)
	if action == "" {
		x.must(fmt.Errorf("%s gets %v", path, x.call(x.staff(), "", "POST "+path, `{"reason":"a test"`+members+`}`).Body))
	}
	x.await(action, `"state":"DONE"`)
}

func (x *trial) await(path, part string) {
	x.t.Helper()
	var got dev.Answer
	for pause := 20 * time.Millisecond; pause < time.Minute; pause *= 2 {
		if got = x.call(x.staff(), "", "GET "+path, ""); strings.Contains(got.Body, part) {
			return
		}
		time.Sleep(pause)
	}
	x.must(fmt.Errorf("%s never has %s: %.600s", path, part, got.Body))
}

const accounts = "/api/v1/ledgers/greenbank/accounts"

// open opens an account with 100.00. phone may be empty.
func (x *trial) open(phone, attributes string) customer {
	n := serial.Add(1)
	c := customer{account: fmt.Sprint("a-", n), phone: cmp.Or(phone, fmt.Sprint(27720000000+n)), attributes: attributes}
	x.act(accounts, fmt.Sprintf(`,"account":%q,"displayName":"Holder of %[1]s","currency":"USD",`+
		`"aliases":[{"partyIdType":"MSISDN","partyIdentifier":%[2]q},{"partyIdType":"ACCOUNT_ID","partyIdentifier":%[1]q}]`,
		c.account, c.phone))
	x.mark(c, "tier", "open")
	x.act(accounts+"/"+c.account+"/fund", `,"amount":{"amount":"100","currency":"USD"},"reference":"`+c.account+`"`)
	return c
}

func (x *trial) mark(c customer, attribute, value string) {
	all := fmt.Sprintf("%q:%q%s", attribute, value, c.attributes)
	if attribute != "tier" { // Each change replaces all attributes.
		all += `,"tier":"open"`
	}
	x.act(accounts+"/"+c.account+"/set", `,"accountAttributes":{`+all+`}`)
}

// own is the customer whose side greenbank guards first.
func (x *trial) own() customer {
	if x.way.isIncoming {
		return x.payee
	}
	return x.payer
}

// balance returns what is available, so a hold that stays counts as paid.
func (x *trial) balance(c customer) int64 {
	var books struct{ Accounts []dev.Account }
	x.call(x.staff(), "", "GET /sim/ledgers/greenbank/accounts", "").JSON(x.t, &books)
	i := slices.IndexFunc(books.Accounts, func(a dev.Account) bool { return a.Account == c.account })
	available, err := money.Parse(books.Accounts[i].Available, "USD")
	x.must(err)
	return available.Minor
}

const (
	// delay is the time from the acceptance of an order that waits until it is due.
	delay = 20 * time.Second
	// settling is enough for a payment that meets no obstacle.
	settling = 10 * time.Second
)

// accept does all that precedes the moment at which the guards must hold.
func (x *trial) accept() {
	x.dueAt = time.Now().Add(delay)
	if x.way.accept != nil {
		x.way.accept(x)
		time.Sleep(3 * time.Second)
	}
	x.before = map[string]int64{x.payer.account: x.balance(x.payer), x.payee.account: x.balance(x.payee)}
}

// order sends the order, or waits until it is due.
func (x *trial) order() {
	if x.way.order != nil {
		x.way.order(x)
	} else {
		time.Sleep(time.Until(x.dueAt))
	}
	time.Sleep(settling)
}

// repeat sends the caller's last request again.
func (x *trial) repeat() {
	if x.way.order != nil {
		x.way.order(x)
	} else {
		x.way.accept(x)
	}
	time.Sleep(delay + settling)
}

// expect compares what the payer has paid and the payee has got since the acceptance.
func (x *trial) expect(paid, got int64) {
	x.t.Helper()
	if x.way.isIncoming {
		paid = 0
	}
	gave, gained := x.before[x.payer.account]-x.balance(x.payer), x.balance(x.payee)-x.before[x.payee.account]
	if gave != paid || gained != got {
		x.errorf("the payer has paid %d and the payee has got %d, want %d and %d: %+v", gave, gained, paid, got, x.payment())
	}
}

func (x *trial) expectPaid() {
	x.t.Helper()
	x.expect(x.cents, x.cents)
}

func (x *trial) expectUnpaid() {
	x.t.Helper()
	x.expect(0, 0)
}

type shownPayment struct {
	ID, State, Amount string
	Failure           struct{ Code string }
	NextAction        struct{ ID string }
}

// payment returns the newest one with the trial's amount; the zero value if there is none.
func (x *trial) payment() (found shownPayment) {
	var list struct{ Items []shownPayment }
	x.call(x.client(), "", "GET /v1/payments?limit=100", "").JSON(x.t, &list)
	for _, p := range list.Items {
		if p.Amount == x.amount() {
			return x.show(p.ID)
		}
	}
	return found
}

func (x *trial) show(id string) (p shownPayment) {
	x.call(x.client(), "", "GET /v1/payments/"+id, "").JSON(x.t, &p)
	return p
}

func (x *trial) setFaults(faults string) {
	x.idOf(x.call(x.staff(), "", "PUT /sim/faults", `{"faults":[`+faults+`]}`))
}
