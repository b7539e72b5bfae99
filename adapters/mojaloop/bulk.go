package mojaloop

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/railview"
	"github.com/payhub/payhub/internal/platform/canonical"
)

// partsAtOnce bounds how many parts of one bulk are started or read at the same time.
const partsAtOnce = 16

// bulk is many quotes or transfers that came as one, as its instance holds it.
type bulk struct {
	Source   string                `json:"source"`
	Version  string                `json:"version"`
	Resource fspiop.Resource       `json:"resource"`
	ID       string                `json:"bulkId"`
	Body     json.RawMessage       `json:"body"`
	Answered contract.SchemeResult `json:"answered"`

	received time.Time
}

// part is one quote or transfer of a bulk: an instance of its own, of the flow that serves single ones.
type part struct {
	sdk.Once
	transfer fspiop.TransfersPost // empty for a quote

	terms *contract.Terms // a quote that was given
	ready bool            // a transfer that waits for the scheme's word, or has it
	code  string          // why there is neither
}

func (p part) open() bool { return p.terms == nil && !p.ready && p.code == "" }

// parts are what a bulk consists of, each with what starts it.
func (p *Participant) parts(b bulk) ([]part, error) {
	var parts []part
	switch b.Resource {
	case fspiop.BulkQuotes:
		var body fspiop.BulkQuotesPost
		if err := json.Unmarshal(b.Body, &body); err != nil {
			return nil, err
		}
		for _, q := range body.IndividualQuotes {
			parts = append(parts, part{Once: p.startOf(b, contract.APISchemeQuotes, q.QuoteID, p.Flows.Quote, false, fspiop.QuotesPost{
				QuoteID: q.QuoteID, TransactionID: q.TransactionID, Payee: q.Payee, Payer: body.Payer, AmountType: q.AmountType, Amount: q.Amount,
				Fees: q.Fees, TransactionType: q.TransactionType, Note: q.Note, Expiration: body.Expiration, ExtensionList: q.ExtensionList,
			})})
		}
	case fspiop.BulkTransfers:
		var body fspiop.BulkTransfersPost
		if err := json.Unmarshal(b.Body, &body); err != nil {
			return nil, err
		}
		for _, t := range body.IndividualTransfers {
			transfer := fspiop.TransfersPost{
				TransferID: t.TransferID, PayerFSP: body.PayerFSP, PayeeFSP: body.PayeeFSP, Amount: t.TransferAmount,
				ILPPacket: t.ILPPacket, Condition: t.Condition, Expiration: body.Expiration,
			}
			once := p.startOf(b, contract.APISchemeTransfers, t.TransferID, p.Flows.Transfer, true, transfer)
			one := part{Once: once, transfer: transfer}
			if _, payable := incomingTerms(p.Tenant, unpack(t.ILPPacket).QuotesPost, transfer); !payable && p.legs != nil {
				one.code = fspiop.CodeValidation
			}
			parts = append(parts, one)
		}
	default:
		return nil, fmt.Errorf("%q is not a bulk resource", b.Resource)
	}
	return parts, nil
}

// startOf is what starts a part. Its hash is of the bulk too: an id that was used outside of it is used.
func (p *Participant) startOf(b bulk, api, id, processID string, reserve bool, body any) sdk.Once {
	text, _ := canonical.JSON([]any{b.Source, b.ID, body}) // it was read from JSON
	hash := sha256.Sum256(text)
	return sdk.Once{
		OnceKey: sdk.OnceKey{Tenant: p.Tenant, API: api, Key: id}, BodyHash: hash[:], ProcessID: processID,
		Journal: p.journalOf(start{Tenant: p.Tenant, Body: body}),
		Variables: bulkStart{BulkID: b.ID, start: start{
			Tenant: p.Tenant, Source: b.Source, Version: b.Version, Body: body, Reserve: reserve, parties: partiesOf(body), Times: p.Times,
			Net: isNetQuote(body),
		}},
	}
}

// bulkStart is what a bulk, and each part of one, is started with.
type bulkStart struct {
	start
	Resource fspiop.Resource `json:"resource,omitempty"` // of the bulk itself
	BulkID   string          `json:"bulkId"`
}

