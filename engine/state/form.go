package state

import "github.com/payhub/payhub/engine/record"

// InsertForm adds a form.
func (t *Tables) InsertForm(r *record.Form) {
	t.insertVersion(tableForm, r.TenantID, r.FormID, r.Version, r.FormKey, t.overlay.encode(r))
}

// FindForm finds the newest version of a form that matches, or any if matches is nil; nil if there is none.
func (v *View) FindForm(tenant, id string, matches func(*record.Form) bool) *record.Form {
	return newest(v, tableForm, tenant, id, matches)
}

// EachForm visits the forms in the order of their keys, starting at from.
func (v *View) EachForm(from int64, visit func(*record.Form) bool) {
	eachFrom(v, tableForm, from, visit)
}
