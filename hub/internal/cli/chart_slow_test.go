//go:build slow

package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
)

// manifest is what the tests read of a Kubernetes object.
type manifest struct {
	text string
	Kind string
	Data map[string]string
	Spec struct {
		Replicas int
		Template struct {
			Spec struct {
				InitContainers     []container `yaml:"initContainers"`
				Containers         []container
				EnableServiceLinks *bool `yaml:"enableServiceLinks"`
			}
		}
	}
}

type container struct {
	Args []string
	Env  []struct {
		Name, Value string
		ValueFrom   struct {
			FieldRef struct {
				FieldPath string `yaml:"fieldPath"`
			} `yaml:"fieldRef"`
		} `yaml:"valueFrom"`
	}
	VolumeMounts []struct {
		Name string
		Path string `yaml:"mountPath"`
	} `yaml:"volumeMounts"`
	StartupProbe   probe `yaml:"startupProbe"`
	ReadinessProbe probe `yaml:"readinessProbe"`
	LivenessProbe  probe `yaml:"livenessProbe"`
}

type probe struct{ Exec struct{ Command []string } }

// renderChart has Helm make the chart's manifests, and fails where it finds something wrong.
func renderChart(t *testing.T, values string) (all []manifest) {
	t.Helper()
	var complaints bytes.Buffer
	run := exec.Command("../../../test/helm/render", "../../../deploy/helm/payhub", values)
	run.Stderr = &complaints
	out, err := run.Output()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) && exit.ExitCode() == 3 {
		t.Skipf("Helm's library cannot be installed here, so the chart is not rendered: %s", complaints.String())
	}
	var answer struct {
		Manifests map[string]string
		Lint      []struct {
			Severity    int
			Path, Error string
		}
	}
	if err != nil || json.Unmarshal(out, &answer) != nil {
		t.Fatalf("the chart cannot be rendered with %s: %v\n%s%s", values, err, out, complaints.String())
	}
	for _, l := range answer.Lint {
		if l.Severity >= 2 { // a warning or an error
			t.Errorf("helm lint with %s: %s: %s", values, l.Path, l.Error)
		}
	}
	for file, text := range answer.Manifests {
		if !strings.HasSuffix(file, ".yaml") {
			continue
		}
		for _, part := range strings.Split(text, "\n---\n") {
			var m manifest
			if strings.TrimSpace(part) == "" {
				continue
			}
			if err := yaml.Unmarshal([]byte(part), &m); err != nil || m.Kind == "" {
				t.Errorf("%s is no object of Kubernetes: %v\n%s", file, err, part)
			}
			m.text = part
			all = append(all, m)
		}
	}
	return all
}

// chartEnvironment has what a site adds to the chart's defaults.
func chartEnvironment() []string {
	return []string{
		"PAYHUB_ENGINE_SECRET=of-the-secret", "PAYHUB_GOSSIP_KEYS=[MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=]",
		"PAYHUB_NODE_ENCRYPTED_NETWORK=true", "PAYHUB_OPERATIONS_OPERATORS=ada", "PAYHUB_AUDIT_WAIVED=true",
	}
}

