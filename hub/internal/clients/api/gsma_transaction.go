package api

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
)

// GSMATransfer is the body of POST /channel/gsma/transaction: Payment Hub EE's own form of a GSMA transaction.
type GSMATransfer struct {
	Reference   string        `json:"requestingOrganisationTransactionReference"`
	SubType     string        `json:"subType"`
	Type        string        `json:"type"`
	Amount      string        `json:"amount"`
	Currency    string        `json:"currency"`
	Description string        `json:"descriptionText"`
	RequestDate string        `json:"requestDate"`
	CustomData  []CustomDatum `json:"customData"`
	Payer       []GSMAParty   `json:"payer"`
	Payee       []GSMAParty   `json:"payee"`
}

// GSMAParty is an identifier of a party in that form.
type GSMAParty struct {
	Type string `json:"partyIdType"`
	ID   string `json:"partyIdIdentifier"`
}

// kind is the type as the channel names it. Payment Hub EE's callers write it as GSMA does: accountId.
func (p GSMAParty) kind() string {
	return cmp.Or(intake.GSMAPartyTypes[strings.ToLower(p.Type)], strings.ToUpper(p.Type))
}

// gsmaTransaction serves POST /channel/gsma/transaction. The tenant's flow for it may leave {subType}, {type} and {amsName}
// to the request, as Payment Hub EE makes the flow's name of them.
func (a *API) gsmaTransaction(r *http.Request) reply {
	in, p := a.take(r, apiGSMATransaction, headerHolder)
	if p != nil {
		return refuse(p)
	}
	v := &in.mistakes
	ams := one(r, v, headerAMS)
	if ams != "" && !schemeName.MatchString(ams) {
		v.add(codeFormat, headerAMS, "must be the name of an account system: at most 32 letters, digits, '_' and '-'")
	}
	var g GSMATransfer
	var order intake.Order
	if decode(in.body, &g, v) {
		payer, payee := namedParty(&in, "payer", g.Payer), namedParty(&in, "payee", g.Payee)
		if g.SubType == "" {
			v.add(codeMissing, "subType", "is missing: together with type, it selects the flow")
		}
		facts := gsmaFacts{g.Amount, g.Currency, g.Type, g.SubType, g.Reference, g.Description, g.RequestDate, g.CustomData}
		order = gsmaOrder(v, facts, payer, payee)
	}
	order.Kind, order.API, order.Via = payment.KindTransfer, apiGSMATransaction, one(r, v, headerPayee)
	order.Channel.GSMA = &intake.GSMA{Purpose: tenant.PurposeGSMATransaction, Type: g.Type, SubType: g.SubType, AMSName: ams}
	if in.caller.PaymentHubEE.Enabled {
		addDialect(&in, &order)
	}
	return a.submit(r, in, order, gsmaNames(headerPayee))
}

// namedParty takes the first identifier of a list.
func namedParty(in *posted, field string, all []GSMAParty) (party contract.Party) {
	v, mayBeHashed := &in.mistakes, in.caller.PaymentHubEE.Enabled && field == "payer" // M-PESA conceals a paybill's payer
	if len(all) == 0 {
		v.add(codeMissing, field, "is missing: a list of {partyIdType, partyIdIdentifier}")
		return party
	}
	for _, p := range all {
		switch {
		case p.Type == "":
			v.add(codeMissing, field+".partyIdType", "is missing")
		case !slices.Contains(partyTypes, p.kind()):
			v.add(codeFormat, field+".partyIdType", "must be one of %s", strings.Join(partyTypes, ", "))
		case strings.TrimSpace(p.ID) == "":
			v.add(codeMissing, field+".partyIdIdentifier", "is missing")
		case !printable(p.ID, 128), strings.EqualFold(p.Type, "MSISDN") && !mayBeHashed && !msisdn.MatchString(p.ID):
			v.add(codeFormat, field+".partyIdIdentifier", "must be printable text of at most 128 bytes, of an MSISDN 5 to 15 digits")
		}
	}
	return contract.Party{Type: all[0].kind(), ID: all[0].ID}
}
