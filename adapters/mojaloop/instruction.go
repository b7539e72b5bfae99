package mojaloop

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/railview"
)

// This file converts between a quote and the instruction of its payment.

// attributeMerchant is the attribute of a party that has its merchant category.
const attributeMerchant = "merchantClassificationCode"

// packetExtras are what our packets have beyond those of the reference library. A transfer must return the packet unchanged, so its
// payment can start from the packet alone.
type packetExtras struct {
	ExtensionList *fspiop.ExtensionList `json:"extensionList,omitempty"`
	// Tariff is the fee of the payee's hook.
	Tariff string `json:"tariff,omitempty"`
	// Promised is the least that the payee receives, if that is not the transfer amount.
	Promised string `json:"promised,omitempty"`
}

// packedQuote is a quote as our packet has it.
type packedQuote struct {
	fspiop.QuotesPost
	Tariff   string `json:"tariff"`
	Promised string `json:"promised"`
}

// unpack leaves empty what it cannot read. The payment's first step rejects such a packet, because it is not ours.
func unpack(ilpPacket string) (quote packedQuote) {
	packet, _ := ilp.Parse(ilpPacket)
	_ = json.Unmarshal(packet.Document, &quote)
	return quote
}

// incomingTerms returns the terms of a payment that follows a quote. ok is false if the hub can make no such payment.
func incomingTerms(tenant string, quote fspiop.QuotesPost, transfer fspiop.TransfersPost) (_ payment.Terms, ok bool) {
	payer, payee := partyOf(quote.Payer.PartyIDInfo, transfer.PayerFSP), partyOf(quote.Payee.PartyIDInfo, transfer.PayeeFSP)
	amount, err := money.Parse(transfer.Amount.Amount, transfer.Amount.Currency)
	if err != nil || payer == nil || payee == nil {
		return payment.Terms{}, false
	}
	terms := payment.Terms{
		TransactionID: transfer.TransferID, PayeeTenant: tenant, PayerRail: railID, Payer: *payer, Payee: *payee, Amount: wire(amount),
		Instruction: payment.Instruction{
			From: profileOf(quote.Payer), To: profileOf(quote.Payee),
			Description: quote.Note, Purpose: quote.TransactionType.Scenario, Attributes: attributesOf(quote.ExtensionList),
		},
	}
	if kind := quote.TransactionType; kind.Scenario == "REFUND" && kind.RefundInfo != nil {
		terms.Evidence.RefundedTransfer = kind.RefundInfo.OriginalTransactionID
	}
	return terms, true
}

func profileOf(party fspiop.Party) payment.Profile {
	profile := payment.Profile{Name: nameOf(party), Attributes: attributesOf(party.PartyIDInfo.ExtensionList)}
	if party.MerchantClassificationCode != "" {
		profile.Attributes[attributeMerchant] = party.MerchantClassificationCode
	}
	return profile
}

// attributesOf joins the values of a key that occurs twice, as the payment API does.
func attributesOf(list *fspiop.ExtensionList) map[string]string {
	all := map[string]string{}
	if list == nil {
		return all
	}
	for _, e := range list.Extension {
		if earlier, twice := all[e.Key]; twice {
			e.Value = earlier + ", " + e.Value
		}
		all[e.Key] = e.Value
	}
	return all
}

func extensionsOf(attributes map[string]string) (list fspiop.ExtensionList) {
	for _, key := range slices.Sorted(maps.Keys(attributes)) {
		if key != attributeMerchant {
			list.Extension = append(list.Extension, fspiop.Extension{Key: key, Value: attributes[key]})
		}
	}
	return list
}

// payoutDetails are the details of a payout.
type payoutDetails struct {
	fspiop.QuoteDetails
	TransactionRequestID string       `json:"transactionRequestId"`
	Payer                fspiop.Party `json:"payer"`
	Payee                fspiop.Party `json:"payee"`
}

func detailsOf(op rail.Operation) (d payoutDetails) {
	_ = json.Unmarshal(op.Payment.Details, &d) // members of another shape stay empty
	return d
}

// body returns POST /quotes. It has no time, so the other side takes a repeat for a resend.
func (n negotiation) body(ctx context.Context, id string) (_ fspiop.QuotesPost, err error) {
	p, details := n.op.Payment, detailsOf(n.op)
	body := fspiop.QuotesPost{
		QuoteID: id, TransactionID: transferIDOf(p.ID, p.Attempt), TransactionRequestID: details.TransactionRequestID,
		AmountType: "SEND", Amount: amountOf(wire(n.asked)),
		Payer:           fspiop.Party{PartyIDInfo: partyID(p.Payer, n.FSPID)},
		Payee:           fspiop.Party{PartyIDInfo: partyID(n.op.Party, n.fsp)},
		TransactionType: fspiop.TransactionType{Scenario: "TRANSFER", Initiator: "PAYER", InitiatorType: "CONSUMER"},
	}
	if in := n.op.Instruction; in != nil {
		var found foundParty
		p.Memos.Get(memoParty, &found)
		describeParty(&body.Payer, in.Payer.Name, details.Payer.MerchantClassificationCode, in.Payer.Attributes)
		describeParty(&body.Payee, cmp.Or(found.Name, in.Payee.Name), details.Payee.MerchantClassificationCode, in.Payee.Attributes)
		body.Describe(fspiop.QuoteDetails{Note: in.Description, ExtensionList: extensionsOf(in.Attributes)})
	}
	body.Describe(details.QuoteDetails)
	switch {
	case p.RefundOf != "":
		err = n.describeRefund(ctx, &body)
	case details.TransactionRequestID != "":
		err = n.describeRequest(ctx, &body)
	}
	if errors.Is(err, sdk.ErrNotFound) { // it has left the engine
		return body, nil
	}
	return body, err
}

func describeParty(party *fspiop.Party, name, merchantCode string, attributes map[string]string) {
	party.Describe(name, cmp.Or(merchantCode, attributes[attributeMerchant]), extensionsOf(attributes))
}

// describeRefund names the original's transaction, whose id may differ from that of its transfer.
func (n negotiation) describeRefund(ctx context.Context, body *fspiop.QuotesPost) error {
	original := n.op.Payment.RefundOf
	view, err := n.engine.Lookup(ctx, sdk.OnceKey{Tenant: n.Tenant, API: contract.APISchemeTransfers, Key: original})
	if p := railview.Of(view, railID); p != nil {
		o, _ := offerOf(p.Details)
		original = cmp.Or(unpack(o.Body.ILPPacket).TransactionID, original)
	}
	body.TransactionType.Scenario, body.TransactionType.RefundInfo = "REFUND", &fspiop.RefundInfo{OriginalTransactionID: original}
	return err
}

// describeRequest repeats what the payee has stated in its request to pay.
func (n negotiation) describeRequest(ctx context.Context, body *fspiop.QuotesPost) error {
	body.TransactionType.Initiator = "PAYEE"
	key := sdk.OnceKey{Tenant: n.Tenant, API: contract.APISchemeTransactionRequests, Key: body.TransactionRequestID}
	view, err := n.engine.Lookup(ctx, key)
	if err != nil {
		return err
	}
	var request struct {
		Body payoutDetails `json:"body"`
	}
	_ = json.Unmarshal(view.Variables, &request) // a tenant's own flow may have changed the variable
	request.Body.TransactionType.Initiator = "PAYEE"
	body.Describe(request.Body.QuoteDetails)
	payee := profileOf(request.Body.Payee)
	describeParty(&body.Payee, cmp.Or(body.Payee.Name, payee.Name), "", payee.Attributes)
	return nil
}
