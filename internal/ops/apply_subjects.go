package ops

import (
	"maps"
	"slices"

	"github.com/payhub/payhub/internal/payment/journal"
)

// subjects gives each instance whose journal opens with a subject to that tenant.
func (t *transaction) subjects(c *Changes) {
	for _, key := range slices.Sorted(maps.Keys(c.Payments)) {
		if s, found := journal.SubjectIn(c.Payments[key].Journal); found {
			t.execRow("INSERT INTO subjects (instance_key, tenant) VALUES (?, ?) ON CONFLICT DO NOTHING", 0, key, s.Tenant)
			t.owners[key] = ownerMark + s.Tenant
		}
	}
}
