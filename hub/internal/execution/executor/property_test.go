package executor_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/testkit"
)

// No flow creates or loses money or pays without authority, and each status agrees with the books.
// LEGS_CASES sets the number of cases.
// LEGS_CASE names the first one, and runs only that one unless LEGS_CASES is set too.
func TestRandomFlowsKeepTheBooks(t *testing.T) {
	first, cases := 0, testkit.Scale(400, 5_000)
	if n, err := strconv.Atoi(os.Getenv("LEGS_CASE")); err == nil {
		first, cases = n, 1
	}
	if n, err := strconv.Atoi(os.Getenv("LEGS_CASES")); err == nil {
		cases = n
	}
	seed, seen := testkit.Seed(t), map[string]int{}
	const maxFailures = 5
	for n, failures := first, 0; n < first+cases && failures < maxFailures; n++ {
		if !t.Run(strconv.Itoa(n), func(t *testing.T) { runCase(t, seed, n, seen) }) {
			failures++
		}
	}
	t.Logf("%d cases: %v", cases, seen)
	for _, event := range []string{
		"COMMITTED", "ABORTED", "crash", "cancel", "decision", "restore", "recovery", "stale worker", "late success",
		"further attempt", "parked", "confirmed", "notice", "first rules", "screened split", "rejected split", "suspense",
	} {
		if cases >= 400 && seen[event] == 0 {
			t.Errorf("no case had: %s", event)
		}
	}
}

// The credit of this case was open at the restore and had not run. The restored flow fails, so the money goes to suspense.
func TestARecoveryKeepsALaterDiversionToSuspense(t *testing.T) {
	seen := map[string]int{}
	runCase(t, 1798516532, 3424, seen)
	if seen["recovery"] == 0 || seen["suspense"] == 0 {
		t.Errorf("the case no longer has a recovery and money in suspense: %v", seen)
	}
}

// trial is one case.
type trial struct {
	*hub
	*rand.Rand
	test      *testing.T
	number    int
	models    []string
	seen      map[string]int
	authority *authority
	// jobs are with workers.
	jobs   []*job
	backup []record.Row
	// before is the payment at the backup; nil if it had not started.
	before *payment.Payment
	// lost is the payment as it was before the restore, until the recovery has run.
	lost *payment.Payment
	// misled is true once the hub was told something false, or has lost its memory. Until it has found out, its status may be wrong.
	misled bool
	// confirmed is true once the caller has accepted the payment.
	confirmed bool
	// recovered has the surplus payouts that an operator has taken back.
	recovered map[string]bool
}

func (c *trial) Helper() {}

func (c *trial) Fatalf(format string, args ...any) {
	details := ""
	if c.hub != nil && c.owner != 0 {
		details = c.describe()
	}
	c.test.Fatalf("LEGS_CASE=%d: %s\n%s\n%s", c.number, fmt.Sprintf(format, args...), details, strings.Join(c.models, "\n"))
}

func (c *trial) chance(percent int) bool { return c.IntN(100) < percent }

func runCase(t *testing.T, seed uint64, number int, seen map[string]int) {
	c := &trial{Rand: rand.New(rand.NewPCG(seed, uint64(number))), test: t, number: number, seen: seen, recovered: map[string]bool{}}
	c.authority = drawAuthority(rand.New(rand.NewPCG(^seed, uint64(number))))
	d := &drawer{Rand: c.Rand, exchanges: c.chance(12), verdict: c.authority.verdict}
	c.models = d.flow()
	c.hub = newHub(c, c.Uint64(), c.models...)
	c.executor.Screen = c.authority.screen
	c.faults = []uint64{0, 15, 40, 80}[c.IntN(4)]
	c.provider.idempotent, c.provider.first = c.chance(50), []rail.State{rail.Done, rail.Pending, rail.Pending, rail.Rejected}[c.IntN(4)]
	c.provider.halts, c.provider.paused = c.chance(30), map[string]bool{"acme": c.chance(40)}
	if c.chance(10) {
		c.backup = slices.Clone(c.rows)
	}
	terms := c.authority.bind(c.drawTerms(d.exchanges))
	c.blocked[terms.PayeeTenant+"/"+terms.Payee.ID] = c.authority.closesPayee(terms)
	c.start("own", terms)
	if terms.Received != "" {
		c.add("rail", money.Amount{Minor: -1050, Currency: "USD"})
	}
	for range 10 + c.IntN(70) {
		c.act()
		c.checkMeanwhile()
	}
	c.heal()
	c.checkEnd()
}

