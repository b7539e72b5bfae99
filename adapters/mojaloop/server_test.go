package mojaloop

import (
	"crypto/rand"
	"crypto/rsa"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit"
)

const (
	anID    = "b51ec534-ee48-4575-b6a9-ead2955b8069"
	otherID = "85feac2f-39b2-491b-817e-4a03203d4f14"
)

// bench is a server with everything around it.
type bench struct {
	*Server
	log *log
	hub *hub
}

func newBench(t *testing.T, change func(*Options)) *bench {
	l, h := newLog(), newHub(t)
	return &bench{NewServer(newParticipant(t, h, change), l, l), l, h}
}

// ask sends a request of greenbank, whose headers are right unless they are changed.
func (b *bench) ask(method, path, body string, change func(http.Header)) *httptest.ResponseRecorder {
	resource, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	fspiop.SetHeaders(r.Header, method, fspiop.Resource(resource), fspiop.V1_1, "greenbank", "bluebank", noon)
	if change != nil {
		change(r.Header)
	}
	w := httptest.NewRecorder()
	b.ServeHTTP(w, r)
	b.background.Wait()
	return w
}

func quoteBody(id, amount string) string {
	return `{"quoteId":"` + id + `","transactionId":"` + otherID + `","payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"1","fspId":"greenbank"}},` +
		`"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"2","fspId":"bluebank"}},"amountType":"SEND","amount":{"amount":"` + amount + `","currency":"USD"},` +
		`"transactionType":{"scenario":"TRANSFER","initiator":"PAYER","initiatorType":"CONSUMER"}}`
}

// What is wrong with a request is said at once, with the code and the place, and nothing is started.
func TestRefusedAtOnce(t *testing.T) {
	without := func(name string) func(http.Header) { return func(h http.Header) { h.Del(name) } }
	with := func(name, value string) func(http.Header) { return func(h http.Header) { h.Set(name, value) } }
	for _, c := range []struct {
		name, method, path, body string
		change                   func(http.Header)
		status                   int
		code, says               string
	}{
		{"no such resource", "GET", "/nothing", "", nil, 404, "3002", "path"},
		{"no such method", "PATCH", "/quotes/" + anID, "{}", nil, 405, "3000", "PATCH"},
		{"a kind that is not served", "DELETE", "/participants/MSISDN/1", "", nil, 405, "3000", "DELETE"},
		{"a kind that is not served at all", "POST", "/authorizations", "{}", nil, 501, "2002", ""},
		{"a bulk, without a flow for it", "POST", "/bulkQuotes", bulkQuoteBody(otherID, anID), nil, 501, "2002", ""},
		{"a bulk with a quote twice", "POST", "/bulkQuotes", bulkQuoteBody(otherID, anID, anID), nil, 400, "3100", "individualQuotes[1].quoteId"},
		{"no source", "GET", "/parties/MSISDN/2", "", without("FSPIOP-Source"), 400, "3102", "fspiop-source"},
		{"no date", "GET", "/parties/MSISDN/2", "", without("Date"), 400, "3102", "date"},
		{"a broken date", "GET", "/parties/MSISDN/2", "", with("Date", "thursday"), 400, "3101", "date"},
		{"no accept", "GET", "/parties/MSISDN/2", "", without("Accept"), 400, "3102", "accept"},
		{"a version of the future", "GET", "/parties/MSISDN/2", "", with("Accept", "application/vnd.interoperability.parties+json;version=9.0"), 406, "3001", ""},
		{"a library's content type", "POST", "/quotes", quoteBody(anID, "1"), with("Content-Type", "application/json"), 400, "3102", "content-type"},
		{"another content type", "POST", "/quotes", quoteBody(anID, "1"), with("Content-Type", "application/vnd.interoperability.quotes+xml;version=1.0"), 400, "3101", "content-type"},
		{"for somebody else", "POST", "/quotes", quoteBody(anID, "1"), with("FSPIOP-Destination", "pinkbank"), 400, "3201", "destination"},
		{"no JSON", "POST", "/quotes", "{", nil, 400, "3101", ""},
		{"no quoteId", "POST", "/quotes", strings.Replace(quoteBody(anID, "1"), "quoteId", "other", 1), nil, 400, "3102", "quoteId"},
		{"an amount with zeros at its end", "POST", "/quotes", quoteBody(anID, "1.50"), nil, 400, "3100", "amount"},
		{"a type of parties that is none", "GET", "/parties/SHOE/2", "", nil, 400, "3100", "Type"},
		{"an id that is none", "GET", "/quotes/7", "", nil, 400, "3100", "ID"},
		{"a callback without a state", "PUT", "/transfers/" + anID, "{}", nil, 400, "3102", "transferState"},
		{"a fulfilment that is none", "PUT", "/transfers/" + anID, `{"transferState":"COMMITTED","fulfilment":"x"}`, nil, 400, "3100", "fulfilment"},
		{"a list of parties without one", "PUT", "/participants/" + anID, `{"partyList":[]}`, nil, 400, "3102", "partyList"},
		{"a list of parties under no id", "PUT", "/participants/7", `{"partyList":[{"partyId":{"partyIdType":"MSISDN","partyIdentifier":"2"}}]}`, nil, 400, "3100", "ID"},
		{"an error without a code", "PUT", "/transfers/" + anID + "/error", `{"errorInformation":{}}`, nil, 400, "3102", "errorCode"},
		{"a request to pay, without a flow for it", "POST", "/transactionRequests", "{}", nil, 501, "2002", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := newBench(t, nil)
			w := b.ask(c.method, c.path, c.body, c.change)
			var got fspiop.ErrorBody
			if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil {
				t.Fatalf("%d %s: %v", w.Code, w.Body, err)
			}
			if e := got.ErrorInformation; w.Code != c.status || e.ErrorCode != c.code || !strings.Contains(e.ErrorDescription, c.says) {
				t.Errorf("answered %d %+v, want %d %s about %q", w.Code, e, c.status, c.code, c.says)
			}
			if len(b.log.created)+len(b.log.received)+len(b.hub.sent()) > 0 {
				t.Errorf("had an effect: %v %v %v", b.log.created, b.log.received, b.hub.sent())
			}
		})
	}
}

