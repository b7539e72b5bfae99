//go:build integration || slow

package actions

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"google.golang.org/grpc/credentials"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/authtest"
	"github.com/payhub/payhub/internal/sim/darajasim"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestMain(m *testing.M) { dev.Main(m) }

// user is a name with its groups. Each role has a group of its own name, and one for each tenant, such as "operator@bluebank".
type user struct {
	name   string
	groups []string
}

func maker(groups ...string) user { return user{"maker", groups} }

func member(group string) user { return user{group, []string{group}} }

var (
	staff   = maker("operator", "administrator")
	checker = user{"checker", []string{"approver"}}
	client  = member("payment-client@greenbank")
)

func roleSettings() string {
	var roles []string
	for _, role := range auth.Roles() {
		roles = append(roles, fmt.Sprintf("{role: %s, groups: [%[1]s]}", role))
	}
	for _, role := range []auth.Role{auth.PaymentClient, auth.Viewer, auth.Operator, auth.Approver} {
		for _, tenant := range []string{"greenbank", "bluebank"} {
			roles = append(roles, fmt.Sprintf(`{role: %s, groups: ["%[1]s@%s"], tenants: [%[2]s]}`, role, tenant))
		}
	}
	return "[" + strings.Join(roles, ", ") + "]"
}

// railKind is the behaviour of the rail that greenbank has for one case. The rail's id is the name of the case.
type railKind string

const (
	payingRail  railKind = "done"
	pendingRail railKind = "pending"
	silentRail  railKind = "silent"
	fileRail    railKind = "simulated-bank"
	mpesaRail   railKind = "mpesa"
)

const incomingKey = "0123456789abcdef0123456789abcdef"

func (h *hub) railSettings(id string, kind railKind) string {
	t := h.test
	switch kind {
	case fileRail:
		return fmt.Sprintf("{id: %s, kind: %s}", id, kind)
	case mpesaRail:
		provider := darajasim.New(0)
		t.Cleanup(provider.Close)
		recorder := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			h.providerCalls.Store(r.URL.Path, true)
			provider.ServeHTTP(w, r)
		})
		return fmt.Sprintf("{id: %s, kind: mpesa, url: %q, consumerKey: k, consumerSecret: s, shortcode: 600000, passkey: p, "+
			"initiator: i, securityCredential: c, c2b: true, sources: [127.0.0.0/8], incomingKeys: [%q]}",
			id, hubtest.NewServer(t, recorder).URL, incomingKey)
	}
	adapter := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/capabilities":
			fmt.Fprintf(w, `{"operations":["payout"],"idempotent":true,"issuer":%q}`, id)
		case kind == silentRail:
			panic(http.ErrAbortHandler)
		default:
			fmt.Fprintf(w, `{"state":%q,"providerReference":"PAID-%s"}`, kind, id)
		}
	}))
	return fmt.Sprintf("{id: %s, kind: http, url: %q, incomingKeys: [%q]}", id, adapter.URL, incomingKey)
}

// hub has the tenants greenbank and bluebank. It is either payhub dev under oidc, or a site.
type hub struct {
	*dev.Process
	site                      *site
	test                      *testing.T
	idp                       *authtest.Provider
	flags                     []string
	keyFile, backups, exports string
	lastBackup                int
	// providerCalls has the paths that the hub has called at M-PESA.
	providerCalls sync.Map
}

func startHub(t *testing.T, cases []actionCase, fourEyes string) *hub {
	h := &hub{test: t, idp: authtest.NewProvider(t), keyFile: filepath.Join(t.TempDir(), "keys.json"), backups: t.TempDir()}
	h.idp.Issuer = hubtest.NewServer(t, h.idp).URL
	if err := os.WriteFile(h.keyFile, []byte("[]"), 0o600); err != nil {
		t.Fatal(err)
	}
	var rails []string
	for _, c := range cases {
		if c.rail != "" {
			rails = append(rails, h.railSettings(c.name, c.rail))
		}
	}
	const security = "--gateway.security."
	h.flags = []string{
		"--hub.tenants", "[{id: greenbank, rails: [" + strings.Join(rails, ", ") + "], " + grantsFor(cases) + "}, bluebank]",
		"--operations.fourEyes", "[" + fourEyes + "]", "--backup.store", h.backups,
		"--callbacks.url", hubtest.NewServer(t, http.NotFoundHandler()).URL, // It is only registered.
		security + "mode", "oidc", security + "roles", roleSettings(), security + "apiKeys", h.keyFile,
		security + "oidc.issuer", h.idp.Issuer, security + "oidc.audience", authtest.Audience,
	}
	if cases[0].hub == hubWithoutLegs {
		h.flags = append(dev.BindRetiredFlows(t, h.flags...), "--flows", retiredflows.Folder(t))
	}
	time.Sleep(9 * time.Hour) // A payment near midnight may be on the statement of either day.
	h.start("")
	return h
}

