package state

// insertVersion adds the row of a DMN resource, decision or form, and indexes it by its id, newest version first.
func (t *Tables) insertVersion(table Table, tenant, id string, version int32, key int64, value []byte) {
	t.overlay.insert(t.key(table).num(key), value)
	t.overlay.put(t.versions(table, tenant, id).num(-int64(version)), rowKey(nil).num(key))
}

// deleteVersion removes what insertVersion added.
func (t *Tables) deleteVersion(table Table, tenant, id string, version int32, key int64) {
	t.overlay.remove(t.key(table).num(key))
	t.overlay.remove(t.versions(table, tenant, id).num(-int64(version)))
}

func (v *View) versions(table Table, tenant, id string) rowKey {
	return append(v.key(tableVersion), byte(table)).text(tenantKey(tenant)).text(id)
}

// newest finds the newest version of an id that matches; nil if there is none. A nil matches accepts every version.
func newest[T any, P row[T]](v *View, table Table, tenant, id string, matches func(P) bool) (found P) {
	v.scanPrefix(v.versions(table, tenant, id), func(_, key []byte) bool {
		if p, _ := load[T, P](v, v.key(table).num(lastNum(key))); matches == nil || matches(p) {
			found = p
		}
		return found == nil
	})
	return found
}

// eachFrom visits the rows of a table in the order of their keys, starting at from.
func eachFrom[T any, P row[T]](v *View, table Table, from int64, visit func(P) bool) {
	first := append([]byte(nil), v.key(table).num(from)...)
	v.scanFrom(first, first[:1], func(_, value []byte) bool { return visit(decode[T, P](v, value)) })
}
