package switchsim

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/phee/shape"
)

// terms are those of PUT /quotes.
type terms struct {
	Amount    contract.Amount `json:"transferAmount"`
	Packet    string          `json:"ilpPacket"`
	Condition string          `json:"condition"`
}

// PrepareTransfer routes POST /transfers: the same id with the same body is the same transfer, and is answered again when it is
// over; with another body it is refused (3106). Terms that are not the quote's are refused too.
func (s *Switch) PrepareTransfer(ctx context.Context, r mojaloop.TransferRequest) error {
	var quote terms
	if err := json.Unmarshal(r.Quote, &quote); err != nil || quote.Condition != condition(quote.Packet) {
		return &mojaloop.Refusal{Information: *refusal("3100", "packet and condition are not a quote's")}
	}
	body, err := json.Marshal(map[string]any{
		"transferId": r.TransferID, "payerFsp": r.Tenant, "payeeFsp": r.To, "amount": quote.Amount, "ilpPacket": quote.Packet, "condition": quote.Condition,
	})
	if err != nil {
		return err
	}
	failed := func(e *shape.ErrorInformation) error { // of a repeat too: but it does not change what the first came to
		answer := mojaloop.TransferAnswered{Tenant: r.Tenant, TransferID: r.TransferID, From: "switch"}
		if answer.State = s.settle(r, sha256.Sum256(body), shape.StateAborted); answer.State == shape.StateAborted {
			answer.Error = e
		}
		return s.in.TransferAnswered(ctx, answer)
	}
	return s.through(PostTransfers, failed, func() error {
		switch known := s.settle(r, sha256.Sum256(body), shape.StateReserved); known {
		case "modified":
			return &mojaloop.Refusal{Information: *refusal("3106", "the transfer's id was used for another one")}
		case shape.StateCommitted, shape.StateAborted:
			return s.in.TransferAnswered(ctx, mojaloop.TransferAnswered{Tenant: r.Tenant, TransferID: r.TransferID, From: r.To, State: known})
		}
		return s.in.TransferAsked(ctx, mojaloop.TransferAsked{
			Tenant: r.To, TransferID: r.TransferID, TransactionID: quote.Packet, From: r.Tenant, Body: body,
		})
	})
}

// settle notes a transfer if it is new, and gives the state it has; "modified" for another one under its id.
func (s *Switch) settle(r mojaloop.TransferRequest, hash [32]byte, state string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.transfers[r.TransferID]
	if t == nil {
		t = &transfer{request: r, hash: hash, state: state}
		s.transfers[r.TransferID] = t
	}
	if t.hash != hash {
		return "modified"
	}
	return t.state
}

// AnswerTransfer routes PUT /transfers. The first answer counts; an answer to a transfer that is over changes nothing.
func (s *Switch) AnswerTransfer(ctx context.Context, a mojaloop.TransferAnswer) error {
	var about named
	if err := json.Unmarshal(a.Request, &about); err != nil {
		return err
	}
	s.mu.Lock()
	t := s.transfers[about.TransferID]
	if t == nil {
		s.mu.Unlock()
		return &mojaloop.Refusal{Information: *refusal("3208", "no such transfer")}
	}
	if t.state == shape.StateReserved {
		if t.state = shape.StateCommitted; a.Error != nil {
			t.state = shape.StateAborted
		}
	}
	state, payer := t.state, t.request.Tenant
	s.mu.Unlock()
	if state == shape.StateAborted && a.Error == nil {
		return fmt.Errorf("simulated: the transfer %s is over: it was aborted before the payee committed", about.TransferID)
	}
	answer := mojaloop.TransferAnswered{Tenant: payer, TransferID: about.TransferID, From: a.Tenant, State: state, Error: a.Error}
	failed := func(e *shape.ErrorInformation) error { return nil } // the payer's DFSP hears nothing; GET /transfers knows
	return s.through(PutTransfers, failed, func() error { return s.in.TransferAnswered(ctx, answer) })
}

// AskTransfer answers GET /transfers.
func (s *Switch) AskTransfer(_ context.Context, _, transferID string) contract.Result {
	result := contract.Result{Outcome: contract.Unknown, Source: shape.SourceScheme, Reason: "the scheme did not respond"}
	err := s.through(GetTransfers, func(*shape.ErrorInformation) error { return nil }, func() error {
		switch s.State(transferID) {
		case shape.StateCommitted:
			result = contract.Result{Outcome: contract.Done, Reference: transferID, Source: shape.SourceScheme}
		case shape.StateAborted:
			result = contract.Result{Outcome: contract.Rejected, Code: contract.CodeOther, Source: shape.SourceScheme, Reason: "the scheme aborted the transfer"}
		case "":
			result = contract.Result{Outcome: contract.None, Source: shape.SourceScheme}
		}
		return nil
	})
	if err != nil {
		return contract.Result{Outcome: contract.Unknown, Source: shape.SourceScheme, Reason: "the scheme was not reached"}
	}
	return result
}
