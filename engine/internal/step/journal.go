package step

import (
	"bytes"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// Journal is the journal of a root instance within one decision.
type Journal struct {
	*record.JournalRules
	step  *Step
	owner int64
}

// JournalOf finds the journal that a running process instance writes to: that of its root. It returns nil if there is none.
func JournalOf(s *Step, processInstance int64) *Journal {
	root := s.View.Root(processInstance)
	if root == nil || root.Origin&record.Journaled == 0 {
		return nil
	}
	return JournalAt(s, s.View.JournalOwner(root.Key))
}

func journalOfOwner(s *Step, owner int64) *Journal {
	return &Journal{JournalRules: s.View.JournalRules(owner), step: s, owner: owner}
}

// Append appends an entry and returns its sequence number.
func (j *Journal) Append(kind, name string, ref int32, variables record.Document) int32 {
	if kind != record.JournalIncident && kind != record.JournalResolved {
		j.clearAlarms()
	}
	sequence := j.length() + 1
	j.step.Emit(j.owner, record.JournalAppended, &record.Journal{
		ProcessInstanceKey: j.owner, Sequence: sequence, Kind: kind, Name: name, Ref: ref, Variables: variables,
	})
	return sequence
}

// IsAlarm reports whether a client has raised an incident with a journal entry. Nothing waits for such an incident.
func IsAlarm(i *record.Incident) bool {
	return i.ErrorType == record.ErrorTypeUnknown && i.ElementInstanceKey == i.ProcessInstanceKey
}

func (j *Journal) clearAlarms() {
	view := j.step.View
	if !view.JournalHead(j.owner).Alarmed {
		return // spares the scan
	}
	var alarms []*state.Incident
	view.IncidentsOf(j.owner, func(i *state.Incident) bool {
		if IsAlarm(&i.Incident) {
			alarms = append(alarms, i)
		}
		return true
	})
	for _, i := range alarms {
		j.step.Emit(i.Key, record.IncidentResolved, &i.Incident)
	}
}

func (j *Journal) length() int32 { return j.step.View.JournalHead(j.owner).Length }

// journal appends what an event means for the journal of its instance. Every event passes here, so that no element can forget it.
func (s *Step) journal(key int64, intent record.Intent, value record.Value) {
	switch v := value.(type) {
	case *record.Job:
		if intent != record.JobCreated && intent != record.JobCompleted && intent != record.JobCanceled {
			return
		}
		if j := JournalOf(s, v.ProcessInstanceKey); j != nil && !j.HasSteps() {
			if intent != record.JobCanceled {
				j.job(v, intent == record.JobCompleted)
			}
			j.task(v)
		} else if j != nil && intent == record.JobCanceled && j.IsStep(v.Type) {
			j.withdraw(key, v.Type)
		}
	case *record.Variables:
		if v.ScopeKey != v.ProcessInstanceKey || intent == record.VariableMigrated { // a migration sets no value
			return
		}
		if j := JournalOf(s, v.ScopeKey); j != nil && j.owner == v.ScopeKey {
			if set := selected(v.Document, j.Watched); set.Len() > 0 {
				j.Append(record.JournalSet, "", 0, set)
			}
		}
	case *record.Incident:
		if j := JournalOf(s, v.ProcessInstanceKey); j != nil && intent == record.IncidentCreated {
			j.Append(record.JournalIncident, v.ErrorType, 0, nil)
		} else if j != nil && intent != record.IncidentMigrated {
			j.Append(record.JournalResolved, v.ErrorType, 0, nil)
		}
	case *record.ProcessInstance:
		if v.Origin&record.Journaled == 0 || key != v.ProcessInstanceKey {
			return
		}
		if s.View.JournalOwner(key) != key { // a settlement process has entries of its own
			return
		}
		switch intent {
		case record.ElementCompleting, record.ElementTerminating:
			journalOfOwner(s, key).clearAlarms()
		case record.ElementCompleted, record.ElementTerminated:
			journalOfOwner(s, key).end(v.ProcessDefinitionKey, intent)
		}
	}
}

// job journals a job and its result. A retry loop must not grow the journal, so jobs of the same type and input share one entry,
// and a result that repeats the previous one is skipped.
func (j *Journal) job(v *record.Job, completed bool) {
	view := j.step.View
	if !hasPrefix(v.Type, j.DetailedJobTypes) {
		if v.ListenerEvent != "" && !hasPrefix(v.Type, j.JobTypes) {
			return // the outputs of its element come from the element's own job
		}
		if completed {
			return
		}
		if _, element := view.Element(view.ElementInstance(v.ElementInstanceKey)); j.selects(v.Type, element) {
			j.intent(v.Type, nil)
		} else if flags := j.flags(view.ElementInstance(j.owner).ProcessDefinitionKey); flags.Len() > 0 {
			j.intent("", flags) // now, because the instance may be migrated to another model before it ends
		}
		return
	}
	ref := j.intent(v.Type, selected(view.Variables(v.ElementInstanceKey), j.JobVariables))
	if !completed {
		return
	}
	output := selected(v.Variables, j.JobVariables)
	for n := j.length(); n > ref; n-- {
		if e := view.JournalEntry(j.owner, n); e.Kind == record.JournalResult && e.Ref == ref {
			if bytes.Equal(e.Variables, output) {
				return
			}
			break
		}
	}
	j.Append(record.JournalResult, v.Type, ref, output)
}

// task journals the type of a job that has no entry, once, if a selected job came before. A reader then knows all that may have
// happened since. The end of a job counts too, because it may have been created earlier on a parallel path.
func (j *Journal) task(v *record.Job) {
	jobType := v.Type
	if hasPrefix(jobType, j.DetailedJobTypes) || hasPrefix(jobType, j.JobTypes) || len(j.JobTypes)+len(j.DetailedJobTypes) == 0 {
		return
	}
	afterJob := false
	for n := j.length(); n > 1; n-- {
		e := j.step.View.JournalEntry(j.owner, n)
		if e.Name == jobType && (e.Kind == record.JournalJob || e.Kind == record.JournalTask) {
			return
		}
		afterJob = afterJob || e.Kind == record.JournalJob && e.Name != ""
	}
	if afterJob {
		j.Append(record.JournalTask, jobType, 0, nil)
	} else {
		j.earlyTask(v)
	}
}

// earlyTask journals a job that comes before the first selected one, if the rules want that.
func (j *Journal) earlyTask(v *record.Job) {
	namesHarmless := slices.ContainsFunc(j.JobTypes, func(entry string) bool { return strings.HasPrefix(entry, record.JournalHarmless) })
	if !namesHarmless || slices.Contains(j.JobTypes, record.JournalHarmless+v.Type) {
		return
	}
	view := j.step.View
	var called [][]byte
	for i := view.ElementInstance(v.ProcessInstanceKey); i != nil && i.ParentProcessInstanceKey >= 0; {
		called = append(called, record.AppendJSONString(nil, view.Definition(i.ProcessDefinitionKey).BpmnProcessID))
		i = view.ElementInstance(i.ParentProcessInstanceKey)
	}
	var within record.Builder
	within.Add("process", 0, slices.Concat([]byte("["), bytes.Join(called, []byte(",")), []byte("]")))
	j.once(record.JournalEarlyTask, v.Type, within.Document())
}

// intent finds or appends the entry of a job.
func (j *Journal) intent(jobType string, input record.Document) int32 {
	return j.once(record.JournalJob, jobType, input)
}

// once finds or appends an entry.
func (j *Journal) once(kind, name string, variables record.Document) int32 {
	for n := j.length(); n > 1; n-- {
		if e := j.step.View.JournalEntry(j.owner, n); e.Kind == kind && e.Name == name && bytes.Equal(e.Variables, variables) {
			return n
		}
	}
	return j.Append(kind, name, 0, variables)
}

// selects reports whether the jobs of an element are journaled.
func (j *Journal) selects(jobType string, element *bpmn.Element) bool {
	return hasPrefix(jobType, j.JobTypes) || hasPrefix(jobType, j.DetailedJobTypes) ||
		slices.ContainsFunc(element.Outputs, func(m bpmn.Mapping) bool { return slices.Contains(j.JobTargets, m.Target[0]) })
}

// end journals the owner's end.
func (j *Journal) end(definitionKey int64, intent record.Intent) {
	how := record.InstanceCompleted
	if intent == record.ElementTerminated {
		how = record.InstanceTerminated
	}
	j.Append(record.JournalEnd, how, 0, j.flags(definitionKey))
}

// flags marks a journal with steps, or else a model without any journaled task: the journal says nothing about what its jobs did.
func (j *Journal) flags(definitionKey int64) record.Document {
	var flags record.Builder
	if j.HasSteps() {
		flags.Add("steps", 0, []byte("true"))
	} else if !j.hasJournaledTask(j.step.View.Definition(definitionKey), true) {
		flags.Add("noJournaledTasks", 0, []byte("true"))
	}
	return flags.Document()
}

// hasJournaledTask looks at a model and, with calls, at the latest versions of the processes that it calls by a static id.
func (j *Journal) hasJournaledTask(definition *state.Definition, calls bool) bool {
	return definition != nil && slices.ContainsFunc(definition.Graph.Elements, func(e *bpmn.Element) bool {
		if e.Called != nil && e.Called.ProcessID != nil && calls {
			id, _ := e.Called.ProcessID.Static().AsString()
			return j.hasJournaledTask(j.step.View.LatestDefinition(record.DefaultTenant, id), false)
		}
		if e.Task == nil || e.Task.Type == nil {
			return false
		}
		jobType, _ := e.Task.Type.Static().AsString()
		return j.selects(jobType, e)
	})
}

func hasPrefix(text string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(text, prefix) })
}

// selected returns the named variables without their keys, so that equal values give equal documents.
func selected(doc record.Document, names []string) record.Document {
	var b record.Builder
	doc.Each(func(e record.Entry) bool {
		if slices.Contains(names, e.Name) {
			b.Add(e.Name, 0, e.Value)
		}
		return true
	})
	return b.Document()
}
