// Package repost finds what a built-in ledger lacks after it was set back, and writes that again. Its source is the operations store,
// which must have caught up with the log.
package repost

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/setback"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

const (
	// margin covers the difference between the clocks of the engine and of the ledger's nodes. What the ledger has is left as it is.
	margin   = 10 * time.Minute
	pageSize = 256
)

// Source says where the records of a ledger are.
type Source struct {
	Store *ops.Store
	Books *ledger.Ledger
	// Tenants are those that keep their accounts in these books, and Identity is what their payments record for them.
	Tenants  []string
	Identity string
}

// SourceOf returns the source of a tenant's ledger, which is among some by tenant.
func SourceOf(ctx context.Context, store *ops.Store, d *places.Directory, all map[string]*ledger.Ledger, tenant string) (Source, error) {
	own, err := d.Current(ctx, payment.Place{Tenant: tenant})
	if err != nil {
		return Source{}, err
	}
	s := Source{Store: store, Books: all[tenant], Identity: own}
	for _, id := range slices.Sorted(maps.Keys(all)) {
		// A ledger that cannot be identified is on another server than this one, which has just responded.
		if identity, _ := d.Current(ctx, payment.Place{Tenant: id}); identity == own {
			s.Tenants = append(s.Tenants, id)
		}
	}
	return s, nil
}

// Plan is what a ledger lacks.
type Plan struct {
	// Records are in the order of writing: openings, fundings, the operations of each payment in its order, and standings.
	Records []ledger.Record
	// Unrepairable are references that the ledger lacks or has refused, and that no record can bring back.
	Unrepairable []ams.Reference
}

type finder struct {
	Source
	Plan
	since int64
	// unexplained are the missing marks that no payment or action has named so far.
	unexplained []ledger.Mark
}

// Find compares the books with what was recorded since they were last intact.
func (s Source) Find(ctx context.Context, stop setback.Stop) (Plan, error) {
	f := &finder{Source: s, since: max(0, stop.IntactUntil.Add(-margin).UnixMilli()), unexplained: slices.Clone(stop.Missing)}
	for _, step := range []func(context.Context) error{f.findDeposits, f.findPayments, f.findStandings, f.findAttributes} {
		if err := step(ctx); err != nil {
			return Plan{}, err
		}
	}
	for _, m := range f.unexplained {
		if err := f.require(ctx, m.Reference); err != nil {
			return Plan{}, err
		}
	}
	slices.Sort(f.Unrepairable)
	f.Unrepairable = slices.Compact(f.Unrepairable)
	return f.Plan, nil
}

// FindLost implements [setback.FindLost]. It leaves out rejections and blocks, whose loss alone changes no balance.
func (s Source) FindLost(ctx context.Context, since time.Time) ([]ledger.Record, error) {
	f := &finder{Source: s, since: max(0, since.UnixMilli())}
	err := errors.Join(f.findDeposits(ctx), f.findPayments(ctx))
	return slices.DeleteFunc(f.Records, func(r ledger.Record) bool { return r.Rejection != nil }), err
}

func (f *finder) explain(reference ams.Reference) {
	f.unexplained = slices.DeleteFunc(f.unexplained, func(m ledger.Mark) bool { return m.Reference == reference })
}

// add plans a record unless the books have it.
func (f *finder) add(ctx context.Context, r ledger.Record) error {
	lacks, err := f.Books.Lacks(ctx, r)
	if errors.As(err, new(ams.Rejection)) {
		f.Unrepairable = append(f.Unrepairable, r.Key())
		return nil
	}
	if lacks {
		f.Records = append(f.Records, r)
	}
	return err
}

// require lists a reference that has no record, unless the books have it.
func (f *finder) require(ctx context.Context, reference ams.Reference) error {
	lacks, err := f.Books.Lacks(ctx, ledger.Record{Reference: reference, Rejection: &ams.Rejection{}})
	if lacks {
		f.Unrepairable = append(f.Unrepairable, reference)
	}
	return err
}

