package badday

import (
	"fmt"
	"strings"
)

// usesV1 is false for a third of the amounts. Those go through Payment Hub EE's routes, and their callers want a callback.
func (p *payment) usesV1() bool { return p.shillings%3 != 0 }

// institution returns what the caller names as the payee's institution.
func (p *payment) institution() string {
	switch p.to.place {
	case routed:
		return ""
	case mojaloop:
		return peerDFSP
	}
	return p.to.place
}

// orderFields returns the fields of the payment in /v1.
func (p *payment) orderFields() string {
	party := func(id, institution string) string {
		if institution == "" {
			return fmt.Sprintf(`{"type":"MSISDN","id":%q}`, id)
		}
		return fmt.Sprintf(`{"type":"MSISDN","id":%q,"institution":%q}`, id, institution)
	}
	const fields = `"from":%s,"to":%s,"amount":"%d","currency":"KES"`
	return fmt.Sprintf(fields, party(p.from.account, p.from.place), party(p.to.account, p.institution()), p.shillings)
}

func paymentRequest(p *payment) (path, body string) {
	amount := fmt.Sprintf(`"amount":{"amount":"%d","currency":"KES"}`, p.shillings)
	switch {
	case p.usesV1():
		return "/v1/payments", "{" + p.orderFields() + "}"
	case p.kind == prompt:
		const collection = `{"payer":[{"key":"MSISDN","value":%q},{"key":"ACCOUNTID","value":%q}],%s}`
		return "/channel/collection", fmt.Sprintf(collection, p.from.account, p.to.account, amount)
	}
	const transfer = `{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q}},` +
		`"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q,"fspId":%q}},%s}`
	return "/channel/transfer", fmt.Sprintf(transfer, p.from.account, p.to.account, p.institution(), amount)
}

func refundPath(original *payment) string {
	if original.usesV1() {
		return "/v1/payments/" + original.id + "/refunds"
	}
	return "/channel/transfer/" + original.id + "/refund"
}

// batchRequest uses the API of the first row.
func batchRequest(rows []*payment) (path, body string) {
	var orders, file []string
	for _, p := range rows {
		const row = `{"requestId":"%d","debitParty":[{"key":"msisdn","value":%q}],"creditParty":[{"key":"msisdn","value":%q}],` +
			`"payeeDfspId":%q,"amount":"%[1]d","currency":"KES"}`
		file = append(file, fmt.Sprintf(row, p.shillings, p.from.account, p.to.account, p.institution()))
		orders = append(orders, fmt.Sprintf(`{%s,"reference":"%d"}`, p.orderFields(), p.shillings))
	}
	if rows[0].usesV1() {
		return "/v1/batches", `{"payments":[` + strings.Join(orders, ",") + "]}"
	}
	return "/batchtransactions", "[" + strings.Join(file, ",") + "]"
}
