//go:build slow

package years

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestMain(m *testing.M) { dev.Main(m) }

const day = 24 * time.Hour

// The node's ports, on the network in memory.
const (
	firstPort         = "20000"
	grpcAddress       = "127.0.0.1:20000"
	httpAddress       = "127.0.0.1:20001"
	managementAddress = "127.0.0.1:20002"
	gossipAddress     = "127.0.0.1:20004"
)

// The files with the environment of each caller.
const admin, operator, approver, client = "users/admin.env", "users/operator.env", "users/approver.env", "tenants/greenbank.env"

// site is an installation of one node that payhub init has written.
type site struct {
	t            *testing.T
	dir, backups string
	// flags are further addresses for the node.
	flags []string
	node  *hubtest.Hub
	log   lockedBuffer
	// payments has the id of each payment of 1.00, by its key.
	payments map[string]string
	// payer and payee are phone numbers.
	payer, payee string
}

type lockedBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newSite installs a hub, and does not start it. An empty backups is init's own folder.
func newSite(t *testing.T, backups string) *site {
	s := &site{t: t, dir: t.TempDir(), backups: backups, payments: map[string]string{}, payer: "27710100001", payee: "27710100002"}
	if backups == "" {
		s.backups = s.path("backups")
	}
	s.install(s.dir)
	t.Cleanup(func() {
		s.stop()
		if log := s.log.String(); t.Failed() {
			t.Log(log[max(0, len(log)-4000):])
		}
	})
	return s
}

func (s *site) install(dir string) {
	s.run("", "init", dir, "--nodes 1 --waive-ledger-backup --tenants greenbank,bluebank --first-port", firstPort, "--backups", s.backups)
}

func (s *site) path(name string) string { return filepath.Join(s.dir, name) }

// renewCredentials replaces the certificates and API keys by those of a new installation.
func (s *site) renewCredentials() {
	fresh := s.t.TempDir()
	s.install(fresh)
	for pattern := range strings.FieldsSeq("ca.crt users/* tenants/* node-0/*.crt node-0/gateway.key node-0/node.key node-0/api-keys.json") {
		files, err := filepath.Glob(filepath.Join(fresh, pattern))
		must(s.t, err)
		for _, file := range files {
			text, err := os.ReadFile(file)
			must(s.t, err)
			must(s.t, os.WriteFile(strings.Replace(file, fresh, s.dir, 1), bytes.ReplaceAll(text, []byte(fresh), []byte(s.dir)), 0o600))
		}
	}
}

var assignment = regexp.MustCompile(`(?m)^(?:export )?(\w+)='(.*)'$`)

// environment reads files of variables, as a shell would source them in turn.
func (s *site) environment(files string) (environ []string) {
	for file := range strings.FieldsSeq(files) {
		text, err := os.ReadFile(s.path(file))
		must(s.t, err)
		for _, match := range assignment.FindAllStringSubmatch(string(text), -1) {
			environ = slices.Insert(environ, 0, match[1]+"="+match[2]) // The first of a name counts.
		}
	}
	return environ
}

// try runs a command as a caller. Its words are split at spaces.
func (s *site) try(as string, words ...string) (string, error) {
	line := strings.Join(words, " ")
	environ := append(s.environment(as), "AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=secret")
	var out, errs bytes.Buffer
	if code := hub.Run(s.t.Context(), strings.Fields(line), environ, &out, &errs); code != 0 {
		return out.String(), fmt.Errorf("payhub %s: exit code %d\n%s%s", line, code, &out, &errs)
	}
	return out.String(), nil
}

func (s *site) run(as string, words ...string) string {
	s.t.Helper()
	out, err := s.try(as, words...)
	must(s.t, err)
	return out
}

// expectRefusal runs a command that must fail for a reason.
func (s *site) expectRefusal(reason, as string, words ...string) {
	s.t.Helper()
	if out, err := s.try(as, words...); err == nil || !strings.Contains(err.Error(), reason) {
		s.t.Fatalf("%v must fail with %q: %v\n%s", words, reason, err, out)
	}
}

