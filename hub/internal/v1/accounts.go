package v1

import (
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/singleflight"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/v1/rest"
	"github.com/payhub/payhub/internal/payment/public"
)

const (
	// Each lookup is an instance in the audit stream, so an account that was found is kept for longer than a failure.
	aliasTTL   = 10 * time.Minute
	aliasRetry = time.Minute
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
	account string // empty if the alias has none
	expires time.Time
}

// Resolve adds the ids of the accounts that a viewer names by an alias, because a payment may name the same account in another way.
// With an error, it returns the viewer unchanged.
func (a *API) Resolve(ctx context.Context, viewer public.Viewer) (public.Viewer, error) {
	ctx, cancel := context.WithTimeout(ctx, aliasWait)
	defer cancel()
	ids := make([]string, len(viewer.Accounts))
	var lookups errgroup.Group
	lookups.SetLimit(parallelLookups)
	for i, name := range viewer.Accounts {
		if alias := public.ParseAccount(name); alias.Type != public.AccountID {
			lookups.Go(func() (err error) {
				ids[i], err = a.accountOf(ctx, viewer.Tenant, alias)
				return err
			})
		}
	}
	if err := lookups.Wait(); err != nil {
		return viewer, err
	}
	viewer.Accounts = slices.Clip(viewer.Accounts)
	for _, id := range ids {
		if id != "" {
			viewer.Accounts = append(viewer.Accounts, public.Account(contract.Party{Type: public.AccountID, ID: id}))
		}
	}
	return viewer, nil
}

// accountOf returns the last known account of an alias while its account system does not respond.
func (a *API) accountOf(ctx context.Context, tenantID string, alias contract.Party) (string, error) {
	key := tenantID + " " + public.Account(alias)
	if entry, _ := a.aliases.get(key); !a.Now().Before(entry.expires) && ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-a.aliases.lookups.DoChan(key, func() (any, error) { return nil, a.refreshAlias(key, tenantID, alias) }):
		}
	}
	entry, known := a.aliases.get(key)
	if !known {
		return "", rest.Errorf(rest.Unavailable, "the accounts of this key cannot be looked up now; repeat the request")
	}
	return entry.account, nil
}

func (a *API) refreshAlias(key, tenantID string, alias contract.Party) error {
	ctx, cancel := context.WithTimeout(a.Draining, 2*lookupTimeout)
	defer cancel()
	result, err := parties{API: a}.atTenant(ctx, tenantID, tenantID, alias, "")
	if result.Code == contract.CodePartyNotFound && alias.Type == "MSISDN" { // a key names a number without its plus sign
		alias.ID = "+" + alias.ID
		result, err = parties{API: a}.atTenant(ctx, tenantID, tenantID, alias, "")
	}
	switch last, known := a.aliases.get(key); {
	case result.Outcome == contract.Done:
		a.aliases.entries.Store(key, aliasEntry{result.Account, a.Now().Add(aliasTTL)})
	case result.Code == contract.CodePartyNotFound:
		a.aliases.entries.Store(key, aliasEntry{"", a.Now().Add(aliasRetry)})
	case known, result.isRejected(): // the lookup of a frozen or closed account does not name it
		a.aliases.entries.Store(key, aliasEntry{last.account, a.Now().Add(aliasRetry)})
	}
	return err
}

func (c *aliasCache) get(key string) (aliasEntry, bool) {
	stored, _ := c.entries.Load(key)
	entry, known := stored.(aliasEntry)
	return entry, known
}
