package inbox

import (
	"encoding/json"
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// standing is what decides whether an action would make the books of a payment agree.
type standing struct {
	Progress `json:"-"`
	// Tenant is the payer's; empty when a scheme brought the transfer.
	Tenant     string              `json:"tenantId"`
	Terms      contract.Terms      `json:"terms"`
	LatePolicy contract.LatePolicy `json:"latePolicy"`
	// Source is the payer's DFSP of an incoming transfer, and Payee has the payee's DFSP of an outgoing one.
	Source string `json:"source"`
	Payee  struct {
		FSP string `json:"fspId"`
	} `json:"payeeLookup"`
}

// obstacle says why an action about a message must not be carried out; empty when nothing stands in its way.
func (s standing) obstacle(action contract.InboxAction, m contract.Inbound) string {
	switch {
	case s.Tenant != "" && (s.State == contract.Committed || s.Credit.Outcome == contract.Done && s.Book.Outcome == contract.Done):
		return "the payment is COMMITTED already; dismiss the message"
	case action == contract.InboxCompensate:
		return s.againstBooking(m)
	}
	return s.againstReversal(m)
}

func (s standing) againstBooking(m contract.Inbound) string {
	switch {
	case s.Tenant == "":
		return "the payer is at another institution, and cannot be debited here"
	case s.Decision == contract.DecideDone:
		return "an operator has decided that the payment is done, so the payer may have been debited outside; dismiss the message"
	case m.Facts.State != "" && !IsSuccess(m.Facts.State):
		return "the message does not report a success; dismiss it"
	case !m.Facts.Collected && s.Hold.Outcome != contract.Done && s.PayerLookup.Outcome != contract.Done:
		return "the payer has no known account here; settle it outside and dismiss the message"
	}
	return ""
}

// creditHere are the channels whose payees can have been credited at an account system of this hub. For another, a reversal would find nothing and
// only fence the key.
var creditHere = []string{contract.ChannelMojaloop, contract.ChannelAMS, contract.ChannelOperator, contract.ChannelPeer}

func (s standing) againstReversal(m contract.Inbound) string {
	// A payment that was cancelled when it knew of the credit may have had its booking on the way.
	booking := s.Book.Outcome == contract.Done || s.Book.Outcome == contract.Unknown || s.Credit.Outcome == contract.Done && s.Release.Outcome != contract.Done
	switch {
	case m.Facts.Collected:
		return "the money was collected by a provider, if at all, and can only be refunded there; then dismiss the message"
	case !slices.Contains(creditHere, m.Channel):
		return "the payee's account is at a provider, and its credit can only be reversed there; then dismiss the message, and have the hold released"
	case s.Tenant != "" && booking:
		return "the payer was debited, or may have been, and would not get the money back; compensate instead"
	}
	return ""
}

// unproven says why a success does not count without a person; empty when it does. A payee's institution can claim one for any payment that it
// has quoted.
func (s standing) unproven(m contract.Inbound) string {
	var said struct {
		Answer contract.SchemeAnswer `json:"answer"`
	}
	_ = json.Unmarshal(m.Variables, &said) // what cannot be read has no fulfilment
	switch {
	case !m.Facts.Collected && s.Hold.Outcome != contract.Done:
		return "nothing was held for the payment, so that it was not sent"
	case m.Name != contract.MessageTransfers: // its connector has checked it
		return ""
	case s.Terms.Condition == "" || said.Answer.Condition != s.Terms.Condition:
		return "it has no fulfilment that fits the payment's condition"
	case s.Credit.Outcome == contract.Rejected && s.Credit.Source == contract.SourceScheme:
		return "the scheme had reported that the transfer did not take place"
	}
	return ""
}
