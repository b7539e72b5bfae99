package batch

import (
	"context"
	"crypto/sha256"
	"fmt"
	"sync"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// apiPayer is the namespace of the records that have the account of one payer of a file.
const apiPayer = "batch.payer"

// payerRecord has no payer if the account system neither names an account nor denies that it has the party.
type payerRecord struct {
	Payer *contract.BatchPayer `json:"payerAtAcceptance"`
}

// payerKey is shared by a file, the part of it that was approved, and its retries.
func payerKey(tenant string, order contract.BatchOrder, party contract.Party) sdk.OnceKey {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", party.Type, party.ID, party.SubID))
	return sdk.OnceKey{Tenant: tenant, API: apiPayer, Key: fmt.Sprintf("%s/%x", fileOf(order), sum[:16])}
}

func isAlias(party contract.Party) bool { return party.Type != "ACCOUNT_ID" }

// PayerOf returns the account that a row will debit. That is empty if its payer had none, and the result is nil if it is not known yet.
func PayerOf(
	ctx context.Context, engine Engine, tenant string, order contract.BatchOrder, row contract.BatchRow,
) (*contract.BatchPayer, error) {
	return (&payers{engine: engine, tenant: tenant, order: order}).of(ctx, row)
}

// payers reads the accounts that the payers of a batch had at its acceptance. It is safe for concurrent use.
type payers struct {
	engine Engine
	tenant string
	order  contract.BatchOrder
	// found has the *contract.BatchPayer of each party whose record was read.
	found sync.Map
}

// of returns nil if the row's payment must look its payer up. A retry debits the account that an earlier attempt has found.
func (p *payers) of(ctx context.Context, row contract.BatchRow) (*contract.BatchPayer, error) {
	if p.order.Retry == nil {
		return p.stored(ctx, row.Payer)
	}
	for _, attempt := range p.order.Retry.Of {
		earlier, err := load(ctx, p.engine, PaymentKey(p.tenant, attempt, row.Row))
		if err != nil {
			return nil, err
		}
		if earlier == nil {
			continue
		}
		if leg := earlier.Leg(payment.PayerLeg); leg != nil && leg.Account != "" {
			return &contract.BatchPayer{Account: leg.Account, Name: leg.Name}, nil
		}
	}
	payer, err := p.stored(ctx, row.Payer)
	if payer != nil && payer.Account == "" { // Such a row is retried because its payer has an account now.
		return nil, nil
	}
	return payer, err
}

func (p *payers) stored(ctx context.Context, party contract.Party) (*contract.BatchPayer, error) {
	if cached, isCached := p.found.Load(party); isCached || !isAlias(party) {
		payer, _ := cached.(*contract.BatchPayer)
		return payer, nil
	}
	var record payerRecord
	isStored, err := read(ctx, p.engine, payerKey(p.tenant, p.order, party), &record)
	if err != nil || !isStored {
		return nil, err
	}
	p.found.Store(party, record.Payer)
	return record.Payer, nil
}