// While the log takes nothing, nothing is acknowledged: the scheme is asked to send it again.
func TestNothingIsAcknowledgedWithoutTheLog(t *testing.T) {
	for _, c := range []struct{ method, path, body string }{
		{"GET", "/parties/MSISDN/2", ""},
		{"POST", "/quotes", quoteBody(anID, "1")},
		{"GET", "/quotes/" + anID, ""},
		{"PUT", "/transfers/" + anID, `{"transferState":"ABORTED"}`},
		{"PUT", "/quotes/" + anID + "/error", `{"errorInformation":{"errorCode":"5103","errorDescription":"no"}}`},
	} {
		b := newBench(t, nil)
		b.log.down = status.Error(codes.Unavailable, "no leader")
		if w := b.ask(c.method, c.path, c.body, nil); w.Code != http.StatusServiceUnavailable || w.Header().Get("Retry-After") == "" {
			t.Errorf("%s %s: answered %d %s", c.method, c.path, w.Code, w.Body)
		}
	}
}

// A request that starts something does it once; the same again has its answer said again, another one with the same id is a mistake.
func TestTheSameQuoteAgain(t *testing.T) {
	b := newBench(t, nil)
	key := sdk.OnceKey{Tenant: "bluebank", API: contract.APISchemeQuotes, Key: anID}
	if w := b.ask("POST", "/quotes", quoteBody(anID, "10.5"), nil); w.Code != http.StatusAccepted || w.Body.Len() > 0 {
		t.Fatalf("answered %d %s", w.Code, w.Body)
	}
	if w := b.ask("POST", "/quotes", quoteBody(anID, "10.5"), nil); w.Code != http.StatusAccepted || len(b.hub.sent()) > 0 {
		t.Errorf("a repeat while the quote is on its way: %d, sent %v", w.Code, b.hub.sent())
	}
	terms := contract.Terms{TransferAmount: contract.Amount{Value: "10.5", Currency: "USD"}, Expiration: "2026-11-22T12:05:00.000Z", ILPPacket: "AQ", Condition: "c"}
	b.log.set(key, map[string]any{"terms": terms})
	reordered := `{"amountType":"SEND",` + strings.Replace(quoteBody(anID, "10.5")[1:], `"amountType":"SEND",`, "", 1)
	b.ask("POST", "/quotes", reordered, nil)
	b.ask("GET", "/quotes/"+anID, "", nil)
	want := `PUT /quotes/` + anID + ` {"condition":"c","expiration":"2026-11-22T12:05:00.000Z","ilpPacket":"AQ","payeeReceiveAmount":{"amount":"10.5","currency":"USD"},"transferAmount":{"amount":"10.5","currency":"USD"}}`
	if got := b.hub.sent(); len(got) != 2 || got[0] != want || got[1] != want {
		t.Errorf("sent %v, want twice %s", got, want)
	}
	if w := b.ask("POST", "/quotes", quoteBody(anID, "11"), nil); w.Code != http.StatusAccepted {
		t.Errorf("another quote with the same id is answered %d", w.Code)
	}
	if got := b.hub.sent(); len(got) != 3 || !strings.HasPrefix(got[2], "PUT /quotes/"+anID+"/error ") || !strings.Contains(got[2], `"3106"`) {
		t.Errorf("another quote with the same id: sent %v", got)
	}
	if len(b.log.created) != 1 {
		t.Errorf("started %v", b.log.created)
	}
}

