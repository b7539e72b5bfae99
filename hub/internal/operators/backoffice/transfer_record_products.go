package backoffice

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// withoutOthersProducts removes from a payment's journal what the hooks of another tenant are, have counted and have started.
func withoutOthersProducts(ctx context.Context, p *payment.Payment, entries []sdk.JournalEntry) []sdk.JournalEntry {
	if p == nil {
		return entries
	}
	isHidden := func(tenant string) bool { return tenant != "" && action.CheckTenant(ctx, tenant) != nil }
	others := slices.DeleteFunc(slices.Clone(p.Terms.Products), func(call contract.HookCall) bool { return !isHidden(call.Tenant) })
	if len(others) == 0 {
		return entries
	}
	entries = slices.DeleteFunc(entries, func(e sdk.JournalEntry) bool {
		namesStart := func(g payment.Granted) bool {
			return isHidden(g.Tenant) && bytes.Contains(e.Variables, []byte(g.TransactionID))
		}
		isTask := func(call contract.HookCall) bool { return isTallyOf(e, call.Process) }
		return e.Name == payment.EntryHooksStarted || isHidden(payment.HookTenantOf(journal.Entry(e))) ||
			slices.ContainsFunc(p.Flow.Granted, namesStart) || slices.ContainsFunc(others, isTask)
	})
	for i := range entries {
		entries[i].Variables = withoutBindings(entries[i].Variables)
	}
	return entries
}

func isTallyOf(e sdk.JournalEntry, process string) bool {
	var step struct{ Element string }
	return e.Name == contract.JobPaymentTally && json.Unmarshal(e.Variables, &step) == nil && strings.HasPrefix(step.Element, process+"/")
}

// withoutBindings removes the list of hooks from the terms and from the settings of a due date. It also removes the copy of the payment
// that a recovery has appended, which has both.
func withoutBindings(variables []byte) []byte {
	var members map[string]json.RawMessage
	if json.Unmarshal(variables, &members) != nil || members["products"] == nil && members["due"] == nil && members["recovered"] == nil {
		return variables
	}
	delete(members, "products")
	delete(members, "recovered")
	if due := members["due"]; due != nil {
		members["due"] = withoutBindings(due)
	}
	text, _ := json.Marshal(members) // It was read from JSON.
	return text
}
