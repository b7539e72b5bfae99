package dev

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"runtime/debug"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/executable"
)

// atOnce is how many tests of the binary run at the same time: most of them wait for timers of flows, not for a processor.
const atOnce = "6"

// Main is TestMain of a package of black box tests: it runs the tests, looks for leaked goroutines, and exits.
func Main(m *testing.M) { os.Exit(run(m)) }

func run(m *testing.M) int {
	flag.Parse()
	if err := flag.Set("test.parallel", atOnce); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	debug.SetGCPercent(400) // Each test leaves a whole hub as garbage.
	running := goleak.IgnoreCurrent()
	code := m.Run()
	sharedTransport.CloseIdleConnections()
	if err := goleak.Find(running); code == 0 && err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return code
}

// Root is the folder of the repository.
func Root() string { return executable.Root() }

// Binary returns the path of the payhub binary.
func Binary(t testing.TB) string { return executable.Path(t) }

// Result is what a command line came to.
type Result struct {
	// Code is the exit code; -1 when it did not end within the limit.
	Code int
	// Out and Err are what it wrote to standard output and standard error.
	Out, Err string
}

// Run runs a payhub command that ends by itself, with variables NAME=VALUE in its environment beside a bare one.
func Run(t testing.TB, environ []string, args ...string) Result {
	t.Helper()
	var out, errs bytes.Buffer
	if hubtest.InProcess() {
		ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
		defer cancel()
		code := hub.Run(ctx, args, environ, &out, &errs)
		return Result{code, out.String(), errs.String()}
	}
	c := command(t, environ, args)
	c.Stdout, c.Stderr = &out, &errs
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	late := time.AfterFunc(testkit.Timeout, func() { c.Process.Kill() })
	defer late.Stop()
	err := c.Wait()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return Result{c.ProcessState.ExitCode(), out.String(), errs.String()}
}

// command makes a payhub process with an environment that holds nothing of the caller's payhub.
func command(t testing.TB, environ, args []string) *exec.Cmd {
	t.Helper()
	c := executable.Command(Binary(t), args...)
	c.Env = append([]string{"PATH=" + os.Getenv("PATH"), "HOME=" + os.TempDir(), "TMPDIR=" + os.TempDir()}, environ...)
	return c
}
