//go:build integration || slow

package histories

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	payhub "github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/auth/authtest"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// The callers. The first three have API keys, and the shop's is limited to its account.
const (
	green    = "greenbank"
	blue     = "bluebank"
	shopKey  = "shop"
	operator = "operator"
	approver = "approver"
	deployer = "deployer"
	admin    = "administrator"
	adapter  = "adapter"
)

const incomingKey = "0123456789abcdef0123456789abcdef"

// stopped is the panic that ends a history which cannot go on.
type stopped struct{ why string }

func stop(format string, args ...any) { panic(stopped{fmt.Sprintf(format, args...)}) }

func must(err error) {
	if err != nil {
		stop("%v", err)
	}
}

type logBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *logBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// hub is the installation under test: one node with authentication, which the suite reaches as its users do.
type hub struct {
	t         *testing.T
	dir, data string
	// flags returns the settings for the next start.
	flags   func() []string
	idp     *authtest.Provider
	keys    map[string]string // by caller
	log     logBuffer
	running *hubtest.Hub
	// The addresses stay the same over restarts, because the rail keeps its callback URLs.
	addresses struct{ GRPC, HTTP, Management, Scheme string }
	// gossip is the address of a node that can add partitions, and otherwise empty.
	gossip string
	// awaitsRecovery means that a repeat of a request would get 503 too.
	awaitsRecovery bool
	// isHurried is true from a hurried step until the hub is next observed.
	isHurried atomic.Bool
	// intercept lets a planted bug respond in place of the hub.
	intercept func(request string) *response
	// rewrite lets one change a response. It may be nil.
	rewrite func(request string, got *response)
	trace   func(format string, args ...any)
	// submit posts the request of an operator's action, and onDone gets each action that is done.
	submit func(path string, body object) response
	onDone func(operatorAction)
}

func newHub(t *testing.T, flags func() []string) *hub {
	h := &hub{t: t, dir: t.TempDir(), flags: flags, idp: authtest.NewProvider(t), keys: map[string]string{adapter: incomingKey}}
	h.data, h.trace = h.path("data"), func(string, ...any) {}
	must(os.Rename(hubtest.NewDataFolder(t), h.data))
	h.intercept = func(string) *response { return nil }
	h.addresses.HTTP = hubtest.FreeAddress(t)
	h.idp.Issuer = hubtest.NewServer(t, h.idp).URL
	h.createKey(green, "--tenant", green)
	h.createKey(blue, "--tenant", blue)
	h.createKey(shopKey, "--tenant", green, "--account", "ACCOUNT_ID/shop,MSISDN/"+firstPhones["shop"])
	t.Cleanup(h.stop)
	return h
}

// afar delays the requests of a hurried step to a place. The next step then meets the hub at the same point of its work in every run.
func (h *hub) afar(place http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if h.isHurried.Load() {
			time.Sleep(7 * time.Millisecond)
		}
		place.ServeHTTP(w, r)
	})
}

func (h *hub) path(name string) string { return filepath.Join(h.dir, name) }

func (h *hub) createKey(name string, flags ...string) {
	args := []string{"apikey", "create", name, "--file", h.path("keys.json"), "--expires", "87600h"}
	h.keys[name] = strings.TrimSpace(h.run("", append(args, flags...)...))
}

func (h *hub) start() {
	const anyPort = "127.0.0.1:0"
	file, a := h.path("addresses.json"), &h.addresses
	must(os.RemoveAll(file))
	var roles []string
	for _, role := range []string{operator, approver, deployer, admin, channel} {
		roles = append(roles, fmt.Sprintf("{role: %s, groups: [%[1]s]}", role))
	}
	h.running = hubtest.Start(append([]string{
		"dev", "--data", h.data, "--addresses-file", file, "--grpc-listen", cmp.Or(a.GRPC, anyPort), "--http-listen", a.HTTP,
		"--management-listen", cmp.Or(a.Management, anyPort), "--gateway.security.mode", "oidc",
		"--gateway.security.roles", "[" + strings.Join(roles, ", ") + "]", "--gateway.security.apiKeys", h.path("keys.json"),
		"--callbacks.url", "http://" + a.HTTP,
		"--gateway.security.oidc.issuer", h.idp.Issuer, "--gateway.security.oidc.audience", authtest.Audience,
	}, h.flags()...), &h.log)
	ready := within(time.Minute, func() bool {
		text, err := os.ReadFile(file)
		return err == nil && json.Unmarshal(text, a) == nil
	})
	if !ready {
		log := h.log.String()
		stop("the hub does not start: %s", log[max(0, len(log)-1500):])
	}
}

