package mojaloop

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/freeport"
)

// shop serves the jobs of bluebank.
type shop struct {
	*Participant
	gateway *sdktest.Gateway
	log     *log
	hub     *hub
}

func newShop(t *testing.T, change func(*Options)) *shop {
	t.Helper()
	h, l := newHub(t), newLog()
	p := newParticipant(t, h, change)
	gateway, client := sdktest.NewGateway(t)
	sdktest.Run(t, client, AllHandlers(Participants{"bluebank": p}, l)...)
	return &shop{p, gateway, l, h}
}

// do has one job done and gives its result. It has so many attempts.
func (s *shop) do(t *testing.T, jobType string, request any, retries int32) contract.SchemeResult {
	t.Helper()
	key := s.gateway.Add(&gatewaypb.ActivatedJob{Type: jobType, Variables: `{"request":` + text(request) + `}`, Retries: retries})
	end := s.gateway.Await(t, key, "completed", "error", "incident")
	if end.State != "completed" {
		t.Fatalf("%s ended as %+v", jobType, end)
	}
	var a answer
	if err := json.Unmarshal([]byte(end.Variables), &a); err != nil {
		t.Fatal(err)
	}
	return a.Result
}

// The ids of the exchange that the transaction otherID needs.
var (
	rateID      = uuid.NewSHA1(uuid.MustParse(otherID), []byte("exchange rate")).String()
	exchangedID = uuid.NewSHA1(uuid.MustParse(otherID), []byte("exchange")).String()
)

var party = contract.Party{Type: "MSISDN", ID: "2"}

