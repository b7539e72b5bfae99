//go:build integration || slow

package access

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/go-jose/go-jose/v4"

	"github.com/payhub/payhub/connectors/sdk"
	payhub "github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/authtest"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// The phone numbers of payhub dev's accounts.
const greenPhone, bluePhone = "27710101999", "27713803912"

// limited are the groups with a limited role. Each role also has a group of its own name.
var limited = map[string]auth.Assignment{
	"green-client":   {Role: auth.PaymentClient, Tenants: []string{"greenbank"}},
	"green-viewer":   {Role: auth.Viewer, Tenants: []string{"greenbank"}},
	"green-operator": {Role: auth.Operator, Tenants: []string{"greenbank"}},
	"blue-operator":  {Role: auth.Operator, Tenants: []string{"bluebank"}},
	"blue-approver":  {Role: auth.Approver, Tenants: []string{"bluebank"}},
	"red-client":     {Role: auth.PaymentClient, Tenants: []string{"redbank"}},
	"red-operator":   {Role: auth.Operator, Tenants: []string{"redbank"}},
	"red-approver":   {Role: auth.Approver, Tenants: []string{"redbank"}},
	"ams-worker":     {Role: auth.Worker, JobTypes: []string{"ams.*", "transfer-settlement-fineract", "wallet"}},
	"mail-worker":    {Role: auth.Worker, JobTypes: []string{"mail.*"}},
}

func groups() map[string]auth.Assignment {
	all := map[string]auth.Assignment{}
	for _, role := range auth.Roles() {
		all[string(role)] = auth.Assignment{Role: role}
	}
	for name, a := range limited {
		all[name] = a
	}
	return all
}

type logBuffer struct {
	sync.Mutex
	text strings.Builder
}

func (l *logBuffer) Write(p []byte) (int, error) { l.Lock(); defer l.Unlock(); return l.text.Write(p) }

func (l *logBuffer) String() string { l.Lock(); defer l.Unlock(); return l.text.String() }

type hub struct {
	t                      testing.TB
	idp                    *authtest.Provider
	dir                    string
	log                    logBuffer
	stop                   func()
	GRPC, HTTP, Management string
}

func (h *hub) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func newProvider(t testing.TB) *authtest.Provider {
	idp := authtest.NewProvider(t)
	idp.Issuer = hubtest.NewServer(t, idp).URL
	return idp
}

// start runs payhub dev under oidc, with three tenants.
func start(t testing.TB, idp *authtest.Provider, flags ...string) *hub {
	return startWith(t, idp, append([]string{"--hub.tenants", "[greenbank, bluebank, redbank]"}, flags...)...)
}

// startWith leaves the tenants to the flags.
func startWith(t testing.TB, idp *authtest.Provider, flags ...string) *hub {
	h := &hub{t: t, idp: idp, dir: t.TempDir()}
	var roles []map[string]any
	for group, a := range groups() {
		role := map[string]any{"role": a.Role, "groups": []string{group}, "jobTypes": append([]string{}, a.JobTypes...)}
		if a.Tenants != nil {
			role["tenants"] = a.Tenants
		}
		roles = append(roles, role)
	}
	text, err := json.Marshal(roles)
	h.must(err)
	h.must(os.WriteFile(h.keyFile(), []byte("[]"), 0o600))
	const oidc = "--gateway.security.oidc."
	addresses := filepath.Join(h.dir, "addresses")
	running := hubtest.Start(append([]string{
		"dev", "--data", filepath.Join(h.dir, "data"), "--addresses-file", addresses,
		"--grpc-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0", "--management-listen", "127.0.0.1:0",
		"--gateway.security.mode", "oidc", "--gateway.security.roles", string(text), "--gateway.security.apiKeys", h.keyFile(),
		oidc + "issuer", idp.Issuer, oidc + "audience", authtest.Audience, oidc + "clientId", "console", oidc + "clientSecret", "secret",
		oidc + "sessionKey", strings.Repeat("k", 32), oidc + "deviceClientId", "cli",
	}, flags...), &h.log)
	h.stop = sync.OnceFunc(func() { running.Stop() })
	t.Cleanup(func() {
		h.stop()
		if t.Failed() {
			log := h.log.String()
			t.Log(log[max(0, len(log)-3000):])
		}
	})
	testkit.Eventually(h.t, "the hub is ready", func() bool {
		content, err := os.ReadFile(addresses)
		return err == nil && json.Unmarshal(content, h) == nil
	})
	return h
}

