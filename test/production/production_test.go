//go:build slow

package production

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/payments/dev"
)

// procedure has the commands of the section Restore in the backup guide, in the order of its steps.
type procedure struct{ lead, approve, verify, replay, restoreNode string }

func readProcedure(t *testing.T) procedure {
	blocks := readCommands(t, "backup", "Restore", 5)
	return procedure{blocks[0], blocks[1], blocks[2], blocks[3], blocks[4]}
}

// upgradeGuide has the commands of the guide to upgrades.
type upgradeGuide struct{ roll, raise, update, restart string }

func readUpgradeGuide(t *testing.T) upgradeGuide {
	block := func(heading string) string { return readCommands(t, "cluster", heading, 1)[0] }
	return upgradeGuide{block("Rolling upgrade"), block("Raise the data format"), block("Update the installation"), block("Restart")}
}

// The other tests run these blocks, and need no further command for a chore.
func TestAChoreTakesFewCommands(t *testing.T) {
	restore, upgrade := readProcedure(t), readUpgradeGuide(t)
	quoted, separator := regexp.MustCompile(`'[^'\n]*'\n|"[^"]*"`), regexp.MustCompile(`[\n;|&]+`)
	for commands, limit := range map[string]int{
		restore.lead + restore.approve + restore.verify:                 6,
		upgrade.roll + upgrade.raise + upgrade.update + upgrade.restart: 10,
	} {
		keepEnd := func(text string) string { return strings.Repeat("\n", strings.Count(text, "\n")) }
		if count := len(separator.FindAllString(quoted.ReplaceAllStringFunc(commands, keepEnd), -1)); count > limit {
			t.Errorf("%d commands, want at most %d:\n%s", count, limit, commands)
		}
	}
}

