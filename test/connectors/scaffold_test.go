package connectors

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit"
)

// binary gives the payhub to test: the one that PAYHUB_BIN names, or one that is built now, once.
var binary = sync.OnceValues(func() (string, error) {
	if file := os.Getenv("PAYHUB_BIN"); file != "" {
		return file, os.Unsetenv("PAYHUB_BIN") // it is no setting of payhub, which would refuse it
	}
	dir, err := filepath.Abs(filepath.Join(root, ".cache", "connectors", "bin"))
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, "payhub")
	return file, command(root, "go", "build", "-o", file, "./cmd/payhub")
})

func payhubBinary(t *testing.T) string {
	t.Helper()
	file, err := binary()
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// run runs a program and gives what it printed.
func run(t *testing.T, dir string, environ []string, program string, arguments ...string) (string, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute)
	defer cancel()
	c := exec.CommandContext(ctx, program, arguments...)
	c.Dir = dir
	c.Env = append(os.Environ(), environ...)
	out, err := c.CombinedOutput()
	return string(out), err
}

// From a name to a served job of a running payhub: what a connector's author does first, and how long it takes.
func TestANewConnectorServesAJobWithinAMinute(t *testing.T) {
	needs(t, "go")
	payhub := payhubBinary(t)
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

// startDev starts payhub dev on free ports and returns its addresses.
func startDev(t *testing.T, payhub string) (addresses struct{ GRPC, HTTP string }) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "addresses.json")
	c := exec.Command(payhub, "dev", "--temporary", "--addresses-file", file,
		"--grpc-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0", "--management-listen", "127.0.0.1:0")
	var log strings.Builder
	c.Stdout, c.Stderr = &log, &log
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- c.Wait() }()
	t.Cleanup(func() {
		_ = c.Process.Signal(syscall.SIGTERM) // it may have ended
		select {
		case <-ended:
		case <-time.After(20 * time.Second):
			_ = c.Process.Kill()
			<-ended
		}
	})
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(50 * time.Millisecond) {
		if text, err := os.ReadFile(file); err == nil && json.Unmarshal(text, &addresses) == nil {
			return addresses
		}
		select {
		case err := <-ended:
			ended <- err
			t.Fatalf("payhub dev ended with %v:\n%s", err, log.String())
		default:
		}
	}
	t.Fatal("payhub dev was not ready within a minute")
	return addresses
}

// runProcess runs one instance to its end and gives its variables.
func runProcess(t *testing.T, address, process, variables string) string {
	t.Helper()
	client, err := sdk.Dial(address)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := client.Close(); err != nil && !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	}()
	a, err := client.Gateway().CreateProcessInstanceWithResult(t.Context(), &gatewaypb.CreateProcessInstanceWithResultRequest{
		Request:        &gatewaypb.CreateProcessInstanceRequest{BpmnProcessId: process, Version: -1, Variables: variables},
		RequestTimeout: testkit.Timeout.Milliseconds(),
	})
	if err != nil {
		t.Fatal(err)
	}
	return a.Variables
}
