package fspiop

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/platform/canonical"
)

const (
	id1, id2  = `"b51ec534-ee48-4575-b6a9-ead2955b8069"`, `"85feac2f-39b2-491b-817e-4a03203d4f14"`
	when      = `"2030-01-01T00:01:00.000Z"`
	cond      = `"uuOR7PmfJeaZe09UkttIP6xrDbMiIhb36JQF6S1hJjs"`
	usd       = `{"currency":"USD","amount":"10.5"}`
	extension = `"extensionList":{"extension":[{"key":"k","value":"v"}]}`
	idInfo    = `{"partyIdType":"MSISDN","partyIdentifier":"27713803912","partySubIdOrType":"s","fspId":"payeefsp",` + extension + `}`
	aParty    = `{"partyIdInfo":` + idInfo + `,"merchantClassificationCode":"4321","name":"Mats","personalInfo":{"complexName":` +
		`{"firstName":"Mats","middleName":"X","lastName":"Hagman"},"dateOfBirth":"1983-10-25","kycInformation":"k"},"supportedCurrencies":["USD"]}`
	aType = `{"scenario":"REFUND","subScenario":"LOCALLY_DEFINED","initiator":"PAYER","initiatorType":"CONSUMER",` +
		`"refundInfo":{"originalTransactionId":` + id1 + `,"refundReason":"r"},"balanceOfPayments":"123"}`
	geo     = `{"latitude":"+45.4215","longitude":"-75.6972"}`
	anError = `{"errorCode":"5100","errorDescription":"no",` + extension + `}`
	fxMoney = `{"currency":"ZMW","amount":"300"}`
	fxTerms = `{"conversionId":` + id1 + `,"determiningTransferId":` + id2 + `,"initiatingFsp":"a","counterPartyFsp":"b","amountType":"SEND",` +
		`"sourceAmount":` + fxMoney + `,"targetAmount":` + fxMoney + `,"expiration":` + when +
		`,"charges":[{"chargeType":"Commission","sourceAmount":` + fxMoney + `,"targetAmount":` + fxMoney + `}],` + extension + `}`
)

