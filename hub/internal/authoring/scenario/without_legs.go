package scenario

import (
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/phee/observer"
)

func (r *run) withoutLegs(once sdk.Once, t payment.Terms) sdk.Once {
	terms := observer.Terms{
		TransactionID: transactionID, Tenant: t.Tenant, PayeeTenant: t.PayeeTenant, Payer: t.Payer, Payee: t.Payee, Amount: t.Amount,
		CheckPostings: true,
	}
	terms.PayerCurrency, _ = r.Setup.Variables["payerCurrency"].(string)
	variables := object{
		contract.VarTransactionID: transactionID, contract.VarTenant: t.Tenant,
		contract.VarPayeeTenant: t.PayeeTenant, contract.VarAmount: t.Amount,
	}
	if r.Setup.Payment.Incoming {
		terms.Tenant, terms.Incoming = "", true
		variables = object{contract.VarTenant: t.PayeeTenant, "source": t.Tenant, contract.VarBody: object{
			"transferId": transactionID, "amount": t.Amount, "expiration": start.Add(30 * time.Second),
		}}
	}
	variables[contract.VarPayer], variables[contract.VarPayee] = t.Payer, t.Payee
	once.Tenant, once.Journal, once.Variables = terms.Owner(), terms.Journal(), merged(r.Setup.Variables, variables)
	return once
}

func feeWithoutLegs(view sdk.InstanceView) money.Amount {
	fee := observer.Of(view).Reported.HookFee.Fee
	sum, _ := money.Parse(fee.Value, fee.Currency) // a payment without a fee has none
	return sum
}
