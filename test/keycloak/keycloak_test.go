//go:build slow

package keycloak

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	payhub "github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/maven"
)

const roles = `[{role: operator, groups: [operators]}, {role: approver, groups: [approvers]}, {role: viewer, groups: [viewers]},
	{role: worker, groups: [programs]}, {role: channel, groups: [programs]}, {role: viewer, groups: [programs]},
	{role: payment-client, groups: [programs], tenants: [greenbank]}]`

type output struct {
	sync.Mutex
	text strings.Builder
}

func (o *output) Write(p []byte) (int, error) { o.Lock(); defer o.Unlock(); return o.text.Write(p) }
func (o *output) String() string              { o.Lock(); defer o.Unlock(); return o.text.String() }

type stage struct {
	grpc, http, keycloak string
}

func (s stage) tokenURL() string { return s.keycloak + "/realms/bank/protocol/openid-connect/token" }

// program is the environment of a Zeebe client with client credentials.
func (s stage) program(t *testing.T) []string {
	return []string{
		"ZEEBE_CLIENT_ID=app", "ZEEBE_CLIENT_SECRET=secret", "ZEEBE_AUTHORIZATION_SERVER_URL=" + s.tokenURL(), "ZEEBE_TOKEN_AUDIENCE=payhub",
		"ZEEBE_CLIENT_CONFIG_PATH=" + filepath.Join(t.TempDir(), "tokens"),
	}
}

func (s stage) payhub(ctx context.Context, out *output, environ []string, args ...string) string {
	payhub.Run(ctx, args, append(environ, "PAYHUB_ADDRESS="+s.grpc, "PAYHUB_HTTP_ADDRESS="+s.http), out, out)
	return out.String()
}

func TestKeycloak(t *testing.T) {
	s := stage{grpc: hubtest.FreeAddress(t), http: hubtest.FreeAddress(t)}
	s.keycloak = startKeycloak(t, s.http)
	const oidc = "--gateway.security.oidc."
	var log output
	hub := hubtest.Start([]string{
		"dev", "--data", t.TempDir(), "--grpc-listen", s.grpc, "--http-listen", s.http, "--management-listen", "127.0.0.1:0", "--operations.fourEyes", "refund",
		"--gateway.security.mode", "oidc", "--gateway.security.roles", strings.ReplaceAll(roles, "\n\t", " "),
		oidc + "issuer", s.keycloak + "/realms/bank", oidc + "audience", "payhub", oidc + "groupsClaim", "realm_access.roles",
		oidc + "clientId", "console", oidc + "clientSecret", "secret", oidc + "sessionKey", strings.Repeat("k", 32), oidc + "deviceClientId", "cli",
	}, &log)
	defer hub.Stop()
	testkit.Contains(t, "payhub is ready", log.String)
	t.Run("browser and device login", s.refund)
	t.Run("Zeebe clients", s.zeebeClients)
	t.Run("key rotation", s.rotation)
}

func run(t *testing.T, dir string, environ []string, input string, args ...string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), args[0], args[1:]...)
	var errs bytes.Buffer
	command.Dir, command.Env, command.Stdin, command.Stderr = dir, append(os.Environ(), environ...), strings.NewReader(input), &errs
	out, err := command.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s%s", args, err, out, &errs)
	}
	return string(out)
}

