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
type procedure struct{ script, requestRecovery, approveRecovery, check, replay, restoreNode string }

func readProcedure(t *testing.T) procedure {
	blocks := readCommands(t, "backup", "Restore", 6)
	return procedure{blocks[0], blocks[1], blocks[2], blocks[3], blocks[4], blocks[5]}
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

var timestamp = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:.]+Z`)

// restore runs the guide's script while the nodes are down, and returns the time up to which nothing is lost.
func (s *site) restore(steps procedure) (completeUntil time.Time) {
	s.t.Helper()
	plan := s.sh("", steps.script)
	s.t.Log("\n" + plan)
	completeUntil, err := time.Parse(time.RFC3339, slices.Min(timestamp.FindAllString(plan, -1)))
	must(s.t, err)
	return completeUntil
}

// recoverPayments requests and approves the recovery, and checks that the audit stream has both requests.
func (s *site) recoverPayments(steps procedure) {
	s.t.Helper()
	action := s.approveRecovery(steps)
	for _, path := range []string{"/api/v1/recovery", action + "/approve"} {
		s.until("", "grep -rh "+path+" streams/*/audit-*", `"who"`)
	}
}

func (s *site) approveRecovery(steps procedure) (action string) {
	s.t.Helper()
	requested := strings.Fields(s.until("", steps.requestRecovery, "payhub action approve"))
	action = requested[len(requested)-1]
	s.sh("", "ACTION="+action+"\n"+steps.approveRecovery)
	s.until("users/operator", "payhub action show "+action, "the restored work continues")
	return action
}

// check follows the guide's last step. The doctor accepts the findings of the given checks.
func (s *site) check(steps procedure, accepted string, tenants ...string) {
	s.t.Helper()
	check := strings.Replace(steps.check, "payhub doctor", "payhub doctor --accept "+accepted, 1)
	for _, tenant := range tenants {
		variables := fmt.Sprintf("TENANT=%s DAY=%s\n", tenant, time.Now().UTC().Format(time.DateOnly))
		s.until("", variables+check, "CLEAN")
	}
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
	testkit.Integration(t)
	s, steps := initSite(t, 1, ""), readProcedure(t)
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
	s.recoverPayments(steps)
	s.expectPaidOnce(payments)
	s.until("users/admin", "payhub doctor || true", "differs in bluebank.fees.maxPercent")
	s.check(steps, "replication,settings", "greenbank", "bluebank")
	s.until("users/operator", "payhub config history", "lower fees") // An administrator gets reasons masked.
}

// The standby is a copy of the primary's files from before the last payment.
func TestTheStoreIsRefilledAfterAFailover(t *testing.T) {
	testkit.Integration(t)
	db, s := startPostgres(t), initSite(t, 1, "")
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
