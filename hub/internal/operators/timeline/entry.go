package timeline

import (
	"cmp"
	"maps"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/words"
)

// Kind says what an entry is about.
type Kind string

// The kinds of entries. A sequel is a later payment that moves the same money.
const (
	Request   Kind = "request"
	Step      Kind = "step"
	Operation Kind = "operation"
	Incident  Kind = "incident"
	Action    Kind = "action"
	Outcome   Kind = "outcome"
	Sequel    Kind = "sequel"
	Delivery  Kind = "delivery"
	Wait      Kind = "wait"
)

// Entry is one line of a timeline. Times are ms since the epoch.
type Entry struct {
	At   int64 `json:"at"`
	Kind Kind  `json:"kind"`
	// Text never has personal data. Detail may, because a provider, a worker or an operator has written it.
	Text   string `json:"text"`
	Detail string `json:"detail,omitempty"`
	// Next says what follows a wait, and who must act.
	Next    string  `json:"next,omitempty"`
	Wording Wording `json:"wording,omitzero"`
	// Code is the cause of a rejection or a doubt.
	Code   string          `json:"code,omitempty"`
	Amount contract.Amount `json:"amount,omitzero"`
	// Result is that of an action, which Detail has in English.
	Result contract.Fact `json:"result,omitzero"`
	// By is the caller or the operator. Reference is the id of the request, the webhook or the sequel, or a receipt.
	By        string `json:"by,omitempty"`
	Reference string `json:"reference,omitempty"`
	// Until is when a wait ends at the latest, or when a delivery is attempted again.
	Until int64 `json:"until,omitempty"`
	// Took is set for a step that has waited.
	Took int64 `json:"took,omitempty"`
	// Times is set if the entry stands for several equal ones in a row, or for several attempts.
	Times int `json:"times,omitempty"`
}

// Wording has the keys of Text and Next in the console's catalogue, which gives them in the user's language.
type Wording struct {
	Text   string `json:"text"`
	Next   string `json:"next,omitempty"`
	Values values `json:"values,omitempty"`
}

// values fill the placeholders of a text.
type values map[string]string

func (v values) with(others values) values {
	maps.Copy(v, others)
	return v
}

// valueNames are the values that have a text of their own, with the prefix of its key.
var valueNames = map[string]string{"operation": "operation", "action": "action.kind", "decision": "decision", "kind": "kind"}

func newEntry(at int64, kind Kind, key string, v values) Entry {
	return Entry{At: at, Kind: kind, Wording: Wording{Values: v}}.reworded(key)
}

func (e Entry) reworded(key string) Entry {
	e.Wording.Text = "entry." + key
	e.Text = e.Wording.english(e.Wording.Text)
	return e
}

// then adds what follows a wait.
func (e Entry) then(key string, until int64) Entry {
	e.Wording.Next, e.Until = "next."+key, until
	e.Next = e.Wording.english(e.Wording.Next)
	return e
}

func (w Wording) english(key string) string {
	named := maps.Clone(w.Values)
	for name, value := range named {
		named[name] = cmp.Or(words.Named(valueNames[name], value), "?")
	}
	return cmp.Or(words.FirstComplete([]string{key}, named), key)
}

func dateText(at int64) string { return time.UnixMilli(at).UTC().Format(time.RFC3339) }