// start exports the commands that create actions, because only they have the request hash.
func (h *hub) start(data string) {
	h.exports = h.test.TempDir()
	const exporter = "[{kind: file, dir: %q, mask: false, filter: {records: [command], include: [CREATED_ONCE]}}]"
	flags := []string{"--exporters", fmt.Sprintf(exporter, h.exports)}
	h.Process = dev.Start(h.test, data, append(flags, h.flags...)...)
}

// scene is a hub as one case uses it. Its failures name the case and end only that, because a synctest bubble allows no subtests.
type scene struct {
	testing.TB
	hub  *hub
	name string
	sent int
}

func (s *scene) Errorf(format string, args ...any) {
	s.TB.Helper()
	s.TB.Errorf("%s: %s", s.name, fmt.Sprintf(format, args...))
}

func (s *scene) Fatalf(format string, args ...any) {
	s.TB.Helper()
	s.Errorf(format, args...)
	runtime.Goexit()
}

func (h *hub) play(name string, steps func(*scene)) {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		steps(&scene{TB: h.test, hub: h, name: name})
	}()
	<-ended
}

func (s *scene) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatalf("%v", err)
	}
}

// request has a route such as "POST /path".
type request struct{ route, body string }

func get(path string) request { return request{route: "GET " + path} }

func post(path, body string) request { return request{"POST " + path, body} }

// withReason is a POST whose body has a reason and further members.
func withReason(path string, members ...string) request {
	return post(path, "{"+strings.Join(append([]string{`"reason":"a test"`}, members...), ",")+"}")
}

type response struct {
	Status int `json:"status"`
	Body   any `json:"body"`
}

func (r response) String() string { return fmt.Sprint(r.Status, " ", encode(r.Body)) }

func (r response) field(path string) string { return field(r.Body, path) }

func (r response) items() []any {
	items, _ := lookUp(r.Body, "items").([]any)
	return items
}

// lookUp follows a path such as "items.0.id", and returns nil if there is no such value.
func lookUp(value any, path string) any {
	for name := range strings.SplitSeq(path, ".") {
		object, _ := value.(map[string]any)
		list, _ := value.([]any)
		value = object[name]
		if i, err := strconv.Atoi(name); err == nil && i < len(list) {
			value = list[i]
		}
	}
	return value
}

func field(value any, path string) string {
	if found := lookUp(value, path); found != nil {
		return fmt.Sprint(found)
	}
	return ""
}

// decode returns a text that is not JSON as it is.
func decode(text string) (value any) {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	if decoder.Decode(&value) != nil {
		return text
	}
	return value
}

func encode(value any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // Every value has been JSON.
	return strings.TrimSpace(text.String())
}

func (s *scene) token(u user) string {
	if site := s.hub.site; site != nil {
		return site.credentials[u.groups[0]]
	}
	return s.hub.idp.Token(u.name, u.groups...)
}

// dial connects to the engine as a hub.
func (s *scene) dial() *sdk.Client {
	address, options := grpcAddress, []sdk.ClientOption{sdk.WithToken(s.token(member("hub")))}
	if s.hub.site != nil {
		options = append(options, sdk.WithTLS(credentials.NewTLS(s.tlsOf(""))))
	} else {
		address = s.hub.Addresses.GRPC
	}
	engine, err := hubtest.Dial(address, options...)
	s.must(err)
	return engine
}

// send sends a request for greenbank with an idempotency key.
func (s *scene) send(token, key string, r request) response {
	s.Helper()
	if s.hub.site != nil {
		return s.sendToSite(token, key, r)
	}
	method, path, _ := strings.Cut(r.route, " ")
	got, err := s.hub.Try(method, path, r.body, "Authorization: Bearer "+token, "Content-Type: application/json",
		"Platform-TenantId: greenbank", "X-CorrelationID: "+key, "Idempotency-Key: "+key)
	s.must(err)
	return response{got.Status, decode(got.Body)}
}