// until repeats a command until it prints a string. Each call makes a TLS handshake, so it polls slowly.
func (s *site) until(want, as string, words ...string) (out string) {
	s.t.Helper()
	testkit.Succeeds(s.t, want, func() (err error) {
		if out, err = s.try(as, words...); err == nil && !strings.Contains(out, want) {
			err = fmt.Errorf("%v printed\n%s", words, out)
		}
		if err != nil {
			time.Sleep(time.Second)
		}
		return err
	})
	return out
}

// serverLine is the command of start.sh.
func (s *site) serverLine(flags ...string) []string {
	return slices.Concat([]string{"server", "--config", s.path("node-0/payhub.yaml")}, s.flags, flags)
}

func (s *site) start() {
	s.t.Helper()
	s.node = hubtest.Start(s.serverLine(), &s.log)
	s.until("UP", admin, "health --ready")
}

func (s *site) stop() {
	if s.node == nil {
		return
	}
	if code := s.node.Stop(); code != 0 {
		s.t.Errorf("the node ended with exit code %d", code)
	}
	s.node = nil
}

// pass moves the clock while the node is stopped, because a running one would poll all that time.
func (s *site) pass(d time.Duration) {
	s.t.Helper()
	s.stop()
	time.Sleep(d)
	if d > 30*day {
		s.renewCredentials()
	}
	s.start()
}

var uuid = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// act has an operator request an action, and an approver approve it.
func (s *site) act(command string) {
	s.t.Helper()
	s.approve(uuid.FindString(s.until("WAITING", operator, command, "--reason test")))
}

func (s *site) approve(action string) {
	s.t.Helper()
	s.until("", approver, "action approve", action, "--reason test")
	s.until(": DONE", approver, "action show", action)
}

// runApproved runs a command that must be repeated after its approval.
func (s *site) runApproved(as, command string) {
	s.t.Helper()
	_, refusal := s.try(as, command)
	s.until("", approver, "action approve", uuid.FindString(fmt.Sprint(refusal)), "--reason test")
	s.until("", as, command)
}

// withTenantSettings returns the node's configuration with further lines for its first tenant.
func (s *site) withTenantSettings(lines ...string) []byte {
	text, err := os.ReadFile(s.path("node-0/payhub.yaml"))
	must(s.t, err)
	const indent, next = "\n      ", "accountSystem:"
	return bytes.Replace(text, []byte(next), []byte(strings.Join(append(lines, next), indent)), 1)
}

// open starts a new hub, and makes its accounts and its first payment.
func (s *site) open() {
	s.t.Helper()
	s.start()
	s.openCustomers()
	s.pay()
}

func (s *site) openCustomers() {
	s.t.Helper()
	s.act("account open ada --tenant greenbank --holder Ada --currency USD --alias MSISDN:" + s.payer)
	s.act("account open bob --tenant bluebank --holder Bob --currency USD --alias MSISDN:" + s.payee)
	s.act("account fund ada --tenant greenbank --amount 1000.00 --currency USD --reference deposit")
}

// order sends a payment's request, which may be a repeat, and returns its id.
func (s *site) order(key string) string {
	s.t.Helper()
	const command = "transfer create --tenant greenbank --payee-fsp bluebank --amount 1.00 --currency USD"
	return uuid.FindString(s.until("accepted", client, command, "--payer", s.payer, "--payee", s.payee, "--id", key))
}

// pay makes a new payment, and waits until the operations store lists it as committed.
func (s *site) pay() (key string) {
	s.t.Helper()
	key = fmt.Sprint("payment-", len(s.payments))
	s.payments[key] = s.order(key)
	s.until(s.payments[key], operator, "transfer list --state COMMITTED -o json")
	return key
}

// listed returns each payment of the operations store with its state.
func (s *site) listed(as string) (payments []string) {
	s.t.Helper()
	var list struct {
		Items []struct{ TransactionID, State, Amount string }
	}
	must(s.t, json.Unmarshal([]byte(s.run(as, "transfer list --limit 1000 -o json")), &list))
	for _, item := range list.Items {
		payments = append(payments, fmt.Sprint(item))
	}
	slices.Sort(payments)
	return payments
}

// books returns the payments and the balances.
func (s *site) books() string {
	s.t.Helper()
	return strings.Join(s.listed(operator), "\n") + "\n" + s.balances()
}
