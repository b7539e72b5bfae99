package state

import "github.com/payhub/payhub/engine/record"

// InsertResource adds a resource that tasks can link.
func (t *Tables) InsertResource(r *record.Resource) {
	t.insertVersion(tableResource, r.TenantID, r.ResourceID, r.Version, r.ResourceKey, t.overlay.encode(r))
}

// FindResource finds the newest version of a resource that matches, or any if matches is nil; nil if there is none.
func (v *View) FindResource(tenant, id string, matches func(*record.Resource) bool) *record.Resource {
	return newest(v, tableResource, tenant, id, matches)
}

// EachResource visits the resources in the order of their keys, starting at from.
func (v *View) EachResource(from int64, visit func(*record.Resource) bool) {
	eachFrom(v, tableResource, from, visit)
}
