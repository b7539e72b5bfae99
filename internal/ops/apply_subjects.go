package ops

import (
	"maps"
	"slices"

	"github.com/payhub/payhub/internal/payment/entry"
)

// subjects gives each instance whose journal opens with a subject to that tenant.
func (t *transaction) subjects(c *Changes) {
	for _, key := range slices.Sorted(maps.Keys(c.Payments)) {
		entries := c.Payments[key].Journal
		s, found := entry.SubjectIn(entries)
		if !found {
			continue
		}
		t.owners[key] = ownerMark + s.Tenant
		if a := s.Agreement; a != nil {
			t.execRow("INSERT INTO subjects (instance_key, tenant, opened_at, holder_account, created_by, agreement) VALUES (?, ?, ?, ?, ?, ?) "+
				"ON CONFLICT DO NOTHING", 0, key, s.Tenant, entries[0].At.UnixMilli(), a.Account, a.CreatedBy, string(entries[0].Variables))
		} else {
			t.execRow("INSERT INTO subjects (instance_key, tenant) VALUES (?, ?) ON CONFLICT DO NOTHING", 0, key, s.Tenant)
		}
	}
}
