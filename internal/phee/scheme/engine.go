package scheme

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/google/uuid"

	adapter "github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/mojaloop"
)

// Log starts and finds instances; *sdk.Client is one.
type Log interface {
	adapter.Engine
	adapter.Keys
	Binder
}

// Engine is what a participant's server starts instances with: its requests become those of Payment Hub EE's flows. Everything else
// goes to the engine as it is.
type Engine struct {
	Log
	in          *mojaloop.Inbound
	participant *adapter.Participant
}

// NewEngine makes the engine of a participant.
func NewEngine(engine Log, in *mojaloop.Inbound, participant *adapter.Participant) *Engine {
	return &Engine{Log: engine, in: in, participant: participant}
}

// begin is what a request starts with.
type begin struct {
	Tenant   string          `json:"tenantId"`
	Source   string          `json:"source"`
	Version  string          `json:"version"`
	Body     json.RawMessage `json:"body"`
	Resource string          `json:"resource"`
	Party    contract.Party  `json:"party"`
}

func beginning(variables any) (b begin, err error) {
	text, err := json.Marshal(variables)
	if err == nil {
		err = json.Unmarshal(text, &b)
	}
	return b, err
}

// Create starts PayeePartyLookup-{tenant} for GET /parties. GET /participants is not one of these flows' requests.
func (e *Engine) Create(ctx context.Context, processID string, variables any) (sdk.Instance, error) {
	b, err := beginning(variables)
	if err != nil {
		return sdk.Instance{}, err
	}
	if b.Resource != string(fspiop.Parties) {
		return e.Log.Create(ctx, processID, variables)
	}
	return sdk.Instance{}, e.in.PartyAsked(ctx, mojaloop.PartyAsked{Tenant: b.Tenant, ID: uuid.NewString(), From: b.Source, Version: b.Version, Party: b.Party})
}

// CreateOnce starts PayeeQuoteTransfer-{tenant} for POST /quotes, and passes POST /transfers on to the instance of its quote.
func (e *Engine) CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	b, err := beginning(once.Variables)
	if err != nil {
		return sdk.Instance{}, false, err
	}
	switch once.API {
	case contract.APISchemeQuotes:
		var body fspiop.QuotesPost
		if err := json.Unmarshal(b.Body, &body); err != nil {
			return sdk.Instance{}, false, err
		}
		asked := mojaloop.QuoteAsked{Tenant: b.Tenant, QuoteID: body.QuoteID, TransactionID: body.TransactionID, From: b.Source, Version: b.Version, Body: b.Body}
		return e.in.QuoteAskedOnce(ctx, asked, once.BodyHash)
	case contract.APISchemeTransfers:
		return sdk.Instance{}, true, e.transfer(ctx, b, once)
	}
	return e.Log.CreateOnce(ctx, once)
}

// transfer passes a transfer on that is under terms of ours and in time, and refuses any other at once. The error is sdk.ErrKeyReused
// when another one with its id was passed on.
func (e *Engine) transfer(ctx context.Context, b begin, once sdk.Once) error {
	if err := e.unmodified(ctx, once); err != nil {
		return err
	}
	var body fspiop.TransfersPost
	if err := json.Unmarshal(b.Body, &body); err != nil {
		return err
	}
	packet, err := e.own(body)
	quoteID, transactionID := packet.IDs()
	if err != nil || transactionID == "" {
		return e.refuse(ctx, b, body, fspiop.CodeValidation)
	}
	expires, _ := fspiop.ParseDateTime(body.Expiration) // the server has checked its form
	life := expires.Sub(e.participant.Now())
	if life <= 0 {
		return e.refuse(ctx, b, body, fspiop.CodeTransferExpired)
	}
	switch code, err := e.matchRequest(ctx, b.Tenant, quoteID); {
	case err != nil:
		return err
	case code != "":
		return e.refuse(ctx, b, body, code)
	}
	if err := e.remember(ctx, once, quoteID); err != nil {
		return err
	}
	_, payee := packet.Parties()
	return e.in.TransferAsked(ctx, mojaloop.TransferAsked{
		Tenant: b.Tenant, TransferID: body.TransferID, TransactionID: transactionID, From: b.Source, Version: b.Version, Body: b.Body, Life: life,
		Payee: contract.Party{Type: payee.PartyIDType, ID: payee.PartyIdentifier, SubID: payee.PartySubIDOrType},
	})
}

// refuse answers a transfer with an error, unless it repeats one that was fulfilled.
func (e *Engine) refuse(ctx context.Context, b begin, body fspiop.TransfersPost, code string) error {
	_, err := e.Lookup(ctx, sdk.OnceKey{Tenant: b.Tenant, API: contract.APISchemeTransfers, Key: body.TransferID})
	if !errors.Is(err, sdk.ErrNotFound) {
		return err
	}
	return settled(e.participant.SayError(ctx, fspiop.Transfers, "/"+body.TransferID, b.Source, b.Version, code))
}

// own checks packet, condition and amount of a transfer, and gives the packet.
func (e *Engine) own(body fspiop.TransfersPost) (ilp.Packet, error) {
	if err := e.participant.OwnPacket(body); err != nil {
		return ilp.Packet{}, err
	}
	packet, err := ilp.Parse(body.ILPPacket)
	if err != nil {
		return ilp.Packet{}, err
	}
	return packet, packet.Check(ilp.Terms{Amount: body.Amount, PayerFSP: body.PayerFSP, PayeeFSP: body.PayeeFSP})
}
