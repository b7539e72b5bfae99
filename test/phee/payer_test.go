//go:build slow

package phee_test

import (
	"context"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee"
	"github.com/payhub/payhub/internal/phee/shape"
	"github.com/payhub/payhub/internal/sim/simhub"
)

// flowsOfA are the payer's flow at greenbank and the payee's at bluebank, as published.
var flowsOfA = []string{"PayerFundTransfer-DFSPID.bpmn " + green, "PayeePartyLookup-DFSPID.bpmn " + blue, "PayeeQuoteTransfer-DFSPID.bpmn " + blue}

const flowA = "PayerFundTransfer-" + green

// Elements of flow A, by what they are.
const (
	waitsForParty    = "ReceiveTask_PayeeLookupResp"
	waitsForQuote    = "ExclusiveGateway_0v936jt"
	waitsForTransfer = "ReceiveTask_1cosqwx"
	waitsUnknown     = "ReceiveTask_0gecnyd" // for an operator: the scheme never answered
	waitsBooking     = "ReceiveTask_0nax9ah" // for an operator: the booking did not succeed
	waitsRelease     = "ReceiveTask_024aden" // for an operator: the release did not succeed

	endAborted         = "EndEvent_Failure_Aborted"
	endNotBlocked      = "EndEvent_1jaizso"
	endCompleted       = "EndEvent_1y60c95"
	endRejected        = "EndEvent_02dm8z4"
	endUnknownOverride = "EndEvent_1f5l27f"
	endBookOverride    = "EndEvent_02ollka"
	endReleaseOverride = "EndEvent_0guxwev"
)

// minute is more than the time that the flows wait for an answer.
const minute = 61 * time.Second

// row is one way a payment can go.
type row struct {
	name    string
	prepare func(*stage, *phee.Parts) // before it begins
	start   map[string]any            // variables beside those of a transfer of 10.50 USD
	then    func(*payment)            // what happens while it runs
	end     string                    // the end event
	state   contract.State
	money   string
}

func (r row) play(t *testing.T, process string, files []string) {
	t.Parallel()
	s := newStage(t, r.prepare, files...)
	p := s.pay(process, r.start)
	if r.then != nil {
		r.then(p)
	}
	p.ends(r.end, r.state, r.money)
	if process != flowA || r.state == contract.InDoubt {
		return
	}
	if got := s.scheme.state(p.id); (got == shape.StateCommitted) != (r.state == contract.Committed) || len(s.scheme.Transfers()) > 1 {
		t.Errorf("the payment is %s, and the switch has %+v", r.state, s.scheme.Transfers())
	}
}

// script has the switch fail.
func script(request string, faults ...requestFault) func(*stage, *phee.Parts) {
	return func(s *stage, _ *phee.Parts) { s.scheme.script(request, faults...) }
}

// broken has operations of an account system fail, "tenant operation" each, for longer than the workers try.
func broken(operations ...string) func(*stage, *phee.Parts) {
	return func(s *stage, _ *phee.Parts) {
		for _, o := range operations {
			s.fail(o, slices.Repeat([]string{"error-5xx"}, 12)...)
		}
	}
}

// mended has the account systems work again.
func (s *stage) mended() {
	s.faults.Lock()
	defer s.faults.Unlock()
	clear(s.faults.due)
}

// beforeTransfer does something between quote and transfer.
func beforeTransfer(do func(*stage)) func(*stage, *phee.Parts) {
	return func(s *stage, p *phee.Parts) {
		p.Confirm = func(context.Context, string, string, shape.Raw) (bool, error) {
			do(s)
			return true, nil
		}
	}
}

func channelRequest(amount, currency, payee string) map[string]any {
	return map[string]any{"channelRequest": `{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"` + payerPhone + `"}},` +
		`"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"` + payee + `"}},"amount":{"amount":"` + amount + `","currency":"` + currency + `"}}`}
}

// Every row of the table of flow A, and every end event of the flow.
func TestAPayerFundTransfer(t *testing.T) {
	for _, r := range slices.Concat(rowsBeforeHold, rowsOfHold, rowsOfTransfer, rowsOfBooking) {
		t.Run(r.name, func(t *testing.T) { r.play(t, flowA, flowsOfA) })
	}
}