// bodies have every field of every body: what may be left out is listed, everything else is mandatory.
var bodies = []struct {
	name, body string
	optional   string // names of members, wherever they stand
	decode     func(Version, []byte) (any, *Error)
}{
	{"PUT error", `{"errorInformation":` + anError + `}`, "extensionList", as(DecodeError)},
	{"PUT parties", `{"party":` + aParty + `}`, optionalOfParty, as(DecodePartiesPut)},
	{"POST participants", `{"requestId":` + id1 + `,"partyList":[` + idInfo + `],"currency":"USD"}`, optionalOfParty + " currency", as(DecodeParticipantsPost)},
	{"POST participants/Type/ID", `{"fspId":"a","currency":"USD",` + extension + `}`, "currency extensionList", as(DecodeParticipantsTypeIDPost)},
	{"PUT participants/Type/ID", `{"fspId":"a",` + extension + `}`, "fspId extensionList", as(DecodeParticipantsTypeIDPut)},
	{"PUT participants/ID", `{"partyList":[{"partyId":` + idInfo + `,"errorInformation":` + anError + `}],"currency":"USD"}`, optionalOfParty + " currency errorInformation", as(DecodeParticipantsIDPut)},
	{
		"POST quotes", `{"quoteId":` + id1 + `,"transactionId":` + id2 + `,"transactionRequestId":` + id1 + `,"payee":` + aParty + `,"payer":` + aParty +
			`,"amountType":"SEND","amount":` + usd + `,"fees":` + usd + `,"transactionType":` + aType + `,"converter":"PAYER","currencyConversion":{},"geoCode":` + geo + `,"note":"n","expiration":` + when + `,` + extension + `}`,
		optionalOfParty + optionalOfType + " transactionRequestId fees converter currencyConversion geoCode note expiration", as(DecodeQuotesPost),
	},
	{
		"PUT quotes", `{"transferAmount":` + usd + `,"payeeReceiveAmount":` + usd + `,"payeeFspFee":` + usd + `,"payeeFspCommission":` + usd + `,"expiration":` + when +
			`,"geoCode":` + geo + `,"ilpPacket":"AYID","condition":` + cond + `,` + extension + `}`,
		"payeeReceiveAmount payeeFspFee payeeFspCommission geoCode extensionList", as(DecodeQuotesPut),
	},
	{
		"POST transfers", `{"transferId":` + id1 + `,"payeeFsp":"a","payerFsp":"b","amount":` + usd + `,"ilpPacket":"AYID","condition":` + cond + `,"expiration":` + when + `,` + extension + `}`,
		"extensionList", as(DecodeTransfersPost),
	},
	{"PUT transfers", `{"fulfilment":` + cond + `,"completedTimestamp":` + when + `,"transferState":"COMMITTED",` + extension + `}`, "fulfilment completedTimestamp extensionList", as(DecodeTransfersPut)},
	{"PATCH transfers", `{"completedTimestamp":` + when + `,"transferState":"COMMITTED",` + extension + `}`, "extensionList", as(DecodeTransfersPatch)},
	{
		"POST transactionRequests", `{"transactionRequestId":` + id1 + `,"payee":` + aParty + `,"payer":` + idInfo + `,"amount":` + usd + `,"transactionType":` + aType +
			`,"note":"n","geoCode":` + geo + `,"authenticationType":"OTP","expiration":` + when + `,` + extension + `}`,
		optionalOfParty + optionalOfType + " note geoCode authenticationType expiration", as(DecodeTransactionRequestsPost),
	},
	{"PUT transactionRequests", `{"transactionId":` + id1 + `,"transactionRequestState":"ACCEPTED",` + extension + `}`, "transactionId extensionList", as(DecodeTransactionRequestsPut)},
	{"PUT authorizations", `{"authenticationInfo":{"authentication":"OTP","authenticationValue":"1234"},"responseType":"ENTERED",` + extension + `}`, "authenticationInfo extensionList", as(DecodeAuthorizationsPut)},
	{"PUT transactions", `{"completedTimestamp":` + when + `,"transactionState":"COMPLETED","code":"Test1",` + extension + `}`, "completedTimestamp code extensionList", as(DecodeTransactionsPut)},
	{"POST fxQuotes", `{"conversionRequestId":` + id1 + `,"conversionTerms":` + fxTerms + `}`, optionalOfFX, as(DecodeFXQuotesPost)},
	{"PUT fxQuotes", `{"condition":` + cond + `,"conversionTerms":` + fxTerms + `}`, optionalOfFX + " condition", as(DecodeFXQuotesPut)},
	{"POST fxTransfers", `{"commitRequestId":` + id1 + `,"determiningTransferId":` + id2 + `,"initiatingFsp":"a","counterPartyFsp":"b","amountType":"SEND","sourceAmount":` + fxMoney +
		`,"targetAmount":` + fxMoney + `,"condition":` + cond + `,"expiration":` + when + `}`, "determiningTransferId amountType amount expiration", as(DecodeFXTransfersPost)},
	{"PUT fxTransfers", `{"fulfilment":` + cond + `,"completedTimestamp":` + when + `,"conversionState":"COMMITTED",` + extension + `}`, "fulfilment completedTimestamp extensionList", as(DecodeFXTransfersPut)},
	{"PUT services/FXP", `{"providers":["fxp"]}`, "", as(DecodeServicesFXPPut)},
	{
		"POST bulkQuotes", `{"bulkQuoteId":` + id1 + `,"payer":` + aParty + `,"geoCode":` + geo + `,"expiration":` + when + `,"individualQuotes":[{"quoteId":` + id1 + `,"transactionId":` + id2 +
			`,"payee":` + aParty + `,"amountType":"SEND","amount":` + usd + `,"fees":` + usd + `,"transactionType":` + aType + `,"note":"n",` + extension + `}],` + extension + `}`,
		optionalOfParty + optionalOfType + " geoCode expiration fees note", as(DecodeBulkQuotesPost),
	},
	{
		"PUT bulkQuotes", `{"individualQuoteResults":[{"quoteId":` + id1 + `,"payee":` + aParty + `,"transferAmount":` + usd + `,"payeeReceiveAmount":` + usd + `,"payeeFspFee":` + usd + `,"payeeFspCommission":` + usd +
			`,"ilpPacket":"AYID","condition":` + cond + `,"errorInformation":` + anError + `,` + extension + `}],"expiration":` + when + `,` + extension + `}`,
		optionalOfParty + " individualQuoteResults payee transferAmount payeeReceiveAmount payeeFspFee payeeFspCommission ilpPacket condition errorInformation", as(DecodeBulkQuotesPut),
	},
	{"POST bulkTransfers", `{"bulkTransferId":` + id1 + `,"bulkQuoteId":` + id2 + `,"payeeFsp":"a","payerFsp":"b","individualTransfers":[{"transferId":` + id1 + `,"transferAmount":` + usd +
		`,"ilpPacket":"AYID","condition":` + cond + `,` + extension + `}],"expiration":` + when + `,` + extension + `}`, "extensionList", as(DecodeBulkTransfersPost)},
	{"PUT bulkTransfers", `{"completedTimestamp":` + when + `,"individualTransferResults":[{"transferId":` + id1 + `,"fulfilment":` + cond + `,"errorInformation":` + anError + `,` + extension +
		`}],"bulkTransferState":"COMPLETED",` + extension + `}`, "completedTimestamp individualTransferResults fulfilment errorInformation extensionList", as(DecodeBulkTransfersPut)},
}

