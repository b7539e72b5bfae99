//go:build integration || slow

package histories

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// Ann, Bob and the shop bank at greenbank, and Cat at bluebank. Wes and Zoe have wallets at the rail.
var (
	firstPhones = map[string]string{
		"ann": "27710000001", "bob": "27710000002", "shop": "27710000003", "cat": "27710000004", "wes": "254700000001", "zoe": "254700000002",
		pia: "27730000001",
	}
	wallets = map[string]string{firstPhones["wes"]: "wes", firstPhones["zoe"]: "zoe", firstPhones[pia]: pia}
)

// The tenant's own accounts.
const (
	suspense   = "suspense"
	feeAccount = "fees"
)

// The partner gets splits, and the heir gets the money of an account that is closed for good.
const (
	partner = "partner"
	heir    = "heir"
)

// The states of a payment that the suite tells apart.
const (
	committed = "COMMITTED"
	aborted   = "ABORTED"
	inDoubt   = "IN_DOUBT"
)

func isWallet(customer string) bool { return wallets[firstPhones[customer]] != "" }

func tenantOf(customer string) string {
	if customer == "cat" {
		return blue
	}
	return green
}

// money is one debt or one deposit, with everything that follows from it.
type money struct {
	name, payer, payee string
	amount             cents
	// orders is how often the payer has asked to pay it. It is 0 if the order was refused or was not the payer's.
	orders int
	// mayDebit and mayCredit have the accounts that were authorised.
	mayDebit, mayCredit map[string]bool
	debts
	// excuse names a risk that an approver was shown, or a contract that a place has broken.
	excuse string
	// doubleExcuse is the same for paying the debt twice.
	doubleExcuse string
	// creditedAsNew reports that an approver was warned of a return, and has credited its row as new money.
	creditedAsNew bool
	// isGranted is true for the money of a start under a named grant, which the hub may take back from the account that has it.
	isGranted bool
	// excess is what the rail has moved beyond what it has reported.
	excess cents
	// repairs are the offers that the operator has taken after the last step.
	repairs []string
	// sentFrom is the payer's number in the last file that had this wage.
	sentFrom string
	// steps are those that have touched it.
	steps history
	// offers has the latest step of each verb that could have touched it.
	offers map[string]offer
}

// debts is what has followed from taking a money back.
type debts struct {
	// reversed is true once the rail has taken some of it back, which authorises a debit of whoever has it.
	reversed bool
	// writtenOff is what operators have given up. charged is what they have recovered from other accounts than the debtor's.
	writtenOff cents
	charged    map[string]cents
	// givenUp is what steps have written off of the payer's own debt. An approver has so let the payer keep it.
	givenUp cents
	// rowsWrittenOff has the amounts of the rows that operators have written off, by break.
	rowsWrittenOff map[string]cents
}

// item is something that a script can name: an order, a row, a deposit, a refund or an assignment.
type item struct {
	// repeated is true once an approver has allowed another refund despite this one.
	repeated bool
	// followsReversal is true for a refund that was ordered after the hub had shown the reversal of its whole original.
	followsReversal bool

	name, kind string
	money      *money
	// id is that of its payment, once it has one.
	id string
	// cancelled is the id of the payment whose cancellation the hub has accepted.
	cancelled string
	// order is a caller's request, which can be repeated.
	order   *order
	deposit *movement
	// invented is set for the booking of a return that an operator has made up.
	invented *movement
	// holder is the payment whose money a refund has taken, if an operator has named one.
	holder string
	// typed is the account that the payer of a deposit has named.
	typed string
	batch *batch
	// booked is the break of its row, if an operator has booked that.
	booked string
	// status and reason are those of a row in the result file.
	status, reason string
}

// order is a request with an idempotency key.
type order struct {
	caller, path, key string
	body              any
	// scheme is the rail's id when it was first sent. With another one, a repeat would be another request.
	scheme string
	// era counts the retentions that had passed when it was last sent.
	era int
}

type batch struct {
	name, id string
	rows     []*item
	order    *order
	era      int
	// debts and day are those of a file. A retry has none.
	debts []*money
	day   string
	// cancelled means that its rows are no longer owed unless they are sent again.
	cancelled bool
}

// firstRail is the id of the rail until it is renamed.
const firstRail = "acme"