// What the chart gives a node as configuration is accepted by payhub, together with the variables of the pod.
func TestTheChartsConfigurationIsAccepted(t *testing.T) {
	for _, values := range []string{
		`{}`,
		`{"replicas":1,"antiAffinity":"preferred","networkPolicy":{"enabled":false},"config":{"engine":{"partitions":1,"replicationFactor":1}}}`,
		`{"replicas":5,"serviceMonitor":{"enabled":true},"hubKey":{"existing":"keys"},"config":{"hub":{"tenants":[` +
			`{"id":"greenbank","accountSystem":{"url":"postgres://payhub@db/greenbank?sslmode=require"}}]},"log":{"level":"warn"}}}`,
	} {
		environ := chartEnvironment()
		file := filepath.Join(t.TempDir(), "payhub.yaml")
		for _, m := range renderChart(t, values) {
			if text := m.Data["payhub.yaml"]; text != "" {
				if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			if links := m.Spec.Template.Spec.EnableServiceLinks; m.Kind == "StatefulSet" && (links == nil || *links) {
				t.Error("the pod does not set enableServiceLinks: false")
			}
			for _, c := range m.Spec.Template.Spec.Containers {
				for _, v := range c.Env {
					value := strings.ReplaceAll(v.Value, "$(POD_IP)", "10.0.0.1")
					if v.ValueFrom.FieldRef.FieldPath == "metadata.labels['apps.kubernetes.io/pod-index']" {
						value = "0"
					}
					if strings.HasPrefix(v.Name, "PAYHUB_") {
						environ = append(environ, v.Name+"="+value)
					}
				}
				checkTyped(t, "the chart", "payhub "+strings.Join(c.Args, " "))
				for _, p := range []probe{c.StartupProbe, c.ReadinessProbe, c.LivenessProbe} {
					if len(p.Exec.Command) == 0 {
						t.Errorf("with the values %s a probe asks nothing", values)
					}
					checkTyped(t, "a probe of the chart", strings.Join(p.Exec.Command, " "))
				}
			}
		}
		if r := payhub(environ, "config", "show", "--config", file); r.code != 0 || !strings.Contains(r.out, "mtls") {
			t.Errorf("with the values %s payhub refuses the chart's configuration: %s", values, r.err)
		}
	}
}

func TestTheChartRejectsALedgerForEachReplica(t *testing.T) {
	renderChart(t, `{"replicas":1,"config":{"engine":{"replicationFactor":1},"hub":{"tenants":["greenbank"]}}}`)
	for _, tenant := range []string{
		`"greenbank"`, `{"id":"greenbank"}`, `{"id":"greenbank","accountSystem":{"kind":"ledger","singleNode":true}}`,
	} {
		values := `{"config":{"hub":{"tenants":[` + tenant + `]}}}`
		out, _ := exec.Command("../../../test/helm/render", "../../../deploy/helm/payhub", values).CombinedOutput()
		if !strings.Contains(string(out), "its own ledger of greenbank") {
			t.Errorf("the tenant %s is rendered: %.300s", tenant, out)
		}
	}
}

func TestTheChartSpreadsOverZonesAndRejectsUnknownValues(t *testing.T) {
	var rendered string
	for _, m := range renderChart(t, `{"zoneSpread":"required","serviceAccount":{"annotations":{"role":"backups"}}}`) {
		rendered += m.text
	}
	for _, want := range []string{"topologyKey: topology.kubernetes.io/zone", "whenUnsatisfiable: DoNotSchedule", "role: backups"} {
		if !strings.Contains(rendered, want) {
			t.Errorf("no manifest has %q", want)
		}
	}
	for values, want := range map[string]string{`{"replica":5}`: "replica", `{"antiAffinity":"require"}`: "antiAffinity"} {
		out, _ := exec.Command("../../../test/helm/render", "../../../deploy/helm/payhub", values).CombinedOutput()
		if !regexp.MustCompile(`(?s)specifications of the schema.*` + want).Match(out) {
			t.Errorf("%s is accepted: %.300s", values, out)
		}
	}
}

func TestTheChartsProductionValuesAreAccepted(t *testing.T) {
	values, err := os.ReadFile("../../../deploy/helm/payhub/values-production.yaml")
	if err == nil {
		values, err = yaml.YAMLToJSON(values)
	}
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "payhub.yaml")
	for _, m := range renderChart(t, string(values)) {
		if text := m.Data["payhub.yaml"]; text != "" {
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	environ := append(chartEnvironment(),
		"PAYHUB_GATEWAY_SECURITY_OIDC_CLIENT_SECRET=hush", "PAYHUB_GATEWAY_SECURITY_OIDC_SESSION_KEY="+strings.Repeat("hush", 8))
	if r := payhub(environ, "config", "show", "--config", file); r.code != 0 || !strings.Contains(r.out, "payhub-approvers") || strings.Contains(r.out, "hush") {
		t.Errorf("exit code %d: %s%s", r.code, r.out, r.err)
	}
}
