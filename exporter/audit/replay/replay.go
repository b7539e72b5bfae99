// Package replay goes through the life of a process instance again, from its records in the audit stream alone: each
// step with its time, and the variables as they were then.
//
// This package is not part of the supported API, and may change in any release.
package replay

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/payhub/payhub/flows/contract"
)

// Step is something that happened to an instance.
type Step struct {
	// Time is when it was decided, ms since the epoch; Position is the record's in its partition.
	Time     int64 `json:"time"`
	Position int64 `json:"position"`
	// Instance is the process instance: the requested one, one that it called, or a settlement.
	Instance string `json:"processInstanceKey"`
	// Element is where it happened, by its id in the model, and Type its kind.
	Element string `json:"elementId,omitempty"`
	Type    string `json:"elementType,omitempty"`
	// What happened, in words; Detail says more, such as an error.
	What   string `json:"what"`
	Detail string `json:"detail,omitempty"`
	// Changed are the variables that were set since the step before, and Variables all that were seen there then.
	Changed   map[string]json.RawMessage `json:"changed,omitempty"`
	Variables map[string]json.RawMessage `json:"variables"`
}

// Record is what is read of a record as Zeebe's exporters write it.
type Record struct {
	Key       int64  `json:"key"`
	Position  int64  `json:"position"`
	Timestamp int64  `json:"timestamp"`
	ValueType string `json:"valueType"`
	Intent    string `json:"intent"`
	Kind      string `json:"recordType"`
	Value     Value  `json:"value"`
}

// Value has the fields that are read of all value types together.
type Value struct {
	ProcessInstanceKey       int64  `json:"processInstanceKey"`
	ParentProcessInstanceKey int64  `json:"parentProcessInstanceKey"`
	ProcessID                string `json:"bpmnProcessId"`
	ElementID                string `json:"elementId"`
	ElementInstanceKey       int64  `json:"elementInstanceKey"`
	ElementType              string `json:"bpmnElementType"`
	FlowScopeKey             int64  `json:"flowScopeKey"`
	ScopeKey                 int64  `json:"scopeKey"`
	Name                     string `json:"name"`
	Value                    any    `json:"value"` // of a variable: JSON in a text
	Type                     string `json:"type"`
	Worker                   string `json:"worker"`
	ErrorType                string `json:"errorType"`
	ErrorMessage             string `json:"errorMessage"`
	ErrorCode                string `json:"errorCode"`
	MessageName              string `json:"messageName"`
	TargetElementID          string `json:"targetElementId"`
	DueDate                  int64  `json:"dueDate"` // ms since the epoch
}

// Read reads a record's JSON; a field that it does not know is passed over.
func Read(text []byte) (r Record, err error) {
	err = json.Unmarshal(text, &r)
	return r, err
}

// transactionVariable is the variable of an instance that makes it a payment.
const transactionVariable = "transactionId"

// Begins tells whether a record says which instance a payment is: by the payment's id, or by the instance's key.
func (r *Record) Begins(payment string) (instance int64, ok bool) {
	if r.namesPayment() {
		return r.Value.ProcessInstanceKey, r.Value.Value == strconv.Quote(payment)
	}
	return r.Key, r.ValueType == "PROCESS_INSTANCE" && r.Key == r.Value.ProcessInstanceKey && strconv.FormatInt(r.Key, 10) == payment
}

func (r *Record) namesPayment() bool {
	return r.ValueType == "VARIABLE" && r.Value.Name == transactionVariable && r.Value.ScopeKey == r.Value.ProcessInstanceKey
}

// scope is an element instance with the variables that are its own.
type scope struct {
	parent        int64
	element, kind string
	variables     map[string]json.RawMessage
}

// Replay goes through an instance's records, in their order.
type Replay struct {
	payment   string // the transaction id as JSON; empty until its variable was read
	instances map[int64]bool
	scopes    map[int64]*scope
	changed   map[string]json.RawMessage
	steps     []Step
}

// New makes the replay of an instance, of those that it calls, and of its settlements.
func New(instance int64) *Replay {
	return &Replay{instances: map[int64]bool{instance: true}, scopes: map[int64]*scope{}, changed: map[string]json.RawMessage{}}
}

