package api

import (
	"encoding/json"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/fastjson"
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

// collectionKeys returns the keys of the accounts that can be paid into, each with the name of its account system. The default is that
// of Payment Hub EE's setting ams.groups.
func collectionKeys(t tenant.Tenant) map[string]string {
	if len(t.CollectionKeys) > 0 {
		return t.CollectionKeys
	}
	return map[string]string{"ACCOUNTID": "roster", "FOUNDATIONALID": "paygops"}
}

// collectionPayee returns the account that a key and its value name. Only the tenant's own keys choose a further account system.
func collectionPayee(t tenant.Tenant, account contract.Party) contract.Party {
	payee := contract.Party{Type: "ACCOUNT_ID", ID: account.ID}
	if id := payment.QualifiedAccount(t.CollectionKeys[account.Type], account.ID); t.SystemOfAccount(id) != "" {
		payee.ID = id
	}
	return payee
}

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
	scheme, routed := one(r, v, headerScheme), ""
	if scheme == "" {
		scheme, routed = defaultScheme, routedRail(in)
	} else if !schemeName.MatchString(scheme) {
		v.add(codeFormat, headerScheme, "must be the name of a scheme: at most 32 letters, digits, '_' and '-'")
	}
	onRail := routed != "" || in.caller.HasRail(scheme)
	request, order, own := readCollection(&in, onRail)
	order.Via, order.RoutedRail = scheme, routed
	if site := in.caller.PaymentHubEE; site.Enabled && !onRail {
		order.Channel.Dialect = site.Dialect().Collection(in.body, order.Payer.ID, order.Amount, scheme, order.Channel.AccountSystem)
	}
	answer := warnOfUnread(a.submit(r, in, order, collectionNames), in.body, own, request, instructionFields{}, collectionPayer{})
	if order.Confirm {
		return warn(answer, "confirm is true, so the collection waits for POST /channel/transfer/{transactionId}/consent")
	}
	return answer
}

// defaultScheme is that of a collection which names none, as in Payment Hub EE.
const defaultScheme = "mpesa"

// routedRail returns the rail that the tenant's routes give to a collection without a scheme, or "". It reads the body beforehand,
// because the rail decides how that is validated.
func routedRail(in posted) string {
	if len(in.caller.Routes) == 0 {
		return ""
	}
	in.mistakes = nil
	_, o, _ := readCollection(&in, true)
	flow, _ := in.caller.FlowFor(tenant.PurposeCollection)
	return intake.CollectionRail(in.caller, o.Payer, o.Amount.Currency, flow != "" || in.caller.HasRail(defaultScheme))
}

var collectionNames = map[intake.Field]string{
	intake.FieldPayerName: "payerDetails.name", intake.FieldPayerBankCode: "payerDetails.bankCode", intake.FieldDescription: "note",
	intake.FieldVia: headerScheme, intake.FieldCallback: headerCallback,
}

// collectionPayer is what the list of identifiers has no room for.
type collectionPayer struct {
	PayerDetails partyFields `json:"payerDetails"`
}

// readCollection reads the body of a collection. own is that of [readInstruction].
func readCollection(in *posted, onRail bool) (request CollectionRequest, o intake.Order, own []string) {
	v := &in.mistakes
	// confirm may be the caller's own too, so it is read apart from the fields that are validated.
	members, _ := fastjson.Decode[map[string]json.RawMessage](in.body) // it is canonical
	confirm := string(members["confirm"])
	for name := range members {
		if strings.EqualFold(name, "confirm") {
			delete(members, name)
		}
	}
	validated, _ := json.Marshal(members) // they were read from JSON
	keys := collectionKeys(in.caller)
	var account contract.Party
	if decode(validated, &request, v) {
		o.Payer, account = request.parties(v, onRail, keys)
		validateAmount(v, "amount", request.Amount)
		text(v, "clientRefId", request.ClientRefID, 128)
		request.TransactionType.validate(v)
		validateCustomData(request.CustomData, v)
	}
	o.Kind, o.API = payment.KindCollection, apiCollection
	o.Payee, o.Amount = collectionPayee(in.caller, account), request.Amount
	o.Channel = intake.Channel{Body: in.body, CustomData: customData(request.CustomData), AccountSystem: keys[account.Type]}
	_ = json.Unmarshal(members["transactionType"], &o.Details.TransactionType) // it may be absent
	var payer collectionPayer
	_ = json.Unmarshal(in.body, &payer) // it skips a value of another type
	o.Instruction, own = readInstruction(in.body)
	o.Instruction.From, o.Instruction.Labels.Reference = payer.PayerDetails.profile("payerDetails", &own), request.ClientRefID
	if slices.Contains(own, "payerDetails.bankCode") {
		o.Channel.OwnBankCode = intake.FieldPayerBankCode
	}
	o.Confirm = confirm == "true" && onRail
	if !o.Confirm && !slices.Contains([]string{"", "null", "false"}, confirm) {
		own = append(own, "confirm")
	}
	return request, o, own
}

// parties finds the two identifiers: the payer, and the account that is paid into, its kind as its type. A flow without a rail knows
// only phones.
func (c CollectionRequest) parties(v *violations, onRail bool, accountKinds map[string]string) (payer, account contract.Party) {
	keys := slices.Sorted(maps.Keys(accountKinds))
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
			v.add(codeFormat, "payer.key", "must be %s once, and one of %s once", wanted, strings.Join(keys, " and "))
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
		missing := "no " + keys[0]
		if len(keys) > 1 {
			missing = "neither " + strings.Join(keys, " nor ")
		}
		v.add(codeMissing, "payer", "has %s: which account is paid into", missing)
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