// look reads what has become of the parts that are open, and says how many still are. With begin, parts that are not there are started.
func look(ctx context.Context, engine Lookup, b bulk, parts []part, begin func(context.Context, part) error) (open int, err error) {
	group, running := errgroup.WithContext(ctx)
	group.SetLimit(partsAtOnce)
	for i := range parts {
		one := &parts[i]
		if !one.open() {
			continue
		}
		group.Go(func() error {
			view, err := engine.Lookup(running, one.OnceKey)
			if errors.Is(err, sdk.ErrNotFound) {
				if begin == nil {
					return nil
				}
				if err = begin(running, *one); errors.Is(err, sdk.ErrKeyReused) {
					one.code, err = fspiop.CodeModifiedRequest, nil
				}
				return err
			}
			if err != nil {
				return err
			}
			return one.read(b, view)
		})
	}
	if err := group.Wait(); err != nil {
		return 0, err
	}
	for _, one := range parts {
		if one.open() {
			open++
		}
	}
	return open, nil
}

// read takes a part's answer from its instance.
func (p *part) read(b bulk, view sdk.InstanceView) error {
	if seen := railview.Of(view, railID); seen != nil {
		p.readLegs(b, seen)
		return nil
	}
	var v struct {
		BulkID  string                `json:"bulkId"`
		Terms   *contract.Terms       `json:"terms"`
		State   string                `json:"transferState"`
		Refusal contract.SchemeResult `json:"refusal"`
	}
	if err := json.Unmarshal(view.Variables, &v); err != nil {
		return fmt.Errorf("%s %s: %w", p.API, p.Key, err)
	}
	switch {
	case v.BulkID != b.ID:
		p.code = fspiop.CodeModifiedRequest // the id was used for something else
	case v.Refusal.SchemeCode != "":
		p.code = v.Refusal.SchemeCode
	case v.State == fspiop.StateAborted:
		p.code = fspiop.CodeTransferExpired // the scheme gave it up
	case v.State != "":
		p.ready = true
	case v.Terms != nil:
		p.terms = v.Terms
	case view.Ended && b.Resource == fspiop.BulkQuotes && b.over(view.EndedAt, 0):
		p.code = fspiop.CodeQuoteExpired
	case view.Ended:
		p.code = fspiop.CodePayeeError
	}
	return nil
}

// timestamp is the same for every attempt to respond, because the switch rejects a repeat with another body. The bulk's arrival is the
// only time that all attempts know.
func (b bulk) timestamp(now time.Time) string {
	return cmp.Or(b.Answered.At, fspiop.FormatDateTime(cmp.Or(b.received, now)))
}

// bulkMessage is the answer to a bulk: each part's own in one. What is open is answered as timed out; a transfer of which that is said
// is not committed by the scheme, and nothing was credited for it.
func (p *Participant) bulkMessage(b bulk, parts []part, now time.Time) (message, error) {
	m := message{method: http.MethodPut, resource: b.Resource, path: "/" + url.PathEscape(b.ID), version: p.version(b.Version), destination: b.Source}
	problem := func(one part) *fspiop.ErrorInformation {
		information := fspiop.NewError(cmp.Or(one.code, fspiop.CodeServerTimedOut), "").Information()
		return &information
	}
	if b.Resource == fspiop.BulkQuotes {
		body := fspiop.BulkQuotesPut{}
		for _, one := range parts {
			result := fspiop.IndividualQuoteResult{QuoteID: one.Key}
			if one.terms == nil {
				result.ErrorInformation = problem(one)
			} else {
				put := termsBody(*one.terms)
				result.TransferAmount, result.PayeeReceiveAmount, result.PayeeFSPFee = &put.TransferAmount, put.PayeeReceiveAmount, put.PayeeFSPFee
				result.ILPPacket, result.Condition = put.ILPPacket, put.Condition
				if body.Expiration == "" || put.Expiration < body.Expiration { // both are of FormatDateTime
					body.Expiration = put.Expiration
				}
			}
			body.IndividualQuoteResults = append(body.IndividualQuoteResults, result)
		}
		body.Expiration = cmp.Or(body.Expiration, fspiop.FormatDateTime(now))
		m.body = body
		return m, nil
	}
	body := fspiop.BulkTransfersPut{BulkTransferState: fspiop.StateCompleted, CompletedTimestamp: b.timestamp(now)}
	for _, one := range parts {
		result := fspiop.IndividualTransferResult{TransferID: one.Key}
		if one.ready {
			sealed, err := ilp.Fulfil(p.Secret, one.transfer.ILPPacket)
			if err != nil {
				return m, fmt.Errorf("transfer %s: %w", one.Key, err)
			}
			result.Fulfilment = sealed.Fulfilment
		} else {
			result.ErrorInformation = problem(one)
		}
		body.IndividualTransferResults = append(body.IndividualTransferResults, result)
	}
	m.body = body
	return m, nil
}
