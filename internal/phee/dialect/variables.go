// Package dialect has the forms in which Payment Hub EE's connectors and callers exchange data, where those differ from payhub's: the
// variables of a start, a paybill's validation, and the responses of the operations-app. Only a tenant with [Settings] gets them.
package dialect

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Settings are those of a tenant that keeps Payment Hub EE's connectors or callers.
type Settings struct {
	NotifySuccess, NotifyFailure bool
	// Timer is how long a flow first waits for a provider. Zero is the default.
	Timer time.Duration
	// Validators has the address of the connector of each account system, by the name that the header amsName gives it.
	Validators map[string]string
	// Zone is that of the times which callers write without one.
	Zone *time.Location
}

const defaultTimer = 45 * time.Second

// common returns the variables of every start. request is its validated body.
func (s *Settings) common(request []byte) map[string]any {
	var body struct{ CustomData json.RawMessage }
	_ = json.Unmarshal(request, &body)
	if string(body.CustomData) == "null" {
		body.CustomData = nil
	}
	return map[string]any{
		"isNotificationsSuccessEnabled": s.NotifySuccess, "isNotificationsFailureEnabled": s.NotifyFailure,
		"customData": string(body.CustomData),
		// The connector for M-PESA can read only seconds.
		"timer": fmt.Sprintf("PT%dS", cmp.Or(s.Timer, defaultTimer)/time.Second),
	}
}

// Collection returns the variables of POST /channel/collection. request is its body, which names a phone and an account.
func (s *Settings) Collection(request []byte, phone string, amount contract.Amount, scheme, ams string) map[string]any {
	type identifier struct {
		Key   string `json:"key"`
		Value string `json:"value"`
	}
	var body map[string]json.RawMessage
	var named []identifier
	_ = json.Unmarshal(request, &body) // An invalid request starts nothing.
	_ = json.Unmarshal(body["payer"], &named)
	payer, account := identifier{"MSISDN", phone}, identifier{}
	for _, i := range named {
		if !strings.EqualFold(i.Key, payer.Key) {
			account = i
		}
	}
	if body != nil { // The connector finds the phone only under this spelling, and the account only in second place.
		body["payer"] = json.RawMessage(jsonText([]identifier{payer, account}))
	}
	party := func(i identifier) any { return map[string]contract.Party{"partyIdInfo": {Type: i.Key, ID: i.Value}} }
	v := s.common(request)
	v["channelRequest"] = jsonText(map[string]any{"payer": party(payer), "payee": party(account), "amount": amount})
	v["mpesaChannelRequest"], v["amount"], v["phoneNumber"], v["accountId"] = jsonText(body), amount.Value, phone, account.Value
	v["ams"], v["paymentScheme"] = ams, strings.ToLower(scheme)
	return v
}

// Transaction returns the variables of POST /channel/gsma/transaction, apart from the entries of its customData.
func (s *Settings) Transaction(request []byte, tenant string) map[string]any {
	v := s.common(request)
	v["channelRequest"], v["accountHoldingInstitutionId"] = string(request), tenant
	return v
}

// repeatedData are the entries of a paybill's customData that repeat the request. The flow gets the values that the hub has checked.
var repeatedData = []string{contract.VarTenant, "clientCorrelationId", "currency"}

// AddDatum adds an entry of a GSMA transaction's customData to its variables, and reports whether it marks a paybill. isOwn knows the
// variables that the hub sets. An error continues a sentence that begins with the entry's name.
func (*Settings) AddDatum(variables map[string]any, key string, value json.RawMessage, isOwn func(string) bool) (isPaybill bool, _ error) {
	switch {
	case slices.Contains(repeatedData, key):
		return false, nil
	case key == observer.VarConfirmation && string(value) != "false":
		return false, errors.New("must be false: only the provider confirms a payment")
	case key == observer.VarConfirmation:
		isPaybill = true
	case key != "initiatorFspId" && (observer.IsReserved(key) || isOwn(key)): // That one is a paybill's short code.
		return false, errors.New("would replace a variable of the hub: give it another key")
	}
	variables[key] = value
	return isPaybill, nil
}

func jsonText(value any) string {
	text, _ := json.Marshal(value) // It has only strings, and what was read as JSON.
	return string(text)
}
