//go:build integration || slow

package guards

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/flows/contract"
)

// proof shows by the books that a guard holds for a trial's way.
type proof struct {
	run func(*trial)
	// needsHub is true if it disturbs the whole hub, and so runs alone.
	needsHub bool
}

// proofs are in the order of the table's columns.
var proofs = map[guard]proof{
	once:     {run: isPaidOnce},
	imported: {run: repeatsNoImportedPayment},
	payerAccount: {run: func(x *trial) {
		x.accept()
		x.open("+"+x.payer.phone, "")
		x.order()
		x.expectPaid()
	}},
	payeeHolder: {run: func(x *trial) {
		x.accept()
		stranger := x.open("+"+x.payee.phone, "")
		if x.order(); x.balance(stranger) != 100_00 {
			x.errorf("the next holder of the number is paid")
		}
	}},
	payerScreened: {run: func(x *trial) {
		if x.way.isIncoming {
			x.sender = "Listed Sender"
		}
		x.accept()
		x.mark(x.payer, "guard", "listed")
		x.order()
		x.expectUnpaid()
	}},
	payeeScreened: {run: isStoppedBy(func(x *trial) { x.mark(x.payee, "guard", "listed") })},
	limits:        {run: isStoppedBy(func(x *trial) { x.mark(x.own(), "tier", "capped") })},
	fees: {run: func(x *trial) {
		x.accept()
		x.mark(x.own(), "guard", "charged")
		if x.order(); x.way.isIncoming {
			x.expect(0, x.cents-50)
		} else {
			x.expect(x.cents+50, x.cents)
		}
	}},
	question:   {run: waitsForItsAnswer},
	visible:    {run: failsVisibly},
	stoppedKey: {run: isStoppedWithItsKey},
	outage:     {run: meetsAnOutage, needsHub: true},
	crowd:      {run: yieldsToALivePayment, needsHub: true},
	restore:    {run: isNotRepeatedByARestore, needsHub: true},
}

func isStoppedBy(change func(*trial)) func(*trial) {
	return func(x *trial) {
		x.accept()
		change(x)
		x.order()
		x.expectUnpaid()
	}
}

// isPaidOnce also shows that the way pays if nothing stands against it.
func isPaidOnce(x *trial) {
	x.accept()
	x.order()
	x.repeat()
	x.expectPaid()
}

func repeatsNoImportedPayment(x *trial) {
	file := filepath.Join(x.t.TempDir(), "export.csv")
	const export = "transaction_id,request_id,outcome,completed_at,amount,currency,payer_type,payer\n" +
		"old-%[1]s,%[1]s,paid,1999-12-31 10:00:00,10,USD,MSISDN,254700000009\n"
	x.must(os.WriteFile(file, fmt.Appendf(nil, export, x.key), 0o600))
	_, err := x.command("phee", "import", file, "--tenant", "greenbank")
	x.must(err)
	time.Sleep(settling)
	x.accept()
	x.order()
	x.expectUnpaid()
}

func waitsForItsAnswer(x *trial) {
	ask := func(x *trial) shownPayment {
		x.accept()
		x.mark(x.own(), "guard", "asked")
		x.order()
		x.expectUnpaid()
		return x.payment()
	}
	asked := ask(x)
	x.idOf(x.call(x.token(), "", "POST /v1/payments/"+asked.ID+"/confirm", `{"actionId":"`+asked.NextAction.ID+`"}`))
	time.Sleep(settling)
	x.expectPaid()

	unanswered := x.newTrial(x.way, x.cell)
	ask(unanswered)
	time.Sleep(time.Minute)
	unanswered.expectUnpaid()
	unanswered.expectFailure()
}

func failsVisibly(x *trial) {
	isStoppedBy(func(x *trial) { x.act(accounts+"/"+x.payee.account+"/block", "") })(x)
	x.expectFailure()
}

// expectFailure requires an ABORTED payment with its reason. Money that has already arrived is in the list of work instead.
func (x *trial) expectFailure() {
	x.t.Helper()
	p := x.payment()
	work := x.call(x.staff(), "", "GET /api/v1/work/items", "").Body
	hasReason := p.Failure.Code != "" && p.Failure.Code != string(contract.CodeOther)
	if (p.State != "ABORTED" || !hasReason) && (p.ID == "" || !strings.Contains(work, p.ID)) {
		x.errorf("the failure is not visible: %+v", p)
	}
}

func isStoppedWithItsKey(x *trial) {
	key, err := x.command("apikey", "create", x.key, "--file", x.keyFile, "--tenant", "greenbank")
	x.must(err)
	x.apiKey = key
	time.Sleep(2 * time.Second) // The hub reads the file again.
	isStoppedBy(func(x *trial) {
		x.act("/api/v1/api-keys/greenbank/"+x.key+"/stop", "")
		time.Sleep(2 * time.Second)
	})(x)
}

// meetsAnOutage lets the account system fail for longer than a caller waits. Only a payment that nobody waits for is made afterwards.
func meetsAnOutage(x *trial) {
	x.accept()
	x.setFaults(`{"kind":"error-5xx","target":"greenbank/*","share":1}`)
	x.order()
	time.Sleep(150 * time.Second)
	x.setFaults("")
	time.Sleep(2 * time.Minute)
	if x.way.isLive {
		x.expectUnpaid()
	} else {
		x.expectPaid()
	}
}

// yieldsToALivePayment orders a crowd at a slow account system, and a live payment behind it.
func yieldsToALivePayment(x *trial) {
	const size = 24
	crowd := make([]*trial, size)
	var all sync.WaitGroup
	for i := range crowd {
		all.Go(func() { crowd[i] = x.newTrial(x.way, x.cell) })
	}
	all.Wait()
	for _, member := range crowd {
		all.Go(member.accept)
	}
	all.Wait()
	x.setFaults(`{"kind":"stall","target":"greenbank/*","share":1,"delay":"500ms"}`)
	for _, member := range crowd {
		all.Go(member.order)
	}
	if x.way.order == nil {
		time.Sleep(time.Until(crowd[0].dueAt))
	}
	time.Sleep(250 * time.Millisecond)
	live, began := x.idOf(x.post("/v1/payments", x.transfer())), time.Now()
	for x.show(live).State != "COMMITTED" && time.Since(began) < time.Minute {
		time.Sleep(200 * time.Millisecond)
	}
	if took := time.Since(began); took > 6*time.Second { // Its own calls take about half of that on the fake clock.
		x.errorf("a live payment has waited %s behind the crowd", took)
	}
	all.Wait()
	time.Sleep(time.Minute)
	x.setFaults("")
	for _, member := range crowd {
		member.expectPaid()
	}
}

func isNotRepeatedByARestore(x *trial) {
	x.accept()
	_, err := x.command("backup", "create", "--backup", "1")
	x.must(err)
	x.order()
	x.expectPaid()
	x.must(x.restore())
	x.act("/api/v1/recovery", "")
	x.repeat()
	x.expectPaid()
}
