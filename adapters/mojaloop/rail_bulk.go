package mojaloop

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/railview"
)

// Each transfer of a received bulk is a payment with legs. It differs from a single transfer only in that the bulk's flow sends its
// response, and passes the switch's notice on.

// startPart returns sdk.ErrNoSteps if the part is not for the rail. s may be nil.
func (s *railServer) startPart(ctx context.Context, b bulk, one part) error {
	if s == nil || b.Resource != fspiop.BulkTransfers {
		return sdk.ErrNoSteps
	}
	_, err := s.startOffer(ctx, offer{Source: b.Source, Version: b.Version, Body: one.transfer, BulkID: b.ID}, one.BodyHash)
	return err
}

// readLegs takes a part's response from its payment. The fulfilment may leave only when the payment can no longer give up by itself.
func (p *part) readLegs(b bulk, seen *railview.Payment) {
	o, _ := offerOf(seen.Details)
	switch status, collection := seen.Status, operationOf(seen, p.Key); {
	case o.BulkID != b.ID:
		p.code = fspiop.CodeModifiedRequest
	case status.State == contract.Aborted:
		p.code = refusalCode(seen.Memos, status.Code)
	case collection != nil:
		p.ready = collection.Accepted
	}
}

// notifyPart stores the state that a bulk's callback has for one transfer, or returns errPass. s may be nil.
func (s *railServer) notifyPart(ctx context.Context, news contract.BulkNews, one contract.BulkTransferState) error {
	if s == nil {
		return errPass
	}
	seen, err := s.paymentAt(ctx, s.key(contract.APISchemeTransfers, one.TransferID))
	if err != nil {
		return err
	}
	if o, _ := offerOf(seen.Details); o.BulkID != news.BulkID || !FromHub(s.HubIDs, news.Source) {
		return nil // it proves nothing, and the payment queries the switch itself
	}
	err = s.storeNotice(ctx, seen, report{id: one.TransferID, source: news.Source, state: one.State})
	if errors.Is(err, errPass) { // the job ends in an incident
		return fmt.Errorf("the switch reports transfer %s as %s, which contradicts its payment", one.TransferID, one.State)
	}
	return err
}
