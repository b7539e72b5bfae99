// Package executable builds the payhub binary and runs it, for every suite that tests a real process.
//
//	hub := executable.Start(t, executable.Command(executable.Path(t), executable.Dev("--temporary")...))
//
// Package fleet makes a cluster of the same binary.
package executable

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
)

var (
	// prebuilt is read at once, because a suite may remove the variable from the environment of its children.
	prebuilt = os.Getenv("PAYHUB_BIN")
	// built has the paths that this process has brought up to date.
	built sync.Map
)

// Path returns the binary that PAYHUB_BIN names, or else one that is built from the checkout.
func Path(t testing.TB) string {
	t.Helper()
	if prebuilt != "" {
		return prebuilt
	}
	return Build(t, "standard", "./cmd/payhub")
}

// Build compiles a main package with flags of go build, and returns the binary. The suites share it in .cache/bin/VARIANT, so each set
// of flags needs its own variant.
func Build(t testing.TB, variant, pkg string, flags ...string) string {
	t.Helper()
	folder := filepath.Join(Root(), ".cache", "bin", variant)
	file := filepath.Join(folder, filepath.Base(pkg))
	if _, done := built.Load(file); done {
		return file
	}
	must(t, os.MkdirAll(folder, 0o755))
	lock, err := os.Open(folder)
	must(t, err)
	defer lock.Close()
	must(t, syscall.Flock(int(lock.Fd()), syscall.LOCK_EX)) // go test runs several packages at once
	build := exec.Command("go", slices.Concat([]string{"build", "-o", file}, flags, []string{pkg})...)
	build.Dir = Root()
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build %s: %v\n%s", pkg, err, out)
	}
	built.Store(file, true)
	return file
}

// Root returns the folder of the repository. A test runs in the folder of its package, which is below it.
func Root() string {
	folder, err := os.Getwd()
	for err == nil && folder != filepath.Dir(folder) {
		module, _ := os.ReadFile(filepath.Join(folder, "go.mod"))
		if bytes.HasPrefix(module, []byte("module github.com/payhub/payhub\n")) {
			return folder
		}
		folder = filepath.Dir(folder)
	}
	panic("the tests do not run inside the repository")
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
