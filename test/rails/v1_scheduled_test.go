//go:build integration || slow

package rails

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestAScheduledPaymentPassesTheScreeningOfItsDueDate(t *testing.T) {
	const (
		onRail   = `{"type":"MSISDN","id":"` + wallet + `","institution":"simrail"}`
		rejected = "SCREENING_REJECTED"
	)
	script := func(allowed string) string {
		return `<scriptTask ID><extensionElements><z:script expression="=` + allowed + `" resultVariable="allowed"/>` +
			`</extensionElements></scriptTask>`
	}
	bind := func(role, process string) string { return role + ": {screening: {process: " + process + "}}" }
	// A second run of this hook would not end before the payment is read.
	const pause = `<intermediateCatchEvent ID><timerEventDefinition><timeDuration>PT6S</timeDuration></timerEventDefinition>` +
		`</intermediateCatchEvent>`
	cases := []struct{ name, before, after, from, to, want string }{
		{"a new hook of the payer", "", bind("payer", "deny"), greenParty, blueParty, rejected},
		{"a new hook of the payee", "", bind("payee", "deny"), greenParty, blueParty, "PAYEE_REJECTED"},
		{"a new hook that allows", "", bind("payer", "allow"), greenParty, blueParty, isCommitted},
		{"a replaced hook", bind("payer", "allow"), bind("payer", "deny"), greenParty, onRail, rejected},
		{"an unchanged hook runs once", bind("payer", "slow"), bind("payer", "slow"), greenParty, blueParty, isCommitted},
		{"a collection", "", bind("payee", "deny"), onRail, greenParty, isAborted},
		{"a payout has no payee hook", "", bind("payee", "deny"), greenParty, onRail, isCommitted},
	}
	hubtest.Test(t, func(t *testing.T) {
		h := startDev(t)
		green, _ := v1Clients(h)
		deploy(h, flowOf(t, "allow", script("true")))
		deploy(h, flowOf(t, "deny", script("false")))
		deploy(h, flowOf(t, "slow", pause, script("true")))
		apply := func(hooks string) {
			const settings = "hub: {tenants: [{id: greenbank, hooks: {%s}}, {id: bluebank, hooks: {%[1]s}}]}"
			h.run("config", "apply", settingsFile(t, fmt.Sprintf(settings, hooks)))
			time.Sleep(2 * time.Second)
		}
		for _, c := range cases {
			t.Log(c.name)
			apply(c.before)
			p := green.payment(createPayment, v1Order(c.from, c.to, "1", inSeconds("executeAt", 6)), isReceived)
			if c.after != c.before {
				apply(c.after)
			}
			time.Sleep(time.Until(p.ExecuteAt) + 7*time.Second)
			green.payment("GET /payments/"+p.ID, "", c.want)
		}
		green.expectBooks("green-1 997.00")
	})
}

func TestAScheduledPaymentHasNoAgeBeforeItIsDue(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		green, _ := v1Clients(h)
		green.payment(createPayment, v1Order(greenParty, blueParty, "8", inSeconds("executeAt", 3600)), isReceived)
		time.Sleep(10 * time.Second)
		const ageless = `payhub_payments_open_oldest_seconds{state="RECEIVED",tenant="greenbank"} 0` + "\n"
		testkit.Contains(t, ageless, func() string { return h.Manage("/metrics").Body })
	})
}

func TestAScheduledPaymentTakesTheSettingsOfItsDueDate(t *testing.T) {
	const (
		unnamed = `{"type":"MSISDN","id":"` + wallet + `"}`
		noFee   = `"role":"payer","amount":"10.00"`
		feeOf2  = `"role":"payer","amount":"12.00"`
	)
	fees := func(decision string) string { return ", hooks: {payer: {fees: {decision: " + decision + "}}}" }
	route := func(fields string) string { return ", routes: [{currency: USD, " + fields + "}]" }
	toAcme, toSecond := route("rails: [acme]"), route("rails: [second]")
	cases := []struct{ name, before, after, to, state, want string }{
		{"a new fee", "", fees("two"), blueParty, isCommitted, feeOf2},
		{"another fee", fees("one"), fees("two"), walletParty, isCommitted, feeOf2},
		{"a removed fee", fees("one"), "", blueParty, isCommitted, noFee},
		{"a new bound", fees("two"), fees("two") + `, fees: {maxPercent: 10}`, blueParty, isAborted, "HOOK_FAILED"},
		{"a flow that hides the hooks", ", " + ownFlow, fees("two"), blueParty, isAborted, "HOOK_FAILED"},
		{"preset hooks", ", flows: {payment-transfer: preset}", fees("two"), blueParty, isAborted, "must keep the variable"},
		{"another route", toAcme, toSecond, unnamed, isCommitted, `"rail":"second"`},
		{"a routing decision", toAcme, route("rails: [acme], decision: pick"), unnamed, isCommitted, `"rail":"second"`},
		{"a named rail", toAcme, toSecond, walletParty, isCommitted, `"rail":"acme"`},
		{"a removed route", toAcme, "", unnamed, isAborted, "no route"},
		{"a new limit", "", ", " + dailyLimit, blueParty, isAborted, "LIMIT"},
	}
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		green, _ := v1Clients(h)
		for id, result := range map[string]string{"one": "1", "two": "2", "pick": `"second"`} {
			deploy(h, table(t, id, "1", "-", result, result))
		}
		const onlyPrepared = `<z:ioMapping><z:output source="=prepared" target="prepared"/></z:ioMapping></extensionElements>`
		deploy(h, flowOf(t, "own", strings.Replace(prepareTask, "</extensionElements>", onlyPrepared, 1), checksCall, transferTask))
		const preset = `<scriptTask ID><extensionElements><z:script resultVariable="paymentHooks" expression='=[{decision: "one", ` +
			`tenant: "greenbank", role: "payer", hook: "fees", feeAccount: "green-fees", legs: true}]'/></extensionElements></scriptTask>`
		deploy(h, flowOf(t, "preset", preset, prepareTask, checksCall, transferTask))
		apply := func(more string) {
			const settings = "hub: {tenants: [{id: greenbank, rails: [{id: acme, %s}, {id: second, %[1]s}]%s}, {id: bluebank}]}"
			h.run("config", "apply", settingsFile(t, fmt.Sprintf(settings, fmt.Sprintf("kind: http, url: %q", h.adapter.url), more)))
			time.Sleep(2 * time.Second)
		}
		for _, c := range cases {
			t.Log(c.name)
			apply(c.before)
			p := green.payment(createPayment, v1Order(greenParty, c.to, "10", inSeconds("executeAt", 6)), isReceived)
			apply(c.after)
			time.Sleep(time.Until(p.ExecuteAt))
			green.payment("GET /payments/"+p.ID, "", c.state, c.want)
		}
		green.expectBooks("green-1 936.00, green-fees 4.00")
	})
}
