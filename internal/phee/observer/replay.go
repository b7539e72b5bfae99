package observer

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
)

// Trace is a row that Payment Hub EE's importer has kept of a flow: a job's creation or completion, or a variable's value.
type Trace struct {
	// At is in ms since the epoch.
	At   int64
	Kind TraceKind
	// Name is the job's type or the variable's name.
	Name string
	// Value is that of a variable, without quotes. It is empty for null.
	Value string
}

// TraceKind orders the traces of one millisecond: a job's result sets variables, and the flow then creates its next job.
type TraceKind int

// The kinds.
const (
	JobCompleted TraceKind = iota
	VariableSet
	JobCreated
)

// Replay returns the status that an ended flow of Payment Hub EE would have had as a payment of this hub. own are the tenant's jobs.
func Replay(tenant string, own []Declaration, traces []Trace) contract.Status {
	inOrder := func(a, b Trace) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Kind, b.Kind)) }
	traces = slices.SortedStableFunc(slices.Values(traces), inOrder)
	has := func(variable string) bool {
		return slices.ContainsFunc(traces, func(t Trace) bool { return t.Kind == VariableSet && t.Name == variable })
	}
	r := replay{variables: map[string]string{}, changed: map[string]string{}, hasError: has(varErrorCode)}
	terms := Terms{Tenant: tenant, Declared: &Declared{Jobs: own, Connectors: true, Paybill: has(VarConfirmation)}}
	r.append(record.JournalClient, entryTerms, terms.withCurrentTable())
	end, sawJob := record.InstanceCompleted, false
	for i, t := range traces {
		isOneWrite := i > 0 && t.Kind == VariableSet && t.At == traces[i-1].At
		if t.Kind != VariableSet || r.completed == "" && !isOneWrite {
			r.flush()
		}
		switch t.Kind {
		case VariableSet:
			r.changed[t.Name] = t.Value
		case JobCreated:
			end, sawJob = record.InstanceTerminated, true // unless a completion follows
			r.job(t)
		case JobCompleted:
			end, sawJob = record.InstanceCompleted, true
			r.job(t)
		}
	}
	r.flush()
	r.append(record.JournalEnd, end, nil)
	isProved := func(d Declaration) bool { return allHold(d.Done, r.variables) }
	if !sawJob || !r.External && slices.ContainsFunc(r.Terms.declarations(), isProved) {
		return doubt("", "the table tasks lacks its jobs")
	}
	return r.Status()
}

// replay turns traces into the entries that the engine would have appended.
type replay struct {
	Payment
	// variables have their values as of the last entry, and changed are those that were set since.
	variables, changed map[string]string
	// completed is the type of the job whose result is in changed, or "" if that has the variables of a message.
	completed string
	hasError  bool
}

func (r *replay) append(kind, name string, variables any) {
	text, _ := json.Marshal(variables) // strings and booleans only
	r.Apply(sdk.JournalEntry{Sequence: r.Length + 1, Kind: kind, Name: name, Variables: text})
}

func (r *replay) job(t Trace) {
	entries := r.Terms.entriesOf(t.Name)
	movesMoney := len(entries) > 0 && entries[0].Step != StepNone
	switch {
	case movesMoney || len(entries) == 0 && isExternalMoneyJob(t.Name):
		r.append(record.JournalJob, t.Name, nil)
	case r.External:
		r.append(record.JournalTask, t.Name, nil)
	default:
		r.append(record.JournalEarlyTask, t.Name, nil)
	}
	switch {
	case !movesMoney || t.Kind != JobCompleted:
	case entries[0].ByMessage:
		r.append(record.JournalResult, t.Name, nil)
	default:
		r.completed = t.Name
	}
}

// flush appends the changed variables.
//
// Zeebe records nothing for a value that stays the same. So a booking that succeeds leaves the flag of the hold as it was, and a rejected
// one may do so too. An earlier flag therefore counts as a job's result only in a flow that has no errorCode.
func (r *replay) flush() {
	maps.DeleteFunc(r.changed, func(name, _ string) bool { return slices.Contains(reservedVariables(), name) })
	maps.Copy(r.variables, r.changed)
	if r.completed != "" {
		for name, value := range r.variables {
			if isFlag(value) && !r.hasError {
				r.changed[name] = value
			}
		}
		r.append(record.JournalResult, r.completed, r.changed)
	} else if len(r.changed) > 0 {
		r.append(record.JournalSet, "", r.changed)
	}
	r.completed = ""
	clear(r.changed)
}