const (
	optionalOfParty = "partySubIdOrType fspId extensionList merchantClassificationCode name personalInfo complexName firstName middleName lastName dateOfBirth kycInformation supportedCurrencies"
	optionalOfType  = " subScenario refundInfo refundReason balanceOfPayments"
	optionalOfFX    = "determiningTransferId charges sourceAmount targetAmount amount extensionList"
)

func as[T any](decode func(Version, []byte) (T, *Error)) func(Version, []byte) (any, *Error) {
	return func(v Version, body []byte) (any, *Error) { return decode(v, body) }
}

// A body with everything in it comes back as it was.
func TestEveryBodyComesBack(t *testing.T) {
	for _, c := range bodies {
		got, problem := c.decode(V1_1, []byte(c.body))
		if problem != nil {
			t.Errorf("%s: %v", c.name, problem)
			continue
		}
		back, err := Encode(got)
		want, err2 := canonical.JSON([]byte(c.body))
		if err != nil || err2 != nil || string(back) != string(want) {
			t.Errorf("%s: %s\nwant %s", c.name, back, want)
		}
	}
}

// place is one value in a body, with what sets or removes it.
type place struct {
	path, name string
	member     bool
	set        func(any)
	remove     func()
}

func places(path string, value any) (all []place) {
	switch v := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			at := strings.TrimPrefix(path+"."+name, ".")
			all = append(all, place{at, name, true, func(x any) { v[name] = x }, func() { delete(v, name) }})
			all = append(all, places(at, v[name])...)
		}
	case []any:
		for i := range v {
			at := fmt.Sprintf("%s[%d]", path, i)
			all = append(all, place{at, "", false, func(x any) { v[i] = x }, nil})
			all = append(all, places(at, v[i])...)
		}
	}
	return all
}

// Whatever is wrong with one value, the answer names its place: 3102 when a mandatory one is absent, 3100 when it is not what it
// should be, an empty text included. Optional values may be absent.
func TestEveryValueIsCheckedAndNamed(t *testing.T) {
	checked := 0
	for _, c := range bodies {
		optional := strings.Fields(c.optional)
		var shape any
		if err := json.Unmarshal([]byte(c.body), &shape); err != nil {
			t.Fatal(c.name, err)
		}
		for i, at := range places("", shape) {
			try := func(what string, change func(place)) *Error {
				var fresh any
				_ = json.Unmarshal([]byte(c.body), &fresh)
				change(places("", fresh)[i])
				text, err := json.Marshal(fresh)
				if err != nil {
					t.Fatal(err)
				}
				checked++
				_, problem := c.decode(V1_1, text)
				return problem
			}
			for what, wrong := range map[string]any{"an empty text": "", "a number": 12.5, "null": nil, "false": false, "an array in an array": []any{[]any{}}} {
				problem := try(what, func(p place) { p.set(wrong) })
				if problem == nil || problem.Code != CodeValidation || !strings.HasPrefix(problem.Description, at.path) {
					t.Errorf("%s: %s as %s: %v", c.name, at.path, what, problem)
				}
			}
			if !at.member {
				continue
			}
			problem := try("absent", func(p place) { p.remove() })
			if slices.Contains(optional, at.name) && problem == nil {
				continue
			}
			if problem == nil || problem.Code != CodeMissingElement || problem.Description != at.path+" is missing" {
				t.Errorf("%s: without %s: %v", c.name, at.path, problem)
			}
		}
	}
	t.Logf("%d bodies with one wrong value", checked)
}

