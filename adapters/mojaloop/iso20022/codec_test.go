package iso20022

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/internal/platform/schemeid"
)

// sample is a message in both formats.
type sample struct {
	Envelope
	FSPIOP, ISO json.RawMessage
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func pick[T any](r *rand.Rand, of ...T) T { return of[r.IntN(len(of))] }

func randomParty(r *rand.Rand, fsp string) fspiop.Party {
	name := &fspiop.ComplexName{FirstName: "Zoë", MiddleName: pick(r, "", "A."), LastName: "O'Neil"}
	return fspiop.Party{
		PartyIDInfo: fspiop.PartyIDInfo{
			PartyIDType: pick(r, "MSISDN", "IBAN", "BUSINESS", "ALIAS"), PartyIdentifier: fmt.Sprint(r.Uint32()),
			PartySubIDOrType: pick(r, "", "till-7"), FSPID: fsp,
		},
		Name:                pick(r, "", "Wanjirũ Stores"),
		PersonalInfo:        pick(r, nil, &fspiop.PersonalInfo{ComplexName: name}),
		SupportedCurrencies: pick(r, nil, []string{"KES"}),
	}
}

// randomPayment returns one message of every kind, with only the members that ISO 20022 carries.
func randomPayment(r *rand.Rand) (samples []sample) {
	id := func() string { return schemeid.New(time.UnixMilli(r.Int64N(1<<41)), [10]byte{byte(r.Uint32())}) }
	cash := func() fspiop.Money {
		return fspiop.Money{Currency: pick(r, "USD", "KES"), Amount: fmt.Sprint(1+r.IntN(1e9)) + pick(r, "", ".5", ".01")}
	}
	at := fspiop.FormatDateTime(time.UnixMilli(r.Int64N(1 << 41)))
	var echo json.RawMessage
	add := func(method string, resource fspiop.Resource, id string, body any) {
		_, isError := body.(fspiop.ErrorBody)
		e := Envelope{Method: method, Resource: resource, IsError: isError, ID: id, Source: "blue", Destination: "green", Echo: echo}
		s := sample{Envelope: e, FSPIOP: must(fspiop.Encode(body))}
		iso, omitted, err := Encode(e, s.FSPIOP)
		if err != nil || len(omitted) > 0 {
			panic(fmt.Sprint(string(s.FSPIOP), err, omitted))
		}
		if decoded, _ := Decode(e, iso); decoded.Echo != nil {
			echo = decoded.Echo
		}
		s.ISO = iso
		samples = append(samples, s)
	}
	quote := fspiop.QuotesPost{
		QuoteID: id(), TransactionID: id(), Payer: randomParty(r, "green"), Payee: randomParty(r, "blue"), Amount: cash(),
		AmountType: pick(r, "SEND", "RECEIVE"), Expiration: pick(r, "", at), Note: pick(r, "", "rent"),
		TransactionType: fspiop.TransactionType{Scenario: pick(r, "TRANSFER", "PAYMENT"), Initiator: "PAYER", InitiatorType: "CONSUMER"},
	}
	initiator := quote.Payer
	switch r.IntN(3) {
	case 0:
		quote.TransactionRequestID, quote.TransactionType.Initiator, initiator = id(), "PAYEE", quote.Payee
	case 1:
		quote.Note, quote.TransactionType.RefundInfo = "", &fspiop.RefundInfo{OriginalTransactionID: id(), RefundReason: pick(r, "", "late")}
	}
	if slices.Contains(organisationTypes, initiator.PartyIDInfo.PartyIDType) {
		quote.TransactionType.InitiatorType = "BUSINESS"
	}
	amount, fee := cash(), cash()
	sealed := must(ilp.Build(ilp.V4, []byte("secret"), must(ilp.OfQuote(quote, amount, at))))
	add(http.MethodPut, fspiop.Parties, "MSISDN/1", fspiop.PartiesPut{Party: quote.Payee})
	add(http.MethodPost, fspiop.Quotes, "", quote)
	add(http.MethodPut, fspiop.Quotes, quote.QuoteID, fspiop.QuotesPut{
		TransferAmount: amount, PayeeReceiveAmount: pick(r, nil, &amount), PayeeFSPFee: pick(r, nil, &fee),
		Expiration: at, ILPPacket: sealed.Packet, Condition: sealed.Condition,
	})
	add(http.MethodPost, fspiop.Transfers, "", fspiop.TransfersPost{
		TransferID: id(), PayerFSP: "green", PayeeFSP: "blue", Amount: amount, Expiration: at,
		ILPPacket: sealed.Packet, Condition: sealed.Condition,
	})
	state := pick(r, "COMMITTED", "RESERVED", "RECEIVED", "ABORTED")
	fulfilment, completed := pick(r, "", sealed.Fulfilment), pick(r, "", at)
	add(http.MethodPut, fspiop.Transfers, id(), fspiop.TransfersPut{TransferState: state, Fulfilment: fulfilment, CompletedTimestamp: at})
	add(http.MethodPatch, fspiop.Transfers, id(), fspiop.TransfersPatch{TransferState: state, CompletedTimestamp: at})
	add(http.MethodPut, fspiop.FXTransfers, id(), fspiop.FXTransfersPut{ConversionState: state, CompletedTimestamp: completed})
	add(http.MethodPatch, fspiop.FXTransfers, id(), fspiop.FXTransfersPut{ConversionState: state, CompletedTimestamp: at})
	terms := fspiop.FXTerms{
		ConversionID: id(), DeterminingTransferID: pick(r, "", id()), InitiatingFSP: "green", CounterPartyFSP: "fx", Expiration: at,
		AmountType: quote.AmountType, SourceAmount: fspiop.FXMoney(cash()), TargetAmount: fspiop.FXMoney(cash()),
	}
	add(http.MethodPut, fspiop.FXQuotes, id(), fspiop.FXQuotesPut{Condition: sealed.Condition, ConversionTerms: terms})
	add(http.MethodPost, fspiop.FXTransfers, "", fspiop.FXTransfersPost{
		CommitRequestID: id(), DeterminingTransferID: id(), InitiatingFSP: "green", CounterPartyFSP: "fx", Expiration: at,
		SourceAmount: terms.SourceAmount, TargetAmount: terms.TargetAmount, Condition: sealed.Condition,
	})
	pick(r, &terms.SourceAmount, &terms.TargetAmount).Amount = ""
	add(http.MethodPost, fspiop.FXQuotes, "", fspiop.FXQuotesPost{ConversionRequestID: id(), ConversionTerms: terms})
	failure := fspiop.ErrorBody{ErrorInformation: fspiop.NewError(pick(r, "3204", "3100", "5000"), "").Information()}
	add(http.MethodPut, fspiop.Parties, "MSISDN/1", failure)
	for _, resource := range withULIDs {
		add(http.MethodPut, resource, id(), failure)
	}
	return samples
}

func randomSamples(payments int) (samples []sample) {
	r := rand.New(rand.NewPCG(1, 2))
	for range payments {
		samples = append(samples, randomPayment(r)...)
	}
	return samples
}

func TestEveryMessageSurvivesTheRoundTrip(t *testing.T) {
	for _, s := range randomSamples(50) {
		decoded, problem := Decode(s.Envelope, s.ISO)
		if problem != nil || string(decoded.Body) != string(s.FSPIOP) {
			t.Fatalf("%s\nbecame\n%s (%v)", s.FSPIOP, decoded.Body, problem)
		}
	}
}

func TestNoFieldIsDroppedSilently(t *testing.T) {
	quote := randomSamples(1)[1]
	with := func(member string) []byte { return []byte("{" + member + "," + string(quote.FSPIOP[1:])) }
	_, omitted, err := Encode(quote.Envelope, with(`"geoCode":{"latitude":"1","longitude":"2"}`))
	if err != nil || !slices.Equal(omitted, []string{"geoCode.latitude", "geoCode.longitude"}) {
		t.Errorf("omitted %v (%v)", omitted, err)
	}
	if _, _, err := Encode(quote.Envelope, with(`"fees":{"amount":"1","currency":"USD"}`)); err == nil {
		t.Error("a quote was encoded without its fees")
	}
}

func TestInboundValuesAreNormalisedOrRejected(t *testing.T) {
	transfer := randomSamples(1)[3]
	for _, c := range []struct {
		path  string
		value any
		want  string
	}{
		{settled + "." + active, "10.50", `"amount":"10.5"`},
		{expiry, "2026-01-01T03:00:00+03:00", `"2026-01-01T00:00:00.000Z"`},
		{settled + "." + active, "10.12345", "at most four decimals"},
		{settled + "." + active, 10, "is not a string"},
		{txID, "b51ec534-ee48-4575-b6a9-ead2955b8069", "TxId is not a ULID"},
		{"GrpHdr.NbOfTxs", "2", "NbOfTxs is not 1"},
		{"GrpHdr.NbOfTxs", []any{}, "NbOfTxs is not 1"},
		{packet, "AQAA", "not an ILP packet of version 4"},
		{tx, "text", "TxId is missing"},
	} {
		changed := must(parseTree(transfer.ISO))
		changed.set(c.path, c.value)
		decoded, problem := Decode(transfer.Envelope, must(fspiop.Encode(changed)))
		if got := fmt.Sprint(string(decoded.Body), problem); !strings.Contains(got, c.want) {
			t.Errorf("%s = %v: %s, want %s", c.path, c.value, got, c.want)
		}
	}
}
