package step

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// The members that the engine reads in the variables of STEP and REPORT entries.
const (
	memberElement = "element"
	memberJob     = "job"
	memberStep    = "step"
	memberClosed  = "closed"
	memberOwner   = "owner"
	memberAwaits  = "awaits"
)

// JournalAt finds the journal of an owner that is running or has ended. It returns nil if there is none.
func JournalAt(s *Step, owner int64) *Journal {
	if s.View.JournalHead(owner) == nil {
		return nil
	}
	return journalOfOwner(s, owner)
}

// Owner is the key of the instance that the journal belongs to.
func (j *Journal) Owner() int64 { return j.owner }

// HasSteps reports whether the journal was opened with step rules.
func (j *Journal) HasSteps() bool { return j.Steps.JobTypePrefix != "" }

// Constants returns the constant variables among those of the first entry.
func (j *Journal) Constants() record.Document { return selected(j.entry(1).Variables, j.Constant) }

// IsStep reports whether jobs of a type are steps of the journal.
func (j *Journal) IsStep(jobType string) bool {
	return j.HasSteps() && strings.HasPrefix(jobType, j.Steps.JobTypePrefix)
}

func (j *Journal) entry(sequence int32) *record.JournalEntry {
	return j.step.View.JournalEntry(j.owner, sequence)
}

// concernsSteps reports whether entries of a kind can change what the worker of a step does.
func concernsSteps(kind string) bool {
	return kind == record.JournalStep || kind == record.JournalReport || kind == record.JournalSignal || kind == record.JournalRestored
}

// Deliver journals the delivery of a step job, and returns the sequence number of its entry. A job that is polled does not grow the
// journal: while nothing else is appended, its deliveries share one entry.
func (j *Journal) Deliver(key int64, job *record.Job) int32 {
	j.MarkRestore()
	var unanswered int32
	for n := j.length(); n > 1; n-- {
		e := j.entry(n)
		if e.Kind != record.JournalStep && concernsSteps(e.Kind) {
			break
		}
		if JobOf(e) != key {
			continue
		}
		if e.Ref != 0 {
			return n
		}
		unanswered = n
		break
	}
	var variables record.Builder
	variables.Add(memberJob, 0, strconv.AppendInt(nil, key, 10))
	input := selected(j.step.View.Variables(job.ElementInstanceKey), j.JobVariables)
	if input.Len() > 0 { // two tasks may have the same input
		variables.Add(memberElement, 0, record.AppendJSONString(nil, job.BpmnProcessID+"/"+job.ElementID))
	}
	input.Each(func(e record.Entry) bool {
		variables.Add(e.Name, 0, e.Value)
		return true
	})
	return j.Append(record.JournalStep, job.Type, unanswered, variables.Document())
}

// JobOf returns the key of the job that a STEP entry belongs to, and 0 for any other entry.
func JobOf(e *record.JournalEntry) int64 {
	if e.Kind != record.JournalStep {
		return 0
	}
	return number(e.Variables, memberJob)
}

func number(d record.Document, name string) int64 {
	member, _ := d.Get(name)
	n, _ := strconv.ParseInt(string(member.Value), 10, 64) // 0 names no job and no entry
	return n
}

// Report appends the report of a step job's worker. It appends nothing, and returns false, unless the report names a delivery of this job.
func (j *Journal) Report(key int64, text []byte) bool {
	report, err := record.ParseDocument(text)
	if err != nil {
		return false
	}
	step := number(report, memberStep)
	if step < 1 || step > int64(j.length()) {
		return false
	}
	if JobOf(j.entry(int32(step))) != key {
		return false
	}
	j.Append(record.JournalReport, "", int32(step), report)
	return true
}

// Awaiting returns the STEP entry of the first delivery that has left a job to a client, and 0 if none has.
func (j *Journal) Awaiting(key int64) int32 {
	for n := int32(2); n <= j.length(); n++ {
		e := j.entry(n)
		if e.Kind != record.JournalReport {
			continue
		}
		awaits, _ := e.Variables.Get(memberAwaits)
		if bytes.Equal(awaits.Value, []byte("true")) && JobOf(j.entry(e.Ref)) == key {
			return e.Ref
		}
	}
	return 0
}

// withdraw journals the cancellation of a job that awaits a client, so that no reader goes on offering it.
func (j *Journal) withdraw(key int64, jobType string) {
	if delivery := j.Awaiting(key); delivery != 0 {
		j.Append(record.JournalWithdrawn, jobType, delivery, nil)
	}
}