func TestBodiesThatAreNone(t *testing.T) {
	many := strings.Repeat(`{"key":"k","value":"v"},`, 17)
	for _, c := range []struct{ name, body, code, says string }{
		{"empty", "", CodeMissingElement, "body"},
		{"blank", "  \n", CodeMissingElement, "body"},
		{"half", `{"transferState":`, CodeMalformedSyntax, "JSON"},
		{"two", `{} {}`, CodeMalformedSyntax, "JSON"},
		{"an array", `[]`, CodeMalformedSyntax, "object"},
		{"null", `null`, CodeMalformedSyntax, "object"},
		{"not UTF-8", "{\"transferState\":\"\xff\"}", CodeMalformedSyntax, "UTF-8"},
		{"too large", `{"x":"` + strings.Repeat("x", MaxBodyBytes) + `"}`, CodeTooLargePayload, "5 MiB"},
		{"too many extensions", `{"transferState":"COMMITTED","extensionList":{"extension":[` + strings.TrimSuffix(many, ",") + `]}}`, CodeTooManyElements, "extensionList.extension"},
		{"no extensions", `{"transferState":"COMMITTED","extensionList":{"extension":[]}}`, CodeMissingElement, "extensionList.extension"},
		{"another spelling is another field", `{"TRANSFERSTATE":"COMMITTED"}`, CodeMissingElement, "transferState"},
	} {
		if _, problem := DecodeTransfersPut(V1_1, []byte(c.body)); problem == nil || problem.Code != c.code || !strings.Contains(problem.Description, c.says) {
			t.Errorf("%s: %v, want %s", c.name, problem, c.code)
		}
	}
	got, problem := DecodeTransfersPut(V1_1, []byte(`{"transferState":"COMMITTED","transferState":"RESERVED","new":{"deep":[1]},"TransferState":"ABORTED"}`))
	if problem != nil || got.TransferState != "RESERVED" {
		t.Errorf("unknown fields are tolerated, and of two the last counts: %+v, %v", got, problem)
	}
	ulid := `{"transferId":"01M7ZWV0ZJ778XXHQT9FCVFVJG","payeeFsp":"a","payerFsp":"b","amount":` + usd + `,"ilpPacket":"AYID","condition":` + cond + `,"expiration":` + when + `}`
	if _, problem := DecodeTransfersPost(V1_1, []byte(ulid)); problem != nil {
		t.Errorf("a ULID in 1.1: %v", problem)
	}
	if _, problem := DecodeTransfersPost(V2_0, []byte(ulid)); problem != nil {
		t.Errorf("a ULID in 2.0: %v", problem)
	}
}

// Whatever comes in, each reader answers, and what it took it takes again from its own words.
func FuzzDecode(f *testing.F) {
	for i, c := range bodies {
		f.Add(uint8(i), []byte(c.body))
	}
	f.Fuzz(func(t *testing.T, which uint8, body []byte) {
		c := bodies[int(which)%len(bodies)]
		got, problem := c.decode(V2_0, body)
		if problem != nil {
			if Lookup(problem.Code).HTTP != 400 || problem.Description == "" {
				t.Fatalf("%v", problem)
			}
			return
		}
		text, err := Encode(got)
		if err != nil {
			t.Fatal(err)
		}
		again, problem := c.decode(V2_0, text)
		if problem != nil {
			t.Fatalf("%s was taken, and its own words were not: %v\n%s", body, problem, text)
		}
		if back, _ := Encode(again); string(back) != string(text) {
			t.Fatalf("%s became %s", text, back)
		}
	})
}

func FuzzHeaders(f *testing.F) {
	f.Add("application/vnd.interoperability.quotes+json;version=1.0", "/fspiop/a/quotes/1")
	f.Add("application/vnd.interoperability.quotes+json;version=3,application/vnd.interoperability.quotes+json", "http://h/quotes/%2B/error")
	f.Fuzz(func(t *testing.T, header, path string) {
		if version, problem := Negotiate(header, Quotes, Versions()); problem == nil && !slices.Contains(Versions(), version) {
			t.Fatal(version)
		}
		if version, problem := ParseContentType(header, Quotes, Versions()); problem == nil && !slices.Contains(Versions(), version) {
			t.Fatal(version)
		}
		if uri := ResourceURI(path); uri != "" {
			if got := ResourceURI(uri); got != uri {
				t.Fatalf("%s became %s", uri, got)
			}
			_, _ = SplitPath(uri)
		}
	})
}
