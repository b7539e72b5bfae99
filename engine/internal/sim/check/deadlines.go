package check

import (
	"container/heap"
	"math"

	"github.com/payhub/payhub/engine/record"
)

// deadlines proves that what ends by time ends exactly once, never before it is due by the clock of the leader that decides, and
// not much later than that leader could know: timers, leases of jobs, and the time for which messages are kept. What a leader
// could know is seen from what it decided: a leader that was frozen, or had no majority, decided nothing; one that goes on
// deciding after something was due, by its clock, has to end it soon. While nothing has gone wrong for a while the clock alone
// counts.
type deadlines struct {
	deaf
	j       *Judge
	open    map[int64]*deadline // by the key of the timer, the job or the message
	waiting map[int32]*byDue
	leads   map[int32]*lead
	fault   int64  // when the last one was injected
	expire  expiry // the latest
}

// expiry is a command that ends a message whose time is over.
type expiry struct{ key, position int64 }

// deadline is when something ends that has not ended.
type deadline struct {
	rule, what string
	key        int64
	partition  int32
	due        int64
	term       uint64 // in which it was seen to be due
	seen       int64  // true time of the first decision then, by which it was due
	decisions  int    // how many there had been
}

// lead is what a leader of a partition has decided in its term.
type lead struct {
	term      uint64
	since     int64 // its first time, by its own clock
	decisions int
}

// The bounds. A leader has decisionsToEnd decisions, because one decision does a limited number of things, and Options.Late
// ms of true time; calm is how long after a fault, in ms, its consequences may last.
const (
	decisionsToEnd = 50
	calm           = 30_000
)

func newDeadlines(j *Judge) *deadlines {
	return &deadlines{j: j, open: map[int64]*deadline{}, waiting: map[int32]*byDue{}, leads: map[int32]*lead{}, fault: math.MinInt64 / 2}
}

func (k *deadlines) listens() []record.ValueType {
	return []record.ValueType{record.TimerValue, record.JobValue, record.JobBatchValue, record.MessageValue}
}

// faulted implements checker.
func (k *deadlines) faulted() { k.fault = k.j.at }

func (k *deadlines) committed(e *Entry) {
	if !e.effective() {
		return
	}
	l := k.leads[e.Partition]
	if l == nil || l.term != e.Term {
		l = &lead{term: e.Term, since: e.Batch.Now}
		k.leads[e.Partition] = l
	}
	l.decisions++
	for waiting := k.of(e.Partition); len(*waiting) > 0 && (*waiting)[0].due <= e.Batch.Now; {
		d := heap.Pop(waiting).(*deadline)
		d.term, d.seen, d.decisions = e.Term, e.Real, l.decisions
	}
}

// of are the deadlines of a partition that have not been seen to be due.
func (k *deadlines) of(partition int32) *byDue {
	if k.waiting[partition] == nil {
		k.waiting[partition] = &byDue{}
	}
	return k.waiting[partition]
}

func (k *deadlines) record(e *Entry, r *record.Record) {
	if r.Type != record.Event {
		if r.Type == record.Command && r.ValueType == record.MessageValue && r.Intent == record.MessageExpire {
			k.expire = expiry{r.Key, r.Position}
		}
		return
	}
	switch v := r.Value.(type) {
	case *record.Timer:
		k.timer(e, r, v)
	case *record.JobBatch:
		if r.Intent == record.JobBatchActivated {
			for i, key := range v.JobKeys {
				k.begins(e, &deadline{rule: RuleDeadline, what: "the lease of job", key: key, due: v.Jobs[i].Deadline})
			}
		}
	case *record.Job:
		k.job(e, r, v)
	case *record.Message:
		k.message(e, r, v)
	}
}

