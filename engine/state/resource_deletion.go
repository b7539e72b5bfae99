package state

import "github.com/payhub/payhub/engine/record"

// DeleteResource removes a resource that tasks can link.
func (t *Tables) DeleteResource(r *record.Resource) {
	t.deleteVersion(tableResource, r.TenantID, r.ResourceID, r.Version, r.ResourceKey)
}

// ResourceByKey finds a resource that tasks can link; nil if there is none.
func (v *View) ResourceByKey(key int64) *record.Resource {
	r, _ := load[record.Resource](v, v.key(tableResource).num(key))
	return r
}
