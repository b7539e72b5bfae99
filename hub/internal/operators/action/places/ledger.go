package places

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/setback"
	"github.com/payhub/payhub/hub/internal/operators/action"
)

// LedgerOf returns a tenant's built-in ledger.
func (k *Kinds) LedgerOf(tenant string) (*ledger.Ledger, error) {
	if books := k.Ledgers[tenant]; books != nil {
		return books, nil
	}
	return nil, action.NotFound("use a tenant whose accountSystem is ledger, on a node with the roles hub and connectors",
		"this node has no built-in ledger for the tenant %q", action.Short(tenant))
}

// AccountChange names an account of a built-in ledger that exists.
type AccountChange struct {
	Reason  string `json:"reason"`
	Tenant  string `json:"-"`
	Account string `json:"-"`
}

func (k *Kinds) planAccountChange(ctx context.Context, _ action.Caller, r AccountChange) (action.Plan, error) {
	books, err := k.LedgerOf(r.Tenant)
	if err != nil {
		return action.Plan{}, err
	}
	if _, missing := books.Balance(ctx, ams.Account(r.Account)).Rejection(); missing {
		return action.Plan{}, action.NotFound("see payhub account list", "account %q was not found", action.Short(r.Account))
	}
	return action.Plan{Reason: r.Reason, Targets: []contract.ActionTarget{{Tenant: r.Tenant, Account: r.Account}}}, nil
}

// ledgerWrite changes an account, and returns the sentence for its success.
type ledgerWrite func(context.Context, *ledger.Ledger, contract.OperatorAction, ams.Account) (string, error)

// onLedger returns the Run of a write. Only the ledger's rejection fails it, and any other error is retried.
func (k *Kinds) onLedger(write ledgerWrite) action.RunFunc {
	return func(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
		books, err := k.LedgerOf(t.Tenant)
		if err != nil {
			return contract.ActionItem{}, action.Retry(err)
		}
		done, err := write(ctx, books, a, ams.Account(t.Account))
		var rejection ams.Rejection
		switch {
		case err == nil:
			return action.Succeeded("%s", done), nil
		case errors.Is(err, setback.ErrStopped): // It may last for hours, so it must not use up the job's retries.
			return contract.ActionItem{}, &sdk.Busy{After: 5 * time.Second, Cause: err}
		case !errors.As(err, &rejection):
			return contract.ActionItem{}, action.Retry(err)
		case rejection.Code == ams.CodeReferenceConflict && a.Kind == contract.ActionOpenAccount: // The ledger's reason names the holder.
			return action.Failed("an account with this name and different details already exists").Stating(contract.Fact{Code: "alias-taken"}), nil
		}
		return action.Failed("%s", rejection).Stating(contract.Fact{Code: "ledger-rejects", Rejection: contract.Code(rejection.Code)}), nil
	}
}

var errNoDetails = ams.Rejection{Code: ams.CodeInvalidRequest, Reason: "the action has no details"}