func (k *deadlines) timer(e *Entry, r *record.Record, v *record.Timer) {
	if known := k.open[r.Key] != nil; known != (r.Intent != record.TimerCreated) {
		k.j.blame(RuleTimer, of(e, r), "timer %d is %s, and is that or has ended before, or never was", r.Key, r.IntentName())
		return
	}
	switch r.Intent {
	case record.TimerCreated:
		k.begins(e, &deadline{rule: RuleTimer, what: "timer", key: r.Key, due: v.DueDate})
	case record.TimerTriggered:
		k.ends(e, r)
	case record.TimerCanceled:
		delete(k.open, r.Key)
	}
}

// job follows leases; that a job has one at a time is the business of the checker leases.
func (k *deadlines) job(e *Entry, r *record.Record, v *record.Job) {
	switch r.Intent {
	case record.JobTimeoutUpdated:
		k.begins(e, &deadline{rule: RuleDeadline, what: "the lease of job", key: r.Key, due: v.Deadline})
	case record.JobTimedOut:
		k.ends(e, r)
	case record.JobCompleted, record.JobCanceled, record.JobFailed, record.JobErrorThrown, record.JobYielded:
		delete(k.open, r.Key)
	}
}

// message follows how long messages are kept. One that was withdrawn, or taken by the only one it was meant for, is gone before.
func (k *deadlines) message(e *Entry, r *record.Record, v *record.Message) {
	switch {
	case r.Intent == record.MessagePublished && v.TimeToLive > 0:
		k.begins(e, &deadline{rule: RuleDeadline, what: "message", key: r.Key, due: v.Deadline})
	case r.Intent == record.MessageExpired && k.expire == expiry{r.Key, r.SourcePosition}:
		k.ends(e, r)
	case r.Intent == record.MessageExpired:
		delete(k.open, r.Key)
	}
}

func (k *deadlines) begins(e *Entry, d *deadline) {
	d.partition = e.Partition
	k.open[d.key] = d
	heap.Push(k.of(e.Partition), d)
}

// ends judges the moment in which something ended by time.
func (k *deadlines) ends(e *Entry, r *record.Record) {
	d := k.open[r.Key]
	if d == nil {
		k.j.blame(RuleDeadline, of(e, r), "%s %d is %s, and has ended before, or never was", r.ValueType, r.Key, r.IntentName())
		return
	}
	delete(k.open, r.Key)
	now, l := e.Batch.Now, k.leads[e.Partition]
	late, real := now-max(d.due, l.since), e.Real-d.seen
	switch {
	case now < d.due:
		k.j.blame(d.rule, of(e, r), "%s %d ended at %d, %d ms early", d.what, d.key, now, d.due-now)
	case d.term == e.Term && real > k.j.options.Late && l.decisions-d.decisions > decisionsToEnd:
		k.j.blame(d.rule, of(e, r), "%s %d ended %d ms after its leader first decided anything when it was due, and %d decisions later",
			d.what, d.key, real, l.decisions-d.decisions)
	case late > k.j.options.Late && e.Real-late > k.fault+calm:
		k.j.blame(d.rule, of(e, r), "%s %d ended %d ms late, and its leader could have known for %d ms, in which nothing went wrong",
			d.what, d.key, now-d.due, late)
	}
}

// end looks for what never ended although it was due.
func (k *deadlines) end([]string) {
	for _, key := range sorted(k.open) {
		d := k.open[key]
		if last := k.j.open.lastNow[d.partition]; d.due+k.j.options.Late < last {
			k.j.blame(d.rule, where{partition: d.partition, key: key}, "%s %d was due at %d and has not ended at %d", d.what, key, d.due, last)
		}
	}
}

// byDue is a heap.
type byDue []*deadline

func (d byDue) Len() int           { return len(d) }
func (d byDue) Less(i, j int) bool { return d[i].due < d[j].due }
func (d byDue) Swap(i, j int)      { d[i], d[j] = d[j], d[i] }

// Push implements heap.Interface.
func (d *byDue) Push(x any) { *d = append(*d, x.(*deadline)) }

// Pop implements heap.Interface.
func (d *byDue) Pop() any {
	last := (*d)[len(*d)-1]
	*d = (*d)[:len(*d)-1]
	return last
}