// actions returns those of some kinds on the books, oldest first, that are done or still running.
func (f *finder) actions(ctx context.Context, kinds ...contract.ActionKind) (all []ops.Action, _ error) {
	for _, kind := range kinds {
		for page, more := (ops.Page{Limit: pageSize}), true; more; more = page.After != "" {
			found, err := f.Store.Actions(ctx, ops.ActionFilter{Kind: string(kind)}, page)
			if err != nil {
				return nil, err
			}
			for _, a := range found.Items {
				hasRun := a.State == contract.ActionStateDone || a.State == contract.ActionStateRunning
				if hasRun && a.ChangedAt >= f.since && slices.Contains(f.Tenants, a.Action.Targets[0].Tenant) {
					all = append(all, a)
				}
			}
			page.After = found.Next
		}
	}
	slices.SortFunc(all, func(a, b ops.Action) int {
		return cmp.Or(cmp.Compare(a.ChangedAt, b.ChangedAt), cmp.Compare(a.InstanceKey, b.InstanceKey))
	})
	return all, nil
}

// findDeposits plans the openings, and then the fundings. An action that still runs writes its own once the stop is lifted.
func (f *finder) findDeposits(ctx context.Context) error {
	planned := map[ams.Reference]bool{}
	for _, kind := range []contract.ActionKind{contract.ActionOpenAccount, contract.ActionFund} {
		actions, err := f.actions(ctx, kind)
		if err != nil {
			return err
		}
		for _, a := range actions {
			r, err := depositOf(a)
			if err != nil {
				return fmt.Errorf("action %s: %w", a.Action.ID, err)
			}
			f.explain(r.Key())
			if a.State != contract.ActionStateDone || planned[r.Key()] {
				continue
			}
			planned[r.Key()] = true
			if err := f.add(ctx, r); err != nil {
				return err
			}
		}
	}
	return nil
}

func depositOf(stored ops.Action) (r ledger.Record, err error) {
	a := stored.Action
	r = ledger.Record{Account: ams.Account(a.Targets[0].Account), At: time.UnixMilli(stored.ChangedAt).UTC()}
	switch {
	case a.NewAccount != nil:
		r.Opening = new(Opening(r.Account, *a.NewAccount))
	case a.Amount != nil:
		r.Funding = a.Reference
		r.Amount, err = money.Parse(a.Amount.Value, a.Amount.Currency)
	default:
		err = errors.New("its details are missing")
	}
	return r, err
}

// Opening returns the account that an action opens.
func Opening(account ams.Account, details contract.AccountDetails) ledger.AccountSpec {
	spec := ledger.AccountSpec{Account: account, Holder: details.Holder, Opening: money.Amount{Currency: money.Currency(details.Currency)}}
	for _, alias := range details.Aliases {
		spec.Aliases = append(spec.Aliases, ams.PartyID(alias))
	}
	return spec
}

