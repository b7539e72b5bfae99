package places

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/repost"
	"github.com/payhub/payhub/hub/internal/execution/setback"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
)

// maxListed bounds each list in the record of the action. The counts and the totals cover the rest.
const maxListed = 100

// restartPrefix begins the reference of an action that waives the audit of a restarted server, and is followed by that server.
const restartPrefix = "restart "

// Resumption is the request of [Kinds.ResumeLedger].
type Resumption struct {
	Reason   string            `json:"reason"`
	Tenant   string            `json:"-"`
	Decision contract.Decision `json:"decision"`
}

// ResumeLedger ends the stop of a built-in ledger that was set back. The action records the number of the stop, so that its approval
// cannot apply to a later one. A repair can be repeated after the stop has ended, and then collects overdrafts.
//
// If a restarted ledger cannot be compared with the operations store, accepting the loss lets its payments continue until it can.
func (k *Kinds) ResumeLedger() action.Kind[Resumption] {
	return action.Kind[Resumption]{
		Rules: action.Rules{
			Name: contract.ActionResumeLedger, Needs: auth.Money, Approval: action.Always, Restore: action.Lost, Moves: action.Money,
		},
		Plan:   k.planResumption,
		Effect: k.resumptionEffect,
		Run:    k.resumeLedger,
	}
}

// stoppedLedger is a ledger with its last stop.
type stoppedLedger struct {
	repost.Source
	witness *setback.Witness
	stop    setback.Stop
}

func (k *Kinds) findStop(ctx context.Context, tenant string) (l stoppedLedger, err error) {
	if _, err := k.LedgerOf(tenant); err != nil {
		return l, err
	}
	place := k.Directory.Find(payment.Place{Tenant: tenant})
	if place == nil || place.Witness == nil {
		return l, action.Unsupported("use a node with the roles hub and connectors", "this node does not watch the ledger of %s", tenant)
	}
	l.witness = place.Witness
	if l.stop, err = l.witness.Last(ctx); err == nil {
		l.Source, err = repost.SourceOf(ctx, k.Store, k.Directory, k.Ledgers, tenant)
	}
	if err != nil {
		k.Log.Warn("the stop of a ledger cannot be read", "tenant", tenant, "error", err)
		return l, action.Unavailable("check the ledger's database", "the ledger of %s cannot be compared with its marks", tenant)
	}
	return l, nil
}

func (k *Kinds) planResumption(ctx context.Context, _ action.Caller, r Resumption) (action.Plan, error) {
	if r.Decision != contract.DecideRepair && r.Decision != contract.DecideAcceptLoss {
		return action.Plan{}, action.Invalid("decision must be %s or %s", contract.DecideRepair, contract.DecideAcceptLoss)
	}
	l, err := k.findStop(ctx, r.Tenant)
	reference := strconv.Itoa(l.stop.Number)
	if server := l.witness.LateAudit(); server != "" && r.Decision == contract.DecideAcceptLoss {
		reference = restartPrefix + server
	}
	return action.Plan{
		Reason: r.Reason, Targets: []contract.ActionTarget{{Tenant: r.Tenant}}, AnyTenant: len(l.Tenants) > 1,
		Details: contract.ActionDetails{Decision: r.Decision, Reference: reference},
	}, err
}

// stopOf returns the stop that an action is about, or rejects the action.
func (k *Kinds) stopOf(ctx context.Context, a contract.OperatorAction) (stoppedLedger, error) {
	tenant := a.Targets[0].Tenant
	l, err := k.findStop(ctx, tenant)
	switch {
	case err != nil:
		return l, err
	case strings.HasPrefix(a.Reference, restartPrefix) && l.stop.Active:
		return l, action.Conflict("request the action again", "the ledger of %s is now known to have been set back", tenant)
	case strings.HasPrefix(a.Reference, restartPrefix):
	case !l.stop.Active && l.witness.Reason() != "":
		return l, action.Conflict("see payhub doctor", "no loss of the ledger of %s is known yet: %s", tenant, l.witness.Reason())
	case l.stop.Number == 0:
		return l, action.Conflict("see payhub place list", "the ledger of %s has not been set back, as far as the hub has found", tenant)
	case strconv.Itoa(l.stop.Number) != a.Reference:
		return l, action.Conflict("request the action again", "the ledger of %s was set back again", tenant)
	}
	return l, nil
}

