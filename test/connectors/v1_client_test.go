//go:build slow

package connectors

import (
	"path/filepath"
	"testing"

	"github.com/payhub/payhub/test/executable"
)

// The generator fails if it has to leave out a route or a schema.
func TestAClientGeneratedFromV1RunsAPayroll(t *testing.T) {
	tools := filepath.Dir(pythonFor(t, "v1client"))
	tests, err := filepath.Abs(".")
	if err != nil {
		t.Fatal(err)
	}
	p := project{t, t.TempDir(), tests}
	hub := "http://" + startDev(t, executable.Path(t)).HTTP
	p.add("v1client/generator.yaml")
	p.add("v1client/test_payroll.py")
	p.must(tools+"/openapi-python-client", "generate", "--url", hub+"/v1/openapi.yaml", "--config", "generator.yaml",
		"--meta", "none", "--output-path", "payments", "--fail-on-warning")
	p.must("env", "HUB_URL="+hub, tools+"/python", "-m", "unittest", "test_payroll")
}
