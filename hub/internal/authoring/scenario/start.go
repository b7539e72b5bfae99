package scenario

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/internal/payments/hooks"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// start starts the payment as the hub would, or else a plain instance of the flow.
func (r *run) start(ctx context.Context) error {
	tenants, err := r.directory()
	if err != nil {
		return err
	}
	once := sdk.Once{
		OnceKey: sdk.OnceKey{API: entry.APITransfer, Key: transactionID}, BodyHash: []byte{1},
		ProcessID: r.flow(), Variables: r.Setup.Variables,
	}
	if r.suite.processes[once.ProcessID] == nil {
		return fmt.Errorf("the flow %q is neither built in nor in the folder", once.ProcessID)
	}
	if r.Setup.Payment.Amount == "" && isScheduled(r.suite.processes[once.ProcessID]) {
		return nil
	}
	if r.Setup.Payment.Amount != "" {
		once, err = r.describePayment(tenants, once)
		if err != nil {
			return fmt.Errorf("payment: %w", err)
		}
	}
	r.key = once.OnceKey
	_, _, err = r.engine.CreateOnce(ctx, once)
	return err
}

// isScheduled reports whether a process can be started by its timer, and not by a caller.
func isScheduled(p *bpmn.Process) bool {
	return p.Root().NoneStart == nil && slices.ContainsFunc(p.Root().Starts, func(e *bpmn.Element) bool { return e.Timer != nil })
}

func (r *run) directory() (*tenant.Directory, error) {
	var list []tenant.Tenant
	for _, id := range sortedKeys(r.Setup.Tenants) {
		t := r.Setup.Tenants[id]
		checks := cmp.Or(t.Checks, &checksSpec{})
		list = append(list, tenant.Tenant{
			ID: id, Flow: flows.LocalTransfer, Scheme: cmp.Or(t.Scheme, tenant.SchemeLocal), AccountSystem: "ledger", Systems: t.systems(),
			Hooks: *cmp.Or(t.Hooks, &contract.Hooks{}), Checks: tenant.Checks{Strict: checks.Strict, ExchangeRates: checks.ExchangeRates},
			Fees: tenant.Fees{
				Accounts: t.Fees.Accounts, Rounding: money.Rounding(t.Fees.Rounding), MaxPercent: t.Fees.MaxPercent, MaxFlat: t.Fees.MaxFlat,
			},
		})
	}
	return tenant.New(list...)
}

// flow returns the id of the process that the case tests.
func (r *run) flow() string { return cmp.Or(r.Setup.Flow, r.defaultFlow()) }

// defaultFlow is that of a case which names none. Without a rail it is a flow without legs, because existing files rely on its ids.
func (r *run) defaultFlow() string {
	switch p := r.Setup.Payment; {
	case p.PayeeRail != "":
		return contract.PaymentPayout
	case p.PayerRail != "" && p.Incoming:
		return contract.PaymentIncoming
	case p.PayerRail != "":
		return contract.PaymentCollection
	case p.Incoming:
		return flows.MojaloopIncomingTransfer
	case r.Setup.Tenants[p.Tenant].Scheme == tenant.SchemeMojaloop:
		return flows.MojaloopTransfer
	}
	return flows.LocalTransfer
}

func (r *run) describePayment(tenants *tenant.Directory, once sdk.Once) (sdk.Once, error) {
	p := r.Setup.Payment
	sum, amountErr := parseAmount(p.Amount)
	payer, payerErr := parseParty(p.Payer)
	payee, payeeErr := parseParty(p.Payee)
	if err := cmp.Or(amountErr, payerErr, payeeErr); err != nil {
		return once, err
	}
	terms := payment.Terms{
		TransactionID: transactionID, Tenant: p.Tenant, PayeeTenant: p.PayeeTenant, Payer: payer, Payee: payee, Amount: payment.Wire(sum),
		PayerRail: p.PayerRail, PayeeRail: p.PayeeRail,
	}
	if r.suite.hasMoneyTasks(once.ProcessID) {
		return r.withLegs(tenants, once, terms)
	}
	if p.PayerRail != "" || p.PayeeRail != "" {
		return once, fmt.Errorf("the flow %q has no money tasks, so it cannot use a rail", once.ProcessID)
	}
	once, _, err := hooks.Attach(tenants, r.withoutLegs(once, terms))
	return once, err
}

func (r *run) withLegs(tenants *tenant.Directory, once sdk.Once, terms payment.Terms) (sdk.Once, error) {
	switch incoming := r.Setup.Payment.Incoming; {
	case incoming && terms.PayerRail == "":
		return once, errors.New("an incoming payment with legs needs payerRail")
	case incoming:
		terms.Tenant, terms.Received = "", "receipt-1"
	case terms.PayerRail != "":
		terms.Tenant = terms.PayeeTenant
	case terms.PayeeRail != "":
		terms.PayeeTenant = ""
	}
	once.Tenant, terms.Rules = terms.Owner(), payment.CurrentRules
	if err := intake.ChooseSystems(tenants, &terms); err != nil {
		return once, err
	}
	once, _, err := intake.Prepare(tenants, once, terms)
	if err != nil {
		return once, err
	}
	passed, err := document(once.Variables)
	for _, name := range sortedKeys(r.Setup.Variables) {
		if _, ok := passed.Get(name); !ok && err == nil {
			err = fmt.Errorf("the hub starts a flow with money tasks without the variable %s: a caller's data is in note and customData", name)
		}
	}
	return once, err
}
