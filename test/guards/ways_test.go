//go:build integration || slow

package guards

import (
	"fmt"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// way is one way of ordering a payment.
type way struct {
	// accept places an order that waits, or makes the payment that the order builds on. It may be nil.
	accept func(*trial)
	// order is the request that makes the payment. It is nil if the payment is due by itself.
	order func(*trial)
	// isIncoming is true if the payer is outside greenbank, and isLive if a caller waits for the result.
	isIncoming, isLive bool
	// settings, hooks and otherTenant are further ones of greenbank, of its payer's hooks and of bluebank.
	settings, hooks, otherTenant string
	hasNoHooks                   bool
}

func transferOf(from, to, amount string) string {
	return fmt.Sprintf(`"from":%s,"to":%s,"amount":%q,"currency":"USD"`, from, to, amount)
}

func (x *trial) transfer() string { return transferOf(x.payer.party(), x.payee.party(), x.amount()) }

func (x *trial) executeAt() string {
	return `,"executeAt":"` + x.dueAt.Format(time.RFC3339) + `"`
}

func (x *trial) post(path, members string) dev.Answer {
	return x.call(x.token(), x.key, "POST "+path, "{"+members+"}")
}

// payFirst makes the payment that an order builds on.
func (x *trial) payFirst(from, to, members string) {
	x.earlier = x.idOf(x.call(x.token(), x.key+"-first", "POST /v1/payments", "{"+transferOf(from, to, x.larger())+members+"}"))
}

func (x *trial) batch(members string) dev.Answer {
	return x.post("/v1/batches", fmt.Sprintf(`"payments":[{%s,"reference":%q}]%s`, x.transfer(), x.key, members))
}

func (x *trial) onRail(path string) dev.Answer {
	const body = `{"providerReference":%q,"payer":{"partyIdType":"MSISDN","partyIdentifier":"254700000001"},"payerName":%q,"account":%q,` +
		`"amount":{"amount":%q,"currency":"USD"}}`
	return x.call(railKey, "", "POST /rails/"+path+"/greenbank/acme", fmt.Sprintf(body, x.key, x.sender, x.payee.account, x.amount()))
}

// bankParty is an account of payhub dev with enough money for all trials.
const bankParty = `{"type":"MSISDN","id":"` + dev.Payer + `"}`

const (
	limit       = `most: "50", limit: {period: month, amount: "1000", currency: USD}`
	rentGrant   = `, grants: [{name: rent, process: rent, from: holder, to: counterparty, ` + limit + `}]`
	savingGrant = `, grants: [{name: saving, process: saving, from: payer, to: payer.savings, ` + limit + `}]`
)

var ways = map[string]way{
	"v1":           {isLive: true, order: func(x *trial) { x.post("/v1/payments", x.transfer()) }},
	"v1 scheduled": {accept: func(x *trial) { x.post("/v1/payments", x.transfer()+x.executeAt()) }},
	"channel": {isLive: true, order: func(x *trial) {
		x.post("/channel/transfer", fmt.Sprintf(`"payer":%s,"payee":%s,"amount":{"amount":%q,"currency":"USD"}`,
			x.payer.partyInfo(), x.payee.partyInfo(), x.amount()))
	}},
	"request to pay": {
		isLive: true,
		accept: func(x *trial) {
			a := x.post("/channel/transactionRequest", fmt.Sprintf(`"payer":%s,"payee":%s,"amount":{"amount":%q,"currency":"USD"}`,
				x.payer.partyInfo(), x.payee.partyInfo(), x.amount()))
			var request struct{ TransactionID string }
			a.JSON(x.t, &request)
			x.earlier = request.TransactionID
		},
		order: func(x *trial) { x.post("/v1/payments/"+x.earlier+"/confirm", "") },
	},
	"row":           {order: func(x *trial) { x.batch("") }},
	"row scheduled": {accept: func(x *trial) { x.batch(x.executeAt()) }},
	"row retried": {
		accept: func(x *trial) {
			x.act(accounts+"/"+x.payee.account+"/block", "")
			x.dueAt = time.Now().Add(5 * time.Second)
			x.earlier = x.idOf(x.batch(x.executeAt()))
			time.Sleep(settling)
			x.act(accounts+"/"+x.payee.account+"/unblock", "")
		},
		order: func(x *trial) { x.call(x.token(), x.key+"-retry", "POST /v1/batches/"+x.earlier+"/retry", "{}") },
	},
	"refund": {
		isLive: true, accept: func(x *trial) { x.payFirst(x.payee.party(), x.payer.party(), "") },
		order: func(x *trial) { x.post("/v1/payments/"+x.earlier+"/refunds", `"amount":"`+x.amount()+`"`) },
	},
	"operator": {
		isLive: true, accept: func(x *trial) { x.payFirst(bankParty, x.payer.party(), "") },
		order: func(x *trial) {
			x.request(x.key, "/api/v1/transfers/"+x.earlier+"/correct", fmt.Sprintf(`,"account":%q,"amount":%q`, x.payee.account, x.amount()))
		},
	},
	"start at the engine": {
		isLive: true, hasNoHooks: true, settings: ", flows: {payment-transfer: payment-between-accounts}", order: startAtEngine,
	},
	"start by a flow": {
		settings: ", flows: {payment-transfer: sweep}",
		accept:   func(x *trial) { x.payFirst(bankParty, x.payer.party(), `,"description":"+`+x.payee.phone+`"`) },
	},
	"start by a hook": {
		settings: savingGrant, hooks: ", committed: {process: saving}",
		accept: func(x *trial) {
			x.payFirst(x.payer.party(), `{"type":"MSISDN","id":"`+dev.Payee+`","institution":"bluebank"}`, `,"description":"`+x.amount()+`"`)
		},
	},
	"agreement": {settings: rentGrant, accept: func(x *trial) {
		x.post("/v1/processes/rent/instances",
			fmt.Sprintf(`"holder":%s,"counterparty":%s,"variables":{"amount":%s}`, x.payer.party(), x.payee.party(), x.amount()))
	}},
	"repeated collection": {
		isIncoming: true, settings: ", collectionRepeats: 1, flows: {rail-collection: collection}",
		accept: func(x *trial) {
			x.payFirst(`{"type":"MSISDN","id":"254700000001","institution":"acme","name":"`+x.sender+`"}`, x.payee.party(), "")
		},
	},
	"rail's report": {isIncoming: true, order: func(x *trial) { x.onRail("incoming") }},
	"rail's validation": {isIncoming: true, isLive: true, order: func(x *trial) {
		if !strings.Contains(x.onRail("validations").Body, `"valid":true`) {
			return
		}
		x.onRail("incoming")
		if time.Sleep(settling); x.balance(x.payee) == x.before[x.payee.account] {
			x.errorf("the payment was valid, and has not reached its payee: %+v", x.payment())
		}
	}},
	"scheme's offer": {
		isIncoming: true, isLive: true, settings: ", scheme: mojaloop", otherTenant: ", scheme: mojaloop",
		order: offerOverScheme,
	},
}

func startAtEngine(x *trial) {
	engine, err := hubtest.Dial(x.Addresses.GRPC, sdk.WithToken(x.idp.Token("connector", "channel")))
	x.must(err)
	defer engine.Close()
	// A channel gives each attempt a new id.
	const variables = `{"transactionId":"attempt-%d","clientCorrelationId":%q,"tenantId":"greenbank","payeeTenantId":"greenbank",` +
		`"payer":%s,"payee":%s,"amount":{"amount":%q,"currency":"USD"}}`
	_, _ = engine.Gateway().CreateProcessInstance(x.t.Context(), &gatewaypb.CreateProcessInstanceRequest{ // The books show the result.
		BpmnProcessId: "payment-between-accounts", Version: sdk.LatestVersion,
		Variables: fmt.Sprintf(variables, serial.Add(1), x.key, x.payer.partyInfo(), x.payee.partyInfo(), x.amount()),
	})
}

// offerOverScheme has a new customer of bluebank pay.
func offerOverScheme(x *trial) {
	const blue = "/api/v1/ledgers/bluebank/accounts"
	if x.earlier == "" {
		x.earlier = "blue-" + x.payer.account
		x.act(blue, fmt.Sprintf(`,"account":%q,"displayName":%q,"currency":"USD","aliases":[{"partyIdType":"MSISDN","partyIdentifier":%q}]`,
			x.earlier, x.sender, x.payer.phone))
		x.act(blue+"/"+x.earlier+"/fund", `,"amount":{"amount":"100","currency":"USD"},"reference":"`+x.earlier+`"`)
	}
	from := `{"type":"MSISDN","id":"` + x.payer.phone + `"}`
	x.call(x.token(), x.key, "POST /v1/payments", "{"+transferOf(from, x.payee.party(), x.amount())+"}", "Platform-TenantId: bluebank")
}
