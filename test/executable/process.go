package executable

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/chaos/fleet"
)

// Command returns a command that inherits no settings of payhub, and does not outlive the test's process.
func Command(binary string, args ...string) *exec.Cmd {
	c := exec.Command(binary, args...)
	c.Env, c.SysProcAttr = fleet.Environment(), fleet.DieWithParent()
	return c
}

// FreePorts are the flags that let payhub take free ports.
func FreePorts() []string {
	return []string{"--grpc-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0", "--management-listen", "127.0.0.1:0"}
}

// Dev returns the arguments of payhub dev on free ports.
func Dev(flags ...string) []string { return slices.Concat([]string{"dev"}, FreePorts(), flags) }

// Addresses are those of --addresses-file.
type Addresses struct{ GRPC, HTTP, Management, Scheme, Callbacks string }

// Process is a payhub that has been started. The end of the test kills it.
type Process struct {
	// Addresses are set by Start.
	Addresses Addresses

	t     testing.TB
	cmd   *exec.Cmd
	log   string
	ended chan struct{}
}

// Start starts a server, and waits until it is ready.
func Start(t testing.TB, c *exec.Cmd) *Process {
	t.Helper()
	file := filepath.Join(t.TempDir(), "addresses.json")
	c.Args = append(c.Args, "--addresses-file", file)
	p := Launch(t, c)
	testkit.Eventually(t, "payhub is ready", func() bool {
		if !p.Running() {
			t.Fatal("payhub ended before it was ready")
		}
		text, _ := os.ReadFile(file)
		return json.Unmarshal(text, &p.Addresses) == nil
	})
	return p
}

// Launch starts a command without waiting. If the test fails, it shows the end of the log.
func Launch(t testing.TB, c *exec.Cmd) *Process {
	t.Helper()
	p := &Process{t: t, cmd: c, log: filepath.Join(t.TempDir(), "payhub.log"), ended: make(chan struct{})}
	log, err := os.Create(p.log)
	must(t, err)
	defer log.Close()
	c.Stdout, c.Stderr = log, log
	must(t, c.Start())
	go func() {
		defer close(p.ended)
		_ = c.Wait() // End returns the exit code
	}()
	t.Cleanup(func() {
		p.End(os.Kill)
		if text := p.Log(); t.Failed() {
			t.Logf("the log of process %d ends:\n%s", p.Pid(), text[max(0, len(text)-4000):])
		}
	})
	return p
}

// End sends a signal, waits for the end, and returns the exit code. That is -1 if the signal has killed the process.
func (p *Process) End(signal os.Signal) int {
	p.t.Helper()
	_ = p.cmd.Process.Signal(signal) // it fails only if the process has ended
	select {
	case <-p.ended:
	case <-time.After(testkit.Timeout):
		p.t.Errorf("payhub did not end within %v after %v", testkit.Timeout, signal)
		_ = p.cmd.Process.Kill()
		<-p.ended
	}
	return p.cmd.ProcessState.ExitCode()
}

// Done is closed when the process has ended.
func (p *Process) Done() <-chan struct{} { return p.ended }

// Running reports whether the process has not ended.
func (p *Process) Running() bool {
	select {
	case <-p.ended:
		return false
	default:
		return true
	}
}

// Log returns what the process has written so far.
func (p *Process) Log() string {
	text, err := os.ReadFile(p.log)
	if err != nil {
		p.t.Error(err)
	}
	return string(text)
}

// Pid returns the process id.
func (p *Process) Pid() int { return p.cmd.Process.Pid }
