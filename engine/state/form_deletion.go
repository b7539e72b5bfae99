package state

import "github.com/payhub/payhub/engine/record"

// DeleteForm removes a form.
func (t *Tables) DeleteForm(r *record.Form) {
	t.deleteVersion(tableForm, r.TenantID, r.FormID, r.Version, r.FormKey)
}

// FormByKey finds a form; nil if there is none.
func (v *View) FormByKey(key int64) *record.Form {
	f, _ := load[record.Form](v, v.key(tableForm).num(key))
	return f
}