func (c *trial) drawTerms(exchanges bool) payment.Terms {
	terms := payment.Terms{
		TransactionID: "p", Tenant: "green", PayeeTenant: "blue", Amount: contract.Amount{Value: "10.50", Currency: "USD"},
		Payer: contract.Party{Type: "MSISDN", ID: "payer"}, Payee: contract.Party{Type: "MSISDN", ID: "payee"},
	}
	if exchanges {
		terms.Payee.ID = "kespayee"
	}
	if c.chance(3) {
		terms.Payee.ID = "nobody"
	}
	switch c.IntN(7) {
	case 0:
		terms.PayeeTenant = "green"
	case 1, 2:
		terms.PayeeTenant, terms.PayeeRail = "", "acme"
		terms.Route = [][]string{nil, {"acme", "second"}, {"acme", "second", "third"}}[c.IntN(3)]
		if c.chance(50) {
			c.provider.first = rail.Rejected
		}
	case 3:
		terms.PayeeTenant, terms.PayerRail = "green", "acme"
	case 4:
		terms.Tenant, terms.PayerRail, terms.Received = "", "acme", "receipt-0"
	}
	if terms.PayerRail == "" && c.chance(15) {
		terms.ConfirmMillis = 60_000
	}
	return terms
}

func (c *trial) act() {
	c.actOnControls()
	if c.lost != nil && c.chance(3) {
		c.recoverLost()
	}
	switch n := c.IntN(100); {
	case n < 28:
		c.jobs = append(c.jobs, c.activate()...)
	case n < 68:
		c.stepWorker()
	case n < 82:
		c.advance([]time.Duration{time.Second, 3 * time.Second, 9 * time.Second, 40 * time.Second}[c.IntN(4)])
	case n < 83:
		c.seen["cancel"]++
		c.cancel(max(c.owner, c.lookup().Settlement))
	case n < 89:
		c.decideAsOperator()
	case n < 93:
		c.stepProvider()
	case n < 96:
		c.toggleBlock()
	case n < 98:
		c.backup, c.before = slices.Clone(c.rows), c.payment()
	case c.backup != nil:
		c.restoreBackup()
	}
}

// stepWorker lets one worker execute its job, report it, or crash.
func (c *trial) stepWorker() {
	if len(c.jobs) == 0 {
		c.jobs = c.activate()
		return
	}
	i := c.IntN(len(c.jobs))
	j := c.jobs[i]
	if j.verdict == nil && c.clock-j.journal.Now > 20_000 {
		c.runStale(j)
	} else if c.chance(8) {
		c.seen["crash"]++
	} else if j.verdict == nil {
		c.execute(j)
		if c.chance(40) {
			return
		}
		c.report(j)
	} else {
		c.report(j)
	}
	c.jobs = slices.Delete(c.jobs, i, i+1)
}

// runStale runs a worker that was paused for longer than any deadline. If it also lost its response or crashed, only a reconciliation
// could find what it did at a bank that forgets its rejections.
func (c *trial) runStale(j *job) {
	c.seen["stale worker"]++
	faults := c.faults
	c.faults = 0
	c.execute(j)
	c.faults = faults
	c.report(j)
}

// toggleBlock freezes or thaws an account. The hub may have taken a rejection for final that a request on its way then contradicts.
func (c *trial) toggleBlock() {
	accounts := []string{"green/payer", "blue/payee", "green/payee", "green/fees", "blue/fees", "green/agent", "green/kesposition"}
	account := accounts[c.IntN(len(accounts))]
	c.misled = c.misled || c.blocked[account]
	c.blocked[account] = !c.blocked[account]
}

// decideAsOperator decides any operation, also one that is not in doubt. An operator may wrongly say rejected or done, but
// does not insist on a wrong done, which would mean a posting by hand.
func (c *trial) decideAsOperator() {
	p := c.payment()
	if len(p.Operations) == 0 {
		return
	}
	o := p.Operations[len(p.Operations)-1]
	if o.Kind == payment.Reverse && c.recoverDoublePayout() {
		return
	}
	executed := c.provider.answer(o.Reference).State != rail.None
	if at := p.PlaceOf(o); !at.OnRail() {
		_, executed = c.banks[at.Tenant].executed[ams.Reference(o.Reference)]
	}
	decision := contract.DecideRejected
	if (executed || !o.Disputed) && c.chance(60) {
		decision = contract.DecideDone
	}
	if payment.Decidable(p, o) {
		c.seen["decision"]++
		c.misled = true
	}
	c.signal(payment.SignalDecision+"1", payment.Signal{
		Reference: o.Reference, Decision: &payment.Decision{Decision: decision}, WhilePending: true,
	})
}

// stepProvider finishes a pending request, or turns a rejected one into a late success.
func (c *trial) stepProvider() {
	for _, r := range c.provider.requests {
		late := r.state == rail.Rejected && c.chance(40)
		if late {
			c.seen["late success"]++
			c.misled, r.late = true, true
			c.provider.finish(r, rail.Done)
		} else if r.state == rail.Pending {
			c.provider.finish(r, []rail.State{rail.Done, rail.Done, rail.Rejected}[c.IntN(3)])
		}
		if late || c.chance(50) {
			c.callBack(r)
		}
	}
}

