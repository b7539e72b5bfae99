package api

import (
	"encoding/json"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// CollectionRequest is the body of POST /channel/collection: a customer pays into an account of the tenant.
type CollectionRequest struct {
	ClientRefID     string          `json:"clientRefId"`
	Payer           []Identifier    `json:"payer"` // whose money, and which account it is for
	Amount          contract.Amount `json:"amount"`
	TransactionType TransactionType `json:"transactionType"`
	CustomData      []CustomDatum   `json:"customData"`
	// Confirm makes a collection on a rail stop after its lookup and quote, until the caller consents.
	Confirm bool `json:"confirm,omitempty"`
}

// Identifier is a named identifier of a party or account, as the GSMA Mobile Money API writes it.
type Identifier struct {
	Key   string `json:"key"`
	Value string `json:"value"`
}

// accountKinds are the identifiers of accounts that can be paid into, with the account system that Payment Hub EE keeps such
// accounts in (its setting ams.groups).
var accountKinds = map[string]string{"ACCOUNTID": "paygops", "FOUNDATIONALID": "roster"}

// schemeName is what may be put into the name of a flow.
var schemeName = regexp.MustCompile(`^[A-Za-z0-9_-]{1,32}$`)

// collect serves POST /channel/collection. The tenant's flow for it may leave {scheme} and {ams} to the request. The scheme may
// be a rail of the tenant.
func (a *API) collect(r *http.Request) reply {
	in, p := a.take(r, apiCollection)
	if p != nil {
		return refuse(p)
	}
	v := &in.mistakes
	scheme := one(r, v, headerScheme)
	if scheme == "" {
		scheme = "mpesa"
	} else if !schemeName.MatchString(scheme) {
		v.add(codeFormat, headerScheme, "must be the name of a scheme: at most 32 letters, digits, '_' and '-'")
	}
	var request CollectionRequest
	var payer, account contract.Party
	if decode(in.body, &request, v) {
		payer, account = request.parties(v, in.caller.HasRail(scheme))
		validateAmount(v, "amount", request.Amount)
		text(v, "clientRefId", request.ClientRefID, 128)
		request.TransactionType.validate(v)
		validateCustomData(request.CustomData, v)
	}
	in.instruction = readInstruction(in.body, v)
	in.instruction.From = readCollectionPayer(in.body, v)
	if p := v.problem(); p != nil {
		return refuse(p)
	}
	transfer := TransferRequest{
		ClientRefID: request.ClientRefID, Payer: PartyRef{payer}, Payee: PartyRef{contract.Party{Type: "ACCOUNT_ID", ID: account.ID}},
		Amount: request.Amount, TransactionType: request.TransactionType, CustomData: request.CustomData, Confirm: request.Confirm,
	}
	today := routeCollection(r.Context(), a, in, transfer, apiCollection, scheme, accountKinds[account.Type])
	answer := repeat{api: apiCollection, named: scheme, answer: Created{in.id}}.or(r.Context(), a.engine, in, today)
	return warnOfUnread(answer, in.body, request, instructionFields{}, collectionPayer{})
}

type collectionPayer struct {
	PayerDetails partyFields `json:"payerDetails"`
}

// readCollectionPayer reads what the list of identifiers has no room for. Like [readInstruction], it skips a name of another type.
func readCollectionPayer(body []byte, v *violations) payment.Profile {
	var request collectionPayer
	_ = json.Unmarshal(body, &request) // the caller has reported a body that is not JSON
	return request.PayerDetails.profile(v, "payerDetails")
}

// parties finds the two identifiers: the payer, and the account that is paid into, its kind as its type. A flow without a rail knows
// only phones.
func (c CollectionRequest) parties(v *violations, onRail bool) (payer, account contract.Party) {
	payerTypes := []string{"MSISDN"}
	if onRail {
		payerTypes = partyTypes
	}
	wanted := strings.Join(payerTypes, " or ")
	for _, i := range c.Payer {
		switch kind := strings.ToUpper(i.Key); {
		case slices.Contains(payerTypes, kind) && payer.ID == "":
			payer = contract.Party{Type: kind, ID: i.Value}
		case accountKinds[kind] != "" && account.ID == "":
			account = contract.Party{Type: kind, ID: i.Value}
		default:
			v.add(codeFormat, "payer.key", "must be %s once, and one of ACCOUNTID and FOUNDATIONALID once", wanted)
			return payer, account
		}
	}
	switch {
	case payer.ID == "":
		v.add(codeMissing, "payer", "has no %s: whose money is collected", wanted)
	case payer.Type != "MSISDN":
		validateIdentifier(v, "payer.key", payer.Type, "payer.value", payer.ID)
	case !msisdn.MatchString(payer.ID):
		v.add(codeFormat, "payer.value", "of MSISDN must be a phone number: 5 to 15 digits, with or without a leading +")
	}
	if strings.TrimSpace(account.ID) == "" {
		v.add(codeMissing, "payer", "has neither ACCOUNTID nor FOUNDATIONALID: which account is paid into")
	}
	text(v, "payer.value", account.ID, 128)
	return payer, account
}

func (t TransactionType) validate(v *violations) {
	text(v, "transactionType.scenario", t.Scenario, 64)
	text(v, "transactionType.subScenario", t.SubScenario, 64)
	text(v, "transactionType.initiator", t.Initiator, 64)
	text(v, "transactionType.initiatorType", t.InitiatorType, 64)
	text(v, "transactionType.balanceOfPayments", t.BalanceOfPayments, 64)
	text(v, "transactionType.refundInfo.originalTransactionId", t.RefundInfo.Original, 128)
	text(v, "transactionType.refundInfo.refundReason", t.RefundInfo.Reason, 256)
}