// findStandings plans the last block or unblock of each account.
func (f *finder) findStandings(ctx context.Context) error {
	actions, err := f.actions(ctx, contract.ActionBlockAccount, contract.ActionUnblockAccount)
	if err != nil {
		return err
	}
	planned := map[ams.Account]bool{}
	for _, a := range slices.Backward(actions) {
		r := ledger.Record{Account: ams.Account(a.Action.Targets[0].Account), Standing: ams.StandingOpen}
		if a.Action.Kind == contract.ActionBlockAccount {
			r.Standing = ams.StandingFrozen
		}
		if a.State != contract.ActionStateDone || planned[r.Account] {
			continue
		}
		planned[r.Account] = true
		if err := f.add(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// Attributes returns those that an action gives to its account. The map is never nil.
func Attributes(a contract.OperatorAction) (map[string]string, error) {
	stored := struct{ AccountAttributes map[string]string }{map[string]string{}}
	if err := json.Unmarshal(a.Variables, &stored); err != nil {
		return nil, fmt.Errorf("the attributes of action %s: %w", a.ID, err)
	}
	return stored.AccountAttributes, nil
}

// findAttributes plans the last attributes of each account. Older ones might give it higher limits.
func (f *finder) findAttributes(ctx context.Context) error {
	actions, err := f.actions(ctx, contract.ActionSetAttributes)
	if err != nil {
		return err
	}
	planned := map[ams.Account]bool{}
	for _, a := range slices.Backward(actions) {
		r := ledger.Record{Account: ams.Account(a.Action.Targets[0].Account)}
		if a.State != contract.ActionStateDone || planned[r.Account] {
			continue
		}
		planned[r.Account] = true
		if r.Attributes, err = Attributes(a.Action); err != nil {
			return err
		}
		if err := f.add(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

func (f *finder) findPayments(ctx context.Context) error {
	// A payment that changes during the search comes again on a later page.
	seen := map[ams.Reference]bool{}
	for last := (ops.Transfer{ChangedAt: f.since}); ; {
		page, err := f.Store.TransfersChangedAfter(ctx, last.ChangedAt, last.InstanceKey, pageSize)
		if err != nil || len(page) == 0 {
			return err
		}
		last = page[len(page)-1]
		for _, t := range page {
			if err := f.requireReported(ctx, t); err != nil {
				return err
			}
			if t.Request {
				continue
			}
			if err := f.findPayment(ctx, t.Payment, seen); err != nil {
				return err
			}
		}
	}
}

// requireReported lists the movements that the books lack, and that only a flow has reported. No record has their requests.
func (f *finder) requireReported(ctx context.Context, t ops.Transfer) error {
	for _, m := range t.Details.Movements {
		if m.Key == "" || t.OperationOf(m) != nil || !slices.Contains(f.Tenants, m.Tenant) {
			continue
		}
		if err := f.require(ctx, ams.Reference(m.Key)); err != nil {
			return err
		}
	}
	return nil
}

// findPayment plans the outcomes that the ledger itself has given. The payment queries an unknown one once the stop is lifted.
func (f *finder) findPayment(ctx context.Context, p *payment.Payment, seen map[ams.Reference]bool) error {
	for _, o := range p.Admitted() {
		at, reference := p.PlaceOf(o), ams.Reference(o.Reference)
		if at != (payment.Place{Tenant: at.Tenant}) || !slices.Contains(f.Tenants, at.Tenant) {
			continue
		}
		if cmp.Or(p.Lookups.Identities[at.String()], f.Identity) != f.Identity { // it ran on the tenant's former books
			continue
		}
		f.explain(reference)
		hasOutcome := o.State == payment.Done || o.State == payment.Rejected
		if !hasOutcome || o.ByOperator || seen[reference] {
			continue
		}
		seen[reference] = true
		if err := f.add(ctx, recordOf(p, o)); err != nil {
			return err
		}
	}
	return nil
}

func recordOf(p *payment.Payment, o *payment.Operation) ledger.Record {
	r := ledger.Record{
		Operation: ams.Operation(o.Kind), Reference: ams.Reference(o.Reference), Target: ams.Reference(o.Target),
		Account: ams.Account(o.Account), At: time.UnixMilli(o.Since).UTC(),
	}
	if o.State == payment.Rejected {
		r.Rejection = &ams.Rejection{Code: ams.Code(o.Code), Reason: o.Reason}
	}
	add := func(side payment.Side, account string, amount money.Amount) {
		entry := ams.TransferEntry{Account: ams.Account(account), Amount: amount}
		if side == payment.Debit {
			r.Debits = append(r.Debits, entry)
		} else {
			r.Credits = append(r.Credits, entry)
		}
	}
	if o.Kind == payment.Transfer {
		for _, l := range p.Legs {
			add(l.Side, l.Account, l.Amount)
		}
		return r
	}
	leg := payment.LegOf(p, o)
	r.Amount = leg.Amount
	target := p.Operation(o.Target)
	undoes := o.Kind == payment.Reverse && target != nil && target.State == payment.Done
	switch {
	case o.Kind == payment.Hold, undoes && leg.Side == payment.Credit:
		add(payment.Debit, o.Account, leg.Amount)
	case undoes:
		add(payment.Credit, o.Account, leg.Amount)
	}
	return r
}

// Write writes the records, and returns the accounts that are overdrawn. What the books reject is added to Unrepairable.
func (p *Plan) Write(ctx context.Context, books *ledger.Ledger) (overdrawn []ams.TransferEntry, _ error) {
	for _, r := range p.Records {
		err := books.Repost(ctx, r)
		if errors.As(err, new(ams.Rejection)) {
			p.Unrepairable = append(p.Unrepairable, cmp.Or(r.Key(), ams.Reference("the standing of "+r.Account)))
		} else if err != nil {
			return nil, err
		}
	}
	return books.CollectOverdrafts(ctx)
}
