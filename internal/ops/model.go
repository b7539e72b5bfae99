package ops

import (
	"encoding/json"
	"fmt"
	"slices"
)

// InstanceState is where a process instance stands. The numbers are those of the store.
type InstanceState uint8

// The states of an instance.
const (
	Active InstanceState = iota
	Completed
	Terminated
)

var instanceStates = []string{"ACTIVE", "COMPLETED", "TERMINATED"}

// String gives the name of the state as the API writes it.
func (s InstanceState) String() string {
	if int(s) < len(instanceStates) {
		return instanceStates[s]
	}
	return "UNKNOWN"
}

// MarshalText writes the state's name.
func (s InstanceState) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText reads the state's name.
func (s *InstanceState) UnmarshalText(text []byte) error {
	i := slices.Index(instanceStates, string(text))
	if i < 0 {
		return fmt.Errorf("operations store: %q is not an instance state", text)
	}
	*s = InstanceState(i)
	return nil
}

// Instance is a process instance. Times are ms since the epoch, 0 means not yet.
type Instance struct {
	Key              int64         `json:"processInstanceKey,string"`
	ProcessID        string        `json:"processDefinitionId"`
	Version          int32         `json:"processDefinitionVersion"`
	DefinitionKey    int64         `json:"processDefinitionKey,string"`
	ParentKey        int64         `json:"parentProcessInstanceKey,string,omitempty"`
	ParentElementKey int64         `json:"parentElementInstanceKey,string,omitempty"`
	BusinessID       string        `json:"businessId,omitempty"`
	Tags             []string      `json:"tags,omitempty"`
	State            InstanceState `json:"state"`
	HasIncident      bool          `json:"hasIncident"`
	StartedAt        int64         `json:"startedAt"`
	EndedAt          int64         `json:"endedAt,omitempty"`
	Steps            []Step        `json:"steps,omitempty"`
	// OmittedSteps counts the steps that Steps lacks because the history was shortened.
	OmittedSteps []OmittedSteps `json:"omittedSteps,omitempty"`
}

// Step is one element that an instance entered: an element instance.
type Step struct {
	Key       int64  `json:"elementInstanceKey,string,omitempty"`
	ScopeKey  int64  `json:"scopeKey,string,omitempty"` // the element instance or process instance around it
	ElementID string `json:"elementId"`
	Type      string `json:"type"`
	State     string `json:"state"` // ACTIVE, COMPLETED or TERMINATED
	EnteredAt int64  `json:"enteredAt"`
	LeftAt    int64  `json:"leftAt,omitempty"`
}

// Element is an element instance, with the instance that it belongs to.
type Element struct {
	Step
	InstanceKey   int64  `json:"processInstanceKey,string"`
	ProcessID     string `json:"processDefinitionId"`
	DefinitionKey int64  `json:"processDefinitionKey,string"`
	HasIncident   bool   `json:"hasIncident"`
	// IncidentKey is its open incident. Only a Finder sets it for the elements of a history.
	IncidentKey int64 `json:"-"`
}

// Variable is a variable of an instance as it is now, or was when its scope ended.
type Variable struct {
	Key         int64 `json:"variableKey,string"`
	InstanceKey int64 `json:"processInstanceKey,string"`
	// ScopeKey is the element instance that it belongs to, or the process instance; ElementID is that element, empty for
	// the process itself.
	ScopeKey  int64           `json:"scopeKey,string"`
	ElementID string          `json:"elementId,omitempty"`
	Name      string          `json:"name"`
	Value     json.RawMessage `json:"value"`
	ChangedAt int64           `json:"changedAt"`
}

// Job is an open job. One that ended is a step of its instance.
type Job struct {
	Key           int64  `json:"jobKey,string"`
	InstanceKey   int64  `json:"processInstanceKey,string"`
	ElementKey    int64  `json:"elementInstanceKey,string,omitempty"`
	DefinitionKey int64  `json:"processDefinitionKey,string,omitempty"`
	ProcessID     string `json:"processDefinitionId"`
	ElementID     string `json:"elementId"`
	Type          string `json:"type"`
	Worker        string `json:"worker,omitempty"` // who has it now
	Retries       int32  `json:"retries"`
	Deadline      int64  `json:"deadline,omitempty"` // end of the lease
	CreatedAt     int64  `json:"createdAt"`
	Error         string `json:"errorMessage,omitempty"` // of the last attempt
	// Kind and ListenerEvent are empty for the job of an element.
	Kind          string `json:"-"`
	ListenerEvent string `json:"-"`
}

