package state

import "github.com/payhub/payhub/engine/record"

// DeployedDefinition finds a process definition that has not been deleted; nil if there is none.
func (v *View) DeployedDefinition(key int64) *Definition {
	if v.deleted(key) {
		return nil
	}
	return v.Definition(key)
}

func (v *View) deleted(definition int64) bool {
	return v.has(v.key(tableProcessDeleted).num(definition))
}

// UnusedVersion returns the first version of a process, starting at from, that no definition has had. Versions of deleted
// definitions are not reused.
func (v *View) UnusedVersion(tenant, id string, from int32) int32 {
	for v.has(v.key(tableProcessVersion).text(tenantKey(tenant)).text(id).num(int64(from))) {
		from++
	}
	return from
}

// DeleteProcess marks a definition as deleted and makes the newest remaining version the latest. The definition's row stays,
// because an instance may have started on this partition before the deletion arrived.
func (t *Tables) DeleteProcess(p *record.Process) {
	t.overlay.put(t.key(tableProcessDeleted).num(p.ProcessDefinitionKey), nil)
	latest := t.FindDefinition(p.TenantID, p.BpmnProcessID, func(*record.Process) bool { return true })
	delete(t.definitions.latest, processName{p.TenantID, p.BpmnProcessID})
	where := t.key(tableProcessLatest).text(tenantKey(p.TenantID)).text(p.BpmnProcessID)
	if latest == nil {
		t.overlay.remove(where)
		return
	}
	t.overlay.put(where, rowKey(nil).num(latest.Key))
}

// maxScanned bounds the time for which HasInstances blocks the partition.
const maxScanned = 100_000

// HasInstances reports whether one of the oldest maxScanned element instances belongs to a definition. There is no index for
// this, because every instance would pay for it.
func (v *View) HasInstances(definition int64) (found bool) {
	scanned := 0
	v.scanPrefix(v.key(tableElementChild), func(key, _ []byte) bool {
		scope := v.ElementInstance(numAt(key, 1))
		found, scanned = scope != nil && scope.ProcessDefinitionKey == definition, scanned+1
		return !found && scanned < maxScanned
	})
	return found
}
