package dev

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// buildDir is where the binary is built when PAYHUB_BIN names none.
var buildDir string

// binary finds or builds the payhub binary, when the first test needs it.
var binary = sync.OnceValues(func() (string, error) {
	if file := os.Getenv("PAYHUB_BIN"); file != "" {
		return file, nil
	}
	var err error
	if buildDir, err = os.MkdirTemp("", "payhub-test-"); err != nil {
		return "", err
	}
	file := filepath.Join(buildDir, "payhub")
	build := exec.Command("go", "build", "-o", file, "./cmd/payhub")
	build.Dir = Root()
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("payhub cannot be built: %w\n%s", err, out)
	}
	return file, nil
})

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
	running := goleak.IgnoreCurrent()
	code := m.Run()
	os.RemoveAll(buildDir)
	sharedTransport.CloseIdleConnections()
	if err := goleak.Find(running); code == 0 && err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return code
}

// Root is the folder of the repository: tests run in the folder of their package, somewhere below it.
func Root() string {
	folder, err := os.Getwd()
	for err == nil && folder != filepath.Dir(folder) {
		if module, err := os.ReadFile(filepath.Join(folder, "go.mod")); err == nil && bytes.HasPrefix(module, []byte("module github.com/payhub/payhub\n")) {
			return folder
		}
		folder = filepath.Dir(folder)
	}
	panic("the tests do not run inside the repository")
}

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
	file, err := binary()
	if err != nil {
		t.Fatal(err)
	}
	c := exec.Command(file, args...)
	c.Env = append([]string{"PATH=" + os.Getenv("PATH"), "HOME=" + os.TempDir(), "TMPDIR=" + os.TempDir()}, environ...)
	return c
}
