package admin

import (
	"context"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/payment/public"
)

const parallelLookups = 8

// checkAccounts rejects a list with a name under which the tenant has no account. A blocked account exists.
func (k *Kinds) checkAccounts(ctx context.Context, tenant string, names []string) error {
	if len(names) == 0 {
		return nil
	}
	system, err := k.Orders.AccountSystem(tenant)
	if err != nil {
		return err
	}
	if system == nil {
		return action.Unsupported("send the request to a node with the role connectors", "this node cannot look up the tenant's accounts")
	}
	lookups, ctx := errgroup.WithContext(ctx)
	lookups.SetLimit(parallelLookups)
	for _, name := range names {
		lookups.Go(func() error { return checkAccount(ctx, system, name) })
	}
	return lookups.Wait()
}

func checkAccount(ctx context.Context, system ams.System, name string) error {
	party := public.ParseAccount(name)
	if party.Type == "MSISDN" { // The lookup then tries the number with and without the sign.
		party.ID = "+" + strings.TrimPrefix(party.ID, "+")
	}
	found := amscall.FindParty(ctx, system, party)
	rejection, isRejected := found.Rejection()
	isMissing := isRejected && (rejection.Code == ams.CodePartyNotFound || rejection.Code == ams.CodeAccountNotFound)
	result := found.Kind()
	if isMissing && party.Type == public.AccountID { // A key can read an account by its id, even if no payment finds it by that.
		result = system.Balance(ctx, ams.Account(party.ID)).Kind()
		isMissing = result == ams.KindRejected
	}
	switch {
	case isMissing:
		return action.Unprocessable("check the type and the id, or open the account first", "the tenant has no account %q", action.Short(name))
	case result != ams.KindDone && result != ams.KindRejected:
		return action.Unavailable("repeat the request", "the account system did not respond, so the key's accounts cannot be checked")
	}
	return nil
}
