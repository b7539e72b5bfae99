//go:build integration || slow

package histories

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// With the option waits=after, the flows of deposits, collections and payouts go on for two days after their money has moved. With
// waits=before, the flow of a deposit from Wes waits that long before its credit.
const waitDays = 2

var waitActions = []action{{
	verb: "slow-deposit", weight: 8, names: "d", create: (*world).deposit, options: "from=wes to=shop typed=||typo" + amounts,
	fitsWorld: func(w *world) bool { return w.settings.options["waits"] == "before" },
}}

func (w *world) addWaits(flows map[string]string) {
	timer := fmt.Sprintf(`<intermediateCatchEvent id="wait"><timerEventDefinition><timeDuration>PT%dH</timeDuration></timerEventDefinition>
</intermediateCatchEvent>`, 24*waitDays-1)
	change := func(purpose, builtIn, old, changed string) {
		flow := cmp.Or(flows[purpose], ownFlow(purpose, "split", "{amount: 0}", builtIn))
		flows[purpose] = strings.Replace(flow, old, changed, 1)
	}
	switch w.settings.options["waits"] {
	case "after":
		tail := timer + `<sequenceFlow id="later" sourceRef="pay" targetRef="wait"/></process>`
		change("incoming-payment", "payment-incoming", "</process>", tail)
		change("rail-collection", "payment-collection", "</process>", tail)
		change("payout", "payment-payout", "</process>", tail)
	case "before":
		change("incoming-payment", "payment-incoming", `targetRef="pay"/>`, `targetRef="slow"/><exclusiveGateway id="slow" default="now"/>
<sequenceFlow id="now" sourceRef="slow" targetRef="pay"/><sequenceFlow id="later" sourceRef="slow" targetRef="wait">
<conditionExpression>=payer.partyIdentifier = "`+firstPhones["wes"]+`"</conditionExpression></sequenceFlow>
<sequenceFlow id="then" sourceRef="wait" targetRef="pay"/>`+timer)
	}
}

// awaitSlowDeposits lets the days pass for which deposits wait. A flow that waits after its money must keep nothing from settling.
func (w *world) awaitSlowDeposits() {
	isWaiting := func(p *payment) bool { return p.Kind == "incoming" && !p.final() }
	if w.settings.options["waits"] == "before" && slices.ContainsFunc(w.payments, isWaiting) {
		w.passDays(waitDays)
		w.observe()
	}
}

// awaitRejectedFlows lets the days pass for which a flow waits after a rejected step, because its settlement starts only at its end.
func (w *world) awaitRejectedFlows() {
	isUnsettled := func(p *payment) bool {
		if p.final() || p.State == inDoubt {
			return false
		}
		var record struct{ Journal []struct{ Kind string } }
		w.hub.read(operator, "/api/v1/transfers/"+p.transfer()+"/record", &record)
		return slices.ContainsFunc(record.Journal, func(e struct{ Kind string }) bool { return e.Kind == "ERROR" })
	}
	if w.isSettling && w.settings.options["waits"] == "after" && slices.ContainsFunc(w.payments, isUnsettled) {
		w.endWaits()
		w.isReconciled = false
		w.observe()
	}
}

// endWaits lets the flows end that have outlasted their money, because the retention of a payment begins only then.
func (w *world) endWaits() {
	if w.settings.options["waits"] == "after" {
		w.passDays(waitDays)
		time.Sleep(5 * time.Second)
	}
}