// A request to pay starts its flow once, and what was answered last is said again.
func TestARequestToPayAgain(t *testing.T) {
	b := newBench(t, func(o *Options) { o.Flows.TransactionRequest = "request" })
	body := `{"transactionRequestId":"` + anID + `","payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"1","fspId":"greenbank"}},` +
		`"payer":{"partyIdType":"MSISDN","partyIdentifier":"2"},"amount":{"amount":"10.5","currency":"USD"},` +
		`"transactionType":{"scenario":"TRANSFER","initiator":"PAYEE","initiatorType":"CONSUMER"}}`
	for range 2 {
		if w := b.ask("POST", "/transactionRequests", body, nil); w.Code != http.StatusAccepted {
			t.Fatalf("answered %d %s", w.Code, w.Body)
		}
	}
	if len(b.log.created) != 1 || !strings.HasPrefix(b.log.created[0], "request ") || len(b.hub.sent()) != 0 {
		t.Errorf("started %v, sent %v", b.log.created, b.hub.sent())
	}
	b.log.set(sdk.OnceKey{Tenant: "bluebank", API: contract.APISchemeTransactionRequests, Key: anID}, map[string]any{"requestState": "RECEIVED"})
	b.ask("POST", "/transactionRequests", body, nil)
	b.ask("GET", "/transactionRequests/"+anID, "", nil)
	want := `PUT /transactionRequests/` + anID + ` {"transactionRequestState":"RECEIVED"}`
	if got := b.hub.sent(); len(got) != 2 || got[0] != want || got[1] != want {
		t.Errorf("sent %v", got)
	}
}

// A question about what nobody sent, or somebody else did, is answered with an error.
func TestQuestionsAboutOtherThings(t *testing.T) {
	b := newBench(t, nil)
	b.ask("POST", "/quotes", quoteBody(anID, "10.5"), nil)
	for path, code := range map[string]string{
		"/quotes/" + otherID: "3205", "/transfers/" + otherID: "3208", "/transactions/" + otherID: "3207",
		"/transactionRequests/" + otherID: "3206",
	} {
		before := len(b.hub.sent())
		w := b.ask("GET", path, "", nil)
		if got := b.hub.sent(); w.Code != http.StatusAccepted || len(got) != before+1 || !strings.HasPrefix(got[before], "PUT "+path+"/error") || !strings.Contains(got[before], code) {
			t.Errorf("GET %s: %d, sent %v, want an error %s", path, w.Code, got[before:], code)
		}
	}
	b.ask("GET", "/quotes/"+anID, "", func(h http.Header) { h.Set("FSPIOP-Source", "pinkbank") })
	if got := b.hub.sent(); len(got) != 5 || !strings.Contains(got[4], "3205") {
		t.Errorf("somebody else's quote: sent %v", got)
	}
}