func (h *hub) stop() {
	if h.running != nil {
		h.running.Stop()
		h.running = nil
	}
}

// crash restarts the hub without anything that a graceful stop writes, also to the archive and the audit stream.
func (h *hub) crash() {
	listening := strings.Fields(strings.Join([]string{h.addresses.GRPC, h.addresses.HTTP, h.addresses.Management, h.gossip}, " "))
	isCrashing.Store(true)
	err := h.running.Kill(h.dir, append(listening, strings.Fields(h.addresses.Scheme)...)...)
	isCrashing.Store(false)
	must(err)
	h.start()
}

// isCrashing is true while a hub stops whose data folder will be put back. A real process sends nothing after its death.
var isCrashing atomic.Bool

// servePlace returns the URL of an account system or a rail.
func servePlace(t *testing.T, place http.Handler) string {
	return hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if isCrashing.Load() {
			panic(http.ErrAbortHandler)
		}
		place.ServeHTTP(w, r)
	})).URL
}

// within reports whether a condition comes to hold on the fake clock.
func within(limit time.Duration, holds func() bool) bool {
	end := time.Now().Add(limit)
	for pause := 100 * time.Millisecond; !holds(); pause = min(2*pause, 2*time.Second) {
		if time.Now().After(end) {
			return false
		}
		time.Sleep(pause)
	}
	return true
}

func (h *hub) credential(caller string) string {
	if key, hasKey := h.keys[caller]; hasKey {
		return key
	}
	return h.idp.Token(caller)
}

// try runs a payhub command as a member of staff, or without the hub if the caller is "".
func (h *hub) try(caller string, args ...string) (output string, ok bool) {
	var environ []string
	if caller != "" {
		a := h.addresses
		environ = []string{"PAYHUB_TOKEN=" + h.credential(caller), "PAYHUB_ADDRESS=" + a.GRPC, "PAYHUB_HTTP_ADDRESS=" + a.HTTP}
	}
	var out, errs bytes.Buffer
	if payhub.Run(h.t.Context(), args, environ, &out, &errs) != 0 {
		return out.String() + errs.String(), false
	}
	return out.String(), true
}

func (h *hub) run(caller string, args ...string) string {
	output, ok := h.try(caller, args...)
	if !ok {
		stop("payhub %s %s fails: %s", args[0], args[1], output)
	}
	return output
}

var uuidPattern = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// setFee deploys a decision that charges a fee for everything but refunds.
func (h *hub) setFee(id string, fee cents) {
	h.deploy(id+".dmn", decision(id, "if payment.refundOf = null then "+fee.String()+" else 0"))
}

func (h *hub) deploy(name, model string) { h.deployAll(map[string]string{name: model}) }

// deployAll takes models by their file names, and gets an approval if the hub needs one.
func (h *hub) deployAll(models map[string]string) {
	args := []string{"deploy"}
	for _, name := range slices.Sorted(maps.Keys(models)) {
		args = append(args, h.path(name))
		must(os.WriteFile(h.path(name), []byte(models[name]), 0o600))
	}
	if output, ok := h.try(deployer, args...); !ok {
		h.post(approver, "/api/v1/actions/"+uuidPattern.FindString(output)+"/approve", object{"reason": "checked"})
		h.run(deployer, args...)
	}
}

type response struct {
	status int
	body   string
}

func (r response) ok() bool { return r.status/100 == 2 }

func (r response) String() string {
	return fmt.Sprintf("%d %.400s", r.status, strings.TrimSpace(r.body))
}

// into decodes a successful response, and reports whether it is one.
func (r response) into(value any) bool {
	if r.ok() {
		must(json.Unmarshal([]byte(r.body), value))
	}
	return r.ok()
}

