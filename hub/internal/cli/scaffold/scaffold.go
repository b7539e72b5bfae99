// Package scaffold writes the project of a new connector, account system adapter or rail adapter.
//
// A project has the files of templates/KIND/common and templates/KIND/LANGUAGE. They are text templates with the delimiters {% and %},
// which none of the languages uses.
package scaffold

import (
	"bytes"
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"text/template"
)

//go:embed all:templates
var templates embed.FS

var functions = template.FuncMap{
	"shell": func(words []string) string { return strings.Join(words, " ") },
	"json": func(words []string) (string, error) {
		text, err := json.Marshal(words)
		return strings.ReplaceAll(string(text), `","`, `", "`), err
	},
}

// render returns the files of a project by their paths.
func render(folders []string, data any) (map[string][]byte, error) {
	files := map[string][]byte{}
	fill := func(name string, text []byte) error {
		t, err := template.New(name).Delims("{%", "%}").Funcs(functions).Parse(string(text))
		if err != nil {
			return err
		}
		var filled bytes.Buffer
		err = t.Execute(&filled, data)
		files[strings.TrimSuffix(name, ".tmpl")] = filled.Bytes()
		return err
	}
	for _, folder := range folders { // a language may override a common file
		if err := walk(templates, path.Join("templates", folder), fill); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// write writes files into dir, which must be empty or absent.
func write(dir string, files map[string][]byte) error {
	if entries, _ := os.ReadDir(dir); len(entries) > 0 {
		return fmt.Errorf("%s is not empty", dir)
	}
	for name, text := range files {
		file := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(file, text, 0o644); err != nil {
			return err
		}
	}
	return nil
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