// The answer to a transfer is made again from its packet, in the version that is asked for.
func TestATransferIsAnsweredAgain(t *testing.T) {
	b := newBench(t, nil)
	var request fspiop.QuotesPost
	if err := json.Unmarshal([]byte(quoteBody(anID, "10.5")), &request); err != nil {
		t.Fatal(err)
	}
	terms, err := b.terms(request, payeeFees{}, noon)
	if err != nil {
		t.Fatal(err)
	}
	body := text(fspiop.TransfersPost{
		TransferID: anID, PayerFSP: "greenbank", PayeeFSP: "bluebank", Amount: fspiop.Money{Amount: "10.5", Currency: "USD"},
		ILPPacket: terms.ILPPacket, Condition: terms.Condition, Expiration: "2026-11-22T12:00:30.000Z",
	})
	if w := b.ask("POST", "/transfers", body, nil); w.Code != http.StatusAccepted {
		t.Fatalf("answered %d %s", w.Code, w.Body)
	}
	b.log.set(sdk.OnceKey{Tenant: "bluebank", API: contract.APISchemeTransfers, Key: anID}, map[string]any{"transferState": "COMMITTED", "completedAt": "2026-11-22T12:00:01.000Z"})
	b.ask("GET", "/transfers/"+anID, "", func(h http.Header) { h.Set("Accept", "application/vnd.interoperability.transfers+json;version=1.0") })
	got := b.hub.sent()
	if len(got) != 1 || b.hub.header.Get("Content-Type") != "application/vnd.interoperability.transfers+json;version=1.0" {
		t.Fatalf("sent %v with %v", got, b.hub.header)
	}
	var put fspiop.TransfersPut
	if err := json.Unmarshal([]byte(strings.TrimPrefix(got[0], "PUT /transfers/"+anID+" ")), &put); err != nil {
		t.Fatal(err)
	}
	if err := ilp.VerifyFulfilment(terms.Condition, put.Fulfilment); err != nil || put.TransferState != "COMMITTED" || put.CompletedTimestamp != "2026-11-22T12:00:01.000Z" {
		t.Errorf("answered %+v: %v", put, err)
	}
}

