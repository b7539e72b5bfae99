package inbox

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// buffer is an engine for messages that nobody waits for: which were published, and which are kept.
type buffer struct {
	*fakeEngine
	published, kept []string
}

func (b *buffer) PublishRemembered(_ context.Context, m sdk.Message, _ time.Duration) (sdk.PublishOutcome, error) {
	if slices.Contains(b.published, m.ID) {
		return sdk.PublishOutcome{Outcome: sdk.Duplicate, MessageKey: 1}, nil
	}
	b.published, b.kept = append(b.published, m.ID), append(b.kept, m.ID)
	return sdk.PublishOutcome{Outcome: sdk.Buffered, MessageKey: 1}, nil
}

func (b *buffer) Withdraw(_ context.Context, m sdk.Message) (sdk.PublishOutcome, error) {
	o := sdk.PublishOutcome{Outcome: sdk.NotCorrelated}
	if slices.Contains(b.published, m.ID) {
		o.MessageKey = 1
	}
	b.kept = slices.DeleteFunc(b.kept, func(id string) bool { return id == m.ID })
	return o, nil
}

// A worker is killed at any time while it hands a message over, and another one does the job again: the engine never keeps two
// copies, never none while the flow waits, and none once a peer has it.
func TestAHandOverThatIsDoneAgainKeepsOneCopy(t *testing.T) {
	answers := true
	peer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if answers {
			writeJSON(w, http.StatusOK, answeredOffer{Answer: answerTaken})
			return
		}
		w.WriteHeader(http.StatusBadGateway)
	}))
	defer peer.Close()
	defer peer.CloseClientConnections()
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	engine := &buffer{fakeEngine: newFakeEngine()}
	b := New(engine, Clock(func() time.Time { return now }),
		Peers(keyFor(1), Peer{Name: "green", URL: peer.URL, PublicKey: publicOf(keyFor(2)), Transport: &http.Transport{DisableKeepAlives: true}}))
	job := sdk.Job[variables]{Variables: variables{Message: message(), Inbound: contract.InboundStatus{
		Key: "k", Since: now, Until: now.Add(time.Minute), InboxSearch: contract.InboxSearch{Attempt: 1},
	}}}
	if _, err := engine.PublishRemembered(t.Context(), sdk.Message{ID: "k#1"}, 0); err != nil {
		t.Fatal(err)
	}
	answers = false
	for n := range 4 { // the same job, its answer lost each time
		out, done := b.handOver(t.Context(), job).Value()
		if s := out.Inbound; !done || len(engine.kept) != 1 || engine.kept[0] != "k#"+string(rune('0'+s.Attempt)) || s.Next != contract.InboxWait {
			t.Fatalf("time %d: kept %v, %+v", n+1, engine.kept, s)
		}
	}
	answers = true
	out, _ := b.handOver(t.Context(), job).Value()
	if s := out.Inbound; s.Outcome != contract.InboxForwarded || s.Peer != "green" || len(engine.kept) > 0 {
		t.Errorf("kept %v, %+v", engine.kept, s)
	}
	// A day of silence ends at the desk.
	answers = false
	now = now.Add(25 * time.Hour)
	out, _ = b.handOver(t.Context(), job).Value()
	if s := out.Inbound; s.Outcome != contract.InboxOrphaned || s.Next != contract.InboxDesk || len(engine.kept) > 0 || !slices.Equal(s.Silent, []string{"green"}) {
		t.Errorf("kept %v, %+v", engine.kept, s)
	}
}
