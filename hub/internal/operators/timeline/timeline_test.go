package timeline

import (
	"reflect"
	"testing"

	"github.com/payhub/payhub/internal/ops"
)

func TestRepeatsAreOneEntryAndWaitsComeLast(t *testing.T) {
	flow := Flow{
		Names:         map[string]string{"settle": "Settle"},
		Steps:         []ops.Step{{Key: 1, ElementID: "reply", Type: "RECEIVE_TASK", EnteredAt: 2}},
		Timers:        []ops.Timer{{ElementKey: 1, DueAt: 900}, {ElementKey: 1, DueAt: 500}, {ElementKey: 99, DueAt: 100}},
		Subscriptions: []ops.Subscription{{ElementKey: 1, Name: "delivered"}},
	}
	for key := range int64(8) {
		step := ops.Step{Key: 10 + key, ElementID: "settle", Type: "SERVICE_TASK", State: "COMPLETED", EnteredAt: 10 + key, LeftAt: 11 + key}
		flow.Steps = append(flow.Steps, step)
		flow.History = append(flow.History, ops.Event{Kind: ops.Failed, ScopeKey: step.Key, Value: []byte(`"waiting"`)})
	}
	got := Of(Facts{Transfer: ops.Transfer{StartedAt: 1}, Flows: []Flow{flow}, Callbacks: []Callback{{At: 5, Error: "status 503"}}})
	want := []Entry{
		{At: 1, Kind: Request, Text: "Accepted"},
		{At: 5, Kind: Delivery, Text: "Callback failed", Detail: "status 503"},
		{At: 10, Kind: Step, Text: "Settle: completed", Times: 8},
		{At: 2, Kind: Wait, Text: "reply: waits for the message delivered", Until: 500},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
