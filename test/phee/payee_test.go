//go:build slow

package phee_test

import (
	"context"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/phee/shape"
	"github.com/payhub/payhub/internal/testkit"
)

// The ends of flow B.
const (
	endPaid        = "EndEvent_Success_Transfer"
	endNotPaid     = "EndEvent_Failure_Failed"
	endNoTransfer  = "EndEvent_Failure_Timeout"
	endQuoteError  = "EndEvent_Failure_Quote"
	endQuoteRefuse = "EndEvent_Failure_QuoteFailed"
)

// payee is the payee's side of a payment.
func (p *payment) payee() *payment {
	p.t.Helper()
	q := &payment{stage: p.stage, id: p.id, payer: p}
	testkit.Eventually(p.t, "the payee's instance", func() bool {
		v, err := p.client.Lookup(p.t.Context(), sdk.OnceKey{Tenant: blue, API: mojaloop.APIQuotes, Key: mojaloop.QuoteID(p.id)})
		q.key = v.Key
		return err == nil
	})
	return q
}

// Every row of the table of flow B, and every end event of the payee's flow: what the payee's institution may say of the
// payment, and what it has told the scheme.
func TestBPayeeQuoteTransfer(t *testing.T) {
	for _, r := range []struct {
		row
		scheme string // what the switch thinks of the transfer in the end
	}{
		{row: row{name: "the payee is credited", end: endPaid, state: contract.Committed, money: paid}, scheme: shape.StateCommitted},
		{row: row{
			name: "the answer to the credit is lost", end: endPaid, state: contract.Committed, money: paid,
			prepare: func(s *stage, _ *phee.Parts) { s.fail(blue+" credit", "answer-lost-after-commit") },
		}, scheme: shape.StateCommitted},
		{row: row{
			name: "the scheme is told again until it has heard", end: endPaid, state: contract.Committed, money: paid,
			prepare: script(putTransfers, unreachable),
		}, scheme: shape.StateCommitted},
		{row: row{
			name: "the account is closed when the transfer comes: the scheme is told, and the payer gets the money back", end: endNotPaid, state: contract.Aborted, money: untouched,
			prepare: beforeTransfer(func(s *stage) { s.stand(blue, "blue-1", ams.StandingClosed) }),
		}, scheme: shape.StateAborted},
		{row: row{
			name: "the institution gives no quote, and says so to the scheme", end: endQuoteRefuse, state: contract.Aborted, money: untouched,
			start: channelRequest("10.50", "EUR", payeePhone),
		}},
		{row: row{
			name: "the payer's institution calls the quote off", end: endQuoteError, state: contract.Aborted, money: untouched,
			prepare: script(putQuotes, lost),
			then: func(p *payment) {
				p.at("ExclusiveGateway_0njdior", 1)
				e := shape.ErrorOf("4100", "the payer rejected the terms")
				in := &mojaloop.Inbound{Inbox: inbox{p.client}, Engine: p.client}
				if err := in.QuoteAnswered(context.Background(), mojaloop.QuoteAnswered{Tenant: blue, QuoteID: mojaloop.QuoteID(p.id), From: green, Error: &e}); err != nil {
					p.t.Error(err)
				}
			},
		}},
		{row: row{
			// Nothing was held or moved here. What the payee's flow cannot know at this end is whether a transfer is still on its
			// way, so the state stays in doubt; the inbox refuses it when it comes.
			name: "no transfer comes in time", end: endNoTransfer, state: contract.InDoubt, money: heldOnly,
			prepare: script(postTransfers, lost),
			then: func(p *payment) {
				p.at("ExclusiveGateway_0njdior", 1)
				p.payer.at(waitsForTransfer, 1)
				p.advance(minute)
				p.payer.at(waitsForTransfer, 2)
			},
		}, scheme: shape.StateReserved}, // the payer's flow waits as long, and sends it again just then
	} {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			s := newStage(t, r.prepare, flowsOfA...)
			payer := s.pay(flowA, r.start)
			payee := payer.payee()
			if r.then != nil {
				r.then(payee)
			}
			payee.at(r.end, 1)
			testkit.Eventually(t, "the end of the payer's side", func() bool { return r.end == endNoTransfer || payer.view().Ended })
			payee.ends(r.end, r.state, r.money)
			if got := s.scheme.state(payer.id); got != r.scheme {
				t.Errorf("the switch has the transfer as %q, want %q", got, r.scheme)
			}
		})
	}
}

// When nobody can say whether the payee is credited, nothing is told to the scheme: the flow waits for a person, in doubt.
func TestBUnknownCreditIsNotAnswered(t *testing.T) {
	t.Parallel()
	s := newStage(t, func(s *stage, p *phee.Parts) {
		s.fail(blue+" credit", "answer-lost-after-commit", "answer-lost-after-commit", "answer-lost-after-commit")
		broken(blue+" status")(s, p)
	}, flowsOfA...)
	payee := s.pay(flowA, nil).payee()
	testkit.Eventually(t, "the incident", func() bool { return payee.view().Stuck })
	payee.is(contract.InDoubt, credited)
	if got := s.scheme.state(payee.id); got != shape.StateReserved {
		t.Errorf("the switch was told %s", got)
	}
}

// A transfer that is not of the quoted amount is refused: nobody is credited, and the payer's money comes back.
func TestBTransferOfAnotherAmountIsRefused(t *testing.T) {
	t.Parallel()
	s := newStage(t, script(putQuotes, lost), flowsOfA...)
	p := s.pay(flowA, nil).payee()
	p.at("ExclusiveGateway_0njdior", 1)
	in := &mojaloop.Inbound{Inbox: inbox{s.client}, Engine: s.client}
	body := []byte(`{"transferId":"` + p.id + `","payerFsp":"` + green + `","amount":{"amount":"105.00","currency":"USD"}}`)
	asked := mojaloop.TransferAsked{Tenant: blue, TransferID: p.id, TransactionID: p.id, From: green, Body: body}
	if err := in.TransferAsked(t.Context(), asked); err != nil {
		t.Fatal(err)
	}
	p.at("Task_Failure2Moja", 1)
	if got := p.money(); got != untouched {
		t.Errorf("the ledgers say %s", got)
	}
}
