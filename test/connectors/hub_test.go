//go:build integration || slow

package connectors

import (
	"encoding/json"
	"fmt"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk/inbound"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/test/executable"
)

// checkOnAHub runs the generated connector and the probe against payhub dev, where the other checks use the kit's gateway.
func checkOnAHub(p project, probeCommand []string) {
	t, payhub := p.T, executable.Path(p.T)
	hub := startDev(t, payhub)
	p.must(payhub, "deploy", "process.bpmn", filepath.Join(p.tests, "testdata", "probe.bpmn"), "--address", hub.GRPC)
	t.Run("the generated connector on a hub", func(t *testing.T) { checkGenerated(t, p.dir, hub.GRPC) })
	t.Run("the probe on a hub", func(t *testing.T) {
		probe := &probe{inbox: httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: hub.HTTP})}
		if err := probe.start(t, p.dir, probeCommand, []string{"ZEEBE_ADDRESS=" + hub.GRPC}); err != nil {
			t.Fatal(err)
		}
		probe.checkJobsOfAHub(t, hub.GRPC)
		checkCallbackToAHub(t, hub.GRPC)
		if err := probe.process.Stop(); err != nil {
			t.Errorf("the probe stopped with %v", err)
		}
	})
}

// checkGenerated follows the project's README.
func checkGenerated(t *testing.T, dir, gateway string) {
	var manifest struct{ Command []string }
	text, err := os.ReadFile(filepath.Join(dir, "connector.json"))
	if err == nil {
		err = json.Unmarshal(text, &manifest)
	}
	if err != nil {
		t.Fatal(err)
	}
	target, err := sdktest.NewTarget(sdktest.Payments())
	if err != nil {
		t.Fatal(err)
	}
	defer target.Close()
	environ := []string{"ZEEBE_ADDRESS=" + gateway, "TARGET_URL=" + target.URL(), "SECRET_TOKEN=a-token", quickJVM}
	connector, err := sdktest.CommandWith(dir, environ, t.Output(), manifest.Command[0], manifest.Command[1:]...)
	if err != nil {
		t.Fatal(err)
	}
	defer connector.Kill()
	got := runProcess(t, gateway, "acme", `{"amount":"10.50","payee":{"id":"1"}}`)
	if seen := target.Seen(); !strings.Contains(got, `"reference":"p-`) || seen.Total() != 1 || !strings.Contains(seen.Heard, "Bearer a-token") {
		t.Errorf("the process ended with %s; the target saw %+v", got, seen)
	}
}

func (p *probe) checkJobsOfAHub(t *testing.T, gateway string) {
	const variables = `{"amount":12345678901234567890.10,"note":"{{secrets.TOKEN}}"}`
	for _, c := range []struct {
		variables, steps, want string
		attempt                int // of the last call
	}{
		{variables, "execute:done", `"amount":"12345678901234567890.1`, 1},
		{variables, "execute:busy execute:notSent execute:done", `"echo"`, 2},
		// The second delivery must query first, so the engine has to keep the marker of the unknown outcome.
		{variables, "execute:unknown resolve:unknown resolve:done", `"echo"`, 2},
		{variables, "execute:rejected resolve:notSent", `"rejected":true`, 1},
		{`{"amount":true}`, "", `"path":"/amount"`, 0},
	} {
		p.mu.Lock()
		p.scripts, p.calls, p.script = map[string][]string{}, map[string][]call{}, outcomesOf(c.steps)
		p.mu.Unlock()
		if got := runProcess(t, gateway, "effect", c.variables); !strings.Contains(got, c.want) || strings.Contains(got, "canary") {
			t.Errorf("%s: the process ended with %s, want %s and no secret", c.steps, got, c.want)
		}
		var steps []string
		var last call
		p.mu.Lock()
		for _, calls := range p.calls {
			for _, last = range calls {
				steps = append(steps, last.step)
				if last.Key != calls[0].Key || last.Token != probeSecret || last.Note != "{{secrets.TOKEN}}" {
					t.Errorf("%s: %+v, want one key, and only the model's reference resolved", c.steps, last)
				}
			}
		}
		p.mu.Unlock()
		if strings.Join(steps, " ") != c.steps || last.Attempt != c.attempt {
			t.Errorf("the calls were %v up to attempt %d, want %s up to %d", steps, last.Attempt, c.steps, c.attempt)
		}
	}
}

// checkCallbackToAHub has the probe forward a callback, which the process then waits for.
func checkCallbackToAHub(t *testing.T, gateway string) {
	const base = "https://connector.example"
	urls, err := inbound.New(inbound.Options{Rail: "acme", URL: base + "/acme", Key: []byte(strings.Repeat("k", 32)), Hub: base})
	if err != nil {
		t.Fatal(err)
	}
	path := strings.TrimPrefix(urls.URL(inbound.About{Tenant: "greenbank", Message: "paid", Key: "ü 1"}), base)
	if got := runProcess(t, gateway, "callback", fmt.Sprintf(`{"path":%q,"body":"settled","key":"ü 1"}`, path)); !strings.Contains(got, `"status":"settled"`) {
		t.Errorf("the process ended with %s", got)
	}
}