func (s *scene) newKey() string {
	s.sent++
	return fmt.Sprint(s.name, "-", s.sent)
}

// try sends a request with a new idempotency key.
func (s *scene) try(u user, r request) response {
	s.Helper()
	return s.send(s.token(u), s.newKey(), r)
}

// do is try for a request that must succeed.
func (s *scene) do(u user, r request) response {
	s.Helper()
	return s.succeeded(r, s.try(u, r))
}

func (s *scene) succeeded(r request, got response) response {
	s.Helper()
	if got.Status >= http.StatusMultipleChoices {
		s.Fatalf("%s gets %v", r.route, got)
	}
	return got
}

// poll reads a path until the response is as wanted. It slows down, because some states take minutes of the fake clock.
func (s *scene) poll(path, what string, holds func(response) bool) (got response) {
	s.Helper()
	limit := 15 * time.Minute
	if s.hub.site != nil { // Its idle time costs queries.
		limit = 3 * time.Minute
	}
	for pause, began := 100*time.Millisecond, time.Now(); time.Since(began) < limit; pause = min(2*pause, 5*time.Second) {
		if got = s.try(staff, get(path)); holds(got) {
			return got
		}
		time.Sleep(pause)
	}
	s.Fatalf("%s never has %s: %.1500s", path, what, got)
	return got
}

func (s *scene) await(path, text string) response {
	s.Helper()
	return s.poll(path, text, func(r response) bool { return strings.Contains(r.String(), text) })
}

func (s *scene) awaitState(path, state string) {
	s.Helper()
	s.poll(path, "the state "+state, func(r response) bool { return r.field("state") == state })
}

// awaitItem returns the item of a list whose field has the name of the case.
func (s *scene) awaitItem(path, name string) any {
	s.Helper()
	isOwn := func(item any) bool { return field(item, name) == s.name }
	items := s.poll(path, "the case's item", func(r response) bool { return slices.ContainsFunc(r.items(), isOwn) }).items()
	return items[slices.IndexFunc(items, isOwn)]
}

// catchUp lets the operations store and the exporter reach the end of the log.
func catchUp() { time.Sleep(time.Second) }

func (s *scene) command(args ...string) string {
	s.Helper()
	if s.hub.site != nil {
		return strings.TrimSpace(s.run(s.token(administrator), args...).Out)
	}
	at := s.hub.Addresses
	got := dev.Run(s, []string{"PAYHUB_TOKEN=" + s.token(staff), "PAYHUB_ADDRESS=" + at.GRPC, "PAYHUB_HTTP_ADDRESS=" + at.HTTP}, args...)
	if got.Code != 0 {
		s.Fatalf("%v: %+v", args, got)
	}
	return strings.TrimSpace(got.Out)
}

func (s *scene) backUp() {
	if s.hub.site != nil {
		s.command("backup", "create")
		return
	}
	s.hub.lastBackup++
	s.command("backup", "create", "--backup", strconv.Itoa(s.hub.lastBackup), "--management-address", s.hub.Addresses.Management)
}

// restore replaces the hub with its last backup, beside the same ledgers and rails.
func (s *scene) restore() {
	catchUp()
	h := s.hub
	if h.site != nil {
		s.restoreSite()
		return
	}
	h.End(syscall.SIGTERM)
	old, data := h.Data, h.test.TempDir()
	s.command("backup", "restore", "--from", h.backups, "--backup", strconv.Itoa(h.lastBackup), "--data", data, "--old-data", old)
	dev.KeepPreviousStore(s, old, data)
	h.start(data)
	catchUp()
}

// setLedgerBack makes the ledger of greenbank lose what a function does.
func (s *scene) setLedgerBack(lost func()) {
	h := s.hub
	if h.site != nil {
		s.setSiteLedgerBack(lost)
		return
	}
	h.End(syscall.SIGTERM)
	file := filepath.Join(h.Data, "ledger-greenbank.db")
	earlier, err := os.ReadFile(file)
	s.must(err)
	h.start(h.Data)
	lost()
	h.End(syscall.SIGTERM)
	s.must(os.WriteFile(file, earlier, 0o600))
	h.start(h.Data)
}