// ReportLate appends the report of a job that was cancelled, or that another delivery has finished. It returns the journal, and nil if
// the report names none or is already in it.
func ReportLate(s *Step, key int64, text []byte) *Journal {
	report, err := record.ParseDocument(text)
	if err != nil {
		return nil
	}
	j := JournalAt(s, s.View.JournalOwner(number(report, memberOwner)))
	if j == nil {
		return nil
	}
	for n := j.length(); n > 1; n-- {
		e := j.entry(n)
		if e.Kind == record.JournalReport && bytes.Equal(e.Variables, report) { // the worker has repeated its call
			return nil
		}
	}
	if !j.Report(key, text) {
		return nil
	}
	return j
}

// ReportedJobType returns the job type of the delivery that a late report names, or "".
func ReportedJobType(s *Step, text []byte) string {
	report, err := record.ParseDocument(text)
	if err != nil {
		return ""
	}
	j, delivery := JournalAt(s, s.View.JournalOwner(number(report, memberOwner))), number(report, memberStep)
	if j == nil || delivery < 1 || delivery > int64(j.length()) {
		return ""
	}
	return j.entry(int32(delivery)).Name
}

// SignalledSince reports whether a client has sent a signal since the last delivery of a step job. Its worker has not seen that one.
func (j *Journal) SignalledSince(key int64) bool {
	for n := j.length(); n > 1; n-- {
		e := j.entry(n)
		if e.Kind == record.JournalSignal {
			return true
		}
		if JobOf(e) == key {
			break
		}
	}
	return false
}

// WaitingJobs lists the step jobs that are in a backoff.
func (j *Journal) WaitingJobs() []*state.Job {
	var waiting []*state.Job
	seen := map[int64]bool{0: true}
	for n := j.length(); n > 1; n-- {
		key := JobOf(j.entry(n))
		if seen[key] {
			continue
		}
		seen[key] = true
		job := j.step.View.Job(key)
		if job != nil && job.State == state.JobFailed && job.RecurringTime > 0 {
			waiting = append(waiting, job)
		}
	}
	return waiting
}

// Closed reports whether a worker has declared that nothing is left to settle, and has seen every entry that bears on that.
func (j *Journal) Closed() bool {
	report := j.lastWord()
	if report == nil {
		return false
	}
	closed, _ := report.Variables.Get(memberClosed)
	return bytes.Equal(closed.Value, []byte("true"))
}

// lastWord returns the last report if its worker has seen every other entry that concerns steps, and nil otherwise.
func (j *Journal) lastWord() *record.JournalEntry {
	last := j.previous(j.length() + 1)
	if last == 0 {
		return nil
	}
	report := j.entry(last)
	if report.Kind != record.JournalReport || j.previous(last) != report.Ref {
		return nil
	}
	return report
}

// previous finds the last entry before another one that concerns steps; 0 if there is none.
func (j *Journal) previous(before int32) int32 {
	for n := before - 1; n > 1; n-- {
		if concernsSteps(j.entry(n).Kind) {
			return n
		}
	}
	return 0
}

// Overtaken reports whether the settlement process has run a step, and the journal has an entry that the step's worker has not seen.
func (j *Journal) Overtaken() bool {
	for n := j.length(); n > 1; n-- {
		switch j.entry(n).Kind {
		case record.JournalStep:
			return j.lastWord() == nil
		case record.JournalSettling:
			return false
		}
	}
	return false
}

// MarkRestore appends RESTORED, once for each restore, to a journal that may have had entries which the backup lacks. That includes a
// journal that opens after the restore: a caller may repeat a lost request for as long as its idempotency key would have been kept.
func (j *Journal) MarkRestore() {
	restored := j.step.View.RestoredAt()
	if restored == 0 || j.entry(1).At-restored > j.step.Retention() {
		return
	}
	name := strconv.FormatInt(restored, 10)
	for n := j.length(); n > 1; n-- {
		e := j.entry(n)
		if e.Kind == record.JournalRestored && e.Name == name {
			return
		}
	}
	j.Append(record.JournalRestored, name, 0, possibleSteps(j))
}

// NoteOwnRestore stores a restore whose backup has ended before a position. Each node restores at a time of its own, and only the first
// that leads counts: a later time would look like another restore, which puts every unsent operation in doubt.
func NoteOwnRestore(s *Step, at, position int64) {
	if at > s.View.RestoredAt() && position != s.View.RestoredFrom() {
		s.tables.PutRestore(at, position)
	}
}

// LearnOfRestore stores the time of another partition's restore, if this one knows of none.
func LearnOfRestore(s *Step, at int64) {
	if s.View.RestoredAt() == 0 {
		NoteRestore(s, at)
	}
}

// NoteRestore stores the time at which the partition was restored from a backup, unless it knows of a later restore.
func NoteRestore(s *Step, at int64) {
	if at > s.View.RestoredAt() {
		s.tables.PutRestoredAt(at)
	}
}
