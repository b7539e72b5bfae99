//go:build slow

package phee_test

import (
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee"
	"github.com/payhub/payhub/internal/phee/mojaloop"
)

// The other published flows whose jobs are all served, each to every end that its workers can bring it to. Where only mocks
// move money the state is what they play, and the ledgers stay as they are.
func TestOtherPublishedFlows(t *testing.T) {
	mocks := func(fails ...string) func(*stage, *phee.Parts) {
		return func(_ *stage, p *phee.Parts) {
			p.Mocks = true
			p.Fails = func(jobType, _ string) bool {
				for _, f := range fails {
					if f == jobType {
						return true
					}
				}
				return false
			}
		}
	}
	into := func(account string) map[string]any {
		return map[string]any{"channelRequest": `{"payee":{"partyIdInfo":{"partyIdType":"ACCOUNT_ID","partyIdentifier":"` + account + `"}}}`}
	}
	for _, r := range []struct {
		row
		file, process string
	}{
		{row{name: "mock payment", prepare: mocks(), end: "Event_1sh6bqo", state: contract.Committed, money: untouched}, "mock_payment_transfer-DFSPID.bpmn", "mock_payment_transfer"},
		{row{name: "mock payment, no such payee", prepare: mocks("mockPayeeAccountStatus"), end: "Event_0yilwue", state: contract.Aborted, money: untouched}, "mock_payment_transfer-DFSPID.bpmn", "mock_payment_transfer"},
		{row{name: "mock payment, nothing to hold", prepare: mocks("mockPayerBlockFunds"), end: "Event_0yilwue", state: contract.Aborted, money: untouched}, "mock_payment_transfer-DFSPID.bpmn", "mock_payment_transfer"},
		{row{name: "mock payment, transfer fails", prepare: mocks("mockInitiateTransfer"), end: "Event_1ullala", state: contract.Aborted, money: untouched}, "mock_payment_transfer-DFSPID.bpmn", "mock_payment_transfer"},
		{row{name: "mock payment, booking fails", prepare: mocks("mockBookFunds"), end: "Event_1ullala", state: contract.InDoubt, money: untouched}, "mock_payment_transfer-DFSPID.bpmn", "mock_payment_transfer"},
		{row{name: "mock payment with a look-up", prepare: mocks(), end: "Event_1sh6bqo", state: contract.Committed, money: untouched}, "mock_payment_transfer_account_lookup-DFSPID.bpmn", "mock_payment_transfer"},
		{row{name: "mock transfer, real debit", prepare: mocks(), end: "Event_1sh6bqo", state: contract.Committed, money: "green 989.50 (held 0.00), blue 0.00"}, "mock_payment_transfer_debit-DFSPID.bpmn", "mock_payment_transfer_debit-" + green},
		{row{name: "mock transfer fails, real release", prepare: mocks("mockInitiateTransfer"), end: "Event_1ullala", state: contract.Aborted, money: untouched}, "mock_payment_transfer_debit-DFSPID.bpmn", "mock_payment_transfer_debit-" + green},
		{row{name: "minimal mock", prepare: mocks(), end: "Event_1sh6bqo", state: contract.Committed, money: untouched}, "minimal_mock_fund_transfer-DFSPID.bpmn", "minimal_mock_fund_transfer"},
		{row{name: "minimal mock fails", prepare: mocks("mockInitiateTransfer"), end: "Event_0yilwue", state: contract.Aborted, money: untouched}, "minimal_mock_fund_transfer-DFSPID.bpmn", "minimal_mock_fund_transfer"},
		{row{name: "deposit", end: "Event_0hyfpib", state: contract.Committed, money: "green 1000.00 (held 0.00), blue 10.50"}, "international-remittance-payee-process-DFSPID.bpmn", "international_remittance_payee_process-ibank-usa"},
		{row{name: "inbound transfer to a phone", end: "Event_1bh40y1", state: contract.Committed, money: "green 1000.00 (held 0.00), blue 10.50"}, "inbound_transfer-mifos-DFSPID.bpmn", "inbound_transfer-mifos-" + green},
		{row{name: "inbound transfer", start: into("Sblue-1"), end: "Event_1bh40y1", state: contract.Committed, money: "green 1000.00 (held 0.00), blue 10.50"}, "inbound_transfer-mifos-DFSPID.bpmn", "inbound_transfer-mifos-" + green},
		{row{name: "inbound transfer to a loan that is not there", start: into("L456"), end: "Event_1bh40y1", state: contract.Aborted, money: untouched}, "inbound_transfer-mifos-DFSPID.bpmn", "inbound_transfer-mifos-" + green},
		{row{
			name: "deposit to a closed account", end: "Event_1rvkkk9", state: contract.Aborted, money: untouched,
			prepare: func(s *stage, _ *phee.Parts) { s.stand(blue, "blue-1", ams.StandingClosed) },
		}, "international-remittance-payee-process-DFSPID.bpmn", "international_remittance_payee_process-ibank-usa"},
	} {
		t.Run(r.name, func(t *testing.T) { r.play(t, r.process, []string{r.file + " " + green}) })
	}
}

// Registering a party tells account system and scheme; one that belongs to another account is refused.
func TestPartyRegistration(t *testing.T) {
	for _, r := range []struct{ name, account, end string }{
		{"known", "green-1", "EndEvent_1x1l5ms"},
		{"another's", "green-2", "EndEvent_0mdcndj"},
	} {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			s := newStage(t, nil, "party-registration-DFSPID.bpmn "+green)
			s.pay("PartyRegistration-"+green, map[string]any{"partyIdType": "MSISDN", "partyId": payerPhone, "account": r.account}).at(r.end, 1)
		})
	}
}

// The GSMA payee's side: a quote, then a transfer that comes from outside, or does not.
func TestGSMAPayeeProcess(t *testing.T) {
	const waits = "Gateway_065cbwj"
	for _, r := range []struct {
		name    string
		prepare func(*stage, *phee.Parts)
		then    func(*testing.T, *payment)
		end     string
		state   contract.State
		money   string
	}{
		{"credited", nil, sends, "Event_07l0mrq", contract.Committed, "green 1000.00 (held 0.00), blue 10.50"},
		{"closed meanwhile", nil, func(t *testing.T, p *payment) {
			p.stand(blue, "blue-1", ams.StandingClosed)
			sends(t, p)
		}, "Event_142fnzm", contract.Aborted, untouched},
		{"no such payee", func(s *stage, _ *phee.Parts) { s.stand(blue, "blue-1", ams.StandingClosed) }, nil, "Event_160xwsx", contract.Aborted, untouched},
	} {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			s := newStage(t, func(s *stage, p *phee.Parts) {
				p.Scheme, p.Inbound = nil, nil
				if r.prepare != nil {
					r.prepare(s, p)
				}
			}, "gsma-payee-process.bpmn "+blue)
			p := s.pay("gsma_payee_process", map[string]any{"tenantId": blue})
			if r.then != nil {
				p.at(waits, 1)
				r.then(t, p)
			}
			p.ends(r.end, r.state, r.money)
		})
	}
}

// sends is a connector of somebody else, which knows Payment Hub EE's variables alone, that has a transfer for the payee.
func sends(t *testing.T, p *payment) {
	if err := p.client.Publish(t.Context(), sdk.Message{Name: mojaloop.MessageTransferMessage, CorrelationKey: p.id, TimeToLive: time.Minute}); err != nil {
		t.Fatal(err)
	}
}
