package shape

import (
	"encoding/json"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Payment is what most jobs read: whose payment it is, and what was asked for. What stands in channelRequest counts before
// what stands in variables of their own, because Payment Hub EE's own channel sets that one alone.
type Payment struct {
	TransactionID  string               `json:"transactionId"`
	Tenant         string               `json:"tenantId"`
	PayeeTenant    string               `json:"payeeTenantId"`
	ChannelRequest Text[ChannelRequest] `json:"channelRequest"`
	Payer          Text[partyVariable]  `json:"payer"`
	Payee          Text[partyVariable]  `json:"payee"`
	Amount         Amount               `json:"amount"`
	Currency       string               `json:"currency"`
	PartyIDType    string               `json:"partyIdType"`
	PartyID        string               `json:"partyId"`
	Account        string               `json:"externalAccountId"`
}

// partyVariable is a party in either of its forms, with or without partyIdInfo around it.
type partyVariable struct {
	contract.Party
	PartyIDInfo contract.Party `json:"partyIdInfo"`
}

// UnmarshalJSON leaves what is no party empty: whoever needs it refuses then.
func (v *partyVariable) UnmarshalJSON(data []byte) error {
	var channel channelParty
	_ = json.Unmarshal(data, &v.Party)
	_ = json.Unmarshal(data, &channel)
	v.PartyIDInfo = channel.PartyIDInfo
	return nil
}

func (v partyVariable) party() contract.Party {
	if v.PartyIDInfo.ID != "" {
		return v.PartyIDInfo
	}
	return v.Party
}

// Institution is whose payment it is.
func (p Payment) Institution() string { return p.Tenant }

// From is who pays.
func (p Payment) From() contract.Party {
	if r := p.ChannelRequest.Value.Payer; r.ID != "" {
		return r
	}
	return p.Payer.Value.party()
}

// To is who is paid.
func (p Payment) To() contract.Party {
	if r := p.ChannelRequest.Value.Payee; r.ID != "" {
		return r
	}
	if v := p.Payee.Value.party(); v.ID != "" {
		return v
	}
	return contract.Party{Type: p.PartyIDType, ID: p.PartyID}
}

// Sum is how much.
func (p Payment) Sum() contract.Amount {
	if p.ChannelRequest.Value.Amount.Value != "" {
		return p.ChannelRequest.Value.Amount
	}
	sum := p.Amount.Amount
	if sum.Currency == "" {
		sum.Currency = p.Currency
	}
	return sum
}

// Debit is what the payer pays: Sum, or more if the accepted quote has put a fee on top of it.
func (p Payment) Debit() contract.Amount {
	if p.ChannelRequest.Value.FeesOnTop && p.Amount.Currency != "" {
		return p.Amount.Amount
	}
	return p.Sum()
}

// Key is the idempotency key of an operation of this payment.
func (p Payment) Key(op contract.Operation) string { return contract.Key(p.TransactionID, op) }

// Money is an amount that can be moved, or why it is none.
func Money(a contract.Amount) (money.Amount, error) { return money.Parse(a.Value, a.Currency) }
