package opsstore

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
)

// migration projects the records of a migration, and reports whether r is one.
func (p projection) migration(r *record.Record) bool {
	var m ops.Migration
	var intent record.Intent
	switch v := r.Value.(type) {
	case *record.Variable, *record.Variables:
		return r.Intent == record.VariableMigrated // the record has no value, and the store no definition per variable
	case *record.ProcessInstance:
		intent, m = record.ElementMigrated, ops.Migration{
			Of: ops.MigratedElement, ProcessID: v.BpmnProcessID, Version: v.Version, DefinitionKey: v.ProcessDefinitionKey, ElementID: v.ElementID,
		}
		if v.BpmnElementType == elementProcess {
			m.Of = ops.MigratedInstance
		} else if r.Intent == intent {
			p.change(v.ProcessInstanceKey).Add(v.ProcessInstanceKey, ops.Event{Kind: ops.Renamed, At: r.Timestamp, Key: r.Key, ElementID: v.ElementID})
		}
	case *record.Job:
		intent, m = record.JobMigrated, ops.Migration{Of: ops.MigratedJob, ProcessID: v.BpmnProcessID, DefinitionKey: v.ProcessDefinitionKey, ElementID: v.ElementID}
	case *record.Incident:
		intent, m = record.IncidentMigrated, ops.Migration{
			Of: ops.MigratedIncident, ProcessID: v.BpmnProcessID, DefinitionKey: v.ProcessDefinitionKey, ElementID: v.ElementID,
		}
	case *record.ProcessMessageSubscription:
		intent, m = record.ProcessMessageSubscriptionMigrated, ops.Migration{Of: ops.MigratedSubscription, ProcessID: v.BpmnProcessID, ElementID: v.ElementID}
	case *record.Timer:
		intent, m = record.TimerMigrated, ops.Migration{Of: ops.MigratedTimer, DefinitionKey: v.ProcessDefinitionKey, ElementID: v.TargetElementID}
	default:
		return false
	}
	if r.Intent != intent {
		return false
	}
	m.Key = r.Key
	p.Models.Migrations = append(p.Models.Migrations, m)
	return true
}