// findLoss waits for the operations store, because one that lags or was set back too would hide a part of the loss.
func (k *Kinds) findLoss(request context.Context, l stoppedLedger) (repost.Plan, error) {
	if k.Store == nil || k.CatchUp == nil {
		return repost.Plan{}, action.Unsupported("use a node that has one, or accept the loss", "a repair needs the operations store")
	}
	// The request's context limits the store to what its caller may see, and the plan must be the same for all.
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer context.AfterFunc(request, cancel)()
	if _, err := k.Store.CompleteUntil(ctx, 1); err != nil { // CatchUp would wait minutes for a store that is down.
		k.Log.Warn("the operations store cannot be read", "error", err)
		return repost.Plan{}, action.Unavailable("bring it back, or accept the loss", "a repair needs the operations store, which is down")
	}
	if err := k.CatchUp(ctx); err != nil {
		k.Log.Warn("the operations store does not catch up", "error", err)
		return repost.Plan{}, action.Unavailable("see payhub doctor, and rebuild the store if it was set back too",
			"the operations store has not caught up with the log")
	}
	return l.Find(ctx, l.stop)
}

func (k *Kinds) resumptionEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	l, err := k.stopOf(ctx, a)
	if err != nil {
		return action.Effect{}, err
	}
	tenant := a.Targets[0].Tenant
	if strings.HasPrefix(a.Reference, restartPrefix) {
		e := action.Describe("the ledger of %s resumes before it is compared with the operations store", tenant)
		e.Warn(contract.EffectWarning{Code: "ledger-not-compared"}, "; if its restart has lost debits, customers can spend them again")
		return e, nil
	}
	if a.Decision == contract.DecideAcceptLoss { // It must not depend on the operations store, which may be lost too.
		if !l.stop.Active {
			return action.Effect{}, action.Conflict("see payhub place list", "the ledger of %s is not stopped", tenant)
		}
		e := action.Describe("the ledger of %s resumes without what it has lost after %s", tenant, l.stop.IntactUntil.Format(time.RFC3339))
		e.Warn(contract.EffectWarning{Code: "loss-accepted"},
			"; customers can spend lost debits again, lost credits stay missing, and payouts whose holds are lost are sent")
		return e, nil
	}
	plan, err := k.findLoss(ctx, l)
	if err != nil {
		return action.Effect{}, err
	}
	e, err := repairEffect(tenant, plan)
	if err != nil {
		return e, err
	}
	overdrawn, err := l.Books.Overdrafts(ctx)
	if len(overdrawn) > 0 {
		e.Warn(contract.EffectWarning{Code: "overdrafts"}, "; earlier overdrafts are collected as far as there are funds")
	}
	// Only a preview has these lines. They name accounts, which a viewer of the action must not see.
	for _, o := range overdrawn {
		e.Sentence += fmt.Sprintf("\n%s is overdrawn by %s", o.Account, o.Amount)
	}
	for _, reference := range plan.Unrepairable {
		e.Sentence += fmt.Sprintf("\n%s cannot be repaired", reference)
	}
	return e, err
}