// Concerns reports whether a record belongs to the instance, to one that it called, or to one of its settlements.
func (p *Replay) Concerns(r *Record) bool {
	// A settlement has no parent, and a stream need not have the journal that links it, so it is recognized by the payment's id.
	if id, _ := r.Value.Value.(string); r.namesPayment() {
		switch {
		case p.payment == "" && p.instances[r.Value.ProcessInstanceKey]:
			p.payment = id
		case id == p.payment && r.Value.ProcessID == contract.PaymentSettlement:
			p.instances[r.Value.ProcessInstanceKey] = true
		}
	}
	if r.ValueType == "PROCESS_INSTANCE" && p.instances[r.Value.ParentProcessInstanceKey] {
		p.instances[r.Value.ProcessInstanceKey] = true
	}
	return p.instances[r.Value.ProcessInstanceKey]
}

// Steps gives what happened so far.
func (p *Replay) Steps() []Step { return p.steps }

// Add takes the next record that concerns the instance.
func (p *Replay) Add(r *Record) {
	if r.Kind != "EVENT" {
		return
	}
	v := &r.Value
	switch r.ValueType + " " + r.Intent {
	case "PROCESS_INSTANCE ELEMENT_ACTIVATING":
		p.own(r.Key)
		s := p.scopes[r.Key]
		s.parent, s.element, s.kind = max(0, v.FlowScopeKey), v.ElementID, v.ElementType
	case "PROCESS_INSTANCE ELEMENT_ACTIVATED":
		p.step(r, r.Key, "entered", "")
	case "PROCESS_INSTANCE ELEMENT_COMPLETED":
		p.step(r, r.Key, "left", "")
		delete(p.scopes, r.Key)
	case "PROCESS_INSTANCE ELEMENT_TERMINATED":
		p.step(r, r.Key, "terminated", "")
		delete(p.scopes, r.Key)
	case "VARIABLE CREATED", "VARIABLE UPDATED":
		if text, ok := v.Value.(string); ok && json.Valid([]byte(text)) {
			p.own(v.ScopeKey)[v.Name], p.changed[v.Name] = json.RawMessage(text), json.RawMessage(text)
		}
	default:
		if what, detail := describe(r); what != "" {
			p.step(r, v.ElementInstanceKey, what, detail)
		}
	}
}

// own gives the variables of a scope; they may come before the scope itself does.
func (p *Replay) own(key int64) map[string]json.RawMessage {
	if p.scopes[key] == nil {
		p.scopes[key] = &scope{variables: map[string]json.RawMessage{}}
	}
	return p.scopes[key].variables
}

// describe words what happens beside the way through the model; "" is nothing to speak of.
func describe(r *Record) (what, detail string) {
	v := &r.Value
	switch r.ValueType + " " + r.Intent {
	case "JOB CREATED":
		return "job " + v.Type + " offered", ""
	case "JOB COMPLETED":
		return "job " + v.Type + " done", v.Worker
	case "JOB FAILED":
		return "job " + v.Type + " failed", v.ErrorMessage
	case "JOB TIMED_OUT":
		return "job " + v.Type + " timed out", v.Worker
	case "JOB ERROR_THROWN":
		return "job " + v.Type + " threw " + v.ErrorCode, v.ErrorMessage
	case "JOB CANCELED":
		return "job " + v.Type + " withdrawn", ""
	case "INCIDENT CREATED":
		return "stuck: " + v.ErrorType, v.ErrorMessage
	case "INCIDENT RESOLVED":
		return "continues after " + v.ErrorType, ""
	case "TIMER CREATED":
		return "waits for a timer", ""
	case "TIMER TRIGGERED":
		return "timer went off", ""
	case "PROCESS_MESSAGE_SUBSCRIPTION CREATED":
		return "waits for the message " + v.MessageName, ""
	case "PROCESS_MESSAGE_SUBSCRIPTION CORRELATED":
		return "got the message " + v.MessageName, ""
	}
	return "", ""
}

// step notes a step at an element instance, with the variables that are seen there.
func (p *Replay) step(r *Record, at int64, what, detail string) {
	s := Step{
		Time: r.Timestamp, Position: r.Position, Instance: fmt.Sprint(r.Value.ProcessInstanceKey), What: what, Detail: detail,
		Element: r.Value.ElementID, Changed: p.changed, Variables: map[string]json.RawMessage{},
	}
	if s.Element == "" {
		s.Element = r.Value.TargetElementID
	}
	var chain []*scope
	for key := at; p.scopes[key] != nil && len(chain) < len(p.scopes); key = p.scopes[key].parent {
		chain = append(chain, p.scopes[key])
	}
	if len(chain) > 0 && chain[0].element != "" {
		s.Element, s.Type = chain[0].element, chain[0].kind
	}
	for _, outer := range slices.Backward(chain) {
		maps.Copy(s.Variables, outer.variables)
	}
	p.changed = map[string]json.RawMessage{}
	p.steps = append(p.steps, s)
}
