//go:build integration || slow

package connectors

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/executable"
)

const lookup = `{"request":{"tenant":"greenbank","party":{"partyIdType":"MSISDN","partyIdentifier":"27000000000"},"currency":"USD"}}`

// Built-in connectors run alone against a gateway that is somewhere else, and end on SIGTERM.
func TestBuiltInConnectorsRunAlone(t *testing.T) {
	payhub := executable.Path(t)
	gateway, err := sdktest.Serve("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer gateway.Close()
	key := gateway.Add(&gatewaypb.ActivatedJob{Type: "ams.lookup", Variables: lookup})
	c := exec.Command(payhub, "connector", "run", "ams", "general", "--address", gateway.Address(), "--hub.tenants", "[greenbank]", "--engine.data", t.TempDir())
	var log strings.Builder
	c.Stdout, c.Stderr = &log, &log
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- c.Wait() }()
	end, err := gateway.Wait(key, testkit.Timeout, "completed", "error", "incident")
	if err != nil || !strings.Contains(end.Variables, "PARTY_NOT_FOUND") {
		t.Errorf("%v: the job is %+v", err, end)
	}
	_ = c.Process.Signal(syscall.SIGTERM) // it may have ended
	select {
	case err := <-ended:
		if err != nil {
			t.Errorf("it ended with %v:\n%s", err, log.String())
		}
	case <-time.After(testkit.Timeout):
		_ = c.Process.Kill()
		<-ended
		t.Error("it did not end after SIGTERM")
	}
}

// One job of a built-in connector from JSON, without an engine.
func TestTryABuiltInConnector(t *testing.T) {
	payhub, dir := executable.Path(t), t.TempDir()
	job := filepath.Join(dir, "job.json")
	if err := os.WriteFile(job, fmt.Appendf(nil, `{"type":"ams.lookup","variables":%s}`, lookup), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := run(t, dir, nil, payhub, "connector", "try", "--job", job, "--handler", "ams", "--hub.tenants", "[greenbank]", "--engine.data", dir, "-o", "json")
	if err != nil || !strings.Contains(out, `"completed"`) || !strings.Contains(out, "PARTY_NOT_FOUND") {
		t.Errorf("%v\n%s", err, out)
	}
}
