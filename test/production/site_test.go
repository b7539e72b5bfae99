//go:build slow

package production

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/chaos/fleet"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestMain(m *testing.M) { dev.Main(m) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// timed logs how long a phase took, for the reader of a verbose run.
func timed(t *testing.T, phase string, f func()) {
	t.Helper()
	start := time.Now()
	f()
	t.Logf("%s: %v", phase, time.Since(start).Round(100*time.Millisecond))
}

// site is an installation that payhub init has written for this machine.
type site struct {
	t        *testing.T
	dir, bin string
	nodes    []*exec.Cmd
	// management and http have the addresses of each node's listeners.
	management, http []string
	// flags has further flags for each node.
	flags [][]string
	// enter precedes every command line, to run it in another network namespace.
	enter []string
	// cli is the program that leads a chore, and choreFlags are the flags that the target needs for it.
	cli, choreFlags string
}

const portsPerNode = 5

// consecutivePorts reserves a range of free ports, and returns its first.
func consecutivePorts(t *testing.T, count int) (first int) {
	for have := 0; have < count; have++ {
		port, err := freeport.Port()
		must(t, err)
		if port != first+have {
			first, have = port, 0
		}
	}
	return first
}

func initSite(t *testing.T, nodes int, flags string) *site {
	return initTenants(newSite(t, nodes), "greenbank,bluebank", flags)
}

func initTenants(s *site, tenants, flags string) *site {
	nodes := len(s.nodes)
	firstPort := consecutivePorts(s.t, portsPerNode*(nodes+1)) // A test may add a node.
	for id := range nodes {
		s.http = append(s.http, fmt.Sprint("127.0.0.1:", firstPort+portsPerNode*id+1))
		s.management = append(s.management, fmt.Sprint("127.0.0.1:", firstPort+portsPerNode*id+2))
	}
	s.sh("", fmt.Sprintf("payhub init . --nodes %d --first-port %d --tenants %s %s", nodes, firstPort, tenants, flags))
	return s
}

// newSite returns a site whose folder is still empty.
func newSite(t *testing.T, nodes int) *site {
	s := &site{t: t, dir: t.TempDir(), bin: t.TempDir(), nodes: make([]*exec.Cmd, nodes), flags: make([][]string, nodes)}
	must(t, os.Symlink(dev.Binary(t), filepath.Join(s.bin, "payhub")))
	s.cli, s.choreFlags = dev.Binary(t), "--command 'supervise $VERB $NODE'"
	s.mock("supervise", mockSupervisor)
	t.Cleanup(func() {
		s.killAll()
		for id := range nodes {
			if log, err := os.ReadFile(s.log(id)); err == nil && t.Failed() {
				t.Logf("node %d:\n%s", id, log[max(0, len(log)-2500):])
			}
		}
	})
	return s
}

func (s *site) log(node int) string { return filepath.Join(s.bin, fmt.Sprint(node, ".log")) }

func (s *site) command(program string, args ...string) *exec.Cmd {
	line := slices.Concat(s.enter, []string{program}, args)
	c := exec.Command(line[0], line[1:]...)
	c.Dir, c.SysProcAttr = s.dir, fleet.DieWithParent()
	c.Env = append(fleet.Environment(), "PATH="+s.bin+":"+os.Getenv("PATH"), "no_proxy=*", "NO_PROXY=*")
	c.Env = append(c.Env, "AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=secret", "AWS_EC2_METADATA_DISABLED=true")
	return c
}

// script returns a script that runs in the installation's folder with the environment of a user or tenant, such as users/admin.
func (s *site) script(as, script string) *exec.Cmd {
	if as != "" {
		script = ". ./" + as + ".env\n" + script
	}
	return s.command("bash", "-euo", "pipefail", "-c", script)
}

// try runs a script. Its error has all output.
func (s *site) try(as, script string) (string, error) {
	c := s.script(as, script)
	var stderr strings.Builder
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		err = fmt.Errorf("%s\n%w:\n%s%s", script, err, out, stderr.String())
	}
	return string(out), err
}

func (s *site) sh(as, script string) string {
	s.t.Helper()
	out, err := s.try(as, script)
	must(s.t, err)
	return out
}

