//go:build slow

package connectors

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/executable"
)

// From a name to a served job of a running payhub: what a connector's author does first, and how long it takes.
func TestANewConnectorServesAJobWithinAMinute(t *testing.T) {
	needs(t, "go")
	payhub := executable.Path(t)
	address := startDev(t, payhub).GRPC
	target, err := sdktest.NewTarget(sdktest.Payments())
	if err != nil {
		t.Fatal(err)
	}
	defer target.Close()
	dir := filepath.Join(t.TempDir(), "acme-bank")

	began := time.Now()
	step := began
	took := func(what string) {
		fmt.Printf("%-45s %6.1f s\n", what, time.Since(step).Seconds())
		step = time.Now()
	}
	if out, err := run(t, ".", nil, payhub, "connector", "new", "acme-bank", "--dir", dir); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	took("payhub connector new acme-bank")
	if out, err := run(t, dir, nil, "go", "build", "-o", "bin/acme-bank", "."); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	took("go build")
	environ := []string{"ZEEBE_ADDRESS=" + address, "TARGET_URL=" + target.URL(), "SECRET_TOKEN=a-token"}
	connector, err := sdktest.CommandWith(dir, environ, &strings.Builder{}, filepath.Join(dir, "bin/acme-bank"))
	if err != nil {
		t.Fatal(err)
	}
	defer connector.Kill()
	took("it is ready")
	if out, err := run(t, dir, nil, payhub, "deploy", "process.bpmn", "--address", address); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	took("payhub deploy process.bpmn")
	got := runProcess(t, address, "acme-bank", `{"amount":"10.50","payee":{"id":"27713803912"}}`)
	took("its job is served")
	fmt.Printf("%-45s %6.1f s\n", "from the name to a served job", time.Since(began).Seconds())
	if seen := target.Seen(); !strings.Contains(got, `"reference":"p-`) || seen.Total() != 1 || !strings.Contains(seen.Heard, "Bearer a-token") {
		t.Errorf("the process ended with %s; the target saw %+v", got, seen)
	}
	if total := time.Since(began); testkit.TooSlow(total, time.Minute) {
		t.Errorf("it took %s, a minute is allowed", total)
	}
	if err := connector.Stop(); err != nil {
		t.Errorf("the connector ended with %v", err)
	}
	testsAndTries(t, payhub, dir, target)
}

// testsAndTries plays the contract, and a job from JSON: recorded at the target, and replayed without it.
func testsAndTries(t *testing.T, payhub, dir string, target sdktest.Target) {
	out, err := run(t, dir, nil, payhub, "connector", "test", ".")
	if err != nil || strings.Count(out, "passed") != len(sdktest.Rows()) {
		t.Errorf("connector test: %v\n%s", err, out)
	}
	tape := filepath.Join(dir, "tape.json")
	environ := []string{"TARGET_URL=" + target.URL(), "SECRET_TOKEN=canary-token"}
	recorded, err := run(t, dir, environ, payhub, "connector", "try", "--job", "job.json", "--record", tape, "-o", "json")
	if err != nil || !strings.Contains(recorded, `"completed"`) {
		t.Fatalf("connector try --record: %v\n%s", err, recorded)
	}
	text, err := os.ReadFile(tape)
	if err != nil || strings.Contains(string(text), "canary-token") || !strings.Contains(string(text), "/payments") {
		t.Errorf("the cassette: %v\n%s", err, text)
	}
	sends := target.Seen().Sends
	replayed, err := run(t, dir, []string{"TARGET_URL=http://127.0.0.1:1", "SECRET_TOKEN=other"}, payhub, "connector", "try", "--job", "job.json", "--replay", tape, "-o", "json")
	if err != nil || answerOf(replayed) != answerOf(recorded) || target.Seen().Sends != sends {
		t.Errorf("connector try --replay: %v\n%s\nrecorded:\n%s", err, replayed, recorded)
	}
	bad := filepath.Join(dir, "bad.json")
	if err := os.WriteFile(bad, []byte(`{"type":"acme-bank.pay","variables":{"amount":10.5}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := run(t, dir, environ, payhub, "connector", "try", "--job", bad); err != nil || !strings.Contains(out, "error InvalidInput /amount: must be a string, and is a number; /payee: is required") {
		t.Errorf("connector try with variables that do not fit: %v\n%s", err, out)
	}
}

// answerOf is the JSON in a command's output, behind what the connector logged.
func answerOf(out string) string {
	if at := strings.Index(out, "\n{"); at >= 0 {
		return out[at+1:]
	}
	return out
}
