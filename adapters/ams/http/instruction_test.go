package http

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// An adapter that compares whole bodies would reject a repeat whose instruction differs, so it gets none unless it opts in.
func TestOnlyAnAdapterThatOptsInGetsTheInstruction(t *testing.T) {
	bodies := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		bodies <- string(body)
		fmt.Fprint(w, string(body))
	}))
	defer server.Close()
	ctx := ams.WithInstruction(t.Context(), contract.Instruction{Description: "May wages"})
	credit := guard.Move{Operation: ams.OperationCredit, Reference: "t:credit", Account: "1", Amount: money.Amount{Minor: 1, Currency: "USD"}}
	for _, optsIn := range []bool{false, true} {
		c := &core{Options: Options{URL: server.URL, HTTP: server.Client(), Timeout: time.Minute, SendInstruction: optsIn}}
		if outcome := c.Do(ctx, credit); outcome.Kind() != ams.KindDone {
			t.Fatal(outcome.Err())
		}
		if body := <-bodies; strings.Contains(body, "instruction") != optsIn || strings.Contains(body, "May wages") != optsIn {
			t.Errorf("with SendInstruction %t, the body is %s", optsIn, body)
		}
	}
}
