package ops

import (
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
)

// Changes is what a run of records of one partition changes in the store. What came and went
// within the run is left out before it gets here.
type Changes struct {
	// Partition and Progress say which records these are, by the last of them. After is the position that the store must
	// have reached: the one before the first of them.
	Partition int32
	After     int64
	Progress  Progress

	// Topics says how far the topics were read that the records came through; nil when they came from the engine.
	Topics *TopicProgress

	// Instances, by key.
	Instances map[int64]*InstanceChange
	// Payments are root variables of instances that are payments or may be, by instance key.
	Payments map[int64]*PaymentChange
	// Elements are the active element instances that came to be, by key; nil is one that ended.
	Elements map[int64]*Element
	// Ended counts the ends of elements.
	Ended map[DefinitionElement]Ends
	// Jobs are the open jobs that came to be or changed, by key; nil is one that ended.
	Jobs map[int64]*Job
	// Workers tell when a worker was given jobs last, ms since the epoch.
	Workers map[JobWorker]int64
	// Incidents are those that came to be or were resolved, by key. Of one that came to be
	// earlier only ResolvedAt is set.
	Incidents map[int64]*Incident
	EventChanges
	// Definitions are those that were deployed.
	Definitions []Definition
	// Tasks are user tasks and forms.
	Tasks TaskChanges
	// Models are decisions, their evaluations, deletions and migrations.
	Models ModelChanges
	// Archive has the variables of the messages that carry an [ArchivePart], in their order.
	Archive []json.RawMessage
	// Inbound are messages from outside, by instance key.
	Inbound map[int64]*InboundChange
	// Settlements are flows that make the books agree after a late success, by instance key.
	Settlements map[int64]*SettlementChange
	// Actions are what operators did, by instance key.
	Actions map[int64]*ActionChange
	// Batches are batches of payments, by instance key.
	Batches map[int64]*BatchChange
}

// EventChanges is the part of [Changes] about the events that instances wait for.
type EventChanges struct {
	// Messages are those that are kept, by key; nil is one that is no longer.
	Messages map[int64]*Message
	// Subscriptions are those that were opened, by key; nil is one that was closed.
	Subscriptions map[int64]*Subscription
	// Timers are those that were started, by key; nil is one that has ended.
	Timers map[int64]*Timer
}

// DefinitionElement names an element of a process definition.
type DefinitionElement struct {
	DefinitionKey int64
	ElementID     string
}

// Ends counts how elements ended.
type Ends struct{ Completed, Terminated int64 }

// JobWorker is a worker and a type of its jobs.
type JobWorker struct{ Type, Name string }

// InstanceChange is what happened to an instance.
type InstanceChange struct {
	// New is the whole instance, when it came to be in this run.
	New *Instance
	// Early says that variables of the instance itself were made, which happens before it comes to be too.
	Early bool
	// ForPayee is set if the instance was started for the payee's side of a payment.
	ForPayee bool
	// State and EndedAt say how it ended; Active when it did not.
	State   InstanceState
	EndedAt int64
	// Events are the lines to add, see Event.Append, and LastKey the highest key in them.
	Events  []byte
	LastKey int64
}

// Add adds an event to the history of an instance.
func (c *InstanceChange) Add(instance int64, e Event) {
	c.Events = e.Append(c.Events, instance)
	if e.Key>>partitionBits == instance>>partitionBits { // a message may come from another partition
		c.LastKey = max(c.LastKey, e.Key)
	}
}

// PaymentChange is what is new about a payment.
type PaymentChange struct {
	// Facts are root variables that matter for a payment, JSON by name.
	Facts map[string]json.RawMessage
	// Journal has the new entries of its journal.
	Journal []sdk.JournalEntry
	// Positions are those of the entries in the log. An entry without one gives no event.
	Positions []int64
	// Failures counts failed attempts of workers.
	Failures int64
	// ChangedAt is the time of the last change.
	ChangedAt int64
	// EndedAt is the time when the instance ended; 0 when it did not.
	EndedAt int64
}

// NoteStep records that the instance has a money task, so that its variables do not tell its state.
func (c *PaymentChange) NoteStep() { c.Facts[factSteps] = json.RawMessage("true") }

// NewChanges makes an empty set of changes of a partition, to follow a position.
func NewChanges(partition int32, after int64) *Changes {
	return &Changes{
		Partition: partition, After: after, Tasks: TaskChanges{Attributes: map[int64]*UserTask{}, States: map[int64]string{}},
		Instances: map[int64]*InstanceChange{}, Payments: map[int64]*PaymentChange{}, Elements: map[int64]*Element{},
		Ended: map[DefinitionElement]Ends{}, Jobs: map[int64]*Job{}, Workers: map[JobWorker]int64{}, Incidents: map[int64]*Incident{},
		EventChanges: EventChanges{Messages: map[int64]*Message{}, Subscriptions: map[int64]*Subscription{}, Timers: map[int64]*Timer{}},
		Inbound:      map[int64]*InboundChange{}, Settlements: map[int64]*SettlementChange{}, Actions: map[int64]*ActionChange{},
		Batches: map[int64]*BatchChange{},
	}
}
