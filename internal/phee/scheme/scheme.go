// Package scheme has Payment Hub EE's flows take part in a real Mojaloop scheme, over the participants of adapters/mojaloop. What the
// flows send goes out as FSPIOP (Scheme); what the scheme sends in becomes the messages and instances that these flows wait for (Inbox,
// Engine).
package scheme

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	adapter "github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Binder ties keys to instances; *sdk.Client is one.
type Binder interface {
	BindShared(ctx context.Context, key sdk.OnceKey, processInstanceKey int64) ([]int64, error)
}

// Scheme is mojaloop.Scheme over real participants.
type Scheme struct {
	all    adapter.Participants
	engine Log
	now    func() time.Time
}

var _ mojaloop.Scheme = (*Scheme)(nil)

// New makes the scheme of some participants.
func New(all adapter.Participants, engine Log, now func() time.Time) *Scheme {
	return &Scheme{all: all, engine: engine, now: now}
}

func (s *Scheme) participant(tenant string) (*adapter.Participant, error) {
	p, known := s.all[tenant]
	if !known {
		return nil, fmt.Errorf("tenant %q is not a Mojaloop participant (set scheme: mojaloop in hub.tenants)", tenant)
	}
	return p, nil
}

// refusal turns a no of the hub into the words of the flows.
func refusal(err error) error {
	var no *adapter.Refusal
	if errors.As(err, &no) {
		return &mojaloop.Refusal{Information: shape.ErrorOf(no.Code, "the switch rejected the request")}
	}
	return err
}

// apiParties is the namespace of the keys that instances are found by that wait for a look-up's answer.
const apiParties = "phee.parties"

// bucket is how long a key of a look-up is used: longer than a flow waits for an answer, so that an answer's instance is in the
// bucket of its time or the one before, and short, so that few instances share it.
const bucket = 2 * time.Minute

// waitKey is the key of who asked for a party at a time.
func waitKey(tenant, party string, at time.Time) sdk.OnceKey {
	return sdk.OnceKey{Tenant: tenant, API: apiParties, Key: fmt.Sprintf("%s@%d", party, at.Unix()/int64(bucket.Seconds()))}
}

// RequestParty sends GET /parties. The answer names the party alone, so the instance is tied to the party first.
func (s *Scheme) RequestParty(ctx context.Context, r mojaloop.PartyRequest) error {
	p, err := s.participant(r.Tenant)
	if err != nil {
		return err
	}
	if _, err := s.engine.BindShared(ctx, waitKey(r.Tenant, partyName(r.Party), s.now()), r.InstanceKey); err != nil {
		return err
	}
	if r.Party.FSP != "" {
		if err := p.RecordLookup(ctx, s.engine, r.Party); err != nil {
			return err
		}
	}
	return refusal(p.SayPartyRequest(ctx, r.Party))
}

// partyName is a party as the correlation keys of the adapter name it.
func partyName(p contract.Party) string {
	name := p.Type + "/" + p.ID
	if p.SubID != "" {
		name += "/" + p.SubID
	}
	return name
}

// AnswerParty sends PUT /parties, or its /error.
func (s *Scheme) AnswerParty(ctx context.Context, a mojaloop.PartyAnswer) error {
	p, err := s.participant(a.Tenant)
	if err != nil {
		return err
	}
	if a.Error != nil {
		return settled(p.SayError(ctx, fspiop.Parties, adapter.PartyPath(a.ID), a.To, a.Version, a.Error.ErrorInformation.Code))
	}
	var party struct {
		Name string `json:"name"`
	}
	_ = json.Unmarshal(a.Party, &party) // without a name it is answered too
	return settled(p.SayParty(ctx, a.ID, party.Name, a.To, a.Version))
}

// settled ends an answer that the hub will never take: telling it again changes nothing.
func settled(err error) error {
	var no *adapter.Refusal
	if errors.As(err, &no) {
		return nil
	}
	return err
}

// RequestQuote sends POST /quotes. The quote's id leads to the instance first: by it the answer's
// sender is known as the one that was asked.
func (s *Scheme) RequestQuote(ctx context.Context, r mojaloop.QuoteRequest) error {
	p, err := s.participant(r.Tenant)
	if err != nil {
		return err
	}
	if err := s.checkPayeeDFSP(ctx, p, r); err != nil {
		return err
	}
	if _, err := s.engine.BindShared(ctx, sdk.OnceKey{Tenant: r.Tenant, API: contract.APISchemeQuotesSent, Key: r.QuoteID}, r.InstanceKey); err != nil {
		return err
	}
	details := fspiop.QuoteDetails{
		Note: r.Note, TransactionType: fspiop.TransactionType{Scenario: r.Type.Scenario, Initiator: r.Type.Initiator, InitiatorType: r.Type.InitiatorType},
	}
	_ = json.Unmarshal([]byte(r.ChannelRequest), &details) // members of another shape stay as they are
	quote := fspiop.QuotesPost{
		QuoteID: r.QuoteID, TransactionID: r.TransactionID, AmountType: "SEND", Amount: adapter.Amount(r.Amount),
		Payer: party(r.Payer, p.FSPID), Payee: party(r.Payee, r.To),
		TransactionType: fspiop.TransactionType{Scenario: "TRANSFER", Initiator: "PAYER", InitiatorType: "CONSUMER"},
	}
	quote.Describe(details)
	return refusal(p.SayQuoteRequest(ctx, quote, r.To))
}

