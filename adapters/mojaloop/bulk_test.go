package mojaloop

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

const (
	thirdID  = "0d9ed2f0-5b3a-4f0b-8a53-0c26b0a2d0d3"
	fourthID = "4f3b7a52-5a0a-4f9c-9d0e-2b8f4f0c1a77"
)

func bulkQuoteBody(id string, quotes ...string) string {
	var parts []string
	for _, quote := range quotes {
		var q fspiop.QuotesPost
		if err := json.Unmarshal([]byte(quoteBody(quote, "10.5")), &q); err != nil {
			panic(err)
		}
		parts = append(parts, text(fspiop.IndividualQuote{
			QuoteID: quote, TransactionID: otherID, Payee: q.Payee, AmountType: q.AmountType, Amount: q.Amount, TransactionType: q.TransactionType,
		}))
	}
	return `{"bulkQuoteId":"` + id + `","payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"1","fspId":"greenbank"}},"individualQuotes":[` + strings.Join(parts, ",") + `]}`
}

// bulkBench is bluebank with its server and its jobs on one log.
func bulkBench(t *testing.T) (*bench, *shop) {
	t.Helper()
	s := newShop(t, func(o *Options) { o.Flows.Bulk = "bulk" })
	return &bench{NewServer(s.Participant, s.log, s.log), s.log, s.hub}, s
}

// Each quote of a bulk is started once, as a single one is; the bulk is answered when all have their answers, and the same again later.
func TestABulkOfQuotes(t *testing.T) {
	b, s := bulkBench(t)
	body := bulkQuoteBody(otherID, anID, thirdID, fourthID)
	for range 2 {
		if w := b.ask("POST", "/bulkQuotes", body, nil); w.Code != http.StatusAccepted || len(b.hub.sent()) > 0 {
			t.Fatalf("answered %d %s, sent %v", w.Code, w.Body, b.hub.sent())
		}
	}
	s.log.set(sdk.OnceKey{Tenant: "bluebank", API: contract.APISchemeQuotes, Key: fourthID}, map[string]any{"source": "greenbank"}) // used before
	step := contract.BulkStep{Tenant: "bluebank", Resource: "bulkQuotes", BulkID: otherID}
	if got := s.do(t, contract.JobBulkAnswer, step, 3); got.Outcome != contract.None || len(b.hub.sent()) > 0 {
		t.Errorf("without the quotes' answers: %+v, sent %v", got, b.hub.sent())
	}
	if len(b.log.created) != 3 || !strings.HasPrefix(b.log.created[0], "bulk ") || !strings.HasPrefix(b.log.created[1], "quote ") {
		t.Fatalf("started %v", b.log.created)
	}
	terms := contract.Terms{TransferAmount: contract.Amount{Value: "10.5", Currency: "USD"}, Expiration: "2026-11-22T12:05:00.000Z", ILPPacket: "AQ", Condition: "c"}
	s.log.set(sdk.OnceKey{Tenant: "bluebank", API: contract.APISchemeQuotes, Key: anID}, map[string]any{"terms": terms})
	s.log.set(sdk.OnceKey{Tenant: "bluebank", API: contract.APISchemeQuotes, Key: thirdID}, map[string]any{"refusal": map[string]any{"schemeCode": "3204"}})
	got := s.do(t, contract.JobBulkAnswer, step, 3)
	s.log.set(sdk.OnceKey{Tenant: "bluebank", API: contract.APISchemeBulkQuotes, Key: otherID}, map[string]any{"answered": got})
	b.ask("GET", "/bulkQuotes/"+otherID, "", nil)
	b.ask("POST", "/bulkQuotes", body, nil)
	want := `PUT /bulkQuotes/` + otherID + ` {"expiration":"2026-11-22T12:05:00.000Z","individualQuoteResults":[` +
		`{"condition":"c","ilpPacket":"AQ","payeeReceiveAmount":{"amount":"10.5","currency":"USD"},"quoteId":"` + anID + `","transferAmount":{"amount":"10.5","currency":"USD"}},` +
		`{"errorInformation":{"errorCode":"3204","errorDescription":"Party not found"},"quoteId":"` + thirdID + `"},` +
		`{"errorInformation":{"errorCode":"3106","errorDescription":"Modified request"},"quoteId":"` + fourthID + `"}]}`
	if sent := b.hub.sent(); len(sent) != 3 || sent[0] != want || sent[1] != want || sent[2] != want {
		t.Errorf("sent %s\nwant three times %s", strings.Join(sent, "\n"), want)
	}
	b.ask("POST", "/bulkQuotes", bulkQuoteBody(otherID, anID), nil)
	b.ask("GET", "/bulkQuotes/"+anID, "", nil)
	b.ask("GET", "/bulkTransfers/"+anID, "", nil)
	for i, code := range []string{"3106", "3209", "3210"} {
		if sent := b.hub.sent(); len(sent) != 6 || !strings.Contains(sent[3+i], "/error ") || !strings.Contains(sent[3+i], code) {
			t.Errorf("sent %v, want an error %s", sent[3:], code)
		}
	}
}

