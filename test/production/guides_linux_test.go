//go:build slow

package production

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
)

const admin, operator = "users/admin", "users/operator"

// chores follows the operating guides on an installation for systemd.
type chores struct {
	*hostedSite
	// cents counts the payments, each of which is of 0.01.
	cents int
}

func TestTheOperatingGuidesOnThreeMachines(t *testing.T) {
	c := &chores{hostedSite: initHostedSite(t, &wiretap{})}
	c.start()
	c.setUp()
	c.underTraffic(func() {
		c.applySettings()
		c.rotateAPIKey()
	})
	for _, rotate := range []func(){c.rotateCertificates, c.rotateGossipKey, c.rotateAuditKey} {
		timed(t, "a rotation", rotate)
		c.until(admin, "./verify-audit.sh", "complete")
		timed(t, "the restore", c.restoreToTheSameBooks)
	}
	c.underTraffic(c.backUp)
	c.expectBooks()
	if foreign := c.sh("", "find /mnt/* ! -user payhub ! -path /mnt/streams; find "+c.bin+"/host-* -name backup-key.txt"); foreign != "" {
		t.Errorf("the restores have left files of root, or their key:\n%s", foreign)
	}
}

func (c *chores) commands(guide, heading string) string {
	return readCommands(c.t, guide, heading, 1)[0]
}

// request runs each line as a user, and has the approver approve what it requests.
func (c *chores) request(as, lines string) (outputs []string) {
	c.t.Helper()
	for line := range strings.Lines(lines) {
		out := c.until(as, line, "")
		if match := approval.FindStringSubmatch(out); match != nil {
			c.until("users/approver", match[0]+" --reason test || true; payhub action show "+match[1], ": DONE")
		}
		outputs = append(outputs, out)
	}
	return outputs
}

func (c *chores) setUp() {
	c.sh("", "ln -s . hub")
	c.until("", c.commands("production", "Start it and check it"), "no findings")
	c.until("", "grep gossip: "+c.log(0), c.hosts.Address(2).String())
	c.until(admin, "payhub topology", "host-2:26500")
	c.request(operator, c.commands("ledger-accounts", "Open and fund an account"))
	c.act("bob", "payhub account open bob --tenant bluebank --holder Bob --currency USD --alias MSISDN:27710100002")
}

// underTraffic pays before, during and after a chore. It repeats a failed request under its key, and returns those failures.
func (c *chores) underTraffic(do func()) (failures []error) {
	pay := func() error {
		command := strings.Replace(createPayment, "1.00", "0.01", 1) + fmt.Sprint("cent-", c.cents)
		_, err := c.try("tenants/greenbank", c.via(c.cents%len(c.nodes))+command)
		if err != nil {
			failures = append(failures, err)
			return err
		}
		c.cents++
		return nil
	}
	testkit.Succeeds(c.t, "a payment before the chore", pay)
	func() {
		stop, ticks := make(chan struct{}), time.Tick(time.Second)
		defer func() { stop <- struct{}{} }()
		go func() {
			for {
				select {
				case <-stop:
					return
				case <-ticks:
					_ = pay() // failures has it.
				}
			}
		}()
		do()
	}()
	for range c.nodes {
		testkit.Succeeds(c.t, "a payment after the chore", pay)
	}
	c.t.Logf("%d payments so far, and %d failed requests during this chore", c.cents, len(failures))
	return failures
}

func (c *chores) applySettings() {
	const edit = `'s/accountSystem:/fees: {maxPercent: 20}\n      &/'`
	c.sh("", "sed "+edit+" node-0/payhub.yaml >payhub.yaml")
	for _, out := range c.request(admin, c.commands("cluster", "Add a tenant or change its settings")) {
		if !strings.Contains(out, `+ greenbank.fees.maxPercent is "20"`) {
			c.t.Errorf("the administrator does not see the change:\n%s", out)
		}
	}
	for id := range c.nodes { // The guide's last step brings the files up to date.
		c.sh("", fmt.Sprintf(`sed -i %s node-%d/payhub.yaml && ssh host-%[2]d "sed -i %[1]s /etc/payhub/payhub.yaml"`, edit, id))
	}
}