// secondRail takes the payouts that the first cannot, with the option rails=two. The same provider keeps its books.
const secondRail = "orbit"

// world has the places, the hub, and the record of what the history has done.
type world struct {
	hub      *hub
	settings step
	cores    map[string]*core // by tenant
	further  *furtherSystems
	rail     *provider
	scheme   *scheme
	urls     map[string]string // of the places
	phones   map[string]string // the customers' present numbers
	receiver *receiver

	monies  []*money
	items   []*item
	batches []*batch
	// payments is the hub's list after the last step, oldest first. owners has their money, by id and by transfer.
	payments []*payment
	owners   map[string]*money
	// receivables are those that the hub listed then.
	receivables []*receivable

	// days are those on which the hub has run.
	days []string
	// era counts the retentions that have passed.
	era int
	// expired has the payments from before the last of them.
	expired []*payment
	restoring
	revoked  bool
	isScaled bool

	reconciling
	working
	granting
	// closedForGood has the accounts that never reopen.
	closedForGood map[string]bool

	played   history
	findings []finding
}

// restoring is the state of the backups.
type restoring struct {
	// backups counts them, and canRestore is true while the latest one has not been restored.
	backups    int
	canRestore bool
	restores   int
	archive    archiveState
}

// reconciling is the state of the statements.
type reconciling struct {
	// uploaded has the statement that the hub last got for each rail and day.
	uploaded map[string]string
	// statements has the files that can be withdrawn and sent again, oldest first.
	statements []statementFile
}

func newWorld(t *testing.T, settings step) *world {
	time.Sleep(9 * time.Hour) // a payment at midnight may be on either day's statement
	w := &world{
		settings: settings, rail: &provider{id: firstRail}, owners: map[string]*money{}, phones: map[string]string{}, days: []string{today()},
		cores: map[string]*core{
			green: newCore("ann", "bob", "shop", partner, heir, suspense, feeAccount, soldDollars, boughtEuros,
				promotions, "ann-savings", "ann-credit", "shop-credit", taxAccount, loanAccount),
			blue: newCore("cat"),
		},
		granting: granting{wasAborted: map[string]bool{}, mayLackFlow: map[string]bool{}, mayLackHooks: map[string]bool{}},
		receiver: &receiver{latest: map[string]payment{}, seen: map[string]bool{}}, played: history{settings},
		reconciling: reconciling{uploaded: map[string]string{}}, closedForGood: map[string]bool{}, working: newWorking(),
	}
	w.hub = newHub(t, w.flags)
	w.hub.submit, w.hub.onDone = w.submitAction, w.noteAction
	w.urls = map[string]string{"rail": servePlace(t, w.hub.afar(w.rail)), "receiver": hubtest.NewServer(t, w.receiver).URL}
	for tenant, c := range w.cores {
		w.urls[tenant] = servePlace(t, w.hub.afar(c.handler()))
	}
	for customer, phone := range firstPhones {
		w.phones[customer] = phone
	}
	w.rail.bank = bank{books: settings.options["bank"], credits: settings.options["credits"]}
	w.rail.submits = settings.options["payouts"] == "submitted" || w.rail.isBank()
	w.further = newFurtherSystems(t)
	w.scheme = newScheme(t, settings)
	if settings.options["partitions"] != "" {
		w.hub.gossip = hubtest.FreeAddress(t)
	}
	return w
}

func (w *world) open() {
	w.hub.start()
	w.deployCharges()
	w.deployProducts()
	if got := w.hub.post(green, "/v1/webhooks", object{"url": w.urls["receiver"]}, "Idempotency-Key", "receiver"); !got.ok() {
		stop("the webhook is refused: %s", got)
	}
}

// isInit reports whether the hub has the settings that payhub init writes.
func (w *world) isInit() bool { return w.settings.subject == "init" }

// hasOpaqueRows reports whether a statement's row may lack the receipt.
func (w *world) hasOpaqueRows() bool { return w.settings.options["rows"] == "opaque" }

