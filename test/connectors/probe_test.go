//go:build integration || slow

package connectors

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"
)

const probeSecret = "canary/7f3a probe"

// accessToken has the form of a JWT, because the Node.js client reads its expiry.
var accessToken = "e30." + base64.RawURLEncoding.EncodeToString([]byte(`{"exp":9999999999}`)) + ".x"

// call is what a probe's handler saw of a job.
type call struct {
	Instance, Key, Token, Note, Authorization, Tenant, Traceparent, Tracestate string
	Attempt                                                                    int
	step                                                                       string // "execute:done"
}

// probe is a running probe, with the servers that it calls: a gateway, and this type as its target, hub and authorization server.
type probe struct {
	gateway *sdktest.Gateway
	process sdktest.Process
	inbox   http.Handler // of a real hub; nil records the messages

	mu        sync.Mutex
	log       strings.Builder
	scripts   map[string][]string // the next outcomes by process instance; the last one repeats
	script    []string            // for an instance that scripts lacks
	calls     map[string][]call
	held      []io.Closer
	hubStatus int
	messages  []map[string]any
}

// startProbe starts a probe that ends with the test.
func startProbe(t *testing.T, dir string, command, environ []string, options ...sdktest.GatewayOption) (*probe, error) {
	gateway, err := sdktest.Serve("127.0.0.1:0", options...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = gateway.Close() })
	p := &probe{gateway: gateway, scripts: map[string][]string{}, calls: map[string][]call{}}
	return p, p.start(t, dir, command, append(environ, "ZEEBE_ADDRESS="+gateway.Address()))
}

func (p *probe) start(t *testing.T, dir string, command, environ []string) (err error) {
	server := httptest.NewServer(p)
	t.Cleanup(func() {
		server.Close()
		p.mu.Lock()
		defer p.mu.Unlock()
		for _, conn := range p.held {
			_ = conn.Close()
		}
	})
	environ = append([]string{
		"TARGET_URL=" + server.URL, "SECRET_TOKEN=" + probeSecret,
		"CALL_TIMEOUT_MS=60000", "LEASE_MS=600000", "RETRY_BACKOFF_MS=10",
		"CAMUNDA_CLIENT_CONFIG_PATH=" + filepath.Join(t.TempDir(), "tokens"), // the Java client's cache
	}, environ...)
	for i := range environ {
		environ[i] = strings.ReplaceAll(environ[i], "{server}", server.URL)
	}
	if p.process, err = sdktest.CommandWith(dir, environ, p, command[0], command[1:]...); err != nil {
		return err
	}
	t.Cleanup(func() {
		if p.process.Kill(); t.Failed() {
			t.Log(p.logged())
		}
	})
	return nil
}

// secured returns the option for a gateway that needs TLS and the access token, and the variables of its client.
func secured(t *testing.T) (sdktest.GatewayOption, []string) {
	donor := httptest.NewTLSServer(nil) // its certificate is valid for 127.0.0.1
	defer donor.Close()
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: donor.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	authorize := func(ctx context.Context, info *tap.Info) (context.Context, error) {
		if !slices.Contains(info.Header.Get("authorization"), "Bearer "+accessToken) {
			return nil, status.Error(codes.Unauthenticated, "no access token")
		}
		return ctx, nil
	}
	return sdktest.WithServerOptions(grpc.Creds(credentials.NewServerTLSFromCert(&donor.TLS.Certificates[0])), grpc.InTapHandle(authorize)), []string{
		"ZEEBE_CA_CERTIFICATE_PATH=" + ca, "ZEEBE_CLIENT_ID=probe", "ZEEBE_CLIENT_SECRET=password", "ZEEBE_TOKEN_AUDIENCE=payhub",
		"ZEEBE_AUTHORIZATION_SERVER_URL={server}/token", "ZEEBE_TOKEN_SCOPE=jobs", "OAUTHLIB_INSECURE_TRANSPORT=1",
	}
}

func (p *probe) Write(text []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.Write(text)
}

func (p *probe) logged() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.String()
}

func (p *probe) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch r.URL.Path {
	case "/token":
		id, secret, basic := r.BasicAuth()
		if !basic {
			id, secret = r.FormValue("client_id"), r.FormValue("client_secret")
		}
		if id != "probe" || secret != "password" || r.FormValue("audience") != "payhub" || r.FormValue("grant_type") != "client_credentials" {
			http.Error(w, `{"error":"invalid_client"}`, http.StatusUnauthorized)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"access_token":%q,"token_type":"Bearer","expires_in":3600,"scope":"jobs profile"}`, accessToken)
	case "/inbox/v1/messages":
		if p.inbox != nil {
			p.inbox.ServeHTTP(w, r)
			return
		}
		var message map[string]any
		_ = json.NewDecoder(r.Body).Decode(&message) // the test compares the message
		p.messages = append(p.messages, message)
		w.WriteHeader(p.hubStatus)
	default:
		var c call
		_ = json.NewDecoder(r.Body).Decode(&c) // the test compares the call
		script, known := p.scripts[c.Instance]
		if !known {
			script = p.script
		}
		if len(script) > 1 {
			p.scripts[c.Instance] = script[1:]
		}
		c.step = r.URL.Path[1:] + ":" + script[0]
		p.calls[c.Instance] = append(p.calls[c.Instance], c)
		if script[0] == "hold" { // no response until the test ends
			conn, _, _ := http.NewResponseController(w).Hijack()
			p.held = append(p.held, conn)
			return
		}
		_, _ = io.WriteString(w, script[0])
	}
}

// add makes a job with five retries, whose handler returns the outcomes in the given steps.
func (p *probe) add(jobType, variables string, headers map[string]string, steps string) (key int64, instance string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	number := int64(1<<53 + 1 + 2*len(p.scripts)) // no float holds it
	instance = strconv.FormatInt(number, 10)
	p.scripts[instance] = outcomesOf(steps)
	text := []byte("{}")
	if headers != nil {
		text, _ = json.Marshal(headers) // strings always marshal
	}
	return p.gateway.Add(&gatewaypb.ActivatedJob{
		Type: jobType, Variables: variables, CustomHeaders: string(text), Retries: 5, ProcessInstanceKey: number, ElementInstanceKey: number + 1,
	}), instance
}

func outcomesOf(steps string) (outcomes []string) {
	for step := range strings.SplitSeq(steps, " ") {
		_, outcome, _ := strings.Cut(step, ":")
		outcomes = append(outcomes, outcome)
	}
	return outcomes
}

// play runs a job to its end, and checks that the handler was called in exactly these steps.
func (p *probe) play(t *testing.T, jobType, variables string, headers map[string]string, steps string) (sdktest.End, []call) {
	t.Helper()
	key, instance := p.add(jobType, variables, headers, steps)
	end, err := p.gateway.Wait(key, testkit.Timeout, "completed", "error", "incident")
	if err != nil {
		t.Fatal(err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	var got []string
	for _, c := range p.calls[instance] {
		got = append(got, c.step)
	}
	if strings.Join(got, " ") != steps {
		t.Fatalf("%s %s: the calls were %v, want %s; the job is %+v", jobType, variables, got, steps, end)
	}
	return end, p.calls[instance]
}
