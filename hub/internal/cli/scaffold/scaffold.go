// Package scaffold writes the project of a new connector. The SDKs are in no public registry, where anyone could publish a package under
// their names, so each project gets a copy of its SDK in sdk/ and refers to it by path.
package scaffold

import (
	"bytes"
	"embed"
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/template"

	_ "github.com/payhub/payhub" // sets sdksource.FS
	"github.com/payhub/payhub/internal/platform/sdksource"
)

//go:embed all:common all:go all:java all:python all:typescript
var templates embed.FS

// Project is what the templates are filled with.
type Project struct {
	Name     string `json:"name"`
	Language string `json:"language"`
	JobType  string `json:"jobType"`
	Title    string `json:"title"`
	Module   string `json:"module"`
	Version  string `json:"version"`           // of payhub
	Replace  string `json:"replace,omitempty"` // a checkout that a Go project uses in place of a copy
	Dir      string `json:"dir"`
}

// Toolchain is how a project in one language is built and started.
type Toolchain struct {
	Edit           string // the file to edit
	Build, Command []string
}

// Toolchains returns the toolchains of a connector by language.
func Toolchains(name string) map[string]Toolchain {
	return map[string]Toolchain{
		"go":         {"connector.go", []string{"go", "build", "-o", "bin/" + name, "."}, []string{"bin/" + name}},
		"java":       {"connector/src/main/java/connector/Connector.java", []string{"mvn", "-q", "-B", "package"}, []string{"java", "-jar", "connector/target/connector.jar"}},
		"python":     {"connector.py", []string{"sh", "build.sh"}, []string{".venv/bin/python", "connector.py"}},
		"typescript": {"connector.ts", []string{"npm", "run", "build"}, []string{"node", "dist/connector.js"}},
	}
}

// Write writes the project into its folder, and returns the names at its top level.
func (p Project) Write() ([]string, error) {
	files := map[string][]byte{}
	for _, folder := range []string{"common", p.Language} { // a language may override a common file
		if err := walk(templates, folder, func(name string, text []byte) (err error) {
			files[strings.TrimSuffix(name, ".tmpl")], err = p.fill(name, text)
			return err
		}); err != nil {
			return nil, err
		}
	}
	if err := p.addSDK(files); err != nil {
		return nil, err
	}
	top := map[string]bool{}
	for name, text := range files {
		first, _, _ := strings.Cut(name, "/")
		top[first] = true
		file := filepath.Join(p.Dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return nil, err
		}
		if err := os.WriteFile(file, text, 0o644); err != nil {
			return nil, err
		}
	}
	return slices.Sorted(maps.Keys(top)), nil
}

// addSDK adds the copy of the SDK. A Go project also starts with payhub's checksums.
func (p Project) addSDK(files map[string][]byte) (err error) {
	if p.Replace != "" {
		files["go.sum"], err = os.ReadFile(filepath.Join(p.Replace, "go.sum"))
		return err
	}
	return walk(sdksource.FS, ".", func(name string, text []byte) error {
		switch inner, own := strings.CutPrefix(name, "connectors/sdk/"+p.Language+"/"); {
		case own || name == "LICENSE":
			files["sdk/"+inner] = text
		case p.Language != "go" || strings.HasSuffix(name, "_test.go"):
		case name == "go.sum":
			files[name] = text
		case strings.HasSuffix(name, ".go") || !strings.HasPrefix(name, "connectors/"):
			files["sdk/"+name] = text
		}
		return nil
	})
}

func (p Project) fill(name string, text []byte) ([]byte, error) {
	t, err := template.New(name).Delims("[[", "]]").Funcs(template.FuncMap{
		"shell": func(words []string) string { return strings.Join(words, " ") },
		"json": func(words []string) (string, error) {
			text, err := json.Marshal(words)
			return strings.ReplaceAll(string(text), `","`, `", "`), err
		},
	}).Parse(string(text))
	if err != nil {
		return nil, err
	}
	var filled bytes.Buffer
	err = t.Execute(&filled, struct {
		Project
		Toolchain
	}{p, Toolchains(p.Name)[p.Language]})
	return filled.Bytes(), err
}

// walk visits the files below a folder, with their names relative to it.
func walk(files fs.FS, folder string, visit func(name string, text []byte) error) error {
	return fs.WalkDir(files, folder, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		return visit(strings.TrimPrefix(name, folder+"/"), text)
	})
}