func party(p contract.Party, fsp string) fspiop.Party {
	return fspiop.Party{PartyIDInfo: fspiop.PartyIDInfo{PartyIDType: p.Type, PartyIdentifier: p.ID, PartySubIDOrType: p.SubID, FSPID: fsp}}
}

// AnswerQuote sends PUT /quotes, or its /error.
func (s *Scheme) AnswerQuote(ctx context.Context, a mojaloop.QuoteAnswer) (said contract.SchemeResult, err error) {
	p, err := s.participant(a.Tenant)
	if err != nil {
		return said, err
	}
	var request fspiop.QuotesPost
	if err := json.Unmarshal(a.Request, &request); err != nil {
		return said, fmt.Errorf("quoteSwitchRequest is not a body of POST /quotes: %w", err)
	}
	to := request.Payer.PartyIDInfo.FSPID
	if a.Error != nil {
		said.SchemeCode = a.Error.ErrorInformation.Code
		return said, settled(p.SayError(ctx, fspiop.Quotes, "/"+request.QuoteID, to, a.Version, said.SchemeCode))
	}
	said, err = p.SayQuote(ctx, request, a.Fee, s.now(), to, a.Version)
	return said, settled(err)
}

// PrepareTransfer sends POST /transfers under the terms of the quote. It expires with the quote, so that a repeat has the same bytes.
// An expired quote is refused here: nothing is sent.
func (s *Scheme) PrepareTransfer(ctx context.Context, r mojaloop.TransferRequest) error {
	p, err := s.participant(r.Tenant)
	if err != nil {
		return err
	}
	var quote fspiop.QuotesPut
	if err := json.Unmarshal(r.Quote, &quote); err != nil || quote.ILPPacket == "" {
		return &mojaloop.Refusal{Information: shape.ErrorOf("3100", "the quote has no packet")}
	}
	held, heldErr := shape.Money(r.Amount)
	sent, err := shape.Money(contract.Amount{Value: quote.TransferAmount.Amount, Currency: quote.TransferAmount.Currency})
	if err != nil || heldErr != nil || sent.Currency != held.Currency || sent.Minor > held.Minor {
		return &mojaloop.Refusal{Information: shape.ErrorOf("3100", "the quote is for more than the payer pays")}
	}
	if ends, ok := fspiop.ParseDateTime(quote.Expiration); !ok || s.now().After(ends) {
		return &mojaloop.Refusal{Information: shape.ErrorOf("3302", "the quote has expired")}
	}
	return refusal(p.SayTransferRequest(ctx, fspiop.TransfersPost{
		TransferID: r.TransferID, PayerFSP: p.FSPID, PayeeFSP: r.To, Amount: quote.TransferAmount,
		ILPPacket: quote.ILPPacket, Condition: quote.Condition, Expiration: quote.Expiration,
	}))
}

// AnswerTransfer sends PUT /transfers with the fulfilment, or its /error. A transfer that is fulfilled leads to the instance first: the
// scheme may answer that it has expired, and then the credit has to be found.
func (s *Scheme) AnswerTransfer(ctx context.Context, a mojaloop.TransferAnswer) error {
	return s.answerTransfer(ctx, a, s.now())
}

func (s *Scheme) answerTransfer(ctx context.Context, a mojaloop.TransferAnswer, completed time.Time) error {
	p, err := s.participant(a.Tenant)
	if err != nil {
		return err
	}
	var request fspiop.TransfersPost
	if err := json.Unmarshal(a.Request, &request); err != nil {
		return fmt.Errorf("switchTransferRequest is not a body of POST /transfers: %w", err)
	}
	if a.Error != nil {
		return settled(p.SayError(ctx, fspiop.Transfers, "/"+request.TransferID, request.PayerFSP, a.Version, a.Error.ErrorInformation.Code))
	}
	if _, err := s.engine.BindShared(ctx, sdk.OnceKey{Tenant: a.Tenant, API: contract.APISchemeTransfers, Key: request.TransferID}, a.InstanceKey); err != nil {
		return err
	}
	return refusal(p.SayTransfer(ctx, request, completed, a.Version))
}

// AskTransfer sends GET /transfers. The answer comes as a callback, which the flow gets as its transfer-response: here it is not
// known yet.
func (s *Scheme) AskTransfer(ctx context.Context, tenant, transferID string) contract.Result {
	unknown := contract.Result{Outcome: contract.Unknown, Source: shape.SourceScheme, Reason: "the scheme was queried; its response comes as a callback"}
	p, err := s.participant(tenant)
	if err == nil {
		err = p.SayTransferQuery(ctx, transferID, "")
	}
	if err != nil {
		unknown.Reason = "the scheme was not reached"
	}
	return unknown
}

var errNotServed = &mojaloop.Refusal{Information: shape.ErrorOf("3001", "requests to pay are not served for Payment Hub EE's flows over this scheme")}

// RequestTransaction is refused: see errNotServed.
func (s *Scheme) RequestTransaction(context.Context, mojaloop.TransactionRequest) error {
	return errNotServed
}

// AnswerTransaction is refused.
func (s *Scheme) AnswerTransaction(context.Context, mojaloop.TransactionAnswer) error {
	return errNotServed
}

// RegisterParty sends POST /participants. The flow does not wait for the scheme's answer.
func (s *Scheme) RegisterParty(ctx context.Context, tenant string, party contract.Party, currency string) error {
	p, err := s.participant(tenant)
	if err != nil {
		return err
	}
	return refusal(p.SayRegistration(ctx, party, currency))
}