// rotateAPIKey edits a node's own file as root, after which the node must still be able to read it.
func (c *chores) rotateAPIKey() {
	commands := strings.ReplaceAll(readCommands(c.t, "access-control", "API keys", 3)[1], "keys.json", "/etc/payhub/api-keys.json")
	for key := range strings.FieldsSeq(c.sh("", "ssh host-0 sh -e <<'END'\n"+commands+"END")) {
		c.until("tenants/greenbank", "PAYHUB_TOKEN="+key+" payhub payment list", "COMMITTED")
	}
}

func (c *chores) rotateCertificates() {
	failures := c.underTraffic(func() {
		c.sh(admin, c.commands("security", "Certificates"))
		for id := range c.nodes {
			for _, file := range []string{"node.crt", "gateway.crt"} {
				c.until("", "grep 'certificate replaced' "+c.log(id), file)
			}
		}
	})
	for _, err := range failures {
		if !strings.Contains(err.Error(), "HTTP 503") { // A slow machine sheds load at any time.
			c.t.Errorf("a request has failed during the renewal: %v", err)
		}
	}
}

func (c *chores) rotateGossipKey() {
	inForce := func() []string {
		return strings.Fields(c.until(admin, "payhub cluster gossip-keys | awk 'NR > 1 { print $2 }'", ""))
	}
	old := inForce()[0]
	c.until(admin, "payhub cluster gossip-keys --reload 2>&1", "have no other keys")
	c.underTraffic(func() { c.sh(admin, c.commands("security", "The gossip key")) })
	if keys := slices.Compact(inForce()); len(keys) != 1 || keys[0] == old || strings.Contains(keys[0], ",") {
		c.t.Errorf("the keys in force are %q, and were %s", keys, old)
	}
	// Without the reloads, no file has the key in force any more.
	old = inForce()[0]
	c.sh(admin, "for step in add use drop; do payhub rotate gossip-key . --step $step --distribute; done")
	c.until(admin, "payhub doctor || true", "other gossip keys in its files")
	c.until(admin, "payhub cluster gossip-keys --reload", "IN FORCE")
	if keys := inForce(); slices.ContainsFunc(keys, func(key string) bool { return strings.Contains(key, old) }) {
		c.t.Errorf("after the late reload the keys in force are %q", keys)
	}
}

func (c *chores) rotateAuditKey() {
	// Only the open files are plain text. They have the payments that were made last.
	const pseudonyms = `grep -rhoE 'partyIdentifier[\\":]+masked-[A-Za-z0-9_-]+' streams/ | grep -o 'masked-.*' | sort -u`
	var before string
	c.underTraffic(func() {
		before = c.until("", pseudonyms, "masked-")
		rotate, restart, _ := strings.Cut(c.commands("security", "The audit key"), "\n")
		c.sh(admin, rotate)
		c.until(admin, "payhub doctor || true", "no longer has the key")
		restarts := 0
		c.lead(chore{
			as: admin, script: c.withFlags(restart, "--distribute"), killAt: []string{"[4/6]"},
			around: func(_ int, supervise func()) {
				if restarts++; restarts == 2 {
					c.until(admin, "payhub doctor || true", "different keys as audit.key")
				}
				supervise()
			},
		})
	})
	c.expectBooks()
	if after := c.until("", pseudonyms, "masked-"); after != before {
		c.t.Errorf("the pseudonyms were\n%sand are\n%s", before, after)
	}
}

func (c *chores) expectBooks() {
	c.t.Helper()
	for tenant, cents := range map[string]int{"greenbank": 100_00 - c.cents, "bluebank": c.cents} {
		c.until(operator, "payhub account list --tenant "+tenant, fmt.Sprintf(" %d.%02d USD", cents/100, cents%100))
	}
	c.until(operator, `echo "=$(payhub payment list --state COMMITTED --limit 500 | grep -c COMMITTED)="`, fmt.Sprintf("=%d=", c.cents))
}

// restoreToTheSameBooks loses every data folder. The backup is from before all rotations.
func (c *chores) restoreToTheSameBooks() {
	steps := readProcedure(c.t)
	c.expectBooks()
	c.killAll()
	c.sh("", "rm -r "+c.bin+"/host-*/var/lib/payhub")
	// The first kill leaves the replay running on its machine.
	c.expectReconciled(c.restore(steps, "", "verifying backup", "an approver must"), "greenbank", "bluebank")
	c.expectBooks()
	c.until(admin, "payhub backup list", "COMPLETED")
	c.check(steps, "none")
}
