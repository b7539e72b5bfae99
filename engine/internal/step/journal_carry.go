package step

import (
	"maps"
	"slices"
	"strconv"

	"github.com/payhub/payhub/engine/record"
)

// Carries reports whether the worker of a job type may fetch the journal.
func (j *Journal) Carries(jobType string) bool {
	return j.IsStep(jobType) || hasPrefix(jobType, j.DetailedJobTypes)
}

// CarriedSize estimates the bytes that the journal adds to a job.
func (j *Journal) CarriedSize() int {
	const largeEntry = 1 << 10
	return int(j.length()) * largeEntry
}

// Carry returns the value of [record.JournalVariable]. step is the entry of the delivery, or 0 if the job is no step.
func (j *Journal) Carry(step int32) []byte {
	text := make([]byte, 0, 2<<10)
	text = strconv.AppendInt(append(text, `{"owner":`...), j.owner, 10)
	text = strconv.AppendInt(append(text, `,"now":`...), j.step.Now(), 10)
	text = strconv.AppendInt(append(text, `,"step":`...), int64(step), 10)
	text = append(text, `,"entries":[`...)
	var outcome flowOutcome
	ended := false
	for n, length := int32(1), j.length(); n <= length; n++ {
		e := j.entry(n)
		// A model can repeat errors, incidents and variables without limit. Only the settlement depends on them, and only on the last.
		needed := concernsSteps(e.Kind) || e.Kind == record.JournalClient || e.Kind == record.JournalEnd
		if j.HasSteps() && !needed {
			outcome.note(n, e)
			continue
		}
		ended = ended || e.Kind == record.JournalEnd
		if ended {
			for _, last := range outcome.take() {
				text = appendEntry(text, last, shortened(*j.entry(last)))
			}
		}
		text = appendEntry(text, n, e)
	}
	return append(text, "]}"...)
}

func appendEntry(text []byte, sequence int32, e *record.JournalEntry) []byte {
	if sequence > 1 {
		text = append(text, ',')
	}
	text = strconv.AppendInt(append(text, `{"sequence":`...), int64(sequence), 10)
	text = strconv.AppendInt(append(text, `,"at":`...), e.At, 10)
	text = record.AppendJSONString(append(text, `,"kind":`...), e.Kind)
	text = record.AppendJSONString(append(text, `,"name":`...), e.Name)
	text = strconv.AppendInt(append(text, `,"ref":`...), int64(e.Ref), 10)
	return append(e.Variables.AppendJSON(append(text, `,"variables":`...)), '}')
}

// flowOutcome finds the entries that say how a flow has ended: its last error, and the last value of each watched variable.
type flowOutcome struct {
	thrown int32
	set    map[string]int32
}

func (o *flowOutcome) note(sequence int32, e *record.JournalEntry) {
	switch e.Kind {
	case record.JournalError:
		o.thrown = sequence
	case record.JournalSet:
		if o.set == nil {
			o.set = map[string]int32{}
		}
		for variable := range e.Variables.Each {
			o.set[variable.Name] = sequence
		}
	}
}

// take returns the sequence numbers in order, and forgets them.
func (o *flowOutcome) take() []int32 {
	entries := slices.Sorted(maps.Values(o.set))
	if o.thrown != 0 {
		entries = append(entries, o.thrown)
		slices.Sort(entries)
	}
	*o = flowOutcome{}
	return slices.Compact(entries)
}

// shortened replaces the long texts of an entry, so that a model cannot make a job too large to deliver.
func shortened(e record.JournalEntry) *record.JournalEntry {
	const maxText = 256
	if len(e.Name) > maxText {
		e.Name = "…"
	}
	var variables record.Builder
	for variable := range e.Variables.Each {
		if len(variable.Value) > maxText {
			variable.Value = []byte(`"…"`)
		}
		variables.Add(variable.Name, 0, variable.Value)
	}
	e.Variables = variables.Document()
	return &e
}
