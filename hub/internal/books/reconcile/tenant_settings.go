package reconcile

import (
	"context"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/internal/ops"
)

// TenantOf returns what a tenant's settings and rails contribute to its reconciliation. The caller adds its account systems.
func TenantOf(t tenant.Tenant, zone *time.Location, rails places.Set, submissions *submission.Service) Tenant {
	rails = slices.DeleteFunc(slices.Clone(rails), func(c *places.Configured) bool { return c.Place.Tenant != t.ID })
	s := t.Reconciliation
	books := Tenant{
		Zone: zone, Daily: s.Daily, AccountCodes: s.AccountCodes, SuspenseAccounts: t.SuspenseAccounts, Habits: railHabits(rails, zone),
		MaxExplained: s.MaxExplained.ByKind(), MaxExplainedPerDay: s.MaxExplainedPerDay.ByKind(),
		Statements: map[string]StatementRail{}, Decrypters: map[string]rail.Decrypter{},
	}
	for _, rule := range s.AccountRules {
		books.AccountRules = append(books.AccountRules, ops.AccountRule(rule))
	}
	for _, c := range rails {
		if reader, reads := c.Rail.(StatementRail); reads {
			books.Statements[c.Place.Rail] = reader
			if stored := submissions.Statements(c.Place); stored != nil {
				books.Statements[c.Place.Rail] = stored
			}
		}
		if decrypter, decrypts := c.Rail.(rail.Decrypter); decrypts {
			books.Decrypters[c.Place.Rail] = decrypter
		}
	}
	return books
}

// railHabits gives a rail without a calendar of its own the weekdays of the tenant's zone.
func railHabits(all places.Set, zone *time.Location) func(context.Context) map[string]Habits {
	return func(ctx context.Context) map[string]Habits {
		found := map[string]Habits{}
		for _, c := range all {
			habits := Habits{WithinDays: c.Rows.WithinDays, ReferenceLength: c.Rows.ReferenceLength}
			habits.Calendar = rail.Calendar{Zone: zone.String(), Weekend: []time.Weekday{time.Saturday, time.Sunday}}
			// While an adapter is down, its payouts are due early. Such a break clears when the row comes.
			if can, err := c.Capabilities(ctx); err == nil && can.Submissions != nil {
				habits.Calendar, habits.Submits = can.Submissions.Calendar, true
			}
			if bank, namesAccount := c.Rail.(interface{ StatementAccount() string }); namesAccount {
				habits.Account = bank.StatementAccount()
			}
			found[ops.PlaceRailPrefix+c.Place.Rail] = habits
		}
		return found
	}
}