// What each job sends, byte for byte: sorted and without white space, as both generations of validators take it.
func TestWhatIsSent(t *testing.T) {
	usd := contract.Amount{Value: "10.50", Currency: "USD"}
	s := newShop(t, nil)
	for _, c := range []struct {
		job     string
		request any
		want    string
	}{
		{contract.JobPartyRequest, contract.PartyRequest{Tenant: "bluebank", Party: contract.Party{Type: "BUSINESS", ID: "a b", SubID: "c/d"}}, "GET /parties/BUSINESS/a%20b/c%2Fd"},
		{
			contract.JobQuoteRequest,
			contract.QuoteAsk{Tenant: "bluebank", TransactionID: otherID, Payer: party, Payee: contract.Party{Type: "MSISDN", ID: "1"}, PayeeFSP: "greenbank", Amount: usd},
			`POST /quotes {"amount":{"amount":"10.5","currency":"USD"},"amountType":"SEND",` +
				`"payee":{"partyIdInfo":{"fspId":"greenbank","partyIdType":"MSISDN","partyIdentifier":"1"}},"payer":{"partyIdInfo":{"fspId":"bluebank","partyIdType":"MSISDN","partyIdentifier":"2"}},` +
				`"quoteId":"737fef5f-e26a-5b1d-b565-c4350a9778d7","transactionId":"` + otherID + `","transactionType":{"initiator":"PAYER","initiatorType":"CONSUMER","scenario":"TRANSFER"}}`,
		},
		{
			contract.JobQuoteRequest,
			contract.QuoteAsk{Tenant: "bluebank", TransactionID: otherID, Payer: party, Payee: contract.Party{Type: "MSISDN", ID: "1"}, PayeeFSP: "greenbank", Amount: usd, RefundOf: anID},
			`POST /quotes {"amount":{"amount":"10.5","currency":"USD"},"amountType":"SEND",` +
				`"payee":{"partyIdInfo":{"fspId":"greenbank","partyIdType":"MSISDN","partyIdentifier":"1"}},"payer":{"partyIdInfo":{"fspId":"bluebank","partyIdType":"MSISDN","partyIdentifier":"2"}},` +
				`"quoteId":"737fef5f-e26a-5b1d-b565-c4350a9778d7","transactionId":"` + otherID + `","transactionType":{"initiator":"PAYER","initiatorType":"CONSUMER",` +
				`"refundInfo":{"originalTransactionId":"` + anID + `"},"scenario":"REFUND"}}`,
		},
		{
			contract.JobTransferPrepare,
			contract.TransferPrepare{Tenant: "bluebank", TransferID: otherID, PayeeFSP: "greenbank", Amount: usd, ILPPacket: "AQ", Condition: "c", Expiration: "2026-11-22T12:00:30.1239Z"},
			`POST /transfers {"amount":{"amount":"10.5","currency":"USD"},"condition":"c","expiration":"2026-11-22T12:00:30.123Z","ilpPacket":"AQ","payeeFsp":"greenbank","payerFsp":"bluebank","transferId":"` + otherID + `"}`,
		},
		{contract.JobTransferQuery, contract.TransferQuery{Tenant: "bluebank", TransferID: otherID, Destination: "greenbank"}, "GET /transfers/" + otherID},
		{
			contract.JobPartyAnswer,
			contract.PartyReply{Tenant: "bluebank", Resource: "parties", Party: party, Name: "Ben Blue", Destination: "greenbank", Version: "2.0"},
			`PUT /parties/MSISDN/2 {"party":{"name":"Ben Blue","partyIdInfo":{"fspId":"bluebank","partyIdType":"MSISDN","partyIdentifier":"2"}}}`,
		},
		{
			contract.JobPartyAnswer,
			contract.PartyReply{Tenant: "bluebank", Resource: "participants", Party: party, Name: "Ben Blue", Destination: "greenbank", Version: "1.0"},
			`PUT /participants/MSISDN/2 {"fspId":"bluebank"}`,
		},
		{contract.JobTransactionQuery, contract.TransactionQuery{Tenant: "bluebank", TransactionID: otherID, Destination: "greenbank"}, "GET /transactions/" + otherID},
		{
			contract.JobAuthorizationAsk,
			contract.AuthorizationAsk{Tenant: "bluebank", RequestID: anID, Destination: "greenbank", RetriesLeft: 2, Amount: usd},
			"GET /authorizations/" + anID + "?amount=10.5&authenticationType=OTP&currency=USD&retriesLeft=2",
		},
		{
			contract.JobAuthorizationAnswer,
			contract.AuthorizationReply{Tenant: "bluebank", RequestID: anID, Response: "ENTERED", Password: "123456", Destination: "greenbank", Version: "1.0"},
			`PUT /authorizations/` + anID + ` {"authenticationInfo":{"authentication":"OTP","authenticationValue":"123456"},"responseType":"ENTERED"}`,
		},
		{
			contract.JobAuthorizationAnswer,
			contract.AuthorizationReply{Tenant: "bluebank", RequestID: anID, Response: "RESEND", Destination: "greenbank", Version: "1.0"},
			`PUT /authorizations/` + anID + ` {"responseType":"RESEND"}`,
		},
		{contract.JobPartyRegister, contract.PartyRequest{Tenant: "bluebank", Party: party}, `POST /participants/MSISDN/2 {"fspId":"bluebank"}`},
		{contract.JobPartyRemove, contract.PartyRemoval{Tenant: "bluebank", Holder: "bluebank", Party: contract.Party{Type: "BUSINESS", ID: "a b", SubID: "c/d"}}, "DELETE /participants/BUSINESS/a%20b/c%2Fd"},
		{contract.JobPartyHolder, contract.PartyRequest{Tenant: "bluebank", Party: party}, "GET /participants/MSISDN/2"},
		{
			contract.JobPartiesRegister,
			contract.PartiesRequest{Tenant: "bluebank", RequestID: anID, Parties: []contract.Party{party, {Type: "ALIAS", ID: "bakery"}}},
			`POST /participants {"partyList":[{"fspId":"bluebank","partyIdType":"MSISDN","partyIdentifier":"2"},{"fspId":"bluebank","partyIdType":"ALIAS","partyIdentifier":"bakery"}],` +
				`"requestId":"` + anID + `"}`,
		},
		{
			contract.JobRequestAnswer,
			contract.RequestReply{Tenant: "bluebank", RequestID: anID, State: "ACCEPTED", TransactionID: otherID, Destination: "greenbank", Version: "1.1"},
			`PUT /transactionRequests/` + anID + ` {"transactionId":"` + otherID + `","transactionRequestState":"ACCEPTED"}`,
		},
		{
			contract.JobRequestSend,
			contract.RequestSend{
				Tenant: "bluebank", RequestID: anID, Payer: contract.Party{Type: "MSISDN", ID: "1"}, PayerFSP: "greenbank", Payee: party, Amount: usd,
				Expiration: "2026-11-22T13:00:00.123@Etc/UTC",
			},
			`POST /transactionRequests {"amount":{"amount":"10.5","currency":"USD"},"expiration":"2026-11-22T13:00:00.123Z",` +
				`"payee":{"partyIdInfo":{"fspId":"bluebank","partyIdType":"MSISDN","partyIdentifier":"2"}},"payer":{"fspId":"greenbank","partyIdType":"MSISDN","partyIdentifier":"1"},` +
				`"transactionRequestId":"` + anID + `","transactionType":{"initiator":"PAYEE","initiatorType":"CONSUMER","scenario":"TRANSFER"}}`,
		},
		{contract.JobRequestQuery, contract.RequestQuery{Tenant: "bluebank", RequestID: anID, Destination: "greenbank"}, "GET /transactionRequests/" + anID},
		{
			contract.JobExchangeAsk,
			contract.ExchangeAsk{Tenant: "bluebank", TransactionID: otherID, PayerCurrency: "USD", Amount: contract.Amount{Value: "100.00", Currency: "KES"}},
			"GET /services/FXP/USD/KES",
		},
		{
			contract.JobExchangeAsk,
			contract.ExchangeAsk{
				Tenant: "bluebank", TransactionID: otherID, Provider: "fxbank", PayerCurrency: "USD", Amount: contract.Amount{Value: "100.00", Currency: "KES"},
				Until: "2026-11-22T12:05:00Z",
			},
			`POST /fxQuotes {"conversionRequestId":"` + rateID + `","conversionTerms":{"amountType":"RECEIVE","conversionId":"` + exchangedID + `","counterPartyFsp":"fxbank",` +
				`"determiningTransferId":"` + otherID + `","expiration":"2026-11-22T12:05:00.000Z","initiatingFsp":"bluebank","sourceAmount":{"currency":"USD"},"targetAmount":{"amount":"100","currency":"KES"}}}`,
		},
		{
			contract.JobExchangeReserve,
			contract.ExchangeReserve{Tenant: "bluebank", TransactionID: otherID, Expiration: "2026-11-22T12:00:30Z", Exchange: contract.Exchange{
				Provider: "fxbank", Source: contract.Amount{Value: "0.80", Currency: "USD"}, Target: contract.Amount{Value: "100", Currency: "KES"}, Condition: "x",
			}},
			`POST /fxTransfers {"amountType":"RECEIVE","commitRequestId":"` + exchangedID + `","condition":"x","counterPartyFsp":"fxbank","determiningTransferId":"` + otherID + `",` +
				`"expiration":"2026-11-22T12:00:30.000Z","initiatingFsp":"bluebank","sourceAmount":{"amount":"0.8","currency":"USD"},"targetAmount":{"amount":"100","currency":"KES"}}`,
		},
		{
			contract.JobErrorAnswer,
			contract.ErrorReply{Tenant: "bluebank", Resource: "parties", ID: "MSISDN/2", Destination: "greenbank", Version: "1.1", Code: contract.CodePartyNotFound},
			`PUT /parties/MSISDN/2/error {"errorInformation":{"errorCode":"3204","errorDescription":"Party not found"}}`,
		},
		{
			contract.JobErrorAnswer,
			contract.ErrorReply{Tenant: "bluebank", Resource: "transfers", ID: otherID, Destination: "greenbank", Version: "1.1", Code: contract.CodeAccountClosed},
			`PUT /transfers/` + otherID + `/error {"errorInformation":{"errorCode":"5400","errorDescription":"Generic Payee blocked error"}}`,
		},
	} {
		sent, bound := len(s.hub.sent()), len(s.log.bound)
		result := s.do(t, c.job, c.request, 3)
		if got := s.hub.sent()[sent:]; len(got) != 1 || got[0] != c.want {
			t.Errorf("%s sent %v\nwant %s", c.job, got, c.want)
		}
		if result.Outcome != contract.Done {
			t.Errorf("%s: %+v", c.job, result)
		}
		if leads := "bluebank mojaloop.quotes.sent " + result.QuoteID; result.QuoteID != "" && !strings.HasPrefix(c.want, "GET") && (len(s.log.bound) != bound+1 || !strings.HasPrefix(s.log.bound[bound], leads)) {
			t.Errorf("%s: bound %v", c.job, s.log.bound[bound:])
		}
	}
}

