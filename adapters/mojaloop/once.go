package mojaloop

import (
	"crypto/sha256"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/canonical"
)

// start is what a request of the scheme starts an instance with.
type start struct {
	Tenant  string `json:"tenantId"`
	Source  string `json:"source"`
	Version string `json:"version"`
	Body    any    `json:"body"`
	Reserve bool   `json:"reserve,omitempty"`
	// Net makes the job ams.quote price the credit that leaves the amount, also in a copy of the flow.
	Net bool `json:"quoteNetOfFee,omitempty"`
	parties
	echoed
	contract.Times
	ConsentTime contract.Span `json:"consentTime,omitempty"` // of a request to pay
}

// parties are who pays whom by a transfer, for people to find it by; the flow reads neither.
type parties struct {
	Payer *contract.Party `json:"payer,omitempty"`
	Payee *contract.Party `json:"payee,omitempty"`
}

func (s *Server) start(r *request, body any) start {
	return start{
		Tenant: s.Tenant, Source: r.Source, Version: r.answerVersion(), Body: body, parties: partiesOf(body), Times: s.Times,
		echoed: echoed{r.echo}, Net: isNetQuote(body),
	}
}

// partiesOf reads the parties of a transfer from its packet, which the flow compares with the one that was quoted. Other requests, and
// packets that cannot be read, have none.
func partiesOf(body any) (p parties) {
	transfer, ok := body.(fspiop.TransfersPost)
	if !ok {
		return p
	}
	packet, err := ilp.Parse(transfer.ILPPacket)
	if err != nil {
		return p
	}
	payer, payee := packet.Parties()
	return parties{partyOf(payer, transfer.PayerFSP), partyOf(payee, transfer.PayeeFSP)}
}

// partyOf is a party in the hub's words, at an institution; nil without an identifier.
func partyOf(p fspiop.PartyIDInfo, fsp string) *contract.Party {
	if p.PartyIdentifier == "" {
		return nil
	}
	return &contract.Party{Type: p.PartyIDType, ID: p.PartyIdentifier, SubID: p.PartySubIDOrType, FSP: fsp}
}

// startOnce starts the flow of a request with an id (API §3.2.5.1). The same request again has its callback said again when it was
// answered, and is let be while it is not; another one with the same id is answered with 3106.
func (s *Server) startOnce(r *request, api, id, processID string, variables any, again func(sdk.InstanceView)) *fspiop.Error {
	key := sdk.OnceKey{Tenant: s.Tenant, API: api, Key: id}
	_, created, err := s.engine.CreateOnce(r.Context(), sdk.Once{
		OnceKey: key, BodyHash: r.hash(), ProcessID: processID, Variables: variables, Journal: s.journalOf(variables),
	})
	switch {
	case errors.Is(err, sdk.ErrKeyReused):
		s.sayError(r, "/"+id, fspiop.CodeModifiedRequest)
		return nil
	case err != nil:
		return s.failed(string(r.Resource), err)
	case created:
		return nil
	}
	view, err := s.engine.Lookup(r.Context(), key)
	if err != nil {
		return s.failed(string(r.Resource), err)
	}
	again(view)
	return nil
}

// journalOf is the journal of an instance that starts with these variables; nil unless it is an incoming transfer.
func (p *Participant) journalOf(variables any) *sdk.Journal {
	s, _ := variables.(start)
	transfer, ok := s.Body.(fspiop.TransfersPost)
	if !ok {
		return nil
	}
	terms := payment.Terms{
		TransactionID: transfer.TransferID, PayeeTenant: s.Tenant,
		Amount: contract.Amount{Value: transfer.Amount.Amount, Currency: transfer.Amount.Currency},
	}
	if named := partiesOf(transfer); named.Payer != nil && named.Payee != nil {
		terms.Payer, terms.Payee = *named.Payer, *named.Payee
	}
	return p.Fallback.Journal(terms)
}

// find reads what a request with an id has come to; found is false when nobody sent one, or somebody else did.
func (s *Server) find(r *request, api, id string, into any) (view sdk.InstanceView, found bool, problem *fspiop.Error) {
	view, err := s.engine.Lookup(r.Context(), sdk.OnceKey{Tenant: s.Tenant, API: api, Key: id})
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return view, false, nil
	case err != nil:
		return view, false, s.failed(string(r.Resource), err)
	}
	var who struct {
		Source string `json:"source"`
	}
	if err := errors.Join(json.Unmarshal(view.Variables, &who), json.Unmarshal(view.Variables, into)); err != nil {
		return view, false, s.failed(string(r.Resource), err)
	}
	return view, who.Source == r.Source, nil
}

// hash tells requests with one id apart: who sent it, and the body without regard to the order of its members.
func (r *request) hash() []byte {
	h := sha256.New()
	h.Write([]byte(r.Source + "\x00"))
	text, err := canonical.JSON(r.content)
	if err != nil {
		text = r.content // it was read by a decoder before: cannot happen, and would only tell apart what is the same
	}
	h.Write(text)
	return h.Sum(nil)
}