// A callback is in the inbox with all that a flow, a person and a duplicate's detection need.
func TestCallbacksAreReceived(t *testing.T) {
	fromHub := func(h http.Header) { h.Set(fspiop.HeaderSource, "switch") }
	for _, c := range []struct {
		name, method, path, body  string
		message, key, answer, has string
		unique                    bool
	}{
		{
			"a party", "PUT", "/parties/MSISDN/2", `{"party":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"2","fspId":"pinkbank"},"personalInfo":{"complexName":{"firstName":"Ann","lastName":"Pink"}}}}`,
			"mojaloop.parties", "bluebank/MSISDN/2", `{"outcome":"done","source":"switch","fspId":"pinkbank","name":"Ann Pink"}`, "", false,
		},
		{
			"a party with a sub-id and escapes", "PUT", "/parties/BUSINESS/a%20b/c%2Fd", `{"party":{"partyIdInfo":{"partyIdType":"BUSINESS","partyIdentifier":"a b","partySubIdOrType":"c/d","fspId":"pinkbank"}}}`,
			"mojaloop.parties", "bluebank/BUSINESS/a b/c/d", `{"outcome":"done","source":"switch","fspId":"pinkbank"}`, "", false,
		},
		{
			"nobody", "PUT", "/parties/MSISDN/2/error", `{"errorInformation":{"errorCode":"3204","errorDescription":"Ann Pink is unknown"}}`,
			"mojaloop.parties", "bluebank/MSISDN/2", `{"outcome":"rejected","code":"PARTY_NOT_FOUND","schemeCode":"3204","reason":"the scheme responded with error 3204: Party not found","source":"switch"}`, "", false,
		},
		{
			"a transfer without proof", "PUT", "/transfers/" + anID, `{"transferState":"COMMITTED"}`,
			"mojaloop.transfers", "bluebank/" + anID, `{"outcome":"done","source":"switch","state":"COMMITTED"}`, "", true,
		},
		{
			"a transfer with proof", "PUT", "/transfers/" + anID, `{"transferState":"COMMITTED","fulfilment":"UNlJ98hZTY_dsw0cAqw4i_UN3v4utt7CZFB4yfLbVFA"}`,
			"mojaloop.transfers", "bluebank/" + anID, `{"outcome":"done","source":"switch","condition":"GRzLaTP7DJ9t4P-a_BA0WA9wzzlsugf00-Tn6kESAfM","state":"COMMITTED"}`, "", true,
		},
		{
			"a notice", "PATCH", "/transfers/" + anID, `{"transferState":"ABORTED","completedTimestamp":"2026-11-22T12:00:00.000Z"}`,
			"mojaloop.transfers", "bluebank/" + anID, `{"outcome":"done","source":"switch","state":"ABORTED"}`, "", true,
		},
		{
			"a refusal", "PUT", "/transfers/" + anID + "/error", `{"errorInformation":{"errorCode":"5200","errorDescription":"too much"}}`,
			"mojaloop.transfers", "bluebank/" + anID, `{"outcome":"rejected","code":"LIMIT_EXCEEDED","schemeCode":"5200","reason":"the scheme responded with error 5200: Payee limit error","source":"switch","final":true}`, "", true,
		},
		{
			"not found, which may be said any number of times", "PUT", "/transfers/" + anID + "/error", `{"errorInformation":{"errorCode":"3208","errorDescription":"what?"}}`,
			"mojaloop.transfers", "bluebank/" + anID, `{"outcome":"rejected","code":"OTHER","schemeCode":"3208","reason":"the scheme responded with error 3208: Transfer ID not found","source":"switch","notFound":true}`, "", false,
		},
		{
			"who exchanges currencies", "PUT", "/services/FXP/USD/KES", `{"providers":["fxbank","other"]}`,
			"mojaloop.services", "bluebank/FXP/USD/KES", `{"outcome":"done","source":"switch","fspId":"fxbank"}`, "", false,
		},
		{
			"a rate", "PUT", "/fxQuotes/" + anID, `{"condition":"GRzLaTP7DJ9t4P-a_BA0WA9wzzlsugf00-Tn6kESAfM","conversionTerms":{"conversionId":"` + otherID + `","initiatingFsp":"bluebank",` +
				`"counterPartyFsp":"fxbank","amountType":"RECEIVE","sourceAmount":{"amount":"3","currency":"USD"},"targetAmount":{"amount":"400","currency":"KES"},"expiration":"2026-11-22T12:05:00.000Z"}}`,
			"mojaloop.fxQuotes", "bluebank/" + anID, `{"outcome":"done","source":"switch","transferAmount":{"amount":"400","currency":"KES"},"sourceAmount":{"amount":"3","currency":"USD"},` +
				`"rate":"133.33333333","expiration":"2026-11-22T12:05:00.000Z","condition":"GRzLaTP7DJ9t4P-a_BA0WA9wzzlsugf00-Tn6kESAfM"}`, "", true,
		},
		{
			"an exchange that is reserved", "PUT", "/fxTransfers/" + anID, `{"conversionState":"RESERVED","fulfilment":"UNlJ98hZTY_dsw0cAqw4i_UN3v4utt7CZFB4yfLbVFA"}`,
			"mojaloop.fxTransfers", "bluebank/" + anID, `{"outcome":"done","source":"switch","condition":"GRzLaTP7DJ9t4P-a_BA0WA9wzzlsugf00-Tn6kESAfM","state":"RESERVED"}`, "", true,
		},
		{
			"the state of a request to pay", "PUT", "/transactionRequests/" + anID, `{"transactionRequestState":"RECEIVED"}`,
			"mojaloop.transactionRequests", "bluebank/" + anID, `{"outcome":"done","source":"switch","state":"RECEIVED"}`, "", true,
		},
		{
			"the payer agreed to a request to pay", "PUT", "/transactionRequests/" + anID, `{"transactionId":"` + otherID + `","transactionRequestState":"ACCEPTED"}`,
			"mojaloop.transactionRequests", "bluebank/" + anID, `{"outcome":"done","source":"switch","state":"ACCEPTED","transactionId":"` + otherID + `"}`, "", true,
		},
		{
			"the payer declined a request to pay", "PUT", "/transactionRequests/" + anID + "/error", `{"errorInformation":{"errorCode":"4101","errorDescription":"no"}}`,
			"mojaloop.transactionRequests", "bluebank/" + anID, `{"outcome":"rejected","code":"PAYER_REJECTED","schemeCode":"4101","reason":"the scheme responded with error 4101: Payer rejected transaction request","source":"switch","final":true}`, "", true,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := newBench(t, nil)
			if w := b.ask(c.method, c.path, c.body, func(h http.Header) { fromHub(h); h.Set("Authorization", "Bearer secret") }); w.Code != http.StatusOK || w.Body.Len() > 0 {
				t.Fatalf("answered %d %s", w.Code, w.Body)
			}
			b.ask(c.method, c.path, c.body, fromHub)
			b.ask(c.method, c.path, c.body, func(h http.Header) { fromHub(h); h.Set("Date", fspiop.FormatDate(noon.Add(time.Second))) })
			first, second := b.log.received[0], b.log.received[1]
			if later := b.log.received[2]; c.unique && later.ID == first.ID {
				t.Errorf("the answer to a later question is a duplicate: %q", later.ID)
			}
			if first.Name != c.message || first.Key != c.key || string(first.Variables) != `{"answer":`+c.answer+`}` {
				t.Errorf("received %s %s %s\nwant     %s %s %s", first.Name, first.Key, first.Variables, c.message, c.key, c.answer)
			}
			if (first.ID != "") != c.unique || first.ID != second.ID {
				t.Errorf("ids %q and %q", first.ID, second.ID)
			}
			if first.Tenant != "bluebank" || first.Source != "switch" || first.Raw.Body != c.body || first.Raw.Path != c.path || first.PatienceSeconds == 0 {
				t.Errorf("received %+v", first)
			}
			if strings.Contains(text(first), "secret") {
				t.Error("a credential is kept")
			}
		})
	}
}