// call sends a request, and repeats it while the hub asks for that. Headers come in pairs.
func (h *hub) call(caller, method, path string, body any, headers ...string) (got response) {
	if planted := h.intercept(method + " " + path); planted != nil {
		return *planted
	}
	var text []byte
	if body != nil {
		var err error
		text, err = json.Marshal(body)
		must(err)
	}
	within(20*time.Second, func() bool {
		r, err := http.NewRequestWithContext(h.t.Context(), method, "http://"+h.addresses.HTTP+path, bytes.NewReader(text))
		must(err)
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Authorization", "Bearer "+h.credential(caller))
		if caller == green || caller == blue {
			r.Header.Set("Platform-TenantId", caller)
		}
		for i := 0; i < len(headers); i += 2 {
			r.Header.Set(headers[i], headers[i+1])
		}
		got = send(r)
		if h.awaitsRecovery && got.status == http.StatusServiceUnavailable {
			return true
		}
		return got.status != 0 && got.status != http.StatusTooManyRequests && got.status != http.StatusServiceUnavailable
	})
	if h.rewrite != nil {
		h.rewrite(method+" "+path, &got)
	}
	if method != http.MethodGet && !strings.HasSuffix(path, "?dryRun=true") {
		h.trace("    %s: %s %.70s %.200s -> %s", caller, method, path, text, got)
	}
	return got
}

func send(r *http.Request) response {
	got, err := http.DefaultClient.Do(r)
	if err != nil {
		return response{body: err.Error()}
	}
	defer got.Body.Close()
	text, err := io.ReadAll(got.Body)
	if err != nil {
		return response{body: err.Error()}
	}
	return response{got.StatusCode, string(text)}
}

func (h *hub) post(caller, path string, body any, headers ...string) response {
	return h.call(caller, http.MethodPost, path, body, headers...)
}

func (h *hub) get(caller, path string) response { return h.call(caller, http.MethodGet, path, nil) }

// read decodes a response that must be successful.
func (h *hub) read(caller, path string, into any) {
	if got := h.get(caller, path); !got.into(into) {
		stop("GET %s gives %s", path, got)
	}
}

// list reads all pages of a list. The path ends in ? or &.
func list[T any](h *hub, caller, path string) (all []T) {
	for after := ""; ; {
		var page struct {
			Items   []T
			Next    string
			HasMore *bool
		}
		h.read(caller, path+"limit=200"+after, &page)
		all = append(all, page.Items...)
		if page.Next == "" || page.HasMore != nil && !*page.HasMore {
			return all
		}
		after = "&after=" + page.Next
	}
}

// act requests an operator's action, has it approved if it needs that, and waits for its end. It returns "" or why it was not done.
func (h *hub) act(path string, body object) (problem string) {
	_, problem = h.actAtRisk(path, body)
	return problem
}

// actAtRisk also returns the effect that an approver reads on the action itself.
func (h *hub) actAtRisk(path string, body object) (shown, problem string) {
	action, refusal := h.request(path, body)
	return action.Action.Effect, refusal + action.problem()
}

// operatorAction is the zero value for a request that was refused.
type operatorAction struct {
	State  string
	Action struct {
		ID, By, Effect string
		TypedEffect    effect
	}
	Result struct{ Items []struct{ Detail string } } `json:"actionResult"`

	isRelink bool
}

func (a operatorAction) problem() string {
	if a.State == "" || a.State == "DONE" {
		return ""
	}
	return fmt.Sprint(a.State, " ", a.Result.Items)
}

// request returns an action as it has ended, or the response that has refused it.
func (h *hub) request(path string, body object) (action operatorAction, refusal string) {
	body["reason"] = "a history"
	if got := h.submit(path, body); !got.into(&action) {
		return action, got.String()
	}
	address := "/api/v1/actions/" + action.Action.ID
	if action.State == "WAITING" {
		action.Action.Effect = ""
		h.get(approver, address).into(&action)
		h.post(approver, address+"/approve", object{"reason": "checked"}).into(&action)
	}
	within(time.Minute, func() bool {
		if action.State == "WAITING" || action.State == "RUNNING" {
			h.get(operator, address).into(&action)
		}
		return action.State != "WAITING" && action.State != "RUNNING"
	})
	h.trace("    the action is %s %v", action.State, action.Result.Items)
	if action.isRelink = body["relink"] == true; action.problem() == "" {
		h.onDone(action)
	}
	return action, ""
}
