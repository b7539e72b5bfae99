package rollout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// checkNewGrants checks each grant that next adds or changes. The others are left alone, so that an outage of an account system does not
// block a change of other settings.
func checkNewGrants(current, next *Generation, check func(tenant string, g tenant.Grant) error) error {
	var wrong []error
	for _, t := range next.Settings.Hub.Tenants {
		before := grantsOf(current, t.ID)
		for i, g := range t.Grants {
			if slices.ContainsFunc(before, func(old tenant.Grant) bool { return reflect.DeepEqual(old, g) }) {
				continue
			}
			if err := check(t.ID, g); err != nil {
				wrong = append(wrong, fmt.Errorf("%s: grants: grant %d: %w", t.ID, i+1, err))
			}
		}
	}
	return errors.Join(wrong...)
}

// checkRemovedGrants rejects the removal of a grant that an active agreement may need. Its starts would be rejected, and so a loan would
// silently stop being repaid. store may be nil.
func checkRemovedGrants(ctx context.Context, store *ops.Store, current, next *Generation) error {
	var wrong []error
	for _, t := range current.Settings.Hub.Tenants {
		for _, g := range t.Grants {
			isSame := func(kept tenant.Grant) bool {
				return kept.Name == g.Name && kept.Process == g.Process && kept.IsOfAgreement()
			}
			if !g.IsOfAgreement() || slices.ContainsFunc(grantsOf(next, t.ID), isSame) {
				continue
			}
			if store == nil {
				return fmt.Errorf("it is not known whether the grant %s has active agreements: this node has no operations store", g.Name)
			}
			active, err := store.Agreements(ctx, ops.AgreementFilter{Tenant: t.ID, Process: g.Process, OnlyActive: true}, ops.Page{Limit: 1})
			if err != nil {
				return fmt.Errorf("it is not known whether the grant %s has active agreements: %w", g.Name, err)
			}
			if len(active.Items) > 0 {
				const text = "the grant %s of %s would be removed, and %s has active agreements, such as %s: keep it until they have " +
					"ended, or cancel them; a lower most stops their payments at once"
				wrong = append(wrong, fmt.Errorf(text, g.Name, t.ID, g.Process, active.Items[0].Agreement.ID))
			}
		}
	}
	return errors.Join(wrong...)
}

func grantsOf(of *Generation, id string) []tenant.Grant {
	if i := slices.IndexFunc(of.Settings.Hub.Tenants, func(t tenant.Tenant) bool { return t.ID == id }); i >= 0 {
		return of.Settings.Hub.Tenants[i].Grants
	}
	return nil
}

// checkGrantedProcess rejects a grant for a process that is not deployed. Whatever is later deployed under that id would get the grant.
func checkGrantedProcess(ctx context.Context, starter *intake.Starter, g tenant.Grant) error {
	isDeployed, err := starter.IsDeployed(ctx, contract.Binding{Process: g.Process})
	switch {
	case err != nil:
		return fmt.Errorf("it is not known whether the process %q is deployed: %w", g.Process, err)
	case !isDeployed:
		return fmt.Errorf("the process %q is not deployed: deploy it first", g.Process)
	}
	return nil
}

// checkGrantedAccount rejects a grant whose fixed account is not known to exist in the currency of its limit.
func checkGrantedAccount(ctx context.Context, of *Generation, tenantID string, g tenant.Grant) error {
	account, direction, verb := cmp.Or(g.From.Account, g.Payer), ams.DirectionDebit, "pay"
	if account == "" { // No grant has two fixed accounts.
		account, direction, verb = g.To.Account, ams.DirectionCredit, "be paid"
	}
	if account == "" {
		return nil
	}
	system, err := of.AccountSystem(tenantID)
	if err == nil && system == nil {
		err = errors.New("this node has not opened its ledger")
	}
	if err == nil {
		ctx, cancel := context.WithTimeout(ctx, amscall.Timeout(system))
		defer cancel()
		least := money.Amount{Minor: 1, Currency: money.Currency(g.Limit.Currency)}
		outcome := system.Validate(ctx, ams.ValidateRequest{Account: ams.Account(account), Direction: direction, Amount: least})
		switch rejection, isRejected := outcome.Rejection(); {
		case rejection.Code == ams.CodeInsufficientFunds, rejection.Code == ams.CodeAccountFrozen: // it may pay later
			return nil
		case isRejected:
			return fmt.Errorf("the account %q cannot %s in %s: %s", account, verb, g.Limit.Currency, rejection.Code)
		}
		err = outcome.Err()
	}
	if err != nil {
		return fmt.Errorf("it is not known whether the account %q exists, so apply the settings again later: %w", account, err)
	}
	return nil
}