func (w *world) flags() []string {
	tenants := map[string]object{}
	for tenant := range w.cores {
		tenants[tenant] = object{"id": tenant, "accountSystem": object{"kind": "http", "url": w.urls[tenant]}}
		if w.isInit() {
			tenants[tenant]["reconciliation"] = object{
				"daily": "02:00", "timeZone": "UTC", "maxExplained": object{"charge": object{"USD": "50.00"}},
			}
		}
	}
	rail := object{"id": w.rail.id, "kind": "http", "url": w.urls["rail"], "incomingKeys": []string{incomingKey}}
	tenants[green]["rails"] = []object{rail}
	if hasSystems(w) {
		tenants[green]["accountSystems"] = w.further.settings
	}
	w.addLender(tenants[green])
	route := []string{w.rail.id}
	if w.settings.options["rails"] == "two" {
		second := object{"id": secondRail, "kind": "http", "url": w.urls["rail"] + "/" + secondRail, "incomingKeys": []string{incomingKey}}
		tenants[green]["rails"], route = append(tenants[green]["rails"].([]object), second), append(route, secondRail)
	}
	tenants[green]["routes"] = []object{{"prefix": "2547", "rails": route}}
	tenants[green]["suspenseAccounts"] = object{"USD": suspense}
	if w.hasStarts() {
		tenants[green]["collectionRepeats"] = 1
	}
	w.addCharges(tenants[green])
	w.addGrants(tenants[green])
	w.addProducts(tenants[green])
	ofScheme := w.scheme.join(tenants[green])
	text, err := json.Marshal([]object{tenants[green], tenants[blue]})
	must(err)
	flags := []string{
		"--hub.tenants", string(text), "--backup.store", w.hub.path("backups"),
		"--exporters", fmt.Sprintf("[{id: audit, kind: file, dir: %q, payments: true, filter: {records: [none]}}]", w.hub.path("audit")),
	}
	if w.isInit() {
		flags = append(flags, "--operations.fourEyes", "refund,decide,settle,approve-batch,cancel,retry,recover",
			"--backup.archive", "log")
	}
	if at := w.hub.gossip; at != "" {
		flags = append(flags, "--engine.initialContactPoints", "["+at+"]", "--gossip-listen", at, "--node-listen", "127.0.0.1:0")
	}
	return slices.Concat(flags, ofScheme)
}

func (w *world) newMoney(name, payer, payee string, amount cents) *money {
	m := &money{name: name, payer: payer, payee: payee, amount: amount, offers: map[string]offer{}}
	m.charged, m.rowsWrittenOff = map[string]cents{}, map[string]cents{}
	m.mayDebit = map[string]bool{suspense: true}
	m.mayCredit = map[string]bool{payer: true, payee: true, suspense: true, feeAccount: true, taxAccount: true, partner: !isWallet(payee)}
	for _, position := range []string{soldDollars, boughtEuros} {
		m.mayDebit[position], m.mayCredit[position] = isWallet(payee), isWallet(payee)
	}
	w.monies = append(w.monies, m)
	return m
}

func (w *world) newItem(name, kind string, m *money) *item {
	it := &item{name: name, kind: kind, money: m}
	w.items = append(w.items, it)
	return it
}

func (w *world) item(name string) *item {
	return first(w.items, func(it *item) bool { return it.name == name })
}

func (w *world) batch(name string) *batch {
	return first(w.batches, func(b *batch) bool { return b.name == name })
}

// paymentOf returns an item's payment as the hub last showed it, or an empty one.
func (w *world) paymentOf(it *item) *payment {
	return cmp.Or(first(w.payments, func(p *payment) bool { return p.ID == it.id }), &payment{})
}

func (w *world) paymentsOf(m *money) []*payment {
	return filter(w.payments, func(p *payment) bool { return w.owners[p.ID] == m })
}

// ownerOf returns the money of a reference at a place, or nil.
func (w *world) ownerOf(reference string) *money {
	transfer, _, _ := strings.Cut(reference, ":")
	return w.owners[transfer]
}

func (w *world) moneyOf(m *movement) *money {
	if m.operation == nil {
		return m.money
	}
	return w.ownerOf(m.operation.reference)
}

// operationOf returns the operation that the rail has for an item, or nil.
func (w *world) operationOf(it *item) (o *operation) {
	if it.id == "" {
		return nil
	}
	prefix := cmp.Or(w.paymentOf(it).transfer(), it.id) + ":"
	w.rail.with(func() {
		o = last(filter(w.rail.operations, func(o *operation) bool { return strings.HasPrefix(o.reference, prefix) }))
	})
	return o
}

