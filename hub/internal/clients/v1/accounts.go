package v1

import (
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/singleflight"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/rules/lookup"
	"github.com/payhub/payhub/internal/payment/public"
)

const (
	// Each lookup is an instance in the audit stream, so an account that was found is kept for longer than a failure. aliasRetry is
	// also how long the events of a key wait while one of its aliases has no account.
	aliasTTL   = 10 * time.Minute
	aliasRetry = 15 * time.Second
	// aliasWait is how long a request waits for lookups. They continue after that, so a repeated request finds their results.
	aliasWait       = 2 * time.Second
	parallelLookups = 8
)

// aliasCache has the accounts behind the phone numbers and other aliases that API keys name. The key file bounds its size.
type aliasCache struct {
	entries sync.Map // aliasEntry by tenant and alias
	lookups singleflight.Group
}

type aliasEntry struct {
	account string    // empty if the alias has none
	askedAt time.Time // when the lookup began that the account system last responded to
	expires time.Time
}

// Resolve adds the ids of the accounts that a viewer names by an alias, because a payment may name the same account in another way.
// With an error, it returns the viewer unchanged.
func (a *API) Resolve(ctx context.Context, viewer public.Viewer) (public.Viewer, error) {
	ctx, cancel := context.WithTimeout(ctx, aliasWait)
	defer cancel()
	entries := make([]aliasEntry, len(viewer.Accounts))
	var lookups errgroup.Group
	lookups.SetLimit(parallelLookups)
	for i, name := range viewer.Accounts {
		if alias := public.ParseAccount(name); alias.Type != public.AccountID {
			lookups.Go(func() (err error) {
				entries[i], err = a.accountOf(ctx, viewer.Tenant, alias)
				return err
			})
		}
	}
	if err := lookups.Wait(); err != nil {
		return viewer, err
	}
	viewer.Accounts = slices.Clip(viewer.Accounts)
	for _, e := range entries {
		switch {
		case e.account != "":
			viewer.Accounts = append(viewer.Accounts, public.Account(contract.Party{Type: public.AccountID, ID: e.account}))
		case e.askedAt.IsZero(): // it is no alias
		case viewer.UnresolvedAt.IsZero() || e.askedAt.Before(viewer.UnresolvedAt):
			viewer.UnresolvedAt = e.askedAt
		}
	}
	return viewer, nil
}

// accountOf returns the last known account of an alias while its account system does not respond.
func (a *API) accountOf(ctx context.Context, tenantID string, alias contract.Party) (aliasEntry, error) {
	key := tenantID + " " + public.Account(alias)
	if entry, _ := a.aliases.get(key); !a.Now().Before(entry.expires) && ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-a.aliases.lookups.DoChan(key, func() (any, error) { return nil, a.refreshAlias(key, tenantID, alias) }):
		}
	}
	entry, known := a.aliases.get(key)
	if !known {
		return entry, rest.Errorf(rest.Unavailable, "the accounts of this key cannot be looked up now; repeat the request")
	}
	return entry, nil
}

func (a *API) refreshAlias(key, tenantID string, alias contract.Party) error {
	ctx, cancel := context.WithTimeout(a.Draining, 2*lookup.Timeout)
	defer cancel()
	askedAt := a.Now()
	result, err := lookup.AtTenant(ctx, a.Engine, tenantID, tenantID, alias, "")
	if result.Code == contract.CodePartyNotFound && alias.Type == "MSISDN" { // a key names a number without its plus sign
		alias.ID = "+" + alias.ID
		result, err = lookup.AtTenant(ctx, a.Engine, tenantID, tenantID, alias, "")
	}
	switch last, known := a.aliases.get(key); {
	case result.Outcome == contract.Done:
		a.aliases.entries.Store(key, aliasEntry{result.Account, askedAt, a.Now().Add(aliasTTL)})
	case result.Code == contract.CodePartyNotFound:
		a.aliases.entries.Store(key, aliasEntry{"", askedAt, a.Now().Add(aliasRetry)})
	case result.IsRejected(): // the lookup of a frozen or closed account does not name it
		a.aliases.entries.Store(key, aliasEntry{last.account, askedAt, a.Now().Add(aliasRetry)})
	case known:
		a.aliases.entries.Store(key, aliasEntry{last.account, last.askedAt, a.Now().Add(aliasRetry)})
	}
	return err
}

func (c *aliasCache) get(key string) (aliasEntry, bool) {
	stored, _ := c.entries.Load(key)
	entry, known := stored.(aliasEntry)
	return entry, known
}
