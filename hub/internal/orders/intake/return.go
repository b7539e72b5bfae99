package intake

import (
	"context"
	"crypto/sha256"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Return starts the payment that books a return, once for its key. The money has already moved, so the payment gets none of its
// tenant's flows, hooks and limits, and no load is shed.
func Return(ctx context.Context, client *sdk.Client, key sdk.OnceKey, terms payment.Terms) (err error) {
	if err := terms.Validate(); err != nil {
		return err
	}
	hash := sha256.Sum256([]byte(terms.ReturnOf + " " + terms.Amount.Value))
	once := sdk.Once{OnceKey: key, BodyHash: hash[:], ProcessID: contract.PaymentRailReturn}
	if terms.Rules, err = hooks.RulesAt(ctx, client); err != nil {
		return err
	}
	terms.Key = journal.RecordKey(once, terms)
	variables, err := variablesOf(labels{Note: terms.Description}, terms, nil)
	if err != nil {
		return err
	}
	once.Journal, once.Variables = journal.Open(terms), variables
	_, _, err = client.CreateOnce(ctx, once)
	return err
}
