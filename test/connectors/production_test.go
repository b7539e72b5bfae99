//go:build integration || slow

package connectors

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/test/executable"
)

// checkManagement follows some jobs of a probe, whose one health check fails.
func checkManagement(t *testing.T, address string) {
	status, health := send(http.DefaultClient, nil, "GET "+address+"/health", "")
	if status != http.StatusServiceUnavailable || !strings.Contains(health, `"read"`) || strings.Contains(health, "canary") {
		t.Errorf("/health gives %d %s", status, health)
	}
	_, metrics := send(http.DefaultClient, nil, "GET "+address+"/metrics", "")
	for _, want := range []string{`payhub_connector_jobs_running{type="once"}`, "payhub_connector_job_duration_seconds_bucket", `"notSent"`} {
		if !strings.Contains(metrics, want) {
			t.Errorf("/metrics lacks %s: %.2000s", want, metrics)
		}
	}
}

// checkAtMostOnce runs the kit's row that needs the mark to be stored before the request.
func checkAtMostOnce(t *testing.T, dir string, command []string) {
	protocol := sdktest.Protocol{Send: sdktest.SendRequest{Method: "POST", Path: "/sms"}, Done: json.RawMessage("{}"), WithoutKeys: true}
	api, err := protocol.API()
	if err != nil {
		t.Fatal(err)
	}
	subject := sdktest.Subject{
		JobType: "sms", Variables: ten, AtMostOnce: true, Start: sdktest.Command(dir, nil, command[0], command[1:]...),
		Target: func() (sdktest.Target, error) { return sdktest.NewTarget(api) },
	}
	for _, row := range sdktest.Rows() {
		if row.Name != "crash after the call" {
			continue
		}
		if err := row.Check(subject); err != nil {
			t.Error(err)
		}
	}
}

// checkTemplate describes a project that is built.
func checkTemplate(p project) {
	text, err := os.ReadFile(filepath.Join(p.dir, "connector.json"))
	if err == nil { // Maven would take as long again.
		err = os.WriteFile(filepath.Join(p.dir, "connector.json"), []byte(strings.Replace(string(text), `"build"`, `"built"`, 1)), 0o600)
	}
	if err != nil {
		p.Fatal(err)
	}
	p.must(executable.Path(p.T), "connector", "describe", "templates", "--project", ".")
	files, _ := filepath.Glob(filepath.Join(p.dir, "templates", "*.json"))
	if len(files) != 1 {
		p.Fatalf("the templates are %q", files)
	}
	if out, err := checkTemplates(nodeModules(p.T), files...); err != nil {
		p.Errorf("%v\n%s", err, out)
	}
	var element struct {
		Properties []struct {
			ID, Type string
			Optional bool
		}
	}
	text, _ = os.ReadFile(files[0])
	var required []string
	_ = json.Unmarshal(text, &element) // The schema's check has parsed it.
	for _, property := range element.Properties {
		if property.Type == "String" && !property.Optional {
			required = append(required, property.ID)
		}
	}
	if got := strings.Join(required, " "); got != "amount payee.id retries" {
		p.Errorf("the required fields are %s:\n%s", got, text)
	}
}