func (h *hub) keyFile() string { return filepath.Join(h.dir, "keys.json") }

type response struct {
	status int
	body   string
}

// field returns a value of the JSON body by its path.
func (r response) field(path ...string) string {
	var value any
	_ = json.Unmarshal([]byte(r.body), &value) // a missing field shows in the caller's check
	for _, name := range path {
		object, _ := value.(map[string]any)
		value = object[name]
	}
	return fmt.Sprint(value)
}

// send sends a request such as "GET /path" with headers in pairs. It does not read a stream of events.
func (h *hub) send(client *http.Client, address, request, body string, headers ...string) response {
	h.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	r, err := http.NewRequestWithContext(h.t.Context(), method, "http://"+address+path, strings.NewReader(body))
	h.must(err)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Add(headers[i], headers[i+1])
	}
	if r.Header.Get("Content-Type") == "" {
		r.Header.Set("Content-Type", "application/json")
	}
	got, err := client.Do(r)
	h.must(err)
	defer got.Body.Close()
	if got.Header.Get("Content-Type") == "text/event-stream" {
		return response{status: got.StatusCode}
	}
	text, err := io.ReadAll(got.Body)
	h.must(err)
	return response{got.StatusCode, string(text)}
}

// as sends a request with the token of a user, who is in the group of that name.
func (h *hub) as(user, request, body string, headers ...string) response {
	h.t.Helper()
	return h.send(http.DefaultClient, h.HTTP, request, body, append(headers, "Authorization", "Bearer "+h.idp.Token(user))...)
}

func (h *hub) want(status int, got response) response {
	h.t.Helper()
	if got.status != status {
		h.t.Fatalf("status %d, want %d: %s", got.status, status, got.body)
	}
	return got
}

func (h *hub) dial(options ...sdk.ClientOption) *sdk.Client {
	client, err := hubtest.Dial(h.GRPC, options...)
	h.must(err)
	h.t.Cleanup(func() { client.Close() })
	return client
}

// command runs payhub against the hub, and returns its output and exit code.
func (h *hub) command(environ []string, args ...string) (string, int) {
	var out, errs bytes.Buffer
	environ = append(environ, "PAYHUB_ADDRESS="+h.GRPC, "PAYHUB_HTTP_ADDRESS="+h.HTTP)
	code := payhub.Run(context.Background(), args, environ, &out, &errs)
	if code != 0 {
		return errs.String(), code
	}
	return strings.TrimSpace(out.String()), 0
}

const transferBody = `{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"` + greenPhone + `"}},
	"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"` + bluePhone + `"}},"amount":{"amount":"12.34","currency":"USD"}}`

// pay makes a payment from greenbank to bluebank, and waits until the operations store shows it committed.
func (h *hub) pay(id string) (transaction, instance string) {
	h.t.Helper()
	transaction = h.want(http.StatusOK, h.as("green-client", "POST /channel/transfer", transferBody,
		"Platform-TenantId", "greenbank", "X-CorrelationID", id, "X-PayeeDFSP-ID", "bluebank")).field("transactionId")
	testkit.Eventually(h.t, "the payment is committed", func() bool {
		shown := h.as("operator", "GET /api/v1/transfers/"+transaction, "")
		instance = shown.field("processInstanceKey")
		return shown.field("state") == "COMMITTED" && shown.field("endedAt") != "<nil>"
	})
	return transaction, instance
}

// tokenOfEveryRole returns the Authorization header of a user who may call every route.
func (h *hub) tokenOfEveryRole() string {
	claims := h.idp.Claims("root", nil)
	claims["groups"] = auth.Roles()
	return "Bearer " + authtest.Sign(h.t, jose.ES256, h.idp.Key(), claims)
}
