//go:build integration || slow

// Package api_test compiles the Go programs of the last release against today's packages. testdata/record stores them.
package api_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/payhub/payhub/test/executable"
)

// module is outside ours, so that its programs cannot import an internal package.
const module = "example.org/released"

func TestProgramsOfTheLastReleaseCompile(t *testing.T) {
	dir := t.TempDir()
	unpack(t, "testdata/programs.tar.gz", dir)
	run := func(arguments ...string) []byte {
		command := exec.CommandContext(t.Context(), "go", arguments...)
		command.Dir = dir
		command.Env = append(os.Environ(), "GOWORK="+filepath.Join(dir, "go.work"))
		output, err := command.CombinedOutput()
		if err != nil {
			t.Fatalf("go %v: %v\n%s", arguments, err, output)
		}
		return output
	}
	run("mod", "init", module)
	// A workspace shares the build cache with our own builds. A replace directive would compile payhub again.
	run("work", "init", ".", executable.Root())
	// -export compiles the packages and their tests, and links nothing.
	compiled := run("list", "-export", "-test", "./...")
	for _, program := range []string{"examples/custom-binary", "examples/sheet-rail", "scaffold.test"} {
		if !bytes.Contains(compiled, []byte(module+"/"+program+"\n")) {
			t.Errorf("%s is not among the compiled packages:\n%s", program, compiled)
		}
	}
}

// unpack extracts the archive into dir. An example's imports of its own packages point at the extracted ones, as in a user's copy.
func unpack(t *testing.T, archive, dir string) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	packed, err := os.ReadFile(archive)
	must(err)
	plain, err := gzip.NewReader(bytes.NewReader(packed))
	must(err)
	for files := tar.NewReader(plain); ; {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		must(err)
		path := filepath.Join(dir, header.Name)
		if header.Typeflag == tar.TypeDir {
			must(os.MkdirAll(path, 0o755))
			continue
		}
		text, err := io.ReadAll(files)
		must(err)
		text = bytes.ReplaceAll(text, []byte(`"github.com/payhub/payhub/examples/`), []byte(`"`+module+`/examples/`))
		must(os.WriteFile(path, text, 0o644))
	}
}
