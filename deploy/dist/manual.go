package main

import (
	"errors"
	"io/fs"
	"os"
	"path"
)

// addManual adds the manual under its paths in the repository, because error messages cite those.
func (t *tree) addManual(dir string) {
	// The manual refers to the OpenAPI files for the fields of each contract.
	files := []string{
		"README.md", "CHANGELOG.md", "SECURITY.md",
		"hub/internal/clients/v1/rest/openapi.yaml", "hub/internal/orders/inbox/openapi.yaml", "adapters/ams/http/openapi.yaml",
		"connectors/rail/http/openapi.yaml",
	}
	for _, file := range files {
		t.add(path.Join(dir, file), 0o644, t.read(file))
	}
	t.addFolder(path.Join(dir, "docs"), "docs")
}

// addDeployment adds the chart, the alerts and the dashboards, which must match the program's version.
func (t *tree) addDeployment(dir string) {
	for _, folder := range []string{"helm", "grafana"} {
		t.addFolder(path.Join(dir, folder), path.Join("deploy", folder))
	}
	t.add(path.Join(dir, "prometheus/payhub.rules.yml"), 0o644, t.read("deploy/prometheus/payhub.rules.yml"))
}

func (t *tree) addFolder(dir, source string) {
	err := fs.WalkDir(os.DirFS(source), ".", func(file string, found fs.DirEntry, err error) error {
		if err == nil && !found.IsDir() {
			t.add(path.Join(dir, file), 0o644, t.read(path.Join(source, file)))
		}
		return err
	})
	t.err = errors.Join(t.err, err)
}