var rowsBeforeHold = []row{
	{name: "the payment goes through", end: endCompleted, state: contract.Committed, money: paid},
	{
		name: "nobody is known under the payee's number", start: channelRequest("10.50", "USD", "27000000000"),
		end: endAborted, state: contract.Aborted, money: untouched,
	},
	{
		name: "the payee's account is closed", end: endAborted, state: contract.Aborted, money: untouched,
		prepare: func(s *stage, _ *phee.Parts) { s.stand(blue, "blue-1", ams.StandingClosed) },
	},
	{
		name: "the scheme refuses the look-up at once: no timer is waited for", prepare: script(getParties, rejectedAtOnce),
		end: endAborted, state: contract.Aborted, money: untouched,
	},
	{
		name: "the look-up's answer is lost once", prepare: script(putParties, lost), end: endCompleted, state: contract.Committed, money: paid,
		then: func(p *payment) {
			p.at(waitsForParty, 1)
			p.called(putParties, 1)
			p.advance(minute)
		},
	},
	{
		name: "the look-up is never answered", prepare: script(getParties, lost, lost, lost),
		then: waits(waitsForParty, 3), end: endAborted, state: contract.Aborted, money: untouched,
	},
	{
		name: "the payee's institution cannot take the currency, and says so to the scheme", start: channelRequest("10.50", "EUR", payeePhone),
		end: endAborted, state: contract.Aborted, money: untouched,
	},
	{
		name: "the scheme answers the quote with an error", prepare: script(postQuotes, rejectedByCallback),
		end: endAborted, state: contract.Aborted, money: untouched,
	},
	{
		name: "the quote is never answered", prepare: script(postQuotes, lost, lost, lost),
		then: waits(waitsForQuote, 3), end: endAborted, state: contract.Aborted, money: untouched,
	},
	{
		name: "the quote comes twice", prepare: script(putQuotes, twice), end: endCompleted, state: contract.Committed, money: paid,
	},
	{
		name: "the payer's account is frozen", end: endAborted, state: contract.Aborted, money: untouched,
		prepare: func(s *stage, _ *phee.Parts) { s.stand(green, "green-1", ams.StandingFrozen) },
	},
	{
		name: "the payer declines the terms", end: endAborted, state: contract.Aborted, money: untouched,
		prepare: func(_ *stage, p *phee.Parts) {
			p.Confirm = func(context.Context, string, string, shape.Raw) (bool, error) { return false, nil }
		},
	},
}

var rowsOfHold = []row{
	{
		name: "the payer has too little", start: channelRequest("5000.00", "USD", payeePhone),
		end: endNotBlocked, state: contract.Aborted, money: untouched,
	},
	{
		name: "the answer to the hold is lost", end: endCompleted, state: contract.Committed, money: paid,
		prepare: func(s *stage, _ *phee.Parts) { s.fail(green+" hold", "answer-lost-after-commit") },
	},
	{
		name: "nobody can say whether the hold is there: it is fenced", prepare: broken(green+" hold", green+" status"),
		end: endNotBlocked, state: contract.Aborted, money: untouched,
	},
	{
		name: "the hold is there, and nobody can say so or release it: in doubt", prepare: func(s *stage, p *phee.Parts) {
			s.fail(green+" hold", "answer-lost-after-commit", "answer-lost-after-commit", "answer-lost-after-commit")
			broken(green+" status", green+" release")(s, p)
		},
		end: endNotBlocked, state: contract.InDoubt, money: heldOnly,
	},
}

// waits lets n times of a minute pass at an element.
func waits(element string, n int) func(*payment) {
	return func(p *payment) {
		for i := range n {
			p.at(element, i+1)
			p.advance(minute)
		}
	}
}

// lostForGood has every transfer get lost on its way.
var lostForGood = script(postTransfers, lost, lost, lost)

// loseCallbacks has the switch lose its next n callbacks about transfers to the payer.
func loseCallbacks(n int) func(*stage, *phee.Parts) {
	return func(s *stage, _ *phee.Parts) {
		s.inject(simhub.Fault{Kind: simhub.Lost, Method: http.MethodPut, Resource: "transfers", To: green, Count: n})
	}
}

