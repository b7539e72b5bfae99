package record

// The intents of a Journal.
const (
	JournalAppend   Intent = iota // command: append an entry
	JournalAppended               // an entry was appended; the first one opens the journal
	JournalExists                 // response only: an entry with this unique name exists
)

var journalIntents = []string{"APPEND", "APPENDED", "EXISTS"}

// The kinds of journal entries. Clients write JournalClient only; the engine writes the others.
const (
	JournalClient   = "CLIENT"   // Name and Variables are the client's
	JournalJob      = "JOB"      // a job of type Name was created, with its input
	JournalResult   = "RESULT"   // the job of entry Ref was completed, with its output
	JournalTask     = "TASK"     // a job of type Name, which the rules do not select, was open after the first JournalJob
	JournalSet      = "SET"      // the process set these root variables
	JournalError    = "ERROR"    // a BPMN error with the code Name was thrown
	JournalIncident = "INCIDENT" // an incident of type Name was raised
	JournalResolved = "RESOLVED" // an incident of type Name was resolved
	JournalEnd      = "END"      // the owner ended; Name is InstanceCompleted or InstanceTerminated
)

// JournalEarlyTask is a [JournalTask] before the first [JournalJob]. Its variable process lists the called processes around the job.
// Only rules that name a harmless job type get such entries, and they came with data format 9.
const JournalEarlyTask = "EARLY_TASK"

// JournalHarmless begins an entry of [JournalRules.JobTypes] that names a job type which needs no [JournalEarlyTask].
const JournalHarmless = "!"

// The names of the client entries that the engine itself reads. After the owner's end, the last of them decides when the journal expires.
const (
	JournalPin   = "$pin"   // the journal and its idempotency key do not expire
	JournalUnpin = "$unpin" // their retention starts again
)

// Journal is one entry in the append-only journal of a root process instance, its owner. The record's key is the owner.
type Journal struct {
	ProcessInstanceKey int64 `json:"processInstanceKey"`
	// Sequence counts the entries from 1. In a command it is the number that the entry must get, or 0 for any.
	Sequence  int32    `json:"sequence"`
	Kind      string   `json:"kind"`
	Name      string   `json:"name"`
	Ref       int32    `json:"ref"`
	Variables Document `json:"variables"`
	// Unique makes a command append nothing if a client's entry has the same name.
	Unique bool `json:"-"`
	// Incident makes a command raise an incident with this message at the owner.
	Incident string `json:"-"`
	// Rules are set in the entry that opens a journal, if they are new to the partition. RulesID is set in every such entry.
	Rules   JournalRules `json:"-"`
	RulesID string       `json:"-"`
}

// ValueType implements Value.
func (*Journal) ValueType() ValueType { return JournalValue }

// Fields implements Value.
func (v *Journal) Fields(c *Codec) {
	c.Int(&v.ProcessInstanceKey)
	c.Int32(&v.Sequence)
	c.String(&v.Kind)
	c.String(&v.Name)
	c.Int32(&v.Ref)
	v.Variables.fields(c)
	c.Bool(&v.Unique)
	c.String(&v.Incident)
	if c.String(&v.RulesID); v.RulesID != "" {
		v.Rules.Fields(c)
	}
}

// JournalEntry is an entry as it is stored and read.
type JournalEntry struct {
	At        int64 // ms since the epoch
	Kind      string
	Name      string
	Ref       int32
	Variables Document
}

// Fields passes the entry to a codec.
func (e *JournalEntry) Fields(c *Codec) {
	c.Int(&e.At)
	c.String(&e.Kind)
	c.String(&e.Name)
	c.Int32(&e.Ref)
	e.Variables.fields(c)
}

// JournalRules select what the engine journals and protects for one instance. See JournalRules in engine.proto.
type JournalRules struct {
	JobTypes         []string
	DetailedJobTypes []string
	JobVariables     []string
	JobTargets       []string
	Watched          []string
	Protected        []string
	Constant         []string
	Steps            StepRules // came with data format 3
}

// Fields passes the rules to a codec.
func (r *JournalRules) Fields(c *Codec) {
	if c.head(r.Steps.JobTypePrefix != "") {
		r.Steps.fields(c)
	}
	for _, list := range []*[]string{&r.JobTypes, &r.DetailedJobTypes, &r.JobVariables, &r.JobTargets, &r.Watched, &r.Protected, &r.Constant} {
		c.Strings(list)
	}
}

// CreateExtras are the parts of a create command that came with data format 2.
type CreateExtras struct {
	// JournalName, unless empty, opens a journal whose first entry has this name and JournalVariables.
	JournalName      string
	JournalVariables Document
	Rules            JournalRules
	// Companions are created if and only if the instance is.
	Companions []Companion
}

// Companion is an instance that is created together with another one, under an idempotency key of its own.
type Companion struct {
	TenantID, API, IdempotencyKey string
	BodyHash                      []byte
	BpmnProcessID                 string
	Variables                     Document
}

// IsZero reports whether there are no extras.
func (x *CreateExtras) IsZero() bool { return x.JournalName == "" && len(x.Companions) == 0 }

func (x *CreateExtras) fields(c *Codec) {
	c.String(&x.JournalName)
	x.JournalVariables.fields(c)
	x.Rules.Fields(c)
	List(c, &x.Companions, func(v *Companion, c *Codec) {
		c.String(&v.TenantID)
		c.String(&v.API)
		c.String(&v.IdempotencyKey)
		c.Blob(&v.BodyHash)
		c.String(&v.BpmnProcessID)
		v.Variables.fields(c)
	})
}

// MaxEntryVariables limits the variables of a client's journal entry, in bytes of JSON.
const MaxEntryVariables = 64 << 10
