package shape

import (
	"encoding/json"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// Amount is an amount in any of the forms that are met: {"amount":"10.50","currency":"USD"}, "10.50" or 10.50 (then the
// currency stands elsewhere). A JSON number is taken by its digits, never as a float.
type Amount struct {
	contract.Amount
}

// UnmarshalJSON reads any form; what is none of them is no amount, and refused where it is used.
func (a *Amount) UnmarshalJSON(data []byte) error {
	var object struct {
		Amount   json.RawMessage `json:"amount"`
		Currency string          `json:"currency"`
	}
	if json.Unmarshal(data, &object) == nil {
		a.Value, a.Currency = digits(object.Amount), object.Currency
		return nil
	}
	a.Value = digits(data)
	return nil
}

// digits is a JSON string's or number's text.
func digits(data json.RawMessage) string {
	var number json.Number
	if json.Unmarshal(data, &number) == nil { // takes a string of digits too
		return number.String()
	}
	var text string
	_ = json.Unmarshal(data, &text) // anything else is no amount
	return text
}

// ChannelRequest is what a caller asked for: the body of POST /channel/transfer and its like, or of the GSMA paths.
type ChannelRequest struct {
	Payer, Payee    contract.Party
	Amount          contract.Amount
	TransactionType TransactionType
	Note            string
	// Body is the request as it was received, with the members that are not named here.
	Body string
	// FeesOnTop is true if Amount is what the payee is to receive.
	FeesOnTop bool
}

// TransactionType says what kind of payment it is, in Mojaloop's words.
type TransactionType struct {
	Scenario      string `json:"scenario"`
	Initiator     string `json:"initiator"`
	InitiatorType string `json:"initiatorType"`
}

type channelParty struct {
	PartyIDInfo contract.Party `json:"partyIdInfo"`
}

// accountID is one identifier of a party in GSMA's form.
type accountID struct {
	Key         string `json:"key"`
	Value       string `json:"value"`
	PartyIDType string `json:"partyIdType"`
	PartyID     string `json:"partyIdIdentifier"`
}

// UnmarshalJSON reads the channel's form or GSMA's.
func (r *ChannelRequest) UnmarshalJSON(data []byte) error {
	var body struct {
		Payer           json.RawMessage `json:"payer"`
		Payee           json.RawMessage `json:"payee"`
		Amount          Amount          `json:"amount"`
		Currency        string          `json:"currency"`
		DebitParty      []accountID     `json:"debitParty"`
		CreditParty     []accountID     `json:"creditParty"`
		TransactionType json.RawMessage `json:"transactionType"`
		Note            string          `json:"note"`
		AmountType      json.RawMessage `json:"amountType"`
		Description     string          `json:"descriptionText"`
	}
	if err := json.Unmarshal(data, &body); err != nil {
		return err
	}
	*r = ChannelRequest{
		Payer: party(body.Payer, body.DebitParty), Payee: party(body.Payee, body.CreditParty),
		Amount: body.Amount.Amount, Note: body.Note, Body: string(data), FeesOnTop: string(body.AmountType) == `"RECEIVE"`,
	}
	if r.Amount.Currency == "" {
		r.Amount.Currency = body.Currency
	}
	if r.Note == "" {
		r.Note = body.Description
	}
	_ = json.Unmarshal(body.TransactionType, &r.TransactionType) // GSMA has a word in its place
	return nil
}

// party reads a party: an object with partyIdInfo, or a list of identifiers, of which the first one counts.
func party(object json.RawMessage, gsma []accountID) contract.Party {
	var channel channelParty
	if json.Unmarshal(object, &channel) == nil && channel.PartyIDInfo.ID != "" {
		return channel.PartyIDInfo
	}
	if len(gsma) == 0 {
		_ = json.Unmarshal(object, &gsma) // Payment Hub EE renames GSMA's parties
	}
	for _, id := range gsma {
		switch {
		case id.Value != "":
			return contract.Party{Type: strings.ToUpper(id.Key), ID: id.Value}
		case id.PartyID != "":
			return contract.Party{Type: id.PartyIDType, ID: id.PartyID}
		}
	}
	return contract.Party{}
}

// MarshalJSON writes the channel's form.
func (r ChannelRequest) MarshalJSON() ([]byte, error) {
	return json.Marshal(struct {
		Payer           channelParty    `json:"payer"`
		Payee           channelParty    `json:"payee"`
		Amount          contract.Amount `json:"amount"`
		TransactionType TransactionType `json:"transactionType"`
		Note            string          `json:"note,omitempty"`
	}{channelParty{r.Payer}, channelParty{r.Payee}, r.Amount, r.TransactionType, r.Note})
}
