package api

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// GSMATransaction is a transaction as the GSMA Mobile Money API writes it: the body of POST /channel/gsma/transfer and
// /channel/gsma/deposit. Fields that are not named here (kyc, fees, internationalTransferInformation …) are kept for the
// flow (gsmaChannelRequest) and not looked at.
type GSMATransaction struct {
	Amount      string       `json:"amount"`
	Currency    string       `json:"currency"`
	Type        string       `json:"type"`
	SubType     string       `json:"subType"`
	Reference   string       `json:"requestingOrganisationTransactionReference"`
	Description string       `json:"descriptionText"`
	RequestDate string       `json:"requestDate"`
	DebitParty  []Identifier `json:"debitParty"`
	CreditParty []Identifier `json:"creditParty"`

	CustomData []CustomDatum `json:"customData"`
}

// gsmaKinds maps the GSMA's kinds of identifiers to the types of parties.
var gsmaKinds = map[string]string{
	"msisdn": "MSISDN", "accountid": "ACCOUNT_ID", "walletid": "ACCOUNT_ID", "bankaccountno": "ACCOUNT_ID", "iban": "IBAN",
	"emailaddress": "EMAIL", "organisationid": "BUSINESS", "identityalias": "ALIAS", "username": "ALIAS", "consumerno": "ALIAS",
}

// gsmaNotes are kinds that say something about an account and name none.
var gsmaNotes = []string{
	"accountcategory", "accountrank", "swiftbic", "sortcode", "linkref", "serviceprovider", "storeid", "bankname", "bankaccounttitle", "mandatereference",
}

// gsmaParty finds the identifier that names a party.
func gsmaParty(v *violations, field string, all []Identifier) (party contract.Party) {
	if len(all) == 0 {
		v.add(codeMissing, field, "is missing: a list of {key, value}")
		return party
	}
	for _, i := range all {
		kind, known := gsmaKinds[strings.ToLower(i.Key)]
		switch {
		case i.Key == "":
			v.add(codeMissing, field+".key", "is missing")
		case strings.TrimSpace(i.Value) == "":
			v.add(codeMissing, field+".value", "is missing")
		case !printable(i.Value, 128):
			v.add(codeFormat, field+".value", "must be printable text of at most 128 bytes")
		case !known && !slices.Contains(gsmaNotes, strings.ToLower(i.Key)):
			v.add(codeFormat, field+".key", "is not a supported identifier type of the GSMA Mobile Money API")
		case kind == "MSISDN" && !msisdn.MatchString(i.Value):
			v.add(codeFormat, field+".value", "of msisdn must be a phone number: 5 to 15 digits, with or without a leading +")
		case known && party.ID == "":
			party = contract.Party{Type: kind, ID: i.Value}
			continue
		default:
			continue
		}
		return party
	}
	if party.ID == "" {
		v.add(codeMissing, field, "has nothing that names an account, such as msisdn or accountid")
	}
	return party
}

// parseGSMA reads a transaction and gives it as a channel request too.
func parseGSMA(body []byte, v *violations) (g GSMATransaction, request TransferRequest) {
	if !decode(body, &g, v) {
		return g, request
	}
	payer, payee := gsmaParty(v, "debitParty", g.DebitParty), gsmaParty(v, "creditParty", g.CreditParty)
	return g, gsmaRequest(v, gsmaFacts{g.Amount, g.Currency, g.Type, g.SubType, g.Reference, g.Description, g.RequestDate, g.CustomData}, payer, payee)
}

// gsmaFacts are what both forms of a GSMA transaction have in common.
type gsmaFacts struct {
	amount, currency, kind, subKind, reference, description, date string
	customData                                                    []CustomDatum
}

// gsmaRequest checks what both forms have in common, and makes the channel request of it.
func gsmaRequest(v *violations, f gsmaFacts, payer, payee contract.Party) TransferRequest {
	sum := contract.Amount{Value: f.amount, Currency: f.currency}
	validateMoney(v, "amount", "currency", sum)
	if f.kind == "" {
		v.add(codeMissing, "type", "is missing: the kind of transaction, such as transfer")
	} else if !schemeName.MatchString(f.kind) {
		v.add(codeFormat, "type", "must be a word of at most 32 letters, digits, '_' and '-'")
	}
	if f.subKind != "" && !schemeName.MatchString(f.subKind) {
		v.add(codeFormat, "subType", "must be a word of at most 32 letters, digits, '_' and '-'")
	}
	text(v, "requestingOrganisationTransactionReference", f.reference, 128)
	text(v, "descriptionText", f.description, 256)
	text(v, "requestDate", f.date, 64)
	validateCustomData(f.customData, v)
	if len(*v) == 0 && payer == payee {
		v.add(codeSameParties, "creditParty", "is the debitParty")
	}
	return TransferRequest{
		ClientRefID: f.reference, Payer: PartyRef{payer}, Payee: PartyRef{payee}, Amount: sum, Note: f.description, CustomData: f.customData,
		TransactionType: TransactionType{Scenario: strings.ToUpper(f.kind), SubScenario: f.subKind, Initiator: "PAYER", InitiatorType: "CONSUMER"},
	}
}

// gsmaStarting makes the start variables of a GSMA transaction: the channel request in both forms.
func (a *API) gsmaStarting(in posted, id string, request TransferRequest, payee string) (starting, error) {
	s := a.starting(in, id)
	s.describe(request)
	channel, err := json.Marshal(map[string]any{
		"clientRefId": request.ClientRefID, "payer": request.Payer, "payee": request.Payee, "amount": request.Amount,
		"transactionType": request.TransactionType, "note": request.Note,
	})
	s.GSMARequest, s.ChannelRequest = s.ChannelRequest, string(channel)
	s.PayeeTenant, s.DestinationFSP = payee, payee
	s.PartyIDType, s.PartyID = request.Payee.PartyIDInfo.Type, request.Payee.PartyIDInfo.ID
	return s, err
}