// With keys, what is not signed by its sender is refused; what it signed is taken.
func TestSignaturesAreVerified(t *testing.T) {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	b := newBench(t, func(o *Options) { o.VerifyKeys = jws.Static{"greenbank": {&key.PublicKey}} })
	body := `{"transferState":"ABORTED"}`
	sign := func(path string) func(http.Header) {
		return func(h http.Header) {
			if err := jws.Sign(key, http.MethodPut, path, h, []byte(body)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if w := b.ask("PUT", "/transfers/"+anID, body, sign("/transfers/"+anID)); w.Code != http.StatusOK {
		t.Errorf("signed: %d %s", w.Code, w.Body)
	}
	for name, change := range map[string]func(http.Header){
		"unsigned": nil, "signed for another transfer": sign("/transfers/" + otherID),
		"signed by another": func(h http.Header) { h.Set("FSPIOP-Source", "pinkbank"); sign("/transfers/" + anID)(h) },
	} {
		if w := b.ask("PUT", "/transfers/"+anID, body, change); w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), `"3105"`) {
			t.Errorf("%s: %d %s", name, w.Code, w.Body)
		}
	}
	if w := b.ask("GET", "/parties/MSISDN/2", "", nil); w.Code != http.StatusAccepted {
		t.Errorf("a question needs no signature: %d %s", w.Code, w.Body)
	}
	if len(b.log.received) != 1 {
		t.Errorf("received %v", b.log.received)
	}
}

// A participant that ends does not wait for a hub that gives no answer.
func TestCloseWaitsForNobody(t *testing.T) {
	silent := make(chan struct{})
	b := newBench(t, func(o *Options) { o.Timeout = time.Hour })
	b.hub.answer = func(_ http.ResponseWriter, r *http.Request) {
		select {
		case <-silent:
		case <-r.Context().Done():
		}
	}
	defer close(silent)
	b.sayAgain(message{method: http.MethodGet, resource: fspiop.Parties, path: "/MSISDN/1", version: fspiop.V1_1})
	for len(b.hub.sent()) == 0 {
		time.Sleep(time.Millisecond)
	}
	closed := make(chan struct{})
	go func() { b.Close(); close(closed) }()
	select {
	case <-closed:
	case <-time.After(testkit.Timeout):
		t.Fatal("still waiting")
	}
}