// repairEffect lists the operations that a repair writes, and what each account gains or loses.
func repairEffect(tenant string, plan repost.Plan) (action.Effect, error) {
	e := action.Describe("the lost entries (%d) are written to the ledger of %s again", len(plan.Records), tenant)
	e.Warn(contract.EffectWarning{Code: "unchecked-postings", Count: len(plan.Records)}, ", without a check of funds or blocks")
	for _, r := range plan.Records {
		if r.Operation != "" {
			e.Attempts = append(e.Attempts, string(r.Reference))
		}
	}
	slices.Sort(e.Attempts) // The order of the payments changes whenever one of them waits again.
	e.Attempts = e.Attempts[:min(len(e.Attempts), maxListed)]
	changes, err := netChanges(plan.Records)
	books := contract.EffectParty{Role: "repair", Tenant: tenant}
	for _, c := range changes {
		account := contract.EffectParty{Tenant: tenant, Account: string(c.Account)}
		if c.Amount.IsPositive() {
			e.Move(books, account, c.Amount)
		} else {
			e.Move(account, books, c.Amount.Neg())
		}
	}
	if n := len(plan.Unrepairable); n > 0 {
		e.Warn(contract.EffectWarning{Code: "unrepairable", Count: n}, "; %d cannot be repaired, and keep it stopped", n)
	}
	return e, err
}

// netChanges sums up what records do to each balance. The accounts beyond maxListed are summed up by currency, without a name.
func netChanges(records []ledger.Record) (changes []ams.TransferEntry, _ error) {
	var all []ams.TransferEntry
	for _, r := range records {
		all = append(all, r.Changes()...)
	}
	slices.SortStableFunc(all, func(a, b ams.TransferEntry) int { return strings.Compare(string(a.Account), string(b.Account)) })
	for _, c := range all {
		isSame := func(sum ams.TransferEntry) bool {
			return sum.Account == c.Account && sum.Amount.Currency == c.Amount.Currency
		}
		if len(changes) >= maxListed && !slices.ContainsFunc(changes, isSame) {
			c.Account = ""
		}
		i := slices.IndexFunc(changes, isSame)
		if i < 0 {
			i, changes = len(changes), append(changes, ams.TransferEntry{Account: c.Account, Amount: money.Amount{Currency: c.Amount.Currency}})
		}
		sum, err := changes[i].Amount.Add(c.Amount)
		if err != nil {
			return nil, err
		}
		changes[i].Amount = sum
	}
	return slices.DeleteFunc(changes, func(c ams.TransferEntry) bool { return c.Amount.Minor == 0 }), nil
}

func (k *Kinds) resumeLedger(ctx context.Context, a contract.OperatorAction, _ contract.ActionTarget) (contract.ActionItem, error) {
	l, err := k.stopOf(ctx, a)
	item := action.Succeeded("the loss is accepted")
	if err == nil && a.Decision == contract.DecideRepair {
		item, err = k.repair(ctx, l)
	}
	switch server, isWaiver := strings.CutPrefix(a.Reference, restartPrefix); {
	case err != nil, !item.Done:
	case isWaiver:
		err = l.witness.WaiveAudit(ctx, server, a.ID)
		item = action.Succeeded("the ledger's payments continue, and it is compared once the operations store is back")
	default:
		err = l.witness.Lift(ctx, l.stop.Number, a.ID)
		item.Detail += "; the ledger's payments continue"
	}
	if rejection, ok := errors.AsType[*action.Error](err); ok && rejection.Code == action.CodeConflict {
		return action.Failed("%s", rejection), nil
	}
	if err != nil {
		return contract.ActionItem{}, action.Retry(err)
	}
	return item, nil
}

func (k *Kinds) repair(ctx context.Context, l stoppedLedger) (contract.ActionItem, error) {
	plan, err := k.findLoss(ctx, l)
	if err != nil {
		return contract.ActionItem{}, err
	}
	overdrawn, err := plan.Write(ctx, l.Books)
	if err != nil {
		return contract.ActionItem{}, err
	}
	const counts = "missing entries: %d; overdrawn accounts: %d; not repaired: %d"
	detail := fmt.Sprintf(counts, len(plan.Records), len(overdrawn), len(plan.Unrepairable))
	if len(overdrawn)+len(plan.Unrepairable) > 0 {
		detail += " (a dry run lists them)"
	}
	if len(plan.Unrepairable) > 0 {
		return action.Failed("%s; a stop stays until that loss is accepted", detail), nil
	}
	return action.Succeeded("%s", detail), nil
}
