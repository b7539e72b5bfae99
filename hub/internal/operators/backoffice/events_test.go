package backoffice_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/ops"
)

// stream reads events until one has a text in it; it gives that event's id.
func stream(t *testing.T, body *bufio.Scanner, want string) (id string) {
	t.Helper()
	for body.Scan() {
		line := body.Text()
		if value, ok := strings.CutPrefix(line, "id: "); ok {
			id = value
		}
		if strings.Contains(line, want) {
			return id
		}
	}
	t.Fatalf("the stream ended without %q: %v", want, body.Err())
	return ""
}

func TestChangesComeAsTheyHappen(t *testing.T) {
	d := newDesk(t)
	server := httptest.NewServer(d.mux)
	defer server.Close()
	listen := func(lastID string) (*bufio.Scanner, func()) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		r, err := http.NewRequestWithContext(ctx, "GET", server.URL+"/api/v1/events", nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Last-Event-ID", lastID)
		answer, err := server.Client().Do(r)
		if err != nil {
			t.Fatal(err)
		}
		return bufio.NewScanner(answer.Body), func() { cancel(); answer.Body.Close() }
	}
	first, close := listen("")
	stream(t, first, ": welcome")
	now := time.Now().UnixMilli()
	c := ops.NewChanges(1, 30)
	c.Progress = ops.Progress{Position: 31, Timestamp: now}
	c.Payments[300] = &ops.PaymentChange{ChangedAt: now, Facts: map[string]json.RawMessage{"credit": json.RawMessage(`{"outcome":"done"}`), "book": json.RawMessage(`{"outcome":"done"}`)}}
	if err := d.store.Apply(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	id := stream(t, first, `"state":"COMMITTED"`)
	close()

	again, close := listen(id) // what came just before the id comes again: nothing is missed
	defer close()
	stream(t, again, doubted)
	old, close := listen(fmt.Sprint(now - time.Hour.Milliseconds()))
	defer close()
	stream(t, old, "event: reset")

	d.api.Close() // the process ends: so do its streams
	for again.Scan() {
	}
	if err := again.Err(); err != nil {
		t.Errorf("the stream did not end by itself: %v", err)
	}
	d.api.Close()
}
