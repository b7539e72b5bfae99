package mojaloop

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/flows/contract"
)

// Refusal is a definite no of the scheme's hub to a message of ours, with FSPIOP's code.
type Refusal struct{ Code string }

// Error names the code.
func (r *Refusal) Error() string { return "the switch rejected the request: " + r.Code }

// say sends a message of another vocabulary's flow. The error is a *Refusal; any other says that the hub may or may not have it: it
// may be sent again.
func (p *Participant) say(ctx context.Context, m message) error {
	_, err := p.send(ctx, m)
	var no errRefused
	if errors.As(err, &no) {
		return &Refusal{no.problem.Code}
	}
	return err
}

// SayPartyRequest sends GET /parties/….
func (p *Participant) SayPartyRequest(ctx context.Context, party contract.Party) error {
	return p.say(ctx, message{method: http.MethodGet, resource: fspiop.Parties, path: partyPath(party), version: p.Version, destination: party.FSP})
}

// SayRegistration sends POST /participants/…: a party is our customer. currency may be empty.
func (p *Participant) SayRegistration(ctx context.Context, party contract.Party, currency string) error {
	return p.say(ctx, message{
		method: http.MethodPost, resource: fspiop.Participants, path: partyPath(party), version: p.Version,
		body: fspiop.ParticipantsTypeIDPost{FSPID: p.FSPID, Currency: currency},
	})
}

// SayParty sends PUT /parties/… about a customer of ours. As with all answers, version is the one that was asked for; empty is our own.
func (p *Participant) SayParty(ctx context.Context, party contract.Party, name, to, version string) error {
	body := fspiop.PartiesPut{Party: fspiop.Party{PartyIDInfo: partyID(party, p.FSPID)}}
	if fspiop.IsName(name) {
		body.Party.Name = name
	}
	return p.say(ctx, message{method: http.MethodPut, resource: fspiop.Parties, path: partyPath(party), version: p.version(version), destination: to, body: body})
}

// SayQuoteRequest sends POST /quotes.
func (p *Participant) SayQuoteRequest(ctx context.Context, body fspiop.QuotesPost, to string) error {
	return p.say(ctx, message{method: http.MethodPost, resource: fspiop.Quotes, version: p.Version, destination: to, body: body})
}

// SayQuote sends PUT /quotes/{id}: the terms of a request, made with the tenant's secret. A request that no packet can hold is answered
// with an error. said has the terms, or the code of that error.
func (p *Participant) SayQuote(ctx context.Context, request fspiop.QuotesPost, fee contract.Amount, at time.Time, to, version string) (said contract.SchemeResult, err error) {
	terms, err := p.terms(request, payeeFees{charge: fee}, at)
	if err != nil {
		return contract.SchemeResult{SchemeCode: fspiop.CodeValidation}, p.SayError(ctx, fspiop.Quotes, "/"+request.QuoteID, to, version, fspiop.CodeValidation)
	}
	return contract.SchemeResult{Terms: &terms}, p.say(ctx, p.quoteMessage(request.QuoteID, terms, version, to))
}

// SayTransferRequest sends POST /transfers.
func (p *Participant) SayTransferRequest(ctx context.Context, body fspiop.TransfersPost) error {
	return p.say(ctx, message{method: http.MethodPost, resource: fspiop.Transfers, version: p.Version, destination: body.PayeeFSP, body: body})
}

// SayTransferQuery sends GET /transfers/{id}; the answer comes as a callback.
func (p *Participant) SayTransferQuery(ctx context.Context, id, to string) error {
	return p.say(ctx, message{method: http.MethodGet, resource: fspiop.Transfers, path: "/" + url.PathEscape(id), version: p.Version, destination: to})
}

// SayTransfer sends PUT /transfers/{id}: COMMITTED, with the fulfilment of the packet.
func (p *Participant) SayTransfer(ctx context.Context, request fspiop.TransfersPost, at time.Time, version string) error {
	m, err := p.transferMessage(contract.TransferReply{
		TransferID: request.TransferID, ILPPacket: request.ILPPacket, State: fspiop.StateCommitted, Destination: request.PayerFSP, Version: version,
	}, fspiop.FormatDateTime(at))
	if err != nil {
		return &Refusal{fspiop.CodeValidation}
	}
	return p.say(ctx, m)
}

// SayError sends PUT {resource}{path}/error; path begins with a slash and is escaped.
func (p *Participant) SayError(ctx context.Context, resource fspiop.Resource, path, to, version, code string) error {
	return p.say(ctx, p.errorMessage(resource, path, version, to, fspiop.NewError(code, "")))
}

// PartyPath is a party below /parties, escaped, with a leading slash.
func PartyPath(party contract.Party) string { return partyPath(party) }

// Amount is an amount as the scheme writes it: without zeros at its end.
func Amount(a contract.Amount) fspiop.Money { return amountOf(a) }

// OwnPacket checks that a transfer is under terms that this participant gave: its packet and condition are of the tenant's secret.
func (p *Participant) OwnPacket(transfer fspiop.TransfersPost) error {
	sealed, err := ilp.Fulfil(p.Secret, transfer.ILPPacket)
	if err != nil {
		return err
	}
	if sealed.Condition != transfer.Condition {
		return errors.New("mojaloop: the condition is not that of the packet")
	}
	return nil
}
