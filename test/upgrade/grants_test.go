//go:build integration || slow

package upgrade

import "fmt"

// grantsFormat is the first data format whose release has named grants.
const grantsFormat = 8

func (h *hub) startWithGrant() {
	const grant = `flows: {incoming-payment: own-deposit}, grants: [{name: gift, process: own-deposit, from: {account: green-1}, to: payee,
		most: "5", limit: {period: day, amount: "5", currency: USD}}]`
	h.useRail("done")
	h.start("--data", "grants", "--hub.tenants", fmt.Sprintf("[{id: greenbank, %s, %s}, bluebank]", railSetting, grant))
}

// leaveGift leaves a deposit of 100 whose flow has paid a gift of 5 under a named grant, and waits for the job repeat-gift.
func (h *hub) leaveGift() (m mishap) {
	h.startWithGrant()
	h.openAccount("gifted")
	gift := serviceTask("payhub.payment.start", `{name: "gift", grant: "gift", amount: 5, wait: true}`)
	h.deployDepositFlow(creditDeposit, gift, serviceTask("repeat-gift", "{}"), gift, serviceTask("gifted", "{}"))
	m.Payment = h.deposit100("gifted")
	m.Sequel = h.awaitGet("/v1/payments/"+m.Payment, `"started":\["([^"]+)"`)
	h.awaitGet("/api/v1/jobs", "repeat-gift")
	h.kill()
	return m
}

// finishGift lets the flow run its start again, which must find the gift that the release has paid.
func (h *hub) finishGift(m mishap) {
	h.startWithGrant()
	h.complete("repeat-gift")
	h.complete("gifted")
	h.awaitGet("/v1/payments/"+m.Payment, `"started":\["`+m.Sequel+`"\]`)
	h.expectBalance("greenbank", "gifted", "105.00")
	h.expectBalance("greenbank", "green-1", "995.00")
}
