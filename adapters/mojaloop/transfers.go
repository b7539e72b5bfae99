package mojaloop

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// postTransfer serves POST /transfers (API §6.7.3.2).
func (s *Server) postTransfer(r *request) *fspiop.Error {
	body, problem := fspiop.DecodeTransfersPost(r.Headers.Version, r.body)
	if problem != nil {
		return problem
	}
	begin := s.start(r, body)
	begin.Reserve = s.Reserve && r.Accept.AtLeast(fspiop.V1_1) // 1.0 has no PATCH
	return s.startOnce(r, contract.APISchemeTransfers, body.TransferID, s.Flows.Transfer, begin, func(view sdk.InstanceView) {
		var t received
		if json.Unmarshal(view.Variables, &t) == nil {
			s.sayTransfer(r, body.TransferID, t)
		}
	})
}

// received is what an instance of the flow of incoming transfers holds.
type received struct {
	Body        fspiop.TransfersPost  `json:"body"`
	State       string                `json:"transferState"`
	CompletedAt string                `json:"completedAt"`
	Refusal     contract.SchemeResult `json:"refusal"`
}

// getTransfer serves GET /transfers/{ID} (§6.7.3.1): the callback of before, again.
func (s *Server) getTransfer(r *request) *fspiop.Error {
	id, problem := r.id()
	if problem != nil {
		return problem
	}
	var t received
	_, found, problem := s.find(r, contract.APISchemeTransfers, id, &t)
	switch {
	case problem != nil:
		return problem
	case !found && FromHub(s.HubIDs, r.Source):
		// Mojaloop's switch sends our own query back to us if it is just storing the transfer. It would take an error for a wrongly
		// addressed rejection, and abort the transfer.
	case !found:
		s.sayError(r, "/"+id, fspiop.CodeTransferNotFound)
	default:
		s.sayTransfer(r, id, t)
	}
	return nil
}

// sayTransfer says the answer to a transfer again; one that has none yet is on its way.
func (s *Server) sayTransfer(r *request, id string, t received) {
	if t.State == fspiop.StateReceived && t.CompletedAt != "" { // credited, and not yet confirmed by the switch
		t.State = fspiop.StateCommitted
	}
	if at, err := PointInTime(t.CompletedAt); err == nil { // the flow writes it as FEEL does
		t.CompletedAt = fspiop.FormatDateTime(at)
	}
	switch {
	case t.Refusal.SchemeCode != "":
		s.sayError(r, "/"+id, t.Refusal.SchemeCode)
	case t.State == fspiop.StateCommitted || t.State == fspiop.StateReserved:
		m, err := s.transferMessage(contract.TransferReply{
			TransferID: id, ILPPacket: t.Body.ILPPacket, State: t.State, Version: r.answerVersion(), Destination: r.Source,
		}, t.CompletedAt)
		if err != nil {
			s.Log.Error("cannot rebuild the fulfilment of a completed transfer", "transferId", id, "error", err)
			return
		}
		s.sayAgain(m)
	}
}

// putTransfer serves PUT /transfers/{ID} (§6.7.4.1). What the fulfilment proves is told as its condition, for the flow to compare.
func (s *Server) putTransfer(r *request) *fspiop.Error {
	id, problem := r.id()
	if problem != nil {
		return problem
	}
	body, problem := fspiop.DecodeTransfersPut(r.Headers.Version, r.body)
	if problem != nil {
		return problem
	}
	answer := contract.SchemeAnswer{State: body.TransferState}
	if body.Fulfilment != "" {
		condition, err := ilp.Condition(body.Fulfilment)
		if err != nil {
			return fspiop.NewError(fspiop.CodeValidation, "fulfilment: is not 32 bytes in base64url")
		}
		answer.Condition = condition
	}
	if FromHub(s.HubIDs, r.Source) && s.Fallback.IsRepeat(r.Context(), s.engine, s.Tenant, id, answer) {
		return nil
	}
	return s.receive(r, callback{key: id, unique: true, answer: answer, facts: contract.Facts{State: body.TransferState}})
}

// patchTransfer serves PATCH /transfers/{ID} (§6.7.3.3): how a transfer that we reserved ended. It is sent by the scheme itself.
func (s *Server) patchTransfer(r *request) *fspiop.Error {
	id, problem := r.id()
	if problem != nil {
		return problem
	}
	body, problem := fspiop.DecodeTransfersPatch(r.Headers.Version, r.body)
	if problem != nil {
		return problem
	}
	return s.receive(r, callback{
		key: id, unique: true, answer: contract.SchemeAnswer{State: body.TransferState}, facts: contract.Facts{State: body.TransferState},
	})
}

// transferMessage is PUT /transfers/{id}; the fulfilment is made again from the packet. The error is a packet that is none.
func (p *Participant) transferMessage(r contract.TransferReply, completed string) (message, error) {
	sealed, err := ilp.Fulfil(p.Secret, r.ILPPacket)
	if err != nil {
		return message{}, fmt.Errorf("transfer %s: %w", r.TransferID, err)
	}
	body := fspiop.TransfersPut{TransferState: r.State, Fulfilment: sealed.Fulfilment}
	if r.State == fspiop.StateCommitted {
		body.CompletedTimestamp = completed
	}
	created, _ := fspiop.ParseDateTime(completed)
	return message{
		method: http.MethodPut, resource: fspiop.Transfers, path: "/" + url.PathEscape(r.TransferID), version: p.version(r.Version),
		destination: r.Destination, body: body, created: created,
	}, nil
}