// What the hub's answer means: its no is final, its silence is never an answer, and what may be sent again is.
func TestWhatTheHubsAnswerMeans(t *testing.T) {
	ask := contract.TransferQuery{Tenant: "bluebank", TransferID: otherID}
	reply := func(status int, body string) func(http.ResponseWriter, *http.Request) {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			_, _ = w.Write([]byte(body)) // the test sees what arrives
		}
	}
	hang := func(w http.ResponseWriter, _ *http.Request) {
		if c, _, err := w.(http.Hijacker).Hijack(); err == nil {
			c.Close()
		}
	}
	for _, c := range []struct {
		name    string
		answer  func(http.ResponseWriter, *http.Request)
		outcome contract.Outcome
		code    string
		calls   int
	}{
		{"taken", reply(202, ""), contract.Done, "", 1},
		{"refused with a code", reply(400, `{"errorInformation":{"errorCode":"3201","errorDescription":"Ann is unknown"}}`), contract.Rejected, "3201", 1},
		{"refused without one", reply(404, "<html>"), contract.Rejected, "3000", 1},
		{"sent elsewhere, which is not followed", reply(302, ""), contract.Rejected, "3000", 1},
		{"broken each time", reply(500, ""), contract.Unknown, "", 2},
		{"silent each time", hang, contract.Unknown, "", 2},
	} {
		s := newShop(t, nil)
		s.hub.answer = c.answer
		got := s.do(t, contract.JobTransferQuery, ask, 2)
		if got.Outcome != c.outcome || got.SchemeCode != c.code || len(s.hub.sent()) < c.calls {
			t.Errorf("%s: %+v after %d calls", c.name, got, len(s.hub.sent()))
		}
		if strings.Contains(got.Reason, "Ann") {
			t.Errorf("%s: the hub's own words are passed on: %s", c.name, got.Reason)
		}
	}
}

