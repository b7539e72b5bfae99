//go:build integration || slow

package cluster

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/platform/certificate/certificatetest"
	"github.com/payhub/payhub/internal/testkit"
)

// TestWhoSeesPayments asks a node with certificates: its operator sees what happened, over every API. Somebody who may call it, as shops
// and workers do, can pay and work, and sees nothing of others. Who shows no certificate gets no answer at all.
func TestWhoSeesPayments(t *testing.T) {
	clients := certificatetest.NewAuthority(t, "clients")
	operator, shop := clientOf(t, loopback(clients, t, "ada"), clients), clientOf(t, loopback(clients, t, "shop"), clients)
	gateway := loopback(clients, t, "gateway").Write(t, t.TempDir(), clients)
	g := form(t, shape{nodes: 1, partitions: 1, clients: shop, settings: map[string]string{
		"gateway.security.mode": "mtls", "gateway.security.cert": gateway.Cert, "gateway.security.key": gateway.Key, "gateway.security.ca": gateway.CA,
		"roles": "[engine, gateway, hub]", "operations.store": "sqlite", "operations.operators": "[ada]",
		"gateway.security.roles": "[{role: hub, certificates: [shop]}]",
	}})
	g.deploy(0)

	started := g.send(shop, "POST /v2/process-instances", `{"processDefinitionId":"work","variables":{"payer":"canary"}}`)
	var instance struct{ ProcessInstanceKey string }
	if err := json.Unmarshal([]byte(started.text), &instance); err != nil || started.status != http.StatusOK {
		t.Fatalf("a command of the shop: %+v %v", started, err)
	}
	key := instance.ProcessInstanceKey
	for _, query := range [][2]string{
		{"GET /api/v1/instances/" + key, ""},
		{"GET /v2/process-instances/" + key, ""},
		{"POST /v2/process-instances/search", `{"filter":{"processInstanceKey":"` + key + `"}}`},
		{"POST /v2/variables/search", `{"filter":{"processInstanceKey":"` + key + `"}}`},
		{"GET /v2/process-instances/" + key + "/call-hierarchy", ""},
	} {
		g.waitFor(20*time.Second, "the operator is answered", func() error {
			if a := g.send(operator, query[0], query[1]); a.status != http.StatusOK || !strings.Contains(a.text, key) {
				return fmt.Errorf("%s: %+v", query[0], a)
			}
			return nil
		})
		if a := g.send(shop, query[0], query[1]); a.status != http.StatusForbidden || strings.Contains(a.text, "canary") {
			t.Errorf("%s answers the shop %+v", query[0], a)
		}
	}
	nobody := clientOf(t, loopback(clients, t, "nobody"), clients)
	nobody.Certificates = nil
	if text, err := get(nobody, g.members[0].HTTP, "/v2/process-instances/"+key); err == nil {
		t.Errorf("without a certificate: %s", text)
	}
}

// answered is what an HTTP listener answers.
type answered struct {
	status int
	text   string
}

// send sends a request, which is a method and a path, to the first member.
func (g *group) send(security *tls.Config, request, body string) answered {
	g.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	r, err := http.NewRequestWithContext(g.t.Context(), method, "https://"+g.members[0].HTTP+path, strings.NewReader(body))
	g.must(err)
	r.Header.Set("Content-Type", "application/json")
	client := &http.Client{Timeout: testkit.Timeout, Transport: &http.Transport{TLSClientConfig: security, DisableKeepAlives: true}}
	response, err := client.Do(r)
	g.must(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	g.must(err)
	return answered{response.StatusCode, string(text)}
}
