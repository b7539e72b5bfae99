package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The pages of the built-in connectors are what payhub connector describe writes, there is one for each job type, and the list has them all.
func TestThePagesOfBuiltinConnectorsAreTrue(t *testing.T) {
	const docs = "../../../docs/reference/connectors"
	dir := t.TempDir()
	if r := payhub(nil, "connector", "describe", dir); r.code != 0 {
		t.Fatalf("exit code %d: %s", r.code, r.err)
	}
	made, err := filepath.Glob(filepath.Join(dir, "*.md"))
	if err != nil || len(made) == 0 {
		t.Fatalf("no page was made: %v", err)
	}
	list, err := os.ReadFile(filepath.Join(docs, "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range made {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		name := filepath.Base(file)
		if *update {
			if err := os.WriteFile(filepath.Join(docs, name), text, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		kept, err := os.ReadFile(filepath.Join(docs, name))
		if err != nil || string(kept) != string(text) {
			t.Errorf("docs/reference/connectors/%s is outdated (fix: go test ./hub/internal/cli -run PagesOfBuiltin -update): %v", name, err)
		}
		if title, _, _ := strings.Cut(strings.TrimPrefix(string(text), "# "), "\n"); title+".md" == name || !strings.Contains(string(list), "["+title+"]("+name+")") {
			t.Errorf("%s has the title %q, which docs/reference/connectors/README.md does not link", name, title)
		}
	}
	if kept, err := filepath.Glob(filepath.Join(docs, "*.md")); err != nil || len(kept) != len(made)+1 {
		t.Errorf("docs/reference/connectors has %d files, want the list and %d pages: %v", len(kept), len(made), err)
	}
}