// A transfer that the hub refuses may be a repeat of one that goes through: the money stays held until the hub says what became of it.
func TestARefusedTransferIsAskedAbout(t *testing.T) {
	s := newShop(t, nil)
	s.hub.answer = func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNotFound) }
	got := s.do(t, contract.JobTransferPrepare, contract.TransferPrepare{
		Tenant: "bluebank", TransferID: otherID, PayeeFSP: "greenbank", Amount: contract.Amount{Value: "1.00", Currency: "USD"}, Expiration: "2026-11-22T12:00:30Z",
	}, 3)
	if got.Outcome != contract.Unknown || !strings.Contains(got.Reason, "404") {
		t.Errorf("%+v", got)
	}
}

// A hub that cannot be reached surely has nothing, but an earlier attempt may have: it is never said to be refused.
func TestAHubThatIsAway(t *testing.T) {
	address, err := freeport.Address("127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	s := newShop(t, func(o *Options) { o.Hub = "http://" + address })
	if got := s.do(t, contract.JobTransferQuery, contract.TransferQuery{Tenant: "bluebank", TransferID: otherID}, 2); got.Outcome != contract.Unknown {
		t.Errorf("%+v", got)
	}
	what, err := s.send(t.Context(), message{method: http.MethodGet, resource: fspiop.Parties, path: "/MSISDN/1", version: fspiop.V1_1})
	if what != notSent || err == nil {
		t.Errorf("sending is judged as %d, %v", what, err)
	}
}

// The hub's gateway gets a token; one that it refuses is replaced, once.
func TestTokens(t *testing.T) {
	var tokens atomic.Int32
	s := newShop(t, nil)
	s.hub.answer = func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/token" {
			user, password, _ := r.BasicAuth()
			if user != "id" || password != "secret" {
				w.WriteHeader(http.StatusForbidden)
				return
			}
			_, _ = w.Write([]byte(`{"access_token":"t` + string(rune('0'+tokens.Add(1))) + `","expires_in":3600}`))
			return
		}
		if r.Header.Get("Authorization") != "Bearer t2" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		w.WriteHeader(http.StatusAccepted)
	}
	s.tokens.OAuth = OAuth{TokenURL: s.hub.URL + "/token", ClientID: "id", ClientSecret: "secret"}
	for range 2 {
		if got := s.do(t, contract.JobTransferQuery, contract.TransferQuery{Tenant: "bluebank", TransferID: otherID}, 2); got.Outcome != contract.Done {
			t.Errorf("%+v", got)
		}
	}
	if tokens.Load() != 2 {
		t.Errorf("%d tokens were fetched", tokens.Load())
	}
}

// The terms of a quote follow from request and time alone: after a crash the same are given.
func TestTheSameQuoteHasTheSameTerms(t *testing.T) {
	var body any
	if err := json.Unmarshal([]byte(quoteBody(anID, "10.5")), &body); err != nil {
		t.Fatal(err)
	}
	request := contract.QuoteReply{Tenant: "bluebank", Body: body, Fee: contract.Amount{Value: "0.00", Currency: "USD"}, Now: "2026-11-22T12:00:00.5Z", Destination: "greenbank", Version: "1.0"}
	first, second := newShop(t, nil), newShop(t, nil)
	a, b := first.do(t, contract.JobQuoteAnswer, request, 3), second.do(t, contract.JobQuoteAnswer, request, 3)
	if a.Terms == nil || text(a) != text(b) || text(first.hub.sent()) != text(second.hub.sent()) {
		t.Errorf("%+v\n%+v", a, b)
	}
	if a.Terms.Expiration != "2026-11-22T12:05:00.500Z" || first.hub.header.Get("Content-Type") != "application/vnd.interoperability.quotes+json;version=1.0" {
		t.Errorf("%+v %v", a.Terms, first.hub.header)
	}
}

