package mojaloop

import (
	"cmp"
	"slices"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract"
)

// postBulkTransfer serves POST /bulkTransfers (API §6.10.3.2).
func (s *Server) postBulkTransfer(r *request) *fspiop.Error {
	body, problem := fspiop.DecodeBulkTransfersPost(r.Headers.Version, r.body)
	if problem != nil {
		return problem
	}
	ids := make([]string, 0, len(body.IndividualTransfers))
	for _, t := range body.IndividualTransfers {
		ids = append(ids, t.TransferID)
	}
	if problem := differ(ids, "individualTransfers", "transferId"); problem != nil {
		return problem
	}
	if FromHub(s.HubIDs, r.Source) { // Mojaloop's switch forwards a bulk under its own name, and the response goes to the payer
		r.Source = body.PayerFSP
	}
	var quote bulk
	_, found, problem := s.find(r, contract.APISchemeBulkQuotes, body.BulkQuoteID, &quote)
	if problem != nil {
		return problem
	}
	if !found {
		s.sayError(r, "/"+body.BulkTransferID, fspiop.CodeBulkQuoteNotFound)
		return nil
	}
	return s.startBulk(r, body.BulkTransferID, body)
}

// getBulkTransfer serves GET /bulkTransfers/{ID} (§6.10.3.1): the callback of before, again.
func (s *Server) getBulkTransfer(r *request) *fspiop.Error {
	return s.getBulk(r, fspiop.CodeBulkTransferNotFound)
}

// putBulkTransfer serves PUT /bulkTransfers/{ID} (§6.10.4.1): what the scheme has committed of a bulk that we answered.
func (s *Server) putBulkTransfer(r *request) *fspiop.Error {
	id, problem := r.id()
	if problem != nil {
		return problem
	}
	body, problem := fspiop.DecodeBulkTransfersPut(r.Headers.Version, r.body)
	if problem != nil {
		return problem
	}
	answer := contract.SchemeAnswer{State: body.BulkTransferState}
	for _, result := range body.IndividualTransferResults {
		switch {
		case result.ErrorInformation != nil:
			answer.Transfers = append(answer.Transfers, contract.BulkTransferState{TransferID: result.TransferID, State: fspiop.StateAborted})
		case result.Fulfilment != "":
			answer.Transfers = append(answer.Transfers, contract.BulkTransferState{TransferID: result.TransferID, State: fspiop.StateCommitted})
		}
	}
	// The switch lists the transfers in any order, and the inbox would take another order for a contradiction.
	slices.SortFunc(answer.Transfers, func(a, b contract.BulkTransferState) int { return cmp.Compare(a.TransferID, b.TransferID) })
	// A final state does not contradict an earlier one, such as PROCESSING.
	ended := body.BulkTransferState == fspiop.StateCompleted || body.BulkTransferState == fspiop.StateRejected
	return s.receive(r, callback{key: id, unique: ended, answer: answer}) // no facts: it says nothing about one payment alone
}
