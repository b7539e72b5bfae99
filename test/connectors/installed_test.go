//go:build integration || slow

// Package connectors tests connectors from outside: what payhub connector makes, the SDKs for Java, Python and TypeScript,
// and element templates against Camunda's published schema.
package connectors

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
)

// root is the repository's.
const root = "../.."

// needs skips a test whose programs are not installed.
func needs(t *testing.T, programs ...string) {
	t.Helper()
	for _, p := range programs {
		if _, err := exec.LookPath(p); err != nil {
			t.Skipf("%s is not installed", p)
		}
	}
}

// cache is where packages are kept between runs.
func cache(t *testing.T, name string) string {
	t.Helper()
	dir, err := filepath.Abs(filepath.Join(root, ".cache", "connectors", name))
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

var installing sync.Mutex

// nodeModules installs the pinned packages of node/ and gives their folder.
func nodeModules(t *testing.T) string {
	t.Helper()
	needs(t, "node", "npm")
	dir := cache(t, "node")
	once(t, "node/package-lock.json", dir, func() error {
		for _, name := range []string{"package.json", "package-lock.json"} {
			text, err := os.ReadFile(filepath.Join("node", name))
			if err != nil {
				return err
			}
			if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
				return err
			}
		}
		return command(dir, "npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts")
	})
	return filepath.Join(dir, "node_modules")
}

// pythonWith installs the pinned packages of python/ and gives the interpreter that has them.
func pythonWith(t *testing.T) string { return pythonFor(t, "python") }

// pythonFor is pythonWith for the packages of any folder.
func pythonFor(t *testing.T, folder string) string {
	t.Helper()
	needs(t, "python3")
	dir, list := cache(t, folder), folder+"/requirements.txt"
	once(t, list, dir, func() error {
		if err := command(".", "python3", "-m", "venv", dir); err != nil {
			return err
		}
		return command(".", filepath.Join(dir, "bin", "pip"), "install", "-q", "-r", list)
	})
	return filepath.Join(dir, "bin", "python")
}

// once installs into a folder unless that was done for the same list of packages.
func once(t *testing.T, list, dir string, install func() error) {
	t.Helper()
	installing.Lock()
	defer installing.Unlock()
	wanted, err := os.ReadFile(list)
	if err != nil {
		t.Fatal(err)
	}
	mark := filepath.Join(dir, "installed-for")
	if done, err := os.ReadFile(mark); err == nil && bytes.Equal(done, wanted) {
		return
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := install(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(mark, wanted, 0o644); err != nil {
		t.Fatal(err)
	}
}

func command(dir, name string, arguments ...string) error {
	c := exec.Command(name, arguments...)
	c.Dir = dir
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("%s %v: %w\n%s", name, arguments, err, out)
	}
	return nil
}
