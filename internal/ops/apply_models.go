package ops

import "encoding/json"

// ModelChanges are the changes about decisions, deleted resources, migrated instances and correlated messages, each in the
// order of the records.
type ModelChanges struct {
	Requirements []DecisionRequirements
	Decisions    []Decision
	Resources    []Resource
	Evaluations  []DecisionInstance
	Deletions    []Deletion
	Migrations   []Migration
	Correlations []Correlation
}

// Deletion is a deleted process definition, DMN resource, decision or linked resource.
type Deletion struct{ Key, At int64 }

// Migration moves a process instance, or something that is open in it, to another definition.
type Migration struct {
	Of            Migrated
	Key           int64
	ProcessID     string
	Version       int32 // of a MigratedInstance
	DefinitionKey int64
	ElementID     string
}

// Migrated says what the key of a Migration names.
type Migrated uint8

// The things that are migrated.
const (
	MigratedInstance Migrated = iota
	MigratedElement
	MigratedJob
	MigratedIncident
	MigratedSubscription
	MigratedTimer
)

// models runs after the other writers, so that it also updates the rows that the same changes have inserted.
func (t *transaction) models(c *ModelChanges) {
	for _, r := range c.Requirements {
		t.exec("INSERT INTO decision_requirements (key, id, name, version, resource_name, xml) VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
			r.Key, r.ID, r.Name, r.Version, r.ResourceName, r.XML)
	}
	for _, d := range c.Decisions {
		t.exec("INSERT INTO decisions (key, id, name, version, requirements_key, requirements_id) VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
			d.Key, d.ID, d.Name, d.Version, d.RequirementsKey, d.RequirementsID)
	}
	for _, r := range c.Resources {
		t.exec("INSERT INTO resources (key, id, version, version_tag, resource_name, content) VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
			r.Key, r.ID, r.Version, r.VersionTag, r.Name, r.Content)
	}
	for i := range c.Evaluations {
		e := &c.Evaluations[i]
		trace, _ := json.Marshal(e.Trace) // strings and numbers always marshal
		t.exec(`INSERT INTO decision_instances (evaluation_key, id, decision_key, decision_id, decision_name, decision_version, decision_type,
			definition_key, instance_key, element_key, evaluated_at, failure, result, trace, owner)
			VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, `+ownerOfPart("?")+`) ON CONFLICT DO NOTHING`,
			e.EvaluationKey, e.ID, e.DecisionKey, e.DecisionID, e.DecisionName, e.DecisionVersion, e.DecisionType,
			e.DefinitionKey, e.InstanceKey, e.ElementKey, e.EvaluatedAt, e.Failure, e.Result, string(trace), e.InstanceKey)
	}
	for _, d := range c.Deletions {
		for _, table := range []string{"definitions", "decision_requirements", "decisions", "resources"} {
			t.exec("UPDATE "+table+" SET deleted_at = ? WHERE key = ?", d.At, d.Key)
		}
	}
	for _, m := range c.Migrations {
		t.migrate(m)
	}
	t.correlations(c.Correlations)
}

func (t *transaction) migrate(m Migration) {
	process, element := indexable(m.ProcessID, 1), indexable(m.ElementID, 1)
	switch m.Of {
	case MigratedInstance:
		t.exec("UPDATE instances SET process_id = ?, version = ?, definition_key = ? WHERE key = ?", process, m.Version, m.DefinitionKey, m.Key)
	case MigratedSubscription:
		t.exec("UPDATE subscriptions SET process_id = ?, element_id = ? WHERE key = ?", process, element, m.Key)
	case MigratedTimer:
		t.exec("UPDATE timers SET definition_key = ?, element_id = ? WHERE key = ?", m.DefinitionKey, element, m.Key)
	default:
		table := [...]string{MigratedElement: "elements", MigratedJob: "jobs", MigratedIncident: "incidents"}[m.Of]
		t.exec("UPDATE "+table+" SET process_id = ?, definition_key = ?, element_id = ? WHERE key = ?", process, m.DefinitionKey, element, m.Key)
	}
}
