package inbox

import (
	"encoding/json"
	"errors"
	"testing"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// The same facts with the same content are one message, with another content two; without an id each counts; and tenants and
// channels have nothing in common.
func TestWhichMessagesAreTheSame(t *testing.T) {
	for _, c := range []struct {
		what   string
		change func(*contract.Inbound)
		same   bool
	}{
		{"the same", func(*contract.Inbound) {}, true},
		{"written differently", func(m *contract.Inbound) { m.Variables = json.RawMessage(" {\n\"a\": 1 }") }, true},
		{"received another way", func(m *contract.Inbound) { m.Raw.Headers = map[string]string{"Date": "now"} }, true},
		{"another content", func(m *contract.Inbound) { m.Variables = json.RawMessage(`{"a":2}`) }, false},
		{"another id", func(m *contract.Inbound) { m.ID = "PUT t-2" }, false},
		{"no id", func(m *contract.Inbound) { m.ID = "" }, false},
		{"another channel", func(m *contract.Inbound) { m.Channel = contract.ChannelGSMA }, false},
		{"another tenant", func(m *contract.Inbound) { m.Tenant = "bluebank" }, false},
	} {
		engine := newFakeEngine()
		b := New(engine)
		first, err := b.Receive(t.Context(), message())
		if err != nil || first.Duplicate {
			t.Fatalf("%+v %v", first, err)
		}
		m := message()
		c.change(&m)
		for n := range 2 {
			again, err := b.Receive(t.Context(), m)
			if want := c.same || n > 0 && m.ID != ""; err != nil || again.Duplicate != want || c.same && again.InstanceKey != first.InstanceKey {
				t.Errorf("%s, time %d: %+v %v, want a duplicate: %t", c.what, n+1, again, err, want)
			}
		}
	}
}

func TestWhatIsNotTaken(t *testing.T) {
	for _, c := range []struct {
		what   string
		change func(*contract.Inbound)
		want   error
	}{
		{"no tenant", func(m *contract.Inbound) { m.Tenant = "" }, ErrInvalid},
		{"unknown tenant", func(m *contract.Inbound) { m.Tenant = "bluebank" }, ErrUnknownTenant},
		{"no name", func(m *contract.Inbound) { m.Name = "" }, ErrInvalid},
		{"nothing that leads to a payment", func(m *contract.Inbound) { m.Key, m.Aliases = "", nil }, ErrInvalid},
		{"an alias instead of a key", func(m *contract.Inbound) { m.Key = "" }, nil},
		{"no variables", func(m *contract.Inbound) { m.Variables = nil }, nil},
		{"a list of variables", func(m *contract.Inbound) { m.Variables = json.RawMessage(`[1]`) }, ErrInvalid},
		{"no JSON", func(m *contract.Inbound) { m.Variables = json.RawMessage(`{`) }, ErrInvalid},
		{"negative patience", func(m *contract.Inbound) { m.PatienceSeconds = -1 }, ErrInvalid},
	} {
		engine := newFakeEngine()
		b := New(engine, Tenants(func(tenant string) bool { return tenant == "greenbank" }))
		m := message()
		c.change(&m)
		if _, err := b.Receive(t.Context(), m); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", c.what, err, c.want)
		}
		if (len(engine.started) == 1) != (c.want == nil) {
			t.Errorf("%s: %d were started", c.what, len(engine.started))
		}
	}
}

// However often a message is tried, what is written down of it stays small, and keeps its beginning and its end.
func TestStepsAreBounded(t *testing.T) {
	w := &work{Inbox: New(newFakeEngine())}
	for range 200 {
		w.note("offered", "no answer")
	}
	w.note("given up", "orphaned")
	if n := len(w.s.Steps); n != maxSteps || w.s.Steps[n-1].What != "given up" {
		t.Errorf("%d steps, the last is %+v", n, w.s.Steps[n-1])
	}
}

var _ Engine = (*sdk.Client)(nil)
