//go:build integration || slow

package guards

import (
	"flag"
	"maps"
	"slices"
	"sync"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

var onlyGuard = flag.String("guard", "", "prove only this guard")

type guard string

// The guards.
const (
	once          guard = "once"           // a repeated request pays nothing more
	imported      guard = "imported"       // nor does the repeat of a request that Payment Hub EE has paid
	payerAccount  guard = "payer-account"  // the payer's account is that at acceptance
	payeeHolder   guard = "payee-holder"   // and so is the payee's holder
	payerScreened guard = "payer-screened" // a listed payer pays nothing
	payeeScreened guard = "payee-screened" // a listed payee gets nothing
	limits        guard = "limits"
	fees          guard = "fees"
	question      guard = "question"    // a hook's question is answered first
	visible       guard = "visible"     // a failure is recorded with its reason
	stoppedKey    guard = "stopped-key" // a stopped key's orders are not paid
	outage        guard = "outage"      // only an unattended payment outlasts an outage
	crowd         guard = "crowd"       // an unattended payment yields to a live one
	restore       guard = "restore"     // a restore does not repeat it
)

// proved marks a cell whose proof runs. Any other cell says why its guard does not apply.
const proved = "proved"

const (
	noWait       = "The order does not wait, so its lookup is that at acceptance."
	nothingWaits = "The order does not wait, so a revoked key has left nothing to stop."
	isLive       = "A caller waits for it, so it is one of the live payments."
	noCallersKey = "The hub derives its key, so Payment Hub EE cannot have used it."
	payerOutside = "The payer has no account at this tenant."
	namesAccount = "It names accounts, which have no next holder."
	drawsOnOne   = "It is bounded by the payment that it draws on, which has had its limits."
	refusesHooks = "A tenant with a screening or fees hook refuses every such start."
	hasNoKey     = "No API key orders it."
	followsPaid  = "It follows from a COMMITTED payment, and the tenant's process orders it."
)

type cells map[guard]string

// row joins the guards that a way proves with those that it explains.
func row(proven []guard, explained cells) cells {
	for _, g := range proven {
		explained[g] = proved
	}
	return explained
}

var table = map[string]cells{
	"v1": row([]guard{once, imported, payerScreened, payeeScreened, limits, fees, question, visible, outage, restore},
		cells{payerAccount: noWait, payeeHolder: noWait, stoppedKey: nothingWaits, crowd: isLive}),
	"v1 scheduled": row([]guard{
		once, imported, payerAccount, payeeHolder, payerScreened, payeeScreened, limits, fees, question, visible, stoppedKey, outage, crowd,
		restore,
	}, cells{}),
	"channel": row([]guard{once, imported, payerScreened, payeeScreened, limits, fees, question, visible, outage, restore},
		cells{payerAccount: noWait, payeeHolder: noWait, stoppedKey: nothingWaits, crowd: isLive}),
	"request to pay": row([]guard{
		once, imported, payeeHolder, payerScreened, payeeScreened, limits, fees, question, visible, stoppedKey, outage, restore,
	}, cells{payerAccount: "The payer orders it by consenting, so that is when its account is found.", crowd: isLive}),
	"row": row([]guard{once, imported, payerScreened, payeeScreened, limits, fees, question, visible, outage, crowd, restore},
		cells{payerAccount: noWait, payeeHolder: noWait, stoppedKey: "A batch that has begun is stopped as a scheduled one is."}),
	"row scheduled": row([]guard{
		once, imported, payerAccount, payeeHolder, payerScreened, payeeScreened, limits, fees, question, visible, stoppedKey, outage, crowd,
		restore,
	}, cells{}),
	"row retried": row([]guard{
		once, imported, payerAccount, payeeHolder, payerScreened, payeeScreened, limits, fees, question, visible, outage, crowd, restore,
	}, cells{stoppedKey: nothingWaits}),
	"refund": row([]guard{once, payerAccount, payeeHolder, payerScreened, payeeScreened, fees, question, visible, outage, restore}, cells{
		imported: "An import has no refunds, and an imported payment cannot be refunded.", limits: drawsOnOne, stoppedKey: nothingWaits,
		crowd: isLive,
	}),
	"operator": row([]guard{once, payerScreened, payeeScreened, question, outage, restore}, cells{
		visible:  "The operator gets the reason as the action's result.",
		imported: noCallersKey, payerAccount: namesAccount, payeeHolder: namesAccount, limits: drawsOnOne, stoppedKey: hasNoKey, crowd: isLive,
		fees: "Staff move money that has paid its fees.",
	}),
	"start at the engine": row([]guard{once, imported, limits, visible, outage, restore}, cells{
		payerAccount: noWait, payeeHolder: noWait, payerScreened: refusesHooks, payeeScreened: refusesHooks, fees: refusesHooks,
		question: refusesHooks, stoppedKey: hasNoKey, crowd: isLive,
	}),
	"start by a flow": row([]guard{once, payerAccount, payerScreened, payeeScreened, limits, fees, question, visible, outage, crowd, restore},
		cells{imported: noCallersKey, stoppedKey: followsPaid, payeeHolder: "The flow names the payee when it starts the payment."}),
	"start by a hook": row([]guard{once, payerAccount, payerScreened, payeeScreened, question, visible, outage, crowd, restore}, cells{
		imported: noCallersKey, payeeHolder: namesAccount, stoppedKey: followsPaid,
		limits: "A named grant has its own limit.", fees: "A named grant moves money that the tenant's settings have chosen, for free.",
	}),
	"agreement": row([]guard{
		once, payerAccount, payeeHolder, payerScreened, payeeScreened, limits, fees, question, visible, stoppedKey, outage, crowd, restore,
	}, cells{imported: noCallersKey}),
	"repeated collection": row([]guard{
		once, payeeHolder, payerScreened, payeeScreened, limits, fees, question, visible, stoppedKey, outage, crowd, restore,
	}, cells{imported: noCallersKey, payerAccount: payerOutside}),
	"rail's report": row([]guard{once, payerScreened, payeeScreened, limits, fees, question, visible, outage, restore}, cells{
		imported: "Its key is the rail's reference, and an import has only callers' keys.", payerAccount: payerOutside, payeeHolder: noWait,
		stoppedKey: hasNoKey, crowd: "Its money has arrived, and its payee waits for it.",
	}),
	"rail's validation": row([]guard{once, payerScreened, payeeScreened, limits, fees, outage}, cells{
		imported: "It stores nothing.", payerAccount: payerOutside, payeeHolder: noWait, stoppedKey: hasNoKey, crowd: isLive,
		question: "It stores nothing, so a process runs only for the report.", visible: "The rail gets the reason, and takes no money.",
		restore: "It stores nothing.",
	}),
	"scheme's offer": row([]guard{once, payerScreened, payeeScreened, limits, fees, question, outage, restore}, cells{
		visible:  "The sending institution gets the reason, and no money moves.",
		imported: "Its key is the scheme's id, and an import has only callers' keys.", payerAccount: payerOutside, payeeHolder: noWait,
		stoppedKey: hasNoKey, crowd: isLive,
	}),
}

func TestTheTableHasEveryCell(t *testing.T) {
	if rows, all := slices.Sorted(maps.Keys(table)), slices.Sorted(maps.Keys(ways)); !slices.Equal(rows, all) {
		t.Errorf("the table has the rows %q, and the ways are %q", rows, all)
	}
	for name, row := range table {
		if has, all := slices.Sorted(maps.Keys(row)), slices.Sorted(maps.Keys(proofs)); !slices.Equal(has, all) {
			t.Errorf("%s has the cells %q, and the guards are %q", name, has, all)
		}
	}
}

func TestEveryWayMeetsEveryGuard(t *testing.T) {
	for _, name := range slices.Sorted(maps.Keys(ways)) {
		hubtest.Run(t, name, func(t *testing.T) {
			h := startHub(t, ways[name])
			var running sync.WaitGroup
			running.Go(func() {
				x := &trial{hub: h, cell: "the bank's account"}
				x.mark(customer{account: "green-1"}, "tier", "open")
				x.act(accounts+"/green-1/fund", `,"amount":{"amount":"5000","currency":"USD"},"reference":"trials"`)
			})
			running.Wait()
			for _, needsHub := range []bool{false, true} {
				for _, g := range slices.Sorted(maps.Keys(proofs)) { // The restore is the last of those that need the hub.
					if table[name][g] != proved || proofs[g].needsHub != needsHub || *onlyGuard != "" && *onlyGuard != string(g) {
						continue
					}
					running.Go(func() { proofs[g].run(h.newTrial(ways[name], string(g))) })
					if needsHub {
						running.Wait()
					}
				}
				running.Wait()
			}
		})
	}
}
