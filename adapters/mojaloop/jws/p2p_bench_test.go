package jws_test

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"net/http"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/internal/platform/libcrypto"
)

// side is one DFSP of a payment from person to person: all the protocol that it has to do, and nothing else.
type side struct {
	b          *testing.B
	name, peer string
	key        crypto.Signer
	keys       jws.Static
}

type message struct {
	method, uri string
	header      http.Header
	body        []byte
}

var now = time.Date(2026, 11, 22, 12, 0, 0, 0, time.UTC)

// write is encode, head and sign.
func (s *side) write(method, uri string, resource fspiop.Resource, body any) message {
	text, err := fspiop.Encode(body)
	if err != nil {
		s.b.Fatal(err)
	}
	m := message{method, uri, http.Header{}, text}
	fspiop.SetHeaders(m.header, method, resource, fspiop.V1_1, s.name, s.peer, now)
	if err := jws.Sign(s.key, method, uri, m.header, text); err != nil {
		s.b.Fatal(err)
	}
	return m
}

// check is headers and signature.
func (s *side) check(m message, resource fspiop.Resource) {
	if _, problem := fspiop.CheckHeaders(m.method, resource, m.header, fspiop.Versions()); problem != nil {
		s.b.Fatal(problem)
	}
	if err := jws.Verify(s.keys, m.method, m.uri, m.header, m.body); err != nil {
		s.b.Fatal(err)
	}
}

func got[T any](s *side, value T, problem *fspiop.Error) T {
	if problem != nil {
		s.b.Fatal(problem)
	}
	return value
}

const (
	quoteID    = "b51ec534-ee48-4575-b6a9-ead2955b8069"
	transferID = "85feac2f-39b2-491b-817e-4a03203d4f14"
)

var (
	payerParty = fspiop.Party{PartyIDInfo: fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: "44123456789", FSPID: "payerfsp"}, Name: "Ann Green"}
	payeeParty = fspiop.Party{PartyIDInfo: fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: "27713803912", FSPID: "payeefsp"}, Name: "Mats Hagman"}
	amount     = fspiop.Money{Currency: "USD", Amount: "100"}
	expires    = "2030-01-01T00:01:00.000Z"
	secret     = []byte("a secret of thirty-two characters")
)

func (s *side) askQuote() message {
	return s.write(http.MethodPost, "/quotes", fspiop.Quotes, fspiop.QuotesPost{
		QuoteID: quoteID, TransactionID: transferID, Payee: payeeParty, Payer: payerParty, AmountType: "SEND", Amount: amount,
		TransactionType: fspiop.TransactionType{Scenario: "TRANSFER", Initiator: "PAYER", InitiatorType: "CONSUMER"},
	})
}

func (s *side) tellParty() message {
	return s.write(http.MethodPut, "/parties/MSISDN/27713803912", fspiop.Parties, fspiop.PartiesPut{Party: payeeParty})
}

func (s *side) tellTerms(asked message) message {
	s.check(asked, fspiop.Quotes)
	request, problem := fspiop.DecodeQuotesPost(fspiop.V1_1, asked.body)
	tx, err := ilp.OfQuote(got(s, request, problem), amount, expires)
	if err != nil {
		s.b.Fatal(err)
	}
	sealed, err := ilp.Build(ilp.V1, secret, tx)
	if err != nil {
		s.b.Fatal(err)
	}
	return s.write(http.MethodPut, "/quotes/"+quoteID, fspiop.Quotes, fspiop.QuotesPut{
		TransferAmount: amount, PayeeReceiveAmount: &amount, Expiration: expires, ILPPacket: sealed.Packet, Condition: sealed.Condition,
	})
}

func (s *side) pay(told message) message {
	s.check(told, fspiop.Quotes)
	body, problem := fspiop.DecodeQuotesPut(fspiop.V1_1, told.body)
	terms := got(s, body, problem)
	packet, err := ilp.Parse(terms.ILPPacket)
	if err == nil {
		err = packet.Check(ilp.Terms{Amount: terms.TransferAmount, PayerFSP: "payerfsp", PayeeFSP: "payeefsp"})
	}
	if err != nil {
		s.b.Fatal(err)
	}
	return s.write(http.MethodPost, "/transfers", fspiop.Transfers, fspiop.TransfersPost{
		TransferID: transferID, PayeeFSP: "payeefsp", PayerFSP: "payerfsp", Amount: terms.TransferAmount,
		ILPPacket: terms.ILPPacket, Condition: terms.Condition, Expiration: expires,
	})
}

