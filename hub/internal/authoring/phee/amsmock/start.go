package amsmock

import (
	"maps"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Start completes the start of a flow, as a hub would. own are the case's variables, and the payment begins at now.
func Start(once sdk.Once, t payment.Terms, isIncoming bool, own map[string]any, now time.Time) sdk.Once {
	terms := observer.Terms{
		TransactionID: t.TransactionID, Tenant: t.Tenant, PayeeTenant: t.PayeeTenant, Payer: t.Payer, Payee: t.Payee, Amount: t.Amount,
		CheckPostings: true,
	}
	terms.PayerCurrency, _ = own["payerCurrency"].(string)
	variables := map[string]any{}
	maps.Copy(variables, own)
	if isIncoming {
		terms.Tenant, terms.Incoming = "", true
		variables[contract.VarTenant], variables["source"] = t.PayeeTenant, t.Tenant
		variables[contract.VarBody] = map[string]any{"transferId": t.TransactionID, "amount": t.Amount, "expiration": now.Add(30 * time.Second)}
	} else {
		variables[contract.VarTransactionID], variables[contract.VarAmount] = t.TransactionID, t.Amount
		variables[contract.VarTenant], variables[contract.VarPayeeTenant] = t.Tenant, t.PayeeTenant
	}
	variables[contract.VarPayer], variables[contract.VarPayee] = t.Payer, t.Payee
	once.Tenant, once.Journal, once.Variables = terms.Owner(), terms.Journal(), variables
	return once
}
