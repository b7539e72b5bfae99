package api

import (
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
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
		kind, known := intake.GSMAPartyTypes[strings.ToLower(i.Key)]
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

// parseGSMA reads a transaction.
func parseGSMA(body []byte, v *violations) intake.Order {
	var g GSMATransaction
	if !decode(body, &g, v) {
		return intake.Order{}
	}
	payer, payee := gsmaParty(v, "debitParty", g.DebitParty), gsmaParty(v, "creditParty", g.CreditParty)
	facts := gsmaFacts{g.Amount, g.Currency, g.Type, g.SubType, g.Reference, g.Description, g.RequestDate, g.CustomData}
	return gsmaOrder(v, facts, payer, payee)
}

// gsmaFacts are what both forms of a GSMA transaction have in common.
type gsmaFacts struct {
	amount, currency, kind, subKind, reference, description, date string
	customData                                                    []CustomDatum
}

// gsmaOrder validates what both forms have in common.
func gsmaOrder(v *violations, f gsmaFacts, payer, payee contract.Party) intake.Order {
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
	kind := fspiop.TransactionType{Scenario: strings.ToUpper(f.kind), SubScenario: f.subKind, Initiator: "PAYER", InitiatorType: "CONSUMER"}
	return intake.Order{
		Payer: payer, Payee: payee, Amount: sum,
		Instruction: payment.Instruction{Description: oneLine(f.description), Labels: payment.Labels{Reference: f.reference}},
		Details:     intake.Details{Note: f.description, TransactionType: kind},
		Channel:     intake.Channel{CustomData: customData(f.customData)},
	}
}

// gsmaNames returns the names of a GSMA route, on which a header names the institution or the rail.
func gsmaNames(header string) map[intake.Field]string {
	return map[intake.Field]string{
		intake.FieldVia: header, intake.FieldPayeeInstitution: header, intake.FieldDescription: "descriptionText",
		intake.FieldCallback: headerCallback,
	}
}
