package dev

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/executable"
)

// Process is a running payhub.
type Process struct {
	// Addresses are those of --addresses-file.
	Addresses executable.Addresses
	// Data is its data folder.
	Data string

	t     testing.TB
	child *executable.Process // the binary, or
	hub   *hubtest.Hub        // the hub in this process
	log   buffer
	ended <-chan struct{}

	withoutLegs bool // StartWithoutLegs has started it
}

// Start runs payhub dev on a data folder until the test ends, and waits until it is ready; "" is a new folder. At the
// end of the test it must still run, end cleanly when asked to, and never have panicked.
func Start(t testing.TB, data string, args ...string) *Process {
	t.Helper()
	switch {
	case data != "":
	case hubtest.InProcess():
		data = hubtest.NewDataFolder(t)
	default:
		data = t.TempDir()
	}
	return StartCommand(t, data, append([]string{"dev", "--data", data}, args...)...)
}

// StartCommand does what Start does for another command line that names its data folder itself.
func StartCommand(t testing.TB, data string, args ...string) *Process {
	t.Helper()
	p, ready := launch(t, data, args)
	if !ready {
		t.Fatalf("payhub was not ready; its log:\n%s", p.Log())
	}
	return p
}

// StartCustom runs payhub dev in this process, as a custom binary with one more part would.
func StartCustom(t testing.TB, part hub.Option, args ...string) *Process {
	t.Helper()
	data := t.TempDir()
	p, ready := launch(t, data, append([]string{"dev", "--data", data}, args...), part)
	if !ready {
		t.Fatalf("payhub was not ready; its log:\n%s", p.Log())
	}
	return p
}

// FreePorts are the flags that let payhub take free ports.
func FreePorts() []string { return executable.FreePorts() }

// launch starts payhub and waits until it is ready or has ended.
func launch(t testing.TB, data string, args []string, parts ...hub.Option) (*Process, bool) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "addresses.json")
	if args[0] == "server" { // A test's own flags follow, and so take precedence.
		args = slices.Insert(slices.Clone(args), 1, "--gateway.security.mode", "none", "--audit.waived", "true")
	}
	args = append(append(args[:len(args):len(args)], "--addresses-file", file), FreePorts()...)
	p := &Process{Data: data, t: t}
	if hubtest.InProcess() {
		p.hub = hubtest.Start(args, &p.log, parts...)
		p.ended = p.hub.Done()
	} else {
		p.child = executable.Launch(t, command(t, nil, args))
		p.ended = p.child.Done()
	}
	t.Cleanup(p.check)
	var text []byte
	testkit.Eventually(t, "payhub is ready", func() bool {
		text, _ = os.ReadFile(file) // written atomically, once payhub is ready
		return text != nil || !p.Running()
	})
	return p, json.Unmarshal(text, &p.Addresses) == nil
}

// check ends a process that still runs, and looks for panics.
func (p *Process) check() {
	if p.Running() {
		if code := p.End(syscall.SIGTERM); code != 0 {
			p.t.Errorf("payhub ended with exit code %d when it was asked to end; its log ends:\n%s", code, tail(p.Log()))
		}
	}
	for _, bad := range []string{"panic", "fatal error:", "DATA RACE"} {
		if at := strings.Index(p.Log(), bad); at >= 0 {
			p.t.Errorf("payhub's log has %q:\n%s", bad, p.Log()[max(0, at-500):min(len(p.Log()), at+3000)])
		}
	}
}

// End sends a signal, waits for the end and gives the exit code; -1 after SIGKILL, or when it did not end in time.
func (p *Process) End(signal os.Signal) int {
	p.t.Helper()
	if p.hub != nil {
		return p.endInProcess(signal)
	}
	if !p.Running() {
		p.t.Error("payhub had already ended")
	}
	return p.child.End(signal)
}

// drainLimit is the documented time within which SIGTERM ends payhub. It is checked on the fake clock only.
const drainLimit = 10 * time.Second

func (p *Process) endInProcess(signal os.Signal) int {
	p.t.Helper()
	if signal == syscall.SIGKILL {
		a := p.Addresses
		if err := p.hub.Kill(p.Data, a.GRPC, a.HTTP, a.Management, a.Scheme, a.Callbacks); err != nil {
			p.t.Fatal(err)
		}
		return -1
	}
	start := time.Now()
	code := p.hub.Stop()
	if took := time.Since(start); took > drainLimit {
		p.t.Errorf("payhub took %v to stop; its log ends:\n%s", took, tail(p.Log()))
	}
	return code
}

// Again ends the process with a signal and starts it on the same data folder, with further flags.
func (p *Process) Again(signal os.Signal, args ...string) *Process {
	p.t.Helper()
	p.End(signal)
	if p.withoutLegs {
		args = BindRetiredFlows(p.t, args...)
	}
	next := Start(p.t, p.Data, args...)
	next.withoutLegs = p.withoutLegs
	return next
}

// Running tells whether the process has not ended.
func (p *Process) Running() bool {
	select {
	case <-p.ended:
		return false
	default:
		return true
	}
}

// Log is what it wrote so far.
func (p *Process) Log() string {
	if p.child != nil {
		return p.child.Log()
	}
	return p.log.String()
}

// Pid is the process id of the binary.
func (p *Process) Pid() int { return p.child.Pid() }

func tail(log string) string { return log[max(0, len(log)-4000):] }

// buffer is a bytes.Buffer for a writer and readers at once.
type buffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

// Write implements io.Writer.
func (b *buffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

// String is what was written so far.
func (b *buffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}
