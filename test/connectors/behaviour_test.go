//go:build integration || slow

package connectors

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"

	"github.com/payhub/payhub/connectors/sdk/inbound"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/testkit"
)

// checkBehaviour holds every SDK to the same cases, over TLS with OAuth client credentials.
func checkBehaviour(t *testing.T, dir string, command []string) {
	security, environ := secured(t)
	management, err := freeport.Address("127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	p, err := startProbe(t, dir, command, append(environ, "LISTEN="+management), security, sdktest.DroppingFailVariables())
	if err != nil {
		t.Fatal(err)
	}
	t.Run("outcomes", p.checkOutcomes)
	t.Run("health and metrics", func(t *testing.T) { checkManagement(t, "http://"+management) })
	t.Run("at most once after a crash", func(t *testing.T) { checkAtMostOnce(t, dir, command) })
	t.Run("input", p.checkInput)
	t.Run("keys and traces", p.checkKeys)
	t.Run("secrets", p.checkSecrets)
	t.Run("callbacks", p.checkCallbacks)
	t.Run("a report is retried", p.checkReports)
	t.Run("a result that cannot be reported uses up a retry", func(t *testing.T) {
		p.gateway.Fail("CompleteJob", codes.InvalidArgument)
		defer p.gateway.Fail("CompleteJob", codes.OK)
		end, _ := p.play(t, "effect", ten, nil, "execute:done resolve:done resolve:rejected")
		if end.State != "error" || end.Retries != 3 {
			t.Errorf("%+v, want two retries less", end)
		}
	})
	t.Run("the lease is extended", func(t *testing.T) {
		p, err := startProbe(t, dir, command, []string{"LEASE_MS=1000"})
		if err != nil {
			t.Fatal(err)
		}
		key, _ := p.add("read", ten, nil, "execute:hold")
		testkit.Eventually(t, "an extension", func() bool { return p.gateway.End(key).Extended > 0 })
	})
	t.Run("a certificate and an API key", func(t *testing.T) { checkCertificateAndKey(t, dir, command) })
	t.Run("the certificate of another host", func(t *testing.T) { checkAnotherHostsCertificate(t, dir, command) })
	t.Run("OAuth needs a token URL", func(t *testing.T) {
		// No secret is set, so a client that ignored the check could not call its default server either.
		_, err := startProbe(t, dir, command, []string{"ZEEBE_CLIENT_ID=probe"})
		if err == nil || !strings.Contains(err.Error(), "ZEEBE_CLIENT_ID needs ZEEBE_CLIENT_SECRET and ZEEBE_AUTHORIZATION_SERVER_URL") {
			t.Errorf("got %v", err)
		}
	})
}

const (
	ten        = `{"amount":"10.50"}`
	unresolved = `{"amount":"10.50","payhubAttempt":{"failures":1,"unresolved":true}}`
)

func (p *probe) checkOutcomes(t *testing.T) {
	for _, c := range []struct {
		jobType, variables, steps, state string
		retries                          int32
	}{
		{"effect", ten, "execute:done", "completed", 5},
		{"once", ten, "execute:busy execute:notSent execute:done", "completed", 4},
		{"once", ten, "execute:rejected", "error", 5},
		{"once", ten, "execute:unknown", "incident", 0},
		{"once", `{"amount":"10.50","payhubSent":true}`, "", "incident", 0},
		{"effect", ten, "execute:fatal", "incident", 0},
		{"effect", ten, "execute:notSent execute:done", "completed", 4},
		{"effect", ten, "execute:busy execute:busy execute:done", "completed", 5},
		{"effect", ten, "execute:unknown resolve:done", "completed", 5},
		{"effect", ten, "execute:throw resolve:done", "completed", 5},
		{"effect", ten, "execute:unknown resolve:rejected", "error", 5},
		{"effect", ten, "execute:unknown resolve:throw resolve:unknown resolve:done", "completed", 3},
		{"effect", ten, "execute:unknown resolve:busy resolve:busy resolve:done", "completed", 5},
		{"effect", ten, "execute:unknown resolve:notSent resolve:notSent execute:done", "completed", 4},
		{"effect", ten, "execute:rejected resolve:notSent", "error", 5},
		{"effect", ten, "execute:rejected resolve:done", "completed", 5},
		{"effect", ten, "execute:rejected resolve:unknown resolve:done", "completed", 4},
		{"effect", ten, "execute:rejected resolve:busy resolve:done", "completed", 5},
		{"effect", unresolved, "resolve:notSent execute:rejected resolve:done", "completed", 5},
		{"effect", unresolved, "resolve:notSent execute:busy resolve:done", "completed", 5},
		{"effect", `{"amount":[],"payhubAttempt":{"unresolved":true}}`, "", "incident", 0},
		{"effect", `{"amount":"1","payhubAttempt":"text"}`, "execute:done", "completed", 5},
		{"read", ten, "execute:throw execute:done", "completed", 4},
		{"read", ten, "execute:rejected", "error", 5},
		{"read", ten, "execute:unknown", "incident", 0},
	} {
		end, _ := p.play(t, c.jobType, c.variables, nil, c.steps)
		if end.State != c.state || end.Retries != c.retries || c.state == "error" && end.Code != "Refused" {
			t.Errorf("%s %s: %+v, want %s with %d retries", c.jobType, c.steps, end, c.state, c.retries)
		}
	}

	// The outcome is still unknown when an operator resolves the incident.
	key, instance := p.add("effect", ten, nil, "execute:unknown resolve:fatal resolve:done")
	p.gateway.Await(t, key, "incident")
	p.gateway.Retry(key, 1)
	p.gateway.Await(t, key, "completed")
	p.mu.Lock()
	defer p.mu.Unlock()
	if last := p.calls[instance][2]; last.step != "resolve:done" || last.Attempt != 2 {
		t.Errorf("after the incident: %+v", last)
	}
}

func (p *probe) checkInput(t *testing.T) {
	const exact = "12345678901234567890.10"
	for _, amount := range []string{exact, `"` + exact + `"`} {
		end, _ := p.play(t, "effect", `{"amount":`+amount+`,"token":null,"other":1e400}`, nil, "execute:done")
		if !strings.Contains(end.Variables, `"`+exact+`"`) {
			t.Errorf("the amount %s became %s", amount, end.Variables)
		}
	}
	// A static input of a model is always a string.
	if end, _ := p.play(t, "effect", `{"amount":"1","count":"20","urgent":"false"}`, nil, "execute:done"); end.State != "completed" {
		t.Errorf("a number and a boolean in strings: %+v", end)
	}
	// A number that a parser cannot read must end the job too, or it would be delivered again for ever.
	if end, _ := p.play(t, "effect", `{"amount":"1","note":`+strings.Repeat("9", 5000)+`}`, nil, ""); end.State == "completed" {
		t.Errorf("%+v", end)
	}
	for variables, path := range map[string]string{
		`{}`: "/amount", `{"amount":null}`: "/amount", `{"amount":"private"}`: "/amount", `{"amount":"NaN"}`: "/amount", `{"amount":true}`: "/amount",
		`{"amount":"1","note":7}`: "/note", `{"amount":"1","businessKey":"private and long"}`: "/businessKey",
		`{"amount":"1","count":"private"}`: "/count", `{"amount":"1","urgent":"private"}`: "/urgent",
	} {
		end, _ := p.play(t, "effect", variables, nil, "")
		var got struct {
			InvalidInput []struct{ Path, Reason string }
		}
		if err := json.Unmarshal([]byte(end.Variables), &got); err != nil || end.Code != "InvalidInput" || len(got.InvalidInput) != 1 ||
			got.InvalidInput[0].Path != path || strings.Contains(end.Message+end.Variables, "private") {
			t.Errorf("%s: %+v, want InvalidInput at %s without the value", variables, end, path)
		}
	}
}

func (p *probe) checkKeys(t *testing.T) {
	const parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	_, calls := p.play(t, "effect", `{"amount":"1","loopCounter":3,"tenantId":"greenbank","traceparent":"invalid"}`, nil, "execute:done")
	instance, _ := strconv.ParseInt(calls[0].Instance, 10, 64)
	derived := trace.Derived("payhub process instance " + calls[0].Instance).String()
	if c := calls[0]; c.Key != fmt.Sprintf("%d-%d-3", instance, instance+1) || c.Tenant != "greenbank" || c.Traceparent != derived {
		t.Errorf("%+v, want the default key and the trace %s", c, derived)
	}
	_, calls = p.play(t, "effect", `{"amount":"1","businessKey":"inv-7","traceparent":"`+parent+`","tracestate":"a=1"}`, nil, "execute:done")
	if c := calls[0]; c.Key != "inv-7" || c.Traceparent != parent || c.Tracestate != "a=1" {
		t.Errorf("%+v, want the business key and the job's trace", c)
	}
}

func (p *probe) checkSecrets(t *testing.T) {
	fill := strings.NewReplacer("R", "{{secrets.TOKEN}}", "S", probeSecret).Replace
	for _, c := range []struct{ authored, token, want string }{
		{`{"/token":["R"],"/note":["R"]}`, "R", "S"},
		{`{"/token":["R"]}`, "RR", "RR"},
		{`{}`, "R", "R"},
		{`{"/token":["a{{*}}", "R{{*}}R"]}`, "RRR", "SRS"},
		{`{"/token":["R{{*}}R"]}`, "R", "R"},
		{`{"/token":["a{{*}}/R/{{*}}"]}`, "aR-/R/-R", "aR-/S/-R"},
		{`{"/token":["secrets.TOKEN"]}`, "secrets.TOKEN", "S"},
	} {
		variables := fill(`{"amount":"1","note":"R","token":"` + c.token + `"}`)
		_, calls := p.play(t, "effect", variables, map[string]string{"secretInputs": fill(c.authored)}, "execute:done")
		if calls[0].Token != fill(c.want) || calls[0].Note != fill("R") {
			t.Errorf("%s with %s: %+v, want %s", c.token, c.authored, calls[0], c.want)
		}
	}
	for _, c := range []struct{ header, value, state, message string }{
		{"secretInputs", `{"/token":["{{*}}/R/{{*}}"]}`, "error", "repeats the model's secret reference"},
		{"secretInputs", `["R"]`, "incident", "the job cannot be read"},
		{"authorization", "{{secrets.absent}}", "incident", "secret absent is not set"},
	} {
		end, _ := p.play(t, "effect", fill(`{"amount":"1","token":"a/R/R/b"}`), map[string]string{c.header: fill(c.value)}, "")
		if end.State != c.state || !strings.Contains(end.Message, c.message) {
			t.Errorf("%s: %+v, want %s with %q", c.value, end, c.state, c.message)
		}
	}
	for _, steps := range []string{"execute:throw resolve:unknown resolve:done", "execute:rejected resolve:notSent", "execute:fatal"} {
		if _, calls := p.play(t, "effect", ten, map[string]string{"authorization": fill("Bearer R")}, steps); calls[0].Authorization != fill("Bearer S") {
			t.Errorf("the header is %q", calls[0].Authorization)
		}
	}
	testkit.Eventually(t, "a masked log line", func() bool { return strings.Contains(p.logged(), "sending Bearer ****") })
	if said := p.logged() + strings.Join(p.gateway.Heard(), "\n"); strings.Contains(said, "canary") {
		t.Errorf("a log line or a report shows the secret:\n%s", said)
	}
}

// checkCallbacks compares the probe with the Go SDK, so that either can serve the other's URLs.
func (p *probe) checkCallbacks(t *testing.T) {
	hub := httptest.NewServer(p)
	defer hub.Close()
	reference, err := inbound.New(inbound.Options{Rail: "acme", URL: "https://connector.example/acme", Key: []byte(strings.Repeat("k", 32)), Hub: hub.URL})
	if err != nil {
		t.Fatal(err)
	}
	told := reference.URL(inbound.About{Tenant: "greenbank", Message: "paid", Key: "ü 1/2+3"})
	path := strings.TrimPrefix(told, "https://connector.example")
	for _, c := range []struct {
		path, body string
		hub, want  int
	}{
		{path, "ok", 503, 503},
		{path, "ok", 200, 503},
		{path + "?attempt=3", "ok", 202, 200},
		{path, "forged", 202, 400},
		{strings.Replace(path, "greenbank", "bluebank", 1), "ok", 202, 403},
		{path + "x", "ok", 202, 403},
		{"/", "ok", 202, 403},
		{"/a/%zz/c/ü", "ok", 202, 403},
	} {
		p.mu.Lock()
		p.hubStatus = c.hub
		p.mu.Unlock()
		end, _ := p.play(t, "callback", fmt.Sprintf(`{"path":%q,"body":%q}`, c.path, c.body), nil, "")
		var got struct {
			URL    string
			Status int
		}
		if err := json.Unmarshal([]byte(end.Variables), &got); err != nil || got.Status != c.want || unescaped(got.URL) != unescaped(told) {
			t.Errorf("%+v: %+v, want the URL %s", c, end, told)
		}
	}
	reference.Handler(func(_ *http.Request, _ inbound.About, body []byte) (any, error) {
		return inbound.Payment{Succeeded: true, Collected: true, Variables: map[string]string{"status": string(body)}}, nil
	}).ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, told, strings.NewReader("ok")))
	p.mu.Lock()
	defer p.mu.Unlock()
	if want := p.messages[len(p.messages)-1]; !reflect.DeepEqual(p.messages, []map[string]any{want, want, want, want}) {
		t.Errorf("the hub got %v, want three messages like the last one", p.messages)
	}
}

func unescaped(address string) string {
	text, _ := url.PathUnescape(address) // empty if it is malformed
	return text
}

func (p *probe) checkReports(t *testing.T) {
	reports := func() int { return strings.Count(strings.Join(p.gateway.Heard(), " "), "/CompleteJob") }
	before := reports()
	p.gateway.Fail("CompleteJob", codes.ResourceExhausted)
	key, _ := p.add("effect", ten, nil, "execute:done")
	testkit.Eventually(t, "a second report", func() bool { return reports() >= before+2 })
	p.gateway.Fail("CompleteJob", codes.OK)
	if end := p.gateway.Await(t, key, "completed"); end.Delivered != 1 {
		t.Errorf("%+v, want one delivery", end)
	}
}
