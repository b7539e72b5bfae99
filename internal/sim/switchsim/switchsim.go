// Package switchsim is a Mojaloop switch inside the process, between the tenants of one hub: for tests, demos and trying flows out
// before a scheme is there. It keeps what a switch keeps (who has which party, quotes, the state of each transfer), takes a
// repeated id as the same request, and fails as scripted.
package switchsim

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Call names what a fault can be set on.
type Call string

// The calls.
const (
	GetParties    Call = "GET /parties"
	PutParties    Call = "PUT /parties"
	PostQuotes    Call = "POST /quotes"
	PutQuotes     Call = "PUT /quotes"
	PostTransfers Call = "POST /transfers"
	PutTransfers  Call = "PUT /transfers"
	GetTransfers  Call = "GET /transfers"
)

// Fault is what goes wrong with one call.
type Fault string

// The faults.
const (
	None        Fault = ""            // nothing: for scripts in which only a later call fails
	Unreachable Fault = "unreachable" // the caller gets an error, and nothing arrived
	Lost        Fault = "lost"        // the caller gets its 202, and nothing arrived
	AnswerLost  Fault = "answer-lost" // it arrived, and the caller gets an error
	Twice       Fault = "twice"       // it arrives two times
	Refused     Fault = "refused"     // the switch refuses at once
	Error       Fault = "error"       // the switch accepts and answers with an error callback
	Aborted     Fault = "aborted"     // PostTransfers: the switch answers ABORTED without asking the payee
)

// Switch is the simulator. The zero value is not usable; see New.
type Switch struct {
	in   *mojaloop.Inbound
	find Directory

	mu        sync.Mutex
	owners    map[contract.Party]string // whose customer a party is
	askers    map[string][]string       // fsp and party → transactions that wait for the look-up's answer
	asked     int
	quotes    map[string]mojaloop.QuoteRequest
	transfers map[string]*transfer
	script    map[Call][]Fault
	draw      func(Call) Fault
	seen      []Call
}

type transfer struct {
	request mojaloop.TransferRequest
	hash    [32]byte
	state   string
}

var _ mojaloop.Scheme = (*Switch)(nil)

// Directory finds whose customer a party is, beside those that are registered; false when nobody's.
type Directory func(ctx context.Context, party contract.Party) (tenant string, known bool)

// New makes a switch that hands what it routes to the tenants' flows. find may be nil.
func New(in *mojaloop.Inbound, find Directory) *Switch {
	return &Switch{
		in: in, find: find, owners: map[contract.Party]string{}, askers: map[string][]string{}, quotes: map[string]mojaloop.QuoteRequest{},
		transfers: map[string]*transfer{}, script: map[Call][]Fault{},
	}
}

// Register says whose customer a party is.
func (s *Switch) Register(tenant string, party contract.Party) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.owners[bare(party)] = tenant
}

func bare(p contract.Party) contract.Party { return contract.Party{Type: p.Type, ID: p.ID} }

// Script sets what goes wrong with the next calls of a kind, in order; after that nothing does.
func (s *Switch) Script(call Call, faults ...Fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.script[call] = append(s.script[call], faults...)
}

// Draw sets what goes wrong with calls that no script is for; nil is nothing. It is called by one goroutine at a time.
func (s *Switch) Draw(draw func(Call) Fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.draw = draw
}

// Seen lists the calls that came in, in order.
func (s *Switch) Seen() []Call {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.seen)
}

// State is a transfer's state at the switch: RESERVED, COMMITTED, ABORTED, or "" when there is none.
func (s *Switch) State(transferID string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if t := s.transfers[transferID]; t != nil {
		return t.state
	}
	return ""
}

// Expire aborts a transfer that was not answered, as a switch does at its expiry, and tells both sides nothing.
func (s *Switch) Expire(transferID string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if t := s.transfers[transferID]; t != nil && t.state == shape.StateReserved {
		t.state = shape.StateAborted
	}
}

// refusal is a switch's error, with the code of FSPIOP.
func refusal(code, words string) *shape.ErrorInformation {
	e := shape.ErrorOf(code, words)
	return &e
}

// through carries a call out with the fault that is due. failed answers with an error callback.
func (s *Switch) through(call Call, failed func(*shape.ErrorInformation) error, do func() error) error {
	s.mu.Lock()
	s.seen = append(s.seen, call)
	fault := None
	if due := s.script[call]; len(due) > 0 {
		fault, s.script[call] = due[0], due[1:]
	} else if s.draw != nil {
		fault = s.draw(call)
	}
	s.mu.Unlock()
	switch fault {
	case Unreachable:
		return fmt.Errorf("simulated: %s: connection refused", call)
	case Lost:
		return nil
	case Refused:
		return &mojaloop.Refusal{Information: *refusal("2001", "simulated rejection")}
	case Error, Aborted:
		return failed(refusal("2001", "simulated error"))
	case Twice:
		if err := do(); err != nil {
			return err
		}
	case AnswerLost:
		if err := do(); err != nil {
			return err
		}
		return fmt.Errorf("simulated: %s: the connection was cut before the response", call)
	}
	return do()
}

// waiting is the key of askers.
func waiting(fsp string, p contract.Party) string { return fsp + " " + p.Type + "/" + p.ID }

