package dev

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
)

// defaultTenants are those of payhub dev.
const defaultTenants = "[{id: greenbank}, {id: bluebank}]"

// StartWithoutLegs is Start for a site that has deployed the retired flows, and binds them as BindRetiredFlows does.
func StartWithoutLegs(t testing.TB, data string, args ...string) *Process {
	t.Helper()
	p := Start(t, data, BindRetiredFlows(t, args...)...)
	p.withoutLegs = true
	p.DeployRetiredFlows()
	return p
}

// DeployRetiredFlows deploys the seven flows without legs. It does not use --flows, which would replace a test's changed copy at a restart.
func (p *Process) DeployRetiredFlows() {
	p.t.Helper()
	names, _ := fs.Glob(retiredflows.Files(), "*.bpmn") // the pattern is valid
	var resources []*gatewaypb.Resource
	for _, name := range names {
		content, _ := fs.ReadFile(retiredflows.Files(), name) // it is embedded
		resources = append(resources, &gatewaypb.Resource{Name: name, Content: content})
	}
	p.deploy(resources...)
}

// BindRetiredFlows returns the flags of payhub dev with a --hub.tenants that binds the retired flows, for each purpose that a tenant
// leaves unbound.
func BindRetiredFlows(t testing.TB, args ...string) []string {
	t.Helper()
	if slices.Contains(args, "--config") {
		t.Fatal("--hub.tenants would override the configuration file: bind the flows in the file")
	}
	args = slices.Clone(args)
	if !slices.Contains(args, "--hub.tenants") {
		args = append(args, "--hub.tenants", defaultTenants)
	}
	at := slices.Index(args, "--hub.tenants") + 1
	var tenants []any
	if err := yaml.Unmarshal([]byte(args[at]), &tenants); err != nil {
		t.Fatal(err)
	}
	for i, entry := range tenants {
		tenant, hasSettings := entry.(map[string]any)
		if !hasSettings {
			tenant = map[string]any{"id": entry}
		}
		tenant["flows"] = retiredBindings(tenant)
		tenants[i] = tenant
	}
	text, err := json.Marshal(tenants)
	if err != nil {
		t.Fatal(err)
	}
	args[at] = string(text)
	return args
}

func retiredBindings(tenant map[string]any) map[string]any {
	bound := map[string]any{"payment-transfer": retiredflows.LocalTransfer}
	if tenant["scheme"] == "mojaloop" {
		bound = map[string]any{"payment-transfer": retiredflows.MojaloopTransfer, "incoming-transfer": retiredflows.MojaloopIncomingTransfer}
	}
	if tenant["gsma"] != nil {
		bound["gsma-transfer"] = retiredflows.GSMATransfer
	}
	if tenant["mpesa"] != nil {
		bound["collection"] = "mobile-{scheme}-collection"
	}
	own, _ := tenant["flows"].(map[string]any)
	maps.Copy(bound, own)
	return bound
}

// DeployChangedCopy deploys a site's copy of a retired flow, which differs from every release's.
func (p *Process) DeployChangedCopy(processID string) {
	p.t.Helper()
	changed := bytes.Replace(retiredflows.BPMN(processID), []byte("</bpmn:process>"), []byte("<!-- changed --></bpmn:process>"), 1)
	p.deploy(&gatewaypb.Resource{Name: "copy.bpmn", Content: changed})
	time.Sleep(2 * time.Second) // the hub reads the deployed versions once a second
}

func (p *Process) deploy(resources ...*gatewaypb.Resource) {
	p.t.Helper()
	conn := p.Dial()
	defer conn.Close()
	request := &gatewaypb.DeployResourceRequest{Resources: resources}
	if _, err := gatewaypb.NewGatewayClient(conn).DeployResource(p.t.Context(), request); err != nil {
		p.t.Fatal(err)
	}
}

// ExpectUnbound fails the test unless a response refuses a payment until its tenant has a binding.
func (p *Process) ExpectUnbound(a Answer, binding string) {
	p.t.Helper()
	if a.Status != http.StatusServiceUnavailable || !strings.Contains(a.Body, binding) {
		p.t.Errorf("got %d %s, want 503 with %q", a.Status, a.Body, binding)
	}
}
