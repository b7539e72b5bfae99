package payment

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// A product is a hook that a tenant binds to its payments. See docs/adr/0067-products.md.

// The client entries that committed hooks cause in their payment's journal. They are no signals, so they start no settlement.
const (
	// EntryHooksStarted means that every committed hook has its instance.
	EntryHooksStarted = "hooks started"
	// EntryHookGranted, followed by the id of the started payment, reserves a [Granted].
	EntryHookGranted = "hook granted "
	// EntryHookAttempt, followed by anything, has a [StartAttempt].
	EntryHookAttempt = "hook attempt "
)

// Scope is the tenant and side for which a task reads a fact or starts a payment. It comes from a journal, and never from a variable.
type Scope struct {
	Tenant string
	// Side is the role of a hook, which is also the id of its party's leg. It is empty for the payment's flow, which serves both parties.
	Side string
}

// FlowScope returns the scope of a payment's own flow.
func FlowScope(p *Payment) Scope { return Scope{Tenant: p.Terms.Owner()} }

// IsHook reports whether the task is in a hook.
func (s Scope) IsHook() bool { return s.Side != "" }

// Serves reports whether the task may use the accounts of a party.
func (s Scope) Serves(party string) bool { return !s.IsHook() || s.Side == party }

// CheckScope returns the scope of a process that runs inside a payment, or why it is not known to be one screening or fees hook.
func CheckScope(t Terms, process string) (found Scope, _ error) {
	for _, call := range t.Products {
		if !call.IsCheck() || call.Process != process {
			continue
		}
		if found.IsHook() && found.Side != call.Role {
			return Scope{}, fmt.Errorf("the process %s is a hook on both sides of this payment: bind it under two ids", process)
		}
		found = Scope{Tenant: call.Tenant, Side: call.Role}
	}
	switch {
	case found.IsHook():
		return found, nil
	case t.Hooks && len(t.Products) == 0:
		return Scope{}, errors.New("the payment was accepted before data format 9, so only its own flow may count it")
	}
	return Scope{}, fmt.Errorf("the process %s is neither the payment's own flow nor one of its hooks", process)
}

// CommittedHooks lists the hooks that start once the payment is COMMITTED.
func (t Terms) CommittedHooks() []contract.HookCall {
	first := slices.IndexFunc(t.Products, func(call contract.HookCall) bool { return call.Hook == contract.HookCommitted })
	if first < 0 {
		return nil
	}
	return t.Products[first:]
}

// MayStartCommittedHooks reports whether a payment has committed hooks that have yet to start, now or later.
func MayStartCommittedHooks(p *Payment) bool {
	return len(p.Terms.CommittedHooks()) > 0 && !p.Terms.SkipsHooks && !p.Flow.HooksStarted && whyEarnsNothing(p) == ""
}

// AwaitsCommittedHooks reports whether those hooks are due.
func AwaitsCommittedHooks(p *Payment) bool {
	return p.History.Final == contract.Committed && MayStartCommittedHooks(p) && !restsOnOperator(p)
}

// Forgotten is the rejection of a committed hook's task after the retention of its payment.
func Forgotten() *Rejection {
	return notAdmitted("the hook's payment has ended more than engine.idempotency.retention ago, so the engine has forgotten it").Rejection
}

// payeeFeeLeg returns the id of the leg that the payee's fees hook adds.
func (t Terms) payeeFeeLeg() string {
	for _, call := range t.Products {
		if call.Hook == contract.HookFees && call.Role == contract.RolePayee {
			return call.FeeLeg()
		}
	}
	return contract.FeePayeeTariff
}

// CheckFeeID returns why the entry of a fees hook cannot give its leg an id.
func CheckFeeID(id string) error {
	taken := []string{
		PayerLeg, PayeeLeg, contract.FeeTariff, contract.FeePayeeTariff, "fee", "split", soldLeg, boughtLeg, commissionLeg, centsLeg,
		returnSoldLeg, returnBoughtLeg, uncoveredLeg(PayerLeg),
	}
	switch {
	case !legID.MatchString(id):
		return errors.New("use 1 to 16 lower-case letters and digits, with a letter first")
	case slices.Contains(taken, id):
		return errors.New("the hub gives that id to another leg")
	}
	return nil
}

func (f *Flow) applyHookEntry(e Entry) error {
	switch {
	case e.Name == EntryHooksStarted:
		f.HooksStarted = true
	case strings.HasPrefix(e.Name, EntryHookGranted):
		var start Granted
		if err := json.Unmarshal(e.Variables, &start); err != nil {
			return err
		}
		f.addGranted(start)
	case strings.HasPrefix(e.Name, EntryHookAttempt):
		var attempt StartAttempt
		if err := json.Unmarshal(e.Variables, &attempt); err != nil {
			return err
		}
		f.Starts.note(attempt)
	}
	return nil
}

// HookTenantOf returns the only tenant that may learn of an entry, if that is about the start of a committed hook. Otherwise it is empty.
func HookTenantOf(e Entry) string {
	if !strings.HasPrefix(e.Name, EntryHookGranted) && !strings.HasPrefix(e.Name, EntryHookAttempt) {
		return ""
	}
	var of struct {
		Tenant string `json:"tenant"`
	}
	_ = json.Unmarshal(e.Variables, &of) // The fold reports an invalid entry.
	return of.Tenant
}