// The transfers of a bulk are reserved; its answer has a fulfilment for each, and does not wait longer than the bulk lives. Then each
// hears what the scheme says of it, and no other transfer does.
func TestABulkOfTransfers(t *testing.T) {
	b, s := bulkBench(t)
	var quote fspiop.QuotesPost
	if err := json.Unmarshal([]byte(quoteBody(anID, "10.5")), &quote); err != nil {
		t.Fatal(err)
	}
	terms, err := s.terms(quote, payeeFees{}, noon)
	if err != nil {
		t.Fatal(err)
	}
	transfers := func(expires time.Duration, ids ...string) string {
		body := fspiop.BulkTransfersPost{
			BulkTransferID: anID, BulkQuoteID: otherID, PayerFSP: "greenbank", PayeeFSP: "bluebank", Expiration: fspiop.FormatDateTime(noon.Add(expires)),
		}
		for _, id := range ids {
			body.IndividualTransfers = append(body.IndividualTransfers, fspiop.IndividualTransfer{
				TransferID: id, TransferAmount: quote.Amount, ILPPacket: terms.ILPPacket, Condition: terms.Condition,
			})
		}
		return text(body)
	}
	if b.ask("POST", "/bulkTransfers", transfers(time.Minute, thirdID), nil); len(b.log.created) > 0 || !strings.Contains(b.hub.sent()[0], `"3209"`) {
		t.Errorf("without its quotes: started %v, sent %v", b.log.created, b.hub.sent())
	}
	b.ask("POST", "/bulkQuotes", bulkQuoteBody(otherID, anID), nil)
	b.ask("POST", "/bulkTransfers", transfers(4*time.Second, thirdID, fourthID), nil)
	step := contract.BulkStep{Tenant: "bluebank", Resource: "bulkTransfers", BulkID: anID}
	s.log.set(sdk.OnceKey{Tenant: "bluebank", API: contract.APISchemeTransfers, Key: thirdID}, map[string]any{"bulkId": anID, "transferState": "RESERVED"})
	if got := s.do(t, contract.JobBulkAnswer, step, 3); got.Outcome != contract.Done || got.At == "" {
		t.Errorf("%+v", got)
	}
	if started := b.log.created[len(b.log.created)-1]; !strings.HasPrefix(started, "transfer ") || !strings.Contains(started, `"reserve":true`) || !strings.Contains(started, `"bulkId":"`+anID) {
		t.Errorf("started %s", started)
	}
	sent := b.hub.sent()
	var put fspiop.BulkTransfersPut
	if err := json.Unmarshal([]byte(strings.TrimPrefix(sent[len(sent)-1], "PUT /bulkTransfers/"+anID+" ")), &put); err != nil || len(put.IndividualTransferResults) != 2 {
		t.Fatalf("sent %s: %v", sent[len(sent)-1], err)
	}
	first, second := put.IndividualTransferResults[0], put.IndividualTransferResults[1]
	if ilp.VerifyFulfilment(terms.Condition, first.Fulfilment) != nil || second.Fulfilment != "" || second.ErrorInformation.ErrorCode != fspiop.CodeServerTimedOut {
		t.Errorf("answered %+v %+v", first, second)
	}

	b.ask("PUT", "/bulkTransfers/"+anID, `{"bulkTransferState":"COMPLETED","individualTransferResults":[{"transferId":"`+thirdID+`","fulfilment":"`+first.Fulfilment+`"},`+
		`{"transferId":"`+otherID+`","errorInformation":{"errorCode":"3303","errorDescription":"expired"}}]}`, func(h http.Header) { h.Set(fspiop.HeaderSource, "switch") })
	var word struct{ Answer contract.SchemeAnswer }
	if m := b.log.received[0]; m.Name != contract.MessageBulkTransfers || m.Key != "bluebank/"+anID || json.Unmarshal(m.Variables, &word) != nil {
		t.Fatalf("received %+v", m)
	}
	s.do(t, contract.JobBulkTell, contract.BulkNews{Tenant: "bluebank", BulkID: anID, Source: "hub", Transfers: word.Answer.Transfers}, 3)
	want := `mojaloop.transfers bluebank/` + thirdID + ` {"answer":{"outcome":"done","source":"hub","state":"COMMITTED"}}`
	if len(word.Answer.Transfers) != 2 || len(b.log.published) != 1 || b.log.published[0] != want {
		t.Errorf("of %+v told %v, want %s", word.Answer.Transfers, b.log.published, want)
	}
}
