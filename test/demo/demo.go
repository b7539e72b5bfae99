// Package demo runs `payhub dev` as a process and drives it with the command line alone, so a test that uses it links none of the product.
package demo

import (
	"bytes"
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/executable"
)

// Program returns the command that runs payhub with arguments.
type Program func(args ...string) *exec.Cmd

// Built is the binary that PAYHUB_BIN names, or else one built from the checkout.
func Built(t testing.TB) Program {
	t.Helper()
	return At(executable.Path(t))
}

// At is the binary at a path. It gets an empty environment, because payhub rejects variables such as PAYHUB_BIN.
func At(binary string) Program {
	return func(args ...string) *exec.Cmd {
		c := exec.Command(binary, args...)
		c.Env = []string{}
		return c
	}
}

// Output runs a command that must succeed and returns its standard output.
func Output(t testing.TB, c *exec.Cmd) string {
	t.Helper()
	var stderr bytes.Buffer
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", c, err, out, &stderr)
	}
	return strings.TrimSpace(string(out))
}

// Hub is a running `payhub dev`.
type Hub struct {
	// HTTP and Management are the addresses of its listeners.
	HTTP, Management string

	t       testing.TB
	program Program
}

// Start runs `payhub dev` with flags until the test ends, and waits until it is ready.
func Start(t testing.TB, program Program, flags ...string) *Hub {
	t.Helper()
	h := &Hub{HTTP: address(t), Management: address(t), t: t, program: program}
	listeners := []string{"dev", "--grpc-listen", address(t), "--http-listen", h.HTTP, "--management-listen", h.Management}
	p := executable.Launch(t, program(append(listeners, flags...)...)) // a container could not write the file of addresses
	t.Cleanup(func() {
		if code := p.End(syscall.SIGTERM); code != 0 {
			t.Errorf("payhub dev ended with exit code %d", code)
		}
	})
	testkit.Eventually(t, "payhub dev is ready", func() bool {
		if !p.Running() {
			t.Fatal("payhub dev ended before it was ready")
		}
		return strings.Contains(p.Log(), h.HTTP) && program("health", "--management-address", h.Management).Run() == nil
	})
	return h
}

func address(t testing.TB) string {
	t.Helper()
	free, err := freeport.Address("127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	return free
}

// Payer is the phone number that Pay pays from.
const Payer = "27710101999"

// Pay pays an amount of USD from greenbank to bluebank and fails the test unless the payment commits.
func (h *Hub) Pay(amount string) {
	h.t.Helper()
	out := Output(h.t, h.program("transfer", "create", "--http-address", h.HTTP, "--tenant", "greenbank", "--payee-tenant", "bluebank",
		"--payer", Payer, "--payee", "27713803912", "--amount", amount, "--currency", "USD", "--watch"))
	if !strings.Contains(out, "COMMITTED") {
		h.t.Fatalf("the payment did not commit:\n%s", out)
	}
}

// AwaitVerified waits until `payhub audit verify` accepts the stream at a place, signed with the key in the data folder.
func (h *Hub) AwaitVerified(data string, place ...string) {
	h.t.Helper()
	key := Output(h.t, h.program("audit", "key", "--data", data))
	args := append([]string{"audit", "verify", "--public-key", key, "--management-address", h.Management}, place...)
	testkit.Succeeds(h.t, "the stream is verified", func() error {
		if out, err := h.program(args...).CombinedOutput(); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
}