var rowsOfTransfer = []row{
	{
		name: "the scheme aborts the transfer", prepare: script(postTransfers, rejectedByCallback),
		end: endRejected, state: contract.Aborted, money: untouched,
	},
	{
		name: "the payee's account is closed when the transfer comes", end: endRejected, state: contract.Aborted, money: untouched,
		prepare: beforeTransfer(func(s *stage) { s.stand(blue, "blue-1", ams.StandingClosed) }),
	},
	{
		name: "the transfer arrives twice", prepare: script(postTransfers, twice), end: endCompleted, state: contract.Committed, money: paid,
	},
	{
		name: "the answer comes twice", prepare: script(putTransfers, twice), end: endCompleted, state: contract.Committed, money: paid,
	},
	{
		name: "the switch is unreachable, then not", prepare: script(postTransfers, unreachable),
		end: endCompleted, state: contract.Committed, money: paid,
	},
	{
		name:    "the transfer is lost once, the payee's flow has timed out when it comes, and the switch lets it expire",
		prepare: script(postTransfers, lost),
		then: func(p *payment) {
			waits(waitsForTransfer, 1)(p)
			p.at(waitsForTransfer, 2)
			p.scheme.expire(p.t.Context())
		},
		end: endRejected, state: contract.Aborted, money: untouched,
	},
	{
		name: "the callback is lost: the scheme is queried, and the repeat is the same transfer", prepare: loseCallbacks(1),
		then: func(p *payment) {
			p.called(putTransfers, 1)
			waits(waitsForTransfer, 1)(p)
			p.at(endCompleted, 1)
			p.called(getTransfers, 1)
			if transfers := p.scheme.Transfers(); len(transfers) != 1 {
				p.t.Errorf("the switch has %+v", transfers)
			}
		},
		end: endCompleted, state: contract.Committed, money: paid,
	},
	{
		name: "no answer, and an operator finds that it failed", prepare: lostForGood, then: func(p *payment) {
			p.unknown()
			p.scheme.expire(p.t.Context())
			p.operator(map[string]any{"transferFailed": true})
		},
		end: endRejected, state: contract.Aborted, money: untouched,
	},
	{
		name: "no answer, and an operator's word without a verdict releases nothing", prepare: lostForGood, then: func(p *payment) {
			p.unknown()
			p.operator(map[string]any{})
			p.at(waitsRelease, 1)
			p.is(contract.InDoubt, heldOnly)
			p.scheme.expire(p.t.Context())
			p.operator(map[string]any{"transferFailed": true})
		},
		end: endRejected, state: contract.Aborted, money: untouched,
	},
	{
		name: "no answer, and an operator ends it: the hold stays, in doubt", prepare: lostForGood, then: func(p *payment) {
			p.unknown()
			p.operator(map[string]any{"operatorManualOverride": true})
		},
		end: endUnknownOverride, state: contract.InDoubt, money: heldOnly,
	},
	{
		name:    "no answer although the payee has the money, and an operator finds that it went through",
		prepare: loseCallbacks(100),
		then: func(p *payment) {
			p.called(putTransfers, 1)
			waits(waitsForTransfer, 3)(p)
			p.at(waitsUnknown, 1)
			p.is(contract.InDoubt, credited)
			p.operator(map[string]any{"transferState": "COMMITTED", "transferFailed": false})
		},
		end: endCompleted, state: contract.Committed, money: paid,
	},
}

// unknown lets the flow run into its three timers and to the operator, with the hold in place and the state in doubt.
func (p *payment) unknown() {
	p.t.Helper()
	waits(waitsForTransfer, 3)(p)
	p.at(waitsUnknown, 1)
	p.is(contract.InDoubt, heldOnly)
}

var rowsOfBooking = []row{
	{
		name: "the answer to the booking is lost", end: endCompleted, state: contract.Committed, money: paid,
		prepare: func(s *stage, _ *phee.Parts) { s.fail(green+" book", "answer-lost-after-commit") },
	},
	{
		name: "the booking does not succeed until an operator has it tried again", prepare: broken(green + " book"), then: func(p *payment) {
			p.at(waitsBooking, 1)
			p.is(contract.InDoubt, credited)
			p.mended()
			p.operator(map[string]any{})
		},
		end: endCompleted, state: contract.Committed, money: paid,
	},
	{
		name: "the booking does not succeed, and an operator ends it: in doubt", prepare: broken(green + " book"), then: func(p *payment) {
			p.at(waitsBooking, 1)
			p.operator(map[string]any{"operatorManualOverride": true})
		},
		end: endBookOverride, state: contract.InDoubt, money: credited,
	},
	{
		name: "the release does not succeed until an operator has it tried again", prepare: func(s *stage, p *phee.Parts) {
			s.scheme.script(postTransfers, rejectedByCallback)
			broken(green+" release")(s, p)
		},
		then: func(p *payment) {
			p.at(waitsRelease, 1)
			p.is(contract.InDoubt, heldOnly)
			p.mended()
			p.operator(map[string]any{})
		},
		end: endRejected, state: contract.Aborted, money: untouched,
	},
	{
		name: "the release does not succeed, and an operator ends it: in doubt", prepare: func(s *stage, p *phee.Parts) {
			s.scheme.script(postTransfers, rejectedByCallback)
			broken(green+" release")(s, p)
		},
		then: func(p *payment) {
			p.at(waitsRelease, 1)
			p.operator(map[string]any{"operatorManualOverride": true})
		},
		end: endReleaseOverride, state: contract.InDoubt, money: heldOnly,
	},
}

// stand freezes or closes an account.
func (s *stage) stand(tenant string, account ams.Account, standing ams.Standing) {
	s.t.Helper()
	if err := s.books[tenant].SetStanding(account, standing); err != nil {
		s.t.Fatal(err)
	}
}

// The variant that checks the payment first: the same rows hold, and one more.
func TestAPayerFundTransferWithValidation(t *testing.T) {
	files := append([]string{"payer-fund-transfer-DFSPID.bpmn " + green}, flowsOfA[1:]...)
	for _, r := range append([]row{
		{
			name: "the payment pays its own payer", start: channelRequest("10.50", "USD", payerPhone),
			end: endAborted, state: contract.Aborted, money: untouched,
		},
		{
			name: "the amount is more precise than its currency", start: channelRequest("10.505", "USD", payeePhone),
			end: endAborted, state: contract.Aborted, money: untouched,
		},
	}, rowsBeforeHold[0], rowsOfTransfer[0], rowsOfBooking[0]) {
		t.Run(r.name, func(t *testing.T) { r.play(t, "payer-fund-transfer-"+green, files) })
	}
}
