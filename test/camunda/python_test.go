//go:build slow

package camunda

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
)

// The Python client raises an error for each required field that a response lacks, so it must get a success from every route.
func TestPythonClientParsesEveryRoute(t *testing.T) {
	const linter = "../connectors/python/" // has the version and the rules of ruff
	venv := t.TempDir()
	python, ruff := filepath.Join(venv, "bin", "python"), filepath.Join(venv, "bin", "ruff")
	run(t, "python3", "-m", "venv", venv)
	run(t, python, "-m", "pip", "install", "--quiet", "--no-compile", "--no-deps", "--disable-pip-version-check",
		"--requirement", "python/requirements.txt", "--constraint", linter+"requirements.txt", "ruff")
	run(t, ruff, "check", "--no-cache", "--config", linter+"ruff.toml", "python")
	run(t, ruff, "format", "--diff", "--no-cache", "--config", linter+"ruff.toml", "python")

	// A cancellation then waits for its approval, so the client can suspend it.
	hub := start(t, "dev", "--temporary", "--operations.fourEyes", "[cancel]")
	var pending sync.Map
	mux := http.NewServeMux()
	for _, route := range servedRoutes(t) {
		pending.Store(route, true)
		proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: hub.HTTP})
		proxy.ModifyResponse = func(r *http.Response) error {
			if r.StatusCode < http.StatusMultipleChoices {
				pending.Delete(route)
			}
			return nil
		}
		mux.Handle(route, proxy)
	}
	front := httptest.NewServer(mux)
	defer front.Close()

	run(t, python, "python/walk.py", front.URL)
	for route := range pending.Range {
		t.Errorf("python/walk.py got no success from %s", route)
	}
}

// servedRoutes reads the reference, which a test of the package rest compares with the code.
func servedRoutes(t *testing.T) (routes []string) {
	text, err := os.ReadFile("../../docs/compatibility/zeebe.md")
	if err != nil {
		t.Fatal(err)
	}
	served, _, _ := strings.Cut(string(text), "\n## Not available\n")
	for _, row := range regexp.MustCompile(`(?m)^([A-Z]+) (/\S*)$`).FindAllStringSubmatch(served, -1) {
		routes = append(routes, row[1]+" /v2"+row[2])
	}
	return append(routes, "GET /v2/authentication/me")
}
