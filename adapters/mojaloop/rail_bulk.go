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

// startWithLegs returns sdk.ErrNoSteps if a flow without legs has to take the part. s may be nil.
func startWithLegs(ctx context.Context, s *railServer, b bulk, one part) error {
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

// tellWithLegs stores the state that a bulk's callback has for one transfer. s may be nil.
func tellWithLegs(ctx context.Context, s *railServer, news contract.BulkNews, one contract.BulkTransferState) (hasLegs bool, err error) {
	if s == nil {
		return false, nil
	}
	seen, err := s.paymentAt(ctx, s.key(contract.APISchemeTransfers, one.TransferID))
	if errors.Is(err, errPass) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if o, _ := offerOf(seen.Details); o.BulkID != news.BulkID || !FromHub(s.HubIDs, news.Source) {
		return true, nil // it proves nothing, and the payment queries the switch itself
	}
	err = s.storeNotice(ctx, seen, report{id: one.TransferID, source: news.Source, state: one.State})
	if errors.Is(err, errPass) { // the job ends in an incident
		return true, fmt.Errorf("the switch reports transfer %s as %s, which contradicts its payment", one.TransferID, one.State)
	}
	return true, err
}
