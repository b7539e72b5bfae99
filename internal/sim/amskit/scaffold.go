package amskit

import (
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	amshttp "github.com/payhub/payhub/adapters/ams/http"
)

// The Go scaffold includes package bank, which is also the reference server of the tests.
//
//go:embed all:scaffold bank/core.go bank/server.go
var sources embed.FS

// Language is a language that an adapter can be scaffolded in.
type Language struct {
	// Run is the shell command that starts the adapter with its sandbox.
	Run string
	// Core is the file to edit.
	Core    string
	folders []string
}

// Languages are the scaffolds by name.
var Languages = map[string]Language{
	"go":         {"SANDBOX=1 go run .", "bank/core.go", []string{"scaffold/go", "bank"}},
	"java":       {"mvn -q -B package && SANDBOX=1 java -jar target/adapter.jar", "src/main/java/adapter/Core.java", []string{"scaffold/java", "scaffold/java/src/main/java/adapter"}},
	"python":     {"SANDBOX=1 python3 server.py", "core.py", []string{"scaffold/python"}},
	"typescript": {"npm install && SANDBOX=1 npm start", "core.ts", []string{"scaffold/typescript"}},
}

// Scaffold writes a new adapter into dir, which must be empty or absent, and returns the names of its files.
func (l Language) Scaffold(name, dir string) ([]string, error) {
	fill := strings.NewReplacer("ADAPTER_NAME", name, "RUN_COMMAND", l.Run, "CORE_FILE", l.Core)
	files := map[string]string{"openapi.yaml": amshttp.OpenAPI}
	paths := []string{"scaffold/README.md.tmpl"}
	for _, folder := range l.folders {
		found, _ := fs.Glob(sources, folder+"/*.*") // the pattern is well-formed
		paths = append(paths, found...)
	}
	for _, source := range paths {
		text, err := sources.ReadFile(source)
		if err != nil {
			return nil, err
		}
		if template, ok := strings.CutSuffix(source, ".tmpl"); ok {
			source = strings.TrimPrefix(strings.TrimPrefix(template, l.folders[0]+"/"), "scaffold/")
		}
		files[source] = fill.Replace(string(text))
	}
	return Write(dir, files)
}

// Write writes files, by their paths, into dir, which must be empty or absent. It returns the sorted paths.
func Write(dir string, files map[string]string) ([]string, error) {
	if entries, _ := os.ReadDir(dir); len(entries) > 0 {
		return nil, fmt.Errorf("%s is not empty", dir)
	}
	for file, text := range files {
		target := filepath.Join(dir, filepath.FromSlash(file))
		if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
			return nil, err
		}
		if err := os.WriteFile(target, []byte(text), 0o644); err != nil {
			return nil, err
		}
	}
	return slices.Sorted(maps.Keys(files)), nil
}