func (s stage) refund(t *testing.T) {
	created := s.payhub(t.Context(), &output{}, s.program(t),
		"transfer", "create", "--payer", "27710101999", "--payee", "27713803912", "--amount", "12.34", "--currency", "USD", "-o", "json")
	payment := regexp.MustCompile(`"transactionId": "([^"]+)"`).FindStringSubmatch(created)
	if payment == nil {
		t.Fatal(created)
	}
	testkit.Contains(t, "COMMITTED", func() string {
		return s.payhub(t.Context(), &output{}, s.program(t), "transfer", "list")
	})
	packages := t.TempDir()
	run(t, "../console", nil, "", "cp", "package.json", "package-lock.json", packages)
	run(t, packages, nil, "", "npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts")
	chromium := run(t, "", nil, "", "sh", "-c",
		"command -v chromium-headless-shell || command -v chromium || command -v chromium-browser || command -v google-chrome")
	home, login, done := []string{"HOME=" + t.TempDir()}, &output{}, make(chan string, 1)
	go func() { done <- s.payhub(t.Context(), login, home, "login") }()
	device := strings.Fields(testkit.Contains(t, "confirm the code", login.String))[1]
	run(t, "", []string{"NODE_PATH=" + filepath.Join(packages, "node_modules"), "CHROMIUM=" + strings.TrimSpace(chromium)}, "",
		"node", "browser.mjs", "http://"+s.http, payment[1], device)
	if got := testkit.Receive(t, "the device login", done); !strings.Contains(got, "logged in as reader with the roles [viewer]") {
		t.Fatal(got)
	}
	testkit.Contains(t, `"refundId"`, func() string {
		return s.payhub(t.Context(), &output{}, home, "action", "list", "--state", "DONE", "-o", "json")
	})
}

// zeebeClients runs the drivers of test/clients, which know nothing of OAuth: the clients read their own variables.
func (s stage) zeebeClients(t *testing.T) {
	goDriver := filepath.Join(t.TempDir(), "driver")
	run(t, "../clients/go", nil, "", "go", "build", "-o", goDriver, ".")
	javaPOM, err := os.ReadFile("../clients/java/pom.xml")
	must(t, err)
	jars, err := maven.Jars(t.Context(), "zeebe-client", bytes.ReplaceAll(javaPOM, []byte("${client.version}"), []byte("8.8.21")))
	must(t, err)
	const calls = `{"call":"topology","args":{}}` + "\n" +
		`{"call":"create","args":{"processId":"payment-between-accounts","variables":{}}}` + "\n"
	for name, driver := range map[string][]string{
		"Go":   {goDriver, s.grpc},
		"Java": {"java", "-XX:TieredStopAtLevel=1", "-cp", filepath.Join(jars, "*"), "../clients/java/Driver.java", s.grpc},
	} {
		if got := run(t, "", s.program(t), calls, driver...); strings.Count(got, `{"value":`) != 2 {
			t.Errorf("%s with client credentials: %s", name, got)
		}
		if got := run(t, "", nil, calls, driver...); strings.Count(strings.ToUpper(got), `"UNAUTHENTICATED"`) != 2 {
			t.Errorf("%s without: %s", name, got)
		}
	}
}

// rotation changes the signing key twice while callers keep fetching and using tokens.
func (s stage) rotation(t *testing.T) {
	credentials := clientcredentials.Config{ClientID: "app", ClientSecret: "secret", TokenURL: s.tokenURL()}
	var headers sync.Map // of tokens; each names its key
	use := func() error {
		token, err := credentials.Token(t.Context())
		if err != nil {
			return err
		}
		client, err := sdk.Dial(s.grpc, sdk.WithToken(token.AccessToken))
		if err != nil {
			return err
		}
		defer client.Close()
		for range 20 {
			if _, err := client.Gateway().Topology(t.Context(), &gatewaypb.TopologyRequest{}); err != nil {
				return err
			}
		}
		headers.Store(strings.Split(token.AccessToken, ".")[0], true)
		return nil
	}
	loading, stop := context.WithCancel(t.Context())
	var callers sync.WaitGroup
	defer callers.Wait()
	defer stop()
	for range 4 {
		callers.Go(func() {
			for ; loading.Err() == nil; time.Sleep(20 * time.Millisecond) {
				if err := use(); err != nil {
					t.Errorf("a request failed: %v", err)
					return
				}
			}
		})
	}
	for i, priority := range []string{"", "200", "300"} {
		if priority != "" {
			addSigningKey(t, s.keycloak, priority)
		}
		testkit.Eventually(t, "tokens of the newest key are used", func() bool {
			keys := 0
			for range headers.Range {
				keys++
			}
			return keys > i || t.Failed()
		})
	}
}