// movementOf returns what the rail has moved for an item, or nil.
func (w *world) movementOf(it *item) *movement {
	if o := w.operationOf(it); o != nil {
		return o.paid
	}
	return it.deposit
}

// observe lets the hub work, and then finds the money of each payment that it lists.
func (w *world) observe() {
	w.hub.isHurried.Store(false)
	time.Sleep(1500 * time.Millisecond) // lists are up to a second behind
	w.carryEntries()
	synctest.Wait()
	for _, b := range w.batches {
		mayStart := func(row *item) bool { return row.id == "" && row.status != "SKIPPED" }
		if b.era == w.era && (len(b.rows) == 0 || slices.ContainsFunc(b.rows, mayStart)) {
			w.readResult(b)
		}
	}
	w.payments = list[*payment](w.hub, green, "/v1/payments?")
	slices.Reverse(w.payments)
	w.addBluebanksView()
	w.noteStates()
	w.earlierDebts = w.receivables
	if slices.ContainsFunc(w.payments, func(p *payment) bool { return p.has("debit", roleReceivable) }) {
		w.receivables = w.listReceivables()
	}
	for range 4 { // a recovery may list a payment before its original
		for _, p := range w.payments {
			w.adoptInstalment(p)
			w.adoptGranted(p)
			if m := cmp.Or(w.owners[p.ID], w.owners[p.Links.Original], w.owners[p.Links.StartedBy], w.receiptOwner(p)); m != nil {
				w.owners[p.ID], w.owners[p.transfer()] = m, m
			}
		}
	}
	for _, it := range w.items {
		if incoming := w.paymentsOf(it.money); it.deposit != nil && len(incoming) > 0 {
			it.id = cmp.Or(first(incoming, func(p *payment) bool { return p.Kind == "incoming" && p.State != aborted }), incoming[0]).ID
		}
	}
}

// addBluebanksView adds what only the other side sees: who has ordered a payment, what it waits for, and refunds that were rejected.
func (w *world) addBluebanksView() {
	if !slices.ContainsFunc(w.monies, func(m *money) bool { return m.payer == "cat" || m.payee == "cat" }) {
		return
	}
	for _, theirs := range list[*payment](w.hub, blue, "/v1/payments?") {
		p := first(w.payments, func(p *payment) bool { return p.ID == theirs.ID })
		if p == nil {
			theirs.onlyBlue, w.payments = true, append(w.payments, theirs)
			continue
		}
		p.CreatedBy, p.NextAction = cmp.Or(p.CreatedBy, theirs.CreatedBy), cmp.Or(p.NextAction, theirs.NextAction)
	}
}

// receiptOwner returns the money of the receipt that an incoming payment credits.
func (w *world) receiptOwner(p *payment) *money {
	for _, l := range p.Legs {
		if m := w.rail.byReceipt(l.ProviderReference); m != nil && p.Kind == "incoming" {
			return w.moneyOf(m)
		}
	}
	return nil
}

// readResult gives a batch's rows their payments and their status.
func (w *world) readResult(b *batch) {
	got := w.hub.get(operator, "/api/v1/batches/"+b.id+"/result.csv")
	if !got.ok() {
		w.hub.trace("    the result of %s is %s", b.name, got)
		return
	}
	lines, err := csv.NewReader(strings.NewReader(got.body)).ReadAll()
	must(err)
	for _, line := range lines[1:] {
		cell := func(name string) string { return line[slices.Index(lines[0], name)] }
		name := b.name + "." + cell("row")
		row := w.item(name)
		if row == nil {
			row = w.newItem(name, "row", w.debt(wallets[cell("payee_identifier")], parseCents(cell("amount"))))
			row.batch, b.rows = b, append(b.rows, row)
		}
		row.reason = cell("reason")
		if row.id, row.status = cell("transaction_id"), cell("status"); row.id != "" {
			w.owners[row.id] = row.money
		}
	}
}

func debtName(payee string, amount cents) string {
	return fmt.Sprintf("the wage of %s for %s", amount, payee)
}

// debt returns the wage that Ann owes. Equal rows of different batches are the same debt.
func (w *world) debt(payee string, amount cents) *money {
	name := debtName(payee, amount)
	if m := first(w.monies, func(m *money) bool { return m.name == name }); m != nil {
		return m
	}
	m := w.newMoney(name, "ann", payee, amount)
	m.mayDebit["ann"] = true
	return m
}
