package main

import "cmp"

// An entrance is an API that makes payments.
type entrance struct {
	name, path string
	// body is the format of a request for a cent. Its arguments are the payer's and the payee's phone numbers.
	body string
}

var (
	throughV1 = entrance{
		name: "/v1", path: "/v1/payments",
		body: `{"from":{"type":"MSISDN","id":%q},"to":{"type":"MSISDN","id":%q},"amount":"0.01","currency":"USD"}`,
	}
	throughChannel = entrance{
		name: "/channel", path: "/channel/transfer",
		body: `{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q}},` +
			`"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q}},"amount":{"amount":"0.01","currency":"USD"}}`,
	}
	entrances = []entrance{throughV1, throughChannel}
)

// shownPayment is a response of either entrance.
type shownPayment struct {
	ID, State                    string
	TransactionID, TransferState string
}

func (p shownPayment) id() string { return cmp.Or(p.ID, p.TransactionID) }

func (p shownPayment) state() string { return cmp.Or(p.State, p.TransferState) }

func (p shownPayment) isOpen() bool {
	return p.state() == "" || p.state() == "RECEIVED" || p.state() == "RESERVED"
}
