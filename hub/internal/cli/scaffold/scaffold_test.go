package scaffold

import (
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func generate(t *testing.T, language string) string {
	t.Helper()
	p := Project{Name: "acme", Language: language, JobType: "acme.pay", Module: "acme", Dir: t.TempDir()}
	if _, err := p.Write(); err != nil {
		t.Fatal(err)
	}
	return p.Dir
}

func TestEveryProjectRefersToItsSDKByPath(t *testing.T) {
	for language, c := range map[string]struct{ manifest, reference, copied string }{
		"go":         {"go.mod", "replace github.com/payhub/payhub => ./sdk", "sdk/go.mod"},
		"java":       {"pom.xml", "<module>sdk</module>", "sdk/pom.xml"},
		"python":     {"requirements.txt", "./sdk\n", "sdk/src/payhub_connector/__init__.py"},
		"typescript": {"package.json", `"payhub-connector": "file:sdk"`, "sdk/src/index.ts"},
	} {
		dir := generate(t, language)
		if text, err := os.ReadFile(filepath.Join(dir, c.manifest)); err != nil || !strings.Contains(string(text), c.reference) {
			t.Errorf("%s: %s lacks %q: %v", language, c.manifest, c.reference, err)
		}
		for _, name := range []string{c.copied, "sdk/LICENSE", ".gitignore", Toolchains("acme")[language].Edit} {
			if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
				t.Errorf("%s: %v", language, err)
			}
		}
	}
}

func TestTheCopyOfTheGoSDKHasEveryPackageThatItImports(t *testing.T) {
	dir := generate(t, "go")
	err := walk(os.DirFS(dir), ".", func(name string, text []byte) error {
		if !strings.HasSuffix(name, ".go") {
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ImportsOnly)
		if err != nil {
			return err
		}
		for _, spec := range file.Imports {
			path, ours := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), "github.com/payhub/payhub/")
			if found, _ := filepath.Glob(filepath.Join(dir, "sdk", path, "*.go")); ours && len(found) == 0 {
				t.Errorf("%s imports %s: add it to the go:embed lines of sdks.go", name, path)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