func (s *side) fulfil(asked message) message {
	s.check(asked, fspiop.Transfers)
	body, problem := fspiop.DecodeTransfersPost(fspiop.V1_1, asked.body)
	transfer := got(s, body, problem)
	packet, err := ilp.Parse(transfer.ILPPacket)
	if err == nil {
		err = packet.Check(ilp.Terms{Amount: transfer.Amount, PayerFSP: transfer.PayerFSP, PayeeFSP: transfer.PayeeFSP})
	}
	sealed, err2 := ilp.Fulfil(secret, transfer.ILPPacket)
	if err != nil || err2 != nil || sealed.Condition != transfer.Condition {
		s.b.Fatal(err, err2)
	}
	return s.write(http.MethodPut, "/transfers/"+transferID, fspiop.Transfers, fspiop.TransfersPut{
		Fulfilment: sealed.Fulfilment, CompletedTimestamp: expires, TransferState: fspiop.StateCommitted,
	})
}

func (s *side) learnParty(told message) {
	s.check(told, fspiop.Parties)
	body, problem := fspiop.DecodePartiesPut(fspiop.V1_1, told.body)
	got(s, body, problem)
}

func (s *side) finish(told message, condition string) {
	s.check(told, fspiop.Transfers)
	body, problem := fspiop.DecodeTransfersPut(fspiop.V1_1, told.body)
	if err := ilp.VerifyFulfilment(condition, got(s, body, problem).Fulfilment); err != nil {
		s.b.Fatal(err)
	}
}

// BenchmarkP2P is one payment on each side, signatures and all, without network, engine and account system; beside it what RSA alone
// costs: the payer signs two messages and checks three, the payee signs three and checks two.
func BenchmarkP2P(b *testing.B) {
	private, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		b.Fatal(err)
	}
	key := libcrypto.Signer(private)
	keys := jws.Static{"payerfsp": {key.Public()}, "payeefsp": {key.Public()}}
	payer := &side{b, "payerfsp", "payeefsp", key, keys}
	payee := &side{b, "payeefsp", "payerfsp", key, keys}
	party, quote := payee.tellParty(), payer.askQuote()
	terms := payee.tellTerms(quote)
	transfer := payer.pay(terms)
	end := payee.fulfil(transfer)
	agreed, problem := fspiop.DecodeQuotesPut(fspiop.V1_1, terms.body)
	condition := got(payer, agreed, problem).Condition

	b.Run("payer", func(b *testing.B) {
		inCPU(b, func() {
			payer.learnParty(party)
			payer.askQuote()
			payer.pay(terms)
			payer.finish(end, condition)
		})
	})
	b.Run("payer raw RSA", func(b *testing.B) { rawRSA(b, key, 2, 3) })
	b.Run("payee", func(b *testing.B) {
		inCPU(b, func() {
			payee.tellParty()
			payee.tellTerms(quote)
			payee.fulfil(transfer)
		})
	})
	b.Run("payee raw RSA", func(b *testing.B) { rawRSA(b, key, 3, 2) })
}

// inCPU also measures the CPU time of the process, which others on the machine do not stretch.
func inCPU(b *testing.B, do func()) {
	began := cpu(b)
	for b.Loop() {
		do()
	}
	b.ReportMetric(float64(cpu(b)-began)/float64(b.N), "cpu-ns/op")
}

func cpu(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func rawRSA(b *testing.B, key crypto.Signer, signatures, checks int) {
	sum := sha256.Sum256([]byte("message"))
	signature, err := key.Sign(rand.Reader, sum[:], crypto.SHA256)
	if err != nil {
		b.Fatal(err)
	}
	inCPU(b, func() {
		for range signatures {
			if _, err := key.Sign(rand.Reader, sum[:], crypto.SHA256); err != nil {
				b.Fatal(err)
			}
		}
		for range checks {
			if err := rsa.VerifyPKCS1v15(key.Public().(*rsa.PublicKey), crypto.SHA256, sum[:], signature); err != nil {
				b.Fatal(err)
			}
		}
	})
}