// readCommands returns the blocks of commands in a section of an operating guide.
func readCommands(t *testing.T, guide, heading string, count int) (blocks []string) {
	page, err := os.ReadFile(filepath.Join(dev.Root(), "docs/guides/operate", guide+".md"))
	must(t, err)
	_, section, _ := strings.Cut(string(page), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, match := range regexp.MustCompile("(?s)```sh\n(.*?) *```").FindAllStringSubmatch(section, -1) {
		blocks = append(blocks, match[1])
	}
	if len(blocks) != count {
		t.Fatalf("the section %s has %d blocks of commands, and this test follows %d", heading, len(blocks), count)
	}
	return blocks
}

// rehearse follows the guide's drill beside the running cluster.
func (s *site) rehearse(backups string) {
	s.t.Helper()
	blocks := readCommands(s.t, "backup", "Rehearse a restore", 2)
	const await = "trap 'kill $!; wait' EXIT\nuntil [ -e drill/drill.env ]; do kill -0 $!; sleep 0.2; done\n"
	if out := s.sh("", "BACKUPS='"+backups+"'\n"+blocks[0]+await+blocks[1]); !strings.Contains(out, "COMMITTED") {
		s.t.Errorf("the drill lists no payment:\n%s", out)
	}
}

func (s *site) backUp() {
	s.t.Helper()
	s.until("users/admin", "payhub backup create -o json", "COMPLETED")
}

var replayedUntil = regexp.MustCompile(`(?m)^\d+ +\d+ +\d+ +(\d{4}-\S+Z)$`)

// restore follows the guide up to its last step, and checks that the audit stream has the recovery and its approval. It returns the
// command's output.
func (s *site) restore(steps procedure, flags string, killAt ...string) string {
	s.t.Helper()
	out := s.lead(chore{script: s.withFlags(steps.lead, flags), killAt: killAt, approve: steps.approve})
	if !strings.Contains(out, "the restored work continues") {
		s.t.Errorf("the restore has not recovered:\n%s", out)
	}
	for _, path := range []string{"/api/v1/recovery", approval.FindStringSubmatch(out)[1] + "/approve"} {
		s.until("", "grep -rh "+path+" streams/*/audit-*", `"who"`)
	}
	return out
}

// completeUntil returns the time up to which a restore has lost nothing.
func (s *site) completeUntil(output string) time.Time {
	var ends []string
	for _, row := range replayedUntil.FindAllStringSubmatch(output, -1) {
		ends = append(ends, row[1])
	}
	until, err := time.Parse(time.RFC3339, slices.Min(ends))
	must(s.t, err)
	return until
}

func (s *site) expectReconciled(output string, tenants ...string) {
	s.t.Helper()
	for _, tenant := range tenants {
		if !regexp.MustCompile(tenant + ` \S+ \(UTC\): CLEAN`).MatchString(output) {
			s.t.Errorf("%s is not reconciled:\n%s", tenant, output)
		}
	}
}

// check follows the guide's last step. The doctor accepts the findings of the given checks.
func (s *site) check(steps procedure, accepted string) {
	s.t.Helper()
	s.until("", steps.verify+"payhub doctor --accept "+accepted, "complete")
}

// expectPaidOnce checks that the payments exist once, in the lists and in the books.
func (s *site) expectPaidOnce(payments map[string]string) {
	s.t.Helper()
	var want []string
	for key, id := range payments {
		testkit.Eventually(s.t, key+" is listed before any retry", func() bool { return slices.Contains(s.committed(), id) })
		if again := s.pay(key); again != id {
			s.t.Errorf("the retry of %s has the id %s, and the payment had %s", key, again, id)
		}
		want = append(want, id)
	}
	want = append(want, s.pay("after-the-restore"))
	slices.Sort(want)
	if got := s.committed(); !slices.Equal(got, want) {
		s.t.Errorf("the store lists %q, want %q", got, want)
	}
	for tenant, balance := range map[string]int{"greenbank": 100 - 10*len(want), "bluebank": 10 * len(want)} {
		s.until("users/operator", "payhub account list --tenant "+tenant, fmt.Sprintf(" %d.00 USD", balance))
	}
}

// One node keeps its store and ledgers in files, which a backup lacks.
func TestOneNodeIsRestoredWithItsFiles(t *testing.T) {
	s, steps := initSite(t, 1, "--waive-ledger-backup"), readProcedure(t)
	s.start()
	s.openAccounts()
	const withNodeKey = "payhub instance create payment-record --cert node-0/gateway.crt --key node-0/gateway.key"
	if _, err := s.try("users/admin", withNodeKey); err == nil || !strings.Contains(err.Error(), "role") {
		t.Errorf("a command with the key of the node's listeners: %v", err)
	}
	payments := map[string]string{"first": s.pay("first")}
	s.backUp()
	s.changeSettings()
	payments["after-the-backup"] = s.pay("after-the-backup")
	s.exported(payments["after-the-backup"])
	s.killAll()

	const variables = "BACKUPS=backups DATA=data/node-0 STORE=$DATA/operations.db NODE=0 NODES=1 FACTOR=1\n"
	s.sh("", variables+steps.replay+steps.restoreNode)
	s.sh("", "mv data/node-0/ledger-bluebank.db .")
	if _, err := s.try("", "timeout 120 ./start.sh 0"); err == nil ||
		!strings.Contains(err.Error(), "lacks "+s.dir+"/data/node-0/ledger-bluebank.db") {
		t.Fatalf("a start without a ledger: %v", err)
	}
	s.sh("", "mv ledger-bluebank.db data/node-0")

	s.start()
	s.expectReconciled(s.restore(steps, ""), "greenbank", "bluebank") // It finds the data restored, and goes on from there.
	s.expectPaidOnce(payments)
	s.until("users/admin", "payhub doctor || true", "differs in bluebank.fees.maxPercent")
	s.check(steps, "replication,settings")
	s.until("users/operator", "payhub config history", "lower fees") // An administrator gets reasons masked.
}

// The standby is a copy of the primary's files from before the last payment.
func TestTheStoreIsRefilledAfterAFailover(t *testing.T) {
	db, s := startPostgres(t), initSite(t, 1, "--waive-ledger-backup")
	s.sh("", "echo \"PAYHUB_OPERATIONS_STORE='"+strings.ReplaceAll(db.url(), "$", "%24")+"'\" >>node-0/secrets.env")
	s.start()
	s.openAccounts()
	want := []string{s.pay("replicated")}
	db.stop()
	db.run("cp", "-a", "primary", "standby")
	db.start("primary")
	want = append(want, s.pay("lost"))
	slices.Sort(want)
	db.stop()
	db.start("standby")
	testkit.Eventually(t, "both payments are listed again", func() bool { return slices.Equal(s.committed(), want) })
	s.backUp()
	s.until("users/admin", "payhub doctor --accept replication", "replication")
}

// changeSettings applies other tenants than those of the node's file.
func (s *site) changeSettings() {
	s.t.Helper()
	s.sh("", `sed 's/accountSystem:/fees: {maxPercent: 20}\n      &/' node-0/payhub.yaml >node-0/changed.yaml`)
	action := uuid.FindString(s.until("users/admin", "payhub config apply node-0/changed.yaml --reason 'lower fees' --id fees", "WAITING"))
	s.until("users/approver", "payhub action approve "+action+" --reason test || true; payhub action show "+action, ": DONE")
}

// expectDrift edits the file of one node, which the doctor of another must report.
func (s *site) expectDrift() {
	s.t.Helper()
	s.sh("", `ssh host-1 "sed -i -e 's/accountSystem:/fees: {maxPercent: 20}\n      &/' `+
		`-e '/role: deployer/d' /etc/payhub/payhub.yaml"`)
	for _, key := range []string{"hub.tenants", "gateway.security.roles"} {
		s.until("users/admin", "payhub doctor || true", "differ in "+key)
	}
}

// addNode grows the cluster by a node whose folder payhub init writes.
func (s *site) addNode() {
	s.t.Helper()
	id := len(s.nodes)
	s.sh("", "payhub init . --add-node")
	s.nodes, s.flags = append(s.nodes, nil), append(s.flags, nil)
	s.launch(id)
	s.until("users/admin", fmt.Sprintf("payhub cluster scale --add %d --dry-run", id), fmt.Sprint("node ", id))
}
