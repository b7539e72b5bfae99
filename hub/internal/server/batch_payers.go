package server

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/internal/payments/lookup"
)

// batchPayments starts the rows of batches, and lets a scheduled batch find its payers' accounts.
type batchPayments struct {
	*intake.Service
	client *sdk.Client
}

// FindPayer returns nil if the account system has the party and does not name its account, for example because that is blocked.
func (b batchPayments) FindPayer(ctx context.Context, tenant string, party contract.Party) (*contract.BatchPayer, error) {
	found, err := lookup.AccountOf(ctx, b.client, tenant, party)
	switch {
	case err != nil:
		return nil, err
	case found.Account != "":
		return &contract.BatchPayer{Account: found.Account, Name: found.Name}, nil
	case found.IsRejected():
		return &contract.BatchPayer{}, nil
	case found.Outcome == contract.Done:
		return nil, nil
	}
	return nil, errors.New("the account system of " + tenant + " has not responded")
}