// restoreBackup loses everything since the backup. The caller repeats a payment that is lost whole.
func (c *trial) restoreBackup() {
	c.seen["restore"]++
	c.recoverLost()
	c.lost = c.payment()
	c.misled, c.jobs = true, nil
	c.restore(c.backup)
	c.start(c.flow, c.terms)
	// An audit cannot find attempts that the places have forgotten, and a payment that was final at the backup gets none.
	retried := slices.ContainsFunc(c.lost.Operations, func(o *payment.Operation) bool { return strings.Contains(o.Reference, "-") })
	wasFinal := c.before != nil && c.before.History.Final != ""
	diverted := slices.ContainsFunc(c.lost.Legs, func(l payment.Leg) bool { return l.Role == payment.RoleSuspense })
	addsLegs := strings.Contains(strings.Join(c.models, ""), `target="request"`)
	if retried || wasFinal || diverted || c.chance(20) {
		c.recoverLost()
	} else if !addsLegs { // the audit alone must find everything
		c.lost = nil
	}
	c.backup, c.before = nil, nil
}

// recoverLost brings the record from before the restore, however long the payment has run since.
func (c *trial) recoverLost() {
	if c.lost == nil {
		return
	}
	c.seen["recovery"]++
	if c.payment().Blocked == payment.BlockedByOpenLegs {
		c.seen["awaited recovery"]++
	}
	c.signal(payment.SignalRecovered, payment.Signal{Recovered: c.lost})
	c.lost = nil
}

// checkMeanwhile holds what must be true at every moment.
func (c *trial) checkMeanwhile() {
	if len(c.sins) > 0 {
		c.Fatalf("%v", c.sins)
	}
	if p := c.payment(); p.Terms.ConfirmMillis > 0 && !c.confirmed && len(c.holds)+len(c.moved) > 0 {
		c.Fatalf("money is held or has moved without a confirmation")
	}
	if violation := c.authority.violation(c.moved); violation != "" {
		c.Fatalf("%s", violation)
	}
	if c.misled {
		return
	}
	if currency := c.created(); currency != "" {
		c.Fatalf("%s was credited without cover", currency)
	}
	if p := c.payment(); p.Status().State.Final() {
		c.checkBooks(p)
	}
}

func (c *trial) checkBooks(p *payment.Payment) {
	if want := expected(p); !maps.Equal(c.moved, want) || len(c.holds) > 0 {
		c.Fatalf("the payment is %s, so the books must show %v and no hold", p.Status().State, want)
	}
}

// heal ends all faults, and cancels a flow that an incident has stopped.
func (c *trial) heal() {
	c.faults = 0
	clear(c.blocked)
	clear(c.provider.paused)
	for _, j := range c.jobs {
		if j.verdict == nil {
			c.execute(j)
		}
		c.report(j)
	}
	c.provider.first = rail.Done
	if c.lost != nil {
		c.run(time.Hour)
		c.recoverLost()
	}
	for round := 0; round < 2 || round < 6 && !c.payment().Status().State.Final(); round++ {
		c.land()
		for _, r := range c.provider.requests {
			if r.state == rail.Pending {
				c.provider.finish(r, rail.Done)
			}
		}
		c.runDay()
		c.cancel(c.owner)
		c.run(time.Hour)
		if o := c.payment().Undecided(); o != nil && o.Disputed {
			c.seen["dispute"]++
			c.signal(payment.SignalDecision+"1", payment.Signal{Decision: &payment.Decision{Decision: contract.DecideRetry}})
		}
		if strings.HasPrefix(c.payment().Blocked, payment.BlockedByOtherPayee) { // The record has had no credit.
			c.signal(payment.SignalDecision+"2", payment.Signal{Decision: &payment.Decision{Decision: contract.DecideRetry}})
		}
	}
	c.runDay()
}

// runDay lets a day pass. An operator recovers double payouts in its first hours, because simulating a day of their polling takes seconds.
func (c *trial) runDay() {
	c.run(time.Hour)
	for range c.provider.requests {
		if c.recoverDoublePayout() {
			c.run(time.Hour)
		}
	}
	c.run(24 * time.Hour)
}

func (c *trial) checkEnd() {
	p := c.payment()
	c.seen[string(p.Status().State)]++
	c.countControls(p)
	c.misled = false
	c.checkMeanwhile()
	if !p.Status().State.Final() || c.lookup().Settlement != 0 {
		c.Fatalf("the payment is not settled")
	}
	checkWhole(c)
	countAuthority(c, p)
	if p.History.Reopened > 0 {
		c.seen["reopened"]++
	}
	if p.History.Reopened > 0 && c.announced == 0 {
		c.Fatalf("the payment was reopened, and nobody was told")
	}
	c.advance(retention + time.Hour)
	c.advance(retention + time.Hour)
	if c.lookup().Found {
		c.Fatalf("the final payment does not expire")
	}
}