// A transfer must be the one that was quoted, in time and between the same.
func TestTransfersAreCheckedAgainstTheirQuote(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(transfer *fspiop.TransfersPost, p *Participant)
		code   string
	}{
		{"as quoted", func(*fspiop.TransfersPost, *Participant) {}, ""},
		{"another amount", func(r *fspiop.TransfersPost, _ *Participant) { r.Amount.Amount = "10.51" }, "3100"},
		{"another currency", func(r *fspiop.TransfersPost, _ *Participant) { r.Amount.Currency = "EUR" }, "3100"},
		{"another condition", func(r *fspiop.TransfersPost, _ *Participant) { r.Condition = strings.Repeat("A", 43) }, "3100"},
		{"another payer's institution", func(r *fspiop.TransfersPost, _ *Participant) { r.PayerFSP = "pinkbank" }, "3202"},
		{"another payee's institution", func(r *fspiop.TransfersPost, _ *Participant) { r.PayeeFSP = "pinkbank" }, "3203"},
		{"a packet that is none", func(r *fspiop.TransfersPost, _ *Participant) { r.ILPPacket = "AQ" }, "3100"},
		{"the transfer has expired", func(r *fspiop.TransfersPost, _ *Participant) { r.Expiration = "2026-11-22T11:59:59.999Z" }, "3303"},
		{"the quote has expired", func(_ *fspiop.TransfersPost, p *Participant) {
			p.Now = func() time.Time { return noon.Add(6 * time.Minute) }
		}, "3302"},
		{"no quote", func(_ *fspiop.TransfersPost, p *Participant) { p.Tenant = "elsewhere" }, "3205"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newShop(t, nil)
			var quote fspiop.QuotesPost
			if err := json.Unmarshal([]byte(quoteBody(anID, "10.5")), &quote); err != nil {
				t.Fatal(err)
			}
			terms, err := s.terms(quote, payeeFees{}, noon)
			if err != nil {
				t.Fatal(err)
			}
			s.log.set(sdk.OnceKey{Tenant: "bluebank", API: contract.APISchemeQuotes, Key: anID}, map[string]any{
				"source": "greenbank", "body": quote, "terms": terms, "payeeLookup": contract.LookupResult{Account: "blue-1"},
			})
			transfer := fspiop.TransfersPost{
				TransferID: otherID, PayerFSP: "greenbank", PayeeFSP: "bluebank", Amount: quote.Amount, ILPPacket: terms.ILPPacket,
				Condition: terms.Condition, Expiration: "2026-11-22T12:00:30.000Z",
			}
			c.change(&transfer, s.Participant)
			got := s.do(t, contract.JobTransferCheck, contract.TransferCheck{Tenant: "bluebank", Source: "greenbank", Body: transfer}, 1)
			if got.SchemeCode != c.code || (c.code == "") != (got.Outcome == contract.Done) || c.code == "" && got.Account != "blue-1" {
				t.Errorf("%+v, want %q", got, c.code)
			}
		})
	}
}

// Times are written by FEEL, on payhub and on Zeebe.
func TestPointInTime(t *testing.T) {
	for text, want := range map[string]string{
		"2026-11-22T10:00:00Z": "2026-11-22T10:00:00.000Z", "2026-11-22T10:00:00.1239Z": "2026-11-22T10:00:00.123Z",
		"2026-11-22T10:00:00.5@Etc/UTC": "2026-11-22T10:00:00.500Z", "2026-11-22T10:00:00@Europe/Berlin": "2026-11-22T09:00:00.000Z",
		"2026-11-22T10:00:00.5+02:00": "2026-11-22T08:00:00.500Z",
	} {
		if got, err := PointInTime(text); err != nil || fspiop.FormatDateTime(got) != want {
			t.Errorf("%s is %s, %v; want %s", text, fspiop.FormatDateTime(got), err, want)
		}
	}
	for _, text := range []string{"", "noon", "2026-11-22T10:00:00@Nowhere"} {
		if got, err := PointInTime(text); err == nil {
			t.Errorf("%q is %v", text, got)
		}
	}
}
