package hooks

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Attach adds the bound hooks to the start of a payment, and returns those that the payment has to pass. The bindings come from
// the directory alone. Any other start is returned unchanged.
func Attach(tenants *tenant.Directory, once sdk.Once) (_ sdk.Once, calls []contract.HookCall, err error) {
	terms, isPayment := observedTerms(once)
	if !isPayment {
		return once, nil, nil
	}
	payer, _ := tenants.Get(terms.Tenant)
	var payee tenant.Tenant
	// Over a scheme, the payee's hooks run in the incoming transfer, even if both tenants are at this hub.
	if payer.Scheme != tenant.SchemeMojaloop || once.ProcessID == localTransfer {
		payee, _ = tenants.Get(terms.PayeeTenant)
	}
	currency := cmp.Or(terms.PayerCurrency, terms.Amount.Currency) // the hooks of a conversion see what the payer pays
	calls = Bind(&once, Parties{Payer: payer, Payee: payee, Owner: terms.Owner(), Currency: currency, Refund: terms.RefundOf != ""})
	calls = slices.DeleteFunc(calls, func(call contract.HookCall) bool { return !call.IsCheck() }) // Such a payment can use no grant.
	for i := range calls {
		calls[i].Legs = false
	}
	if len(calls) == 0 {
		return once, nil, nil
	}
	once.Journal = protectInputs(*once.Journal)
	if once.Variables, err = withCalls(once.Variables, calls); err == nil && !RunsHooks(once.ProcessID, payer, payee) {
		err = &BindingError{fmt.Sprintf("the flow %q does not run the %s hook of tenant %q: use a built-in payment flow, "+
			"or call one from this flow and list it in hooks.flows", once.ProcessID, calls[0].Hook, calls[0].Tenant)}
	}
	return once, calls, err
}

func observedTerms(once sdk.Once) (terms observer.Terms, isPayment bool) {
	if once.Journal != nil {
		terms, isPayment = once.Journal.Variables.(observer.Terms)
	}
	return terms, isPayment
}

// protectInputs makes the engine reject a client's change to what the payment's hooks and their reviewers see.
func protectInputs(journal sdk.Journal) *sdk.Journal {
	rules := &enginepb.JournalRules{}
	proto.Merge(rules, journal.Rules)
	rules.Protected = append(rules.Protected, "payment", "role")
	journal.Rules = rules
	return &journal
}

func withCalls(variables any, calls []contract.HookCall) (map[string]json.RawMessage, error) {
	all := map[string]json.RawMessage{}
	text, err := json.Marshal(variables)
	if err == nil {
		err = json.Unmarshal(text, &all)
	}
	if err == nil {
		all[contract.VarPaymentHooks], err = json.Marshal(calls)
	}
	return all, err
}
