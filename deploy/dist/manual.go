package main

import (
	"errors"
	"io/fs"
	"path"
	"path/filepath"
)

// addManual adds the manual under its paths in the repository, because error messages cite those.
func (t *tree) addManual(dir string) {
	// The manual refers to the OpenAPI files for the fields of each contract.
	files := []string{
		"README.md", "SECURITY.md",
		"hub/internal/clients/v1/rest/openapi.yaml", "hub/inbox/openapi.yaml", "adapters/ams/http/openapi.yaml", "connectors/rail/http/openapi.yaml",
	}
	err := filepath.WalkDir("docs", func(file string, found fs.DirEntry, err error) error {
		if err == nil && !found.IsDir() {
			files = append(files, file)
		}
		return err
	})
	t.err = errors.Join(t.err, err)
	for _, file := range files {
		t.add(path.Join(dir, file), 0o644, t.read(file))
	}
}
