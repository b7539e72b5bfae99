//go:build integration || slow

package connectors

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/executable"
)

// run runs a program and gives what it printed.
func run(t *testing.T, dir string, environ []string, program string, arguments ...string) (string, error) {
	t.Helper()
	c := exec.CommandContext(t.Context(), program, arguments...)
	c.Dir = dir
	c.Env = append(os.Environ(), environ...)
	out, err := c.CombinedOutput()
	return string(out), err
}

// startDev starts payhub dev on free ports and returns its addresses.
func startDev(t *testing.T, payhub string) executable.Addresses {
	t.Helper()
	return executable.Start(t, executable.Command(payhub, executable.Dev("--data", t.TempDir())...)).Addresses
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

func checkTemplates(modules string, files ...string) (string, error) {
	c := exec.Command("node", append([]string{"node/check-template.js"}, files...)...)
	c.Env = append(os.Environ(), "NODE_PATH="+modules)
	out, err := c.CombinedOutput()
	return string(out), err
}