// JobType is a kind of work: what of it is open, and who does it.
type JobType struct {
	Type string `json:"type"`
	// Open counts jobs that are there, Leased those of them that a worker has, Failed those without retries left.
	Open   int64 `json:"open"`
	Leased int64 `json:"leased"`
	Failed int64 `json:"failed"`
	// OldestAt is when the oldest open one was created; 0 without any.
	OldestAt int64    `json:"oldestAt,omitempty"`
	Workers  []Worker `json:"workers"`
}

// Worker is who was given jobs of a type, and when last.
type Worker struct {
	Name     string `json:"name"`
	LastSeen int64  `json:"lastSeen"`
}

// Incident is a place where an instance waits, or waited, for a person.
type Incident struct {
	Key           int64  `json:"incidentKey,string"`
	InstanceKey   int64  `json:"processInstanceKey,string"`
	ElementKey    int64  `json:"elementInstanceKey,string,omitempty"`
	DefinitionKey int64  `json:"processDefinitionKey,string,omitempty"`
	ProcessID     string `json:"processDefinitionId"`
	ElementID     string `json:"elementId"`
	JobKey        int64  `json:"jobKey,string,omitempty"`
	ErrorType     string `json:"errorType"`
	Error         string `json:"errorMessage"`
	CreatedAt     int64  `json:"createdAt"`
	ResolvedAt    int64  `json:"resolvedAt,omitempty"`
}

// Message is a message that is kept for somebody to come.
type Message struct {
	Key            int64  `json:"messageKey,string"`
	Name           string `json:"name"`
	CorrelationKey string `json:"correlationKey"`
	MessageID      string `json:"messageId,omitempty"`
	PublishedAt    int64  `json:"publishedAt"`
	Deadline       int64  `json:"deadline"`
}

// Subscription is an element that waits for a message.
type Subscription struct {
	Key            int64  `json:"messageSubscriptionKey,string"`
	InstanceKey    int64  `json:"processInstanceKey,string"`
	ElementKey     int64  `json:"elementInstanceKey,string"`
	ProcessID      string `json:"processDefinitionId"`
	ElementID      string `json:"elementId"` // the event that takes the message
	Name           string `json:"messageName"`
	CorrelationKey string `json:"correlationKey"`
	CreatedAt      int64  `json:"createdAt"`
	// DefinitionKey is that of the instance. It is read, and not written.
	DefinitionKey int64 `json:"-"`
}

// Timer is a timer that has not gone off yet. Those that start a process have no instance.
type Timer struct {
	Key           int64  `json:"timerKey,string"`
	InstanceKey   int64  `json:"processInstanceKey,string,omitempty"`
	ElementKey    int64  `json:"elementInstanceKey,string,omitempty"`
	DefinitionKey int64  `json:"processDefinitionKey,string"`
	ElementID     string `json:"elementId"` // the event that it triggers
	DueAt         int64  `json:"dueAt"`
	Repetitions   int32  `json:"repetitions"` // left, this one included; -1 without end
}

// Definition is a version of a process.
type Definition struct {
	Key          int64  `json:"processDefinitionKey,string"`
	ProcessID    string `json:"processDefinitionId"`
	Name         string `json:"name,omitempty"`
	Version      int32  `json:"version"`
	VersionTag   string `json:"versionTag,omitempty"`
	ResourceName string `json:"resourceName"`
	DeployedAt   int64  `json:"deployedAt"`
	// Active and Incidents count its running instances, and those of them that wait for a person.
	Active    int64 `json:"active"`
	Incidents int64 `json:"incidents"`
	// XML is its model; of one definition only, not in lists.
	XML string `json:"xml,omitempty"`
	// MayBeStrict is that of [record.Process].
	MayBeStrict bool `json:"-"`
	// DeletedAt is 0 unless the definition was deleted.
	DeletedAt int64 `json:"-"`
}

// ElementCount says how often an element of a definition is active now, has an open incident, and has ended so far.
type ElementCount struct {
	ElementID  string `json:"elementId"`
	Active     int64  `json:"active"`
	Incidents  int64  `json:"incidents"`
	Completed  int64  `json:"completed"`
	Terminated int64  `json:"terminated"`
}