// until repeats a script until it succeeds and prints something, as a client does while leaders change.
func (s *site) until(as, script, want string) (out string) {
	s.t.Helper()
	testkit.Succeeds(s.t, script, func() (err error) {
		out, err = s.try(as, script)
		if err == nil && !strings.Contains(out, want) {
			err = fmt.Errorf("the output lacks %q:\n%s", want, out)
		}
		if err != nil {
			time.Sleep(300 * time.Millisecond) // Each attempt starts processes.
		}
		return err
	})
	return out
}

// start starts the nodes that are down, and waits until all are ready.
func (s *site) start() {
	s.t.Helper()
	for id := range s.nodes {
		if s.nodes[id] == nil {
			s.launch(id)
		}
	}
	for id := range s.nodes {
		s.until("users/admin", "payhub health --management-address "+s.management[id], "UP")
	}
}

func (s *site) launch(id int) {
	s.t.Helper()
	log, err := os.OpenFile(s.log(id), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	must(s.t, err)
	s.nodes[id] = s.command("./start.sh", append([]string{fmt.Sprint(id)}, s.flags[id]...)...)
	s.nodes[id].Stderr = log
	must(s.t, errors.Join(s.nodes[id].Start(), log.Close()))
}

func (s *site) kill(id int) {
	if node := s.nodes[id]; node != nil && node.Process != nil {
		_ = node.Process.Signal(syscall.SIGKILL) // it may have ended by itself
		_ = node.Wait()
	}
	s.nodes[id] = nil
}

func (s *site) killAll() {
	for id := range s.nodes {
		s.kill(id)
	}
}

var uuid = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// act has an operator request an action, and an approver approve it.
func (s *site) act(id, command string) {
	s.t.Helper()
	action := uuid.FindString(s.until("users/operator", command+" --reason test --id "+id, "WAITING"))
	s.until("users/approver", "payhub action approve "+action+" --reason test || true; payhub action show "+action, ": DONE")
}

// deployApproved deploys a flow that needs an approver.
func (s *site) deployApproved(file, process string) {
	s.t.Helper()
	_, held := s.try("users/admin", "payhub deploy "+file)
	s.until("users/approver", "payhub action approve "+uuid.FindString(fmt.Sprint(held))+" --reason test", "")
	s.until("users/admin", "payhub deploy "+file, process)
}

func (s *site) openAccounts() {
	s.t.Helper()
	s.act("ada", "payhub account open ada --tenant greenbank --holder Ada --currency USD --alias MSISDN:27710100001")
	s.act("bob", "payhub account open bob --tenant bluebank --holder Bob --currency USD --alias MSISDN:27710100002")
	s.act("fund", "payhub account fund ada --tenant greenbank --amount 100.00 --currency USD --reference deposit")
}

// pay sends 10.00 from Ada to Bob under a key, and waits until the operations store lists the payment as committed.
func (s *site) pay(key string) (id string) {
	s.t.Helper()
	const command = "payhub transfer create --tenant greenbank --payer 27710100001 --payee 27710100002 --payee-fsp bluebank " +
		"--amount 10.00 --currency USD --id "
	id = uuid.FindString(s.until("tenants/greenbank", command+key, "accepted"))
	testkit.Eventually(s.t, "the payment "+key+" is listed as committed", func() bool { return slices.Contains(s.committed(), id) })
	return id
}

// committed lists the committed payments of the operations store, sorted; nil while it is unavailable.
func (s *site) committed() (ids []string) {
	out, err := s.try("users/operator", "payhub transfer list --state COMMITTED -o json")
	if err != nil {
		return nil
	}
	var list struct {
		Items []struct{ TransactionID string }
	}
	must(s.t, json.Unmarshal([]byte(out), &list))
	for _, item := range list.Items {
		ids = append(ids, item.TransactionID)
	}
	slices.Sort(ids)
	return ids
}

// exported waits until the audit stream has the end of a payment.
func (s *site) exported(payment string) {
	s.t.Helper()
	s.until("", "grep -rh "+payment+" streams/*/audit-* | grep COMMITTED", payment)
}
