//go:build slow

package executor_test

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

var failedCase = regexp.MustCompile(`LEGS_CASE=(\d+): .*`)

// Each witness fails with its bug and passes without it. The tree stays as it is: the compiler gets an overlay.
func TestPlantedBugsAreCaught(t *testing.T) {
	for _, bug := range planted {
		t.Run(bug.name, func(t *testing.T) {
			file, err := filepath.Abs(bug.file)
			if err != nil {
				t.Fatal(err)
			}
			source, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			changed, overlay := filepath.Join(t.TempDir(), "changed.go"), filepath.Join(t.TempDir(), "overlay.json")
			list, _ := json.Marshal(map[string]map[string]string{"Replace": {file: changed}}) // strings only
			for name, content := range map[string]string{changed: strings.Replace(string(source), bug.old, bug.new, 1), overlay: string(list)} {
				if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			binary := filepath.Join(t.TempDir(), "planted.test")
			build := exec.Command("go", "test", "-c", "-tags=slow", "-vet=off", "-ldflags=-s -w", "-overlay", overlay, "-o", binary, ".")
			if out, err := build.CombinedOutput(); err != nil {
				t.Fatalf("it does not build: %v\n%s", err, out)
			}
			bug.caughtBy.expectCatch(t, binary)
		})
	}
}

func (w witness) expectCatch(t *testing.T, withBug string) {
	out, err := w.run(withBug, 5_000)
	if !bytes.Contains(out, []byte("--- FAIL: "+w.test)) {
		t.Fatalf("%s did not catch it (%v):\n%s", w.test, err, out)
	}
	if w.test == randomFlows {
		found := failedCase.FindSubmatch(out)
		if found == nil {
			t.Fatalf("no case caught it:\n%s", out)
		}
		t.Logf("from case %d on: %s", w.firstCase, found[0])
		w.firstCase, _ = strconv.Atoi(string(found[1])) // digits only
	}
	if out, err := w.run(os.Args[0], 1); err != nil {
		t.Fatalf("%s also fails without the bug (%v):\n%s", w.test, err, out)
	}
}