// RequestParty routes GET /parties to the party's DFSP.
func (s *Switch) RequestParty(ctx context.Context, r mojaloop.PartyRequest) error {
	failed := func(e *shape.ErrorInformation) error {
		return s.in.PartyFound(ctx, mojaloop.PartyFound{Tenant: r.Tenant, TransactionID: r.TransactionID, From: "switch", Error: e})
	}
	return s.through(GetParties, failed, func() error {
		s.mu.Lock()
		owner, known := s.owners[bare(r.Party)]
		key := waiting(r.Tenant, r.Party)
		s.askers[key] = append(s.askers[key], r.TransactionID)
		s.asked++
		id := fmt.Sprintf("%s-%d", r.TransactionID, s.asked)
		s.mu.Unlock()
		if !known && s.find != nil {
			owner, known = s.find(ctx, r.Party)
		}
		if !known {
			return failed(refusal("3204", "party not found"))
		}
		return s.in.PartyAsked(ctx, mojaloop.PartyAsked{Tenant: owner, ID: id, From: r.Tenant, Party: r.Party})
	})
}

// AnswerParty routes PUT /parties to the DFSP that asked.
func (s *Switch) AnswerParty(ctx context.Context, a mojaloop.PartyAnswer) error {
	s.mu.Lock()
	key := waiting(a.To, a.ID)
	ids := s.askers[key]
	s.mu.Unlock()
	send := func(fsp string, e *shape.ErrorInformation) error {
		for _, id := range ids {
			if err := s.in.PartyFound(ctx, mojaloop.PartyFound{Tenant: a.To, TransactionID: id, From: a.Tenant, FSP: fsp, Error: e}); err != nil {
				return err
			}
		}
		return nil
	}
	return s.through(PutParties, func(e *shape.ErrorInformation) error { return send("", e) }, func() error {
		return send(a.Tenant, a.Error)
	})
}

// RequestQuote routes POST /quotes.
func (s *Switch) RequestQuote(ctx context.Context, r mojaloop.QuoteRequest) error {
	failed := func(e *shape.ErrorInformation) error {
		return s.in.QuoteAnswered(ctx, mojaloop.QuoteAnswered{Tenant: r.Tenant, QuoteID: r.QuoteID, From: "switch", Error: e})
	}
	return s.through(PostQuotes, failed, func() error {
		s.mu.Lock()
		s.quotes[r.QuoteID] = r
		s.mu.Unlock()
		body, err := json.Marshal(map[string]any{
			"quoteId": r.QuoteID, "transactionId": r.TransactionID, "amountType": "RECEIVE", "amount": r.Amount, "transactionType": r.Type, "note": r.Note,
			"payer": map[string]any{"partyIdInfo": fspiop(r.Payer, r.Tenant)}, "payee": map[string]any{"partyIdInfo": fspiop(r.Payee, r.To)},
		})
		if err != nil {
			return err
		}
		return s.in.QuoteAsked(ctx, mojaloop.QuoteAsked{Tenant: r.To, QuoteID: r.QuoteID, TransactionID: r.TransactionID, From: r.Tenant, Body: body})
	})
}

func fspiop(p contract.Party, fsp string) map[string]string {
	return map[string]string{"partyIdType": p.Type, "partyIdentifier": p.ID, "fspId": fsp}
}

// named is what the switch reads of a body to route its answer.
type named struct {
	QuoteID       string          `json:"quoteId"`
	TransferID    string          `json:"transferId"`
	TransactionID string          `json:"transactionId"`
	Amount        contract.Amount `json:"amount"`
}

// AnswerQuote routes PUT /quotes.
func (s *Switch) AnswerQuote(ctx context.Context, a mojaloop.QuoteAnswer) (said contract.SchemeResult, err error) {
	var about named
	if err := json.Unmarshal(a.Request, &about); err != nil {
		return said, err
	}
	s.mu.Lock()
	asked := s.quotes[about.QuoteID]
	s.mu.Unlock()
	answer := mojaloop.QuoteAnswered{Tenant: asked.Tenant, QuoteID: about.QuoteID, From: a.Tenant, Error: a.Error}
	if a.Error == nil {
		quote, err := json.Marshal(map[string]any{
			"transferAmount": about.Amount, "payeeReceiveAmount": about.Amount, "payeeFspFee": a.Fee, "payeeFspCommission": a.Commission,
			"ilpPacket": about.TransactionID, "condition": condition(about.TransactionID),
		})
		if err != nil {
			return said, err
		}
		answer.Quote = quote
	}
	failed := func(e *shape.ErrorInformation) error {
		answer.Error = e
		return s.in.QuoteAnswered(ctx, answer)
	}
	return said, s.through(PutQuotes, failed, func() error { return s.in.QuoteAnswered(ctx, answer) })
}

// condition stands for an ILP condition: it binds a transfer to its quote.
func condition(transactionID string) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(transactionID)))
}

// RequestTransaction routes POST /transactionRequests to the payer's DFSP.
func (s *Switch) RequestTransaction(ctx context.Context, r mojaloop.TransactionRequest) error {
	body, err := json.Marshal(map[string]any{"transactionRequestId": r.TransactionID, "amount": r.Amount, "transactionType": r.Type})
	if err != nil {
		return err
	}
	return s.in.TransactionAsked(ctx, mojaloop.TransactionAsked{Tenant: r.To, TransactionID: r.TransactionID, From: r.Tenant, Body: body})
}

// AnswerTransaction routes PUT /transactionRequests.
func (s *Switch) AnswerTransaction(ctx context.Context, a mojaloop.TransactionAnswer) error {
	return s.in.TransactionAnswered(ctx, mojaloop.TransactionAnswered{Tenant: a.To, TransactionID: a.TransactionID, From: a.Tenant, State: a.State, Error: a.Error})
}

// RegisterParty adds a party to the directory; one of another DFSP is refused.
func (s *Switch) RegisterParty(_ context.Context, tenant string, party contract.Party, _ string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if owner, taken := s.owners[bare(party)]; taken && owner != tenant {
		return &mojaloop.Refusal{Information: *refusal("3003", "the party belongs to another participant")}
	}
	s.owners[bare(party)] = tenant
	return nil
}
