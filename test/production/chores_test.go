//go:build slow

package production

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/payments/dev"
)

// agedSite is an installation whose members change. A node that has left keeps its folders.
type agedSite struct {
	*site
	random    *rand.Rand
	firstPort int
	members   []int
	payments  map[string]string
	// isUpgraded is false while the nodes run the last release.
	isUpgraded bool
}

// The last release writes the installation and takes its only backup. The seed orders the chores, and chooses their nodes.
func TestRandomChoresEndInARestore(t *testing.T) {
	db := startPostgres(t)
	s := &agedSite{site: newSite(t, 3), members: []int{0, 1, 2}, payments: map[string]string{}}
	s.random, s.firstPort = rand.New(rand.NewPCG(uint64(testkit.Seed(t)), 0)), consecutivePorts(t, 5*portsPerNode)
	s.install(releasedBinary(t))
	s.sh("", fmt.Sprintf("payhub init . --first-port %d --tenants greenbank,bluebank --postgres '%s'", s.firstPort, db.url()))
	must(t, db.exec(s.sh("", "cat schemas.sql")))
	s.startMembers()
	s.openAccounts()
	s.backUp()

	type task struct {
		name string
		do   func()
	}
	chores := []task{
		{"add a node", s.grow},
		{"replace a node", s.replace},
		{"remove a node", s.shrink},
		{"rotate the audit key", s.rotateAuditKey},
		{"rotate the certificates", func() { s.sh("users/admin", "payhub rotate certificates .") }},
		{"upgrade", s.upgrade},
		{"restore", s.loseAndRestore},
	}
	s.random.Shuffle(len(chores), func(i, j int) { chores[i], chores[j] = chores[j], chores[i] })
	for _, c := range append(chores, task{"the last restore", s.loseAndRestore}) {
		key := strings.ReplaceAll(c.name, " ", "-")
		s.payments[key] = s.pay(key)
		timed(t, c.name, c.do)
	}
	s.expectPaidOnce(s.payments)
	s.sh("", "mkdir removed")
	for id := range s.nodes {
		if !slices.Contains(s.members, id) {
			s.sh("", fmt.Sprintf("mv node-%d removed", id))
		}
	}
	verify := "./verify-audit.sh" // The last release's script lists the first three nodes.
	s.sh("", "sed -i '/--management-address/d' verify-audit.sh")
	for _, id := range s.members {
		verify += " --management-address " + s.address(id, 2)
	}
	s.until("users/admin", verify, "complete")
	withNodesKeys := fmt.Sprintf("payhub audit verify --config node-%d/payhub.yaml --exporter audit streams/node-*", s.members[0])
	s.until("users/admin", withNodesKeys, "complete")
}

func (s *agedSite) address(id, offset int) string {
	return fmt.Sprint("127.0.0.1:", s.firstPort+portsPerNode*id+offset)
}

// startMembers starts those that are down, and waits for all of them.
func (s *agedSite) startMembers() {
	for _, id := range s.members {
		if s.nodes[id] == nil {
			s.launch(id)
		}
	}
	for _, id := range s.members {
		s.until("users/admin", "payhub health --management-address "+s.address(id, 2), "UP")
	}
}

func (s *agedSite) stop(ids ...int) {
	for _, id := range ids {
		must(s.t, s.nodes[id].Process.Signal(syscall.SIGTERM))
	}
	for _, id := range ids {
		s.awaitExit(id)
		s.nodes[id] = nil
	}
}

// roll takes no backup, and works with two replicas too.
func (s *agedSite) roll(command string) {
	s.lead(chore{as: "users/admin", script: s.withFlags("payhub cluster "+command+" .", "--accept no-backup,downtime")})
}

// change runs a command of payhub cluster, in which NEW is a further node and OLD a random member.
func (s *agedSite) change(command string) {
	old, added := s.members[s.random.IntN(len(s.members))], len(s.nodes)
	if strings.Contains(command, "NEW") {
		s.sh("", "payhub init . --add-node")
		s.nodes, s.flags, s.members = append(s.nodes, nil), append(s.flags, nil), append(s.members, added)
		s.launch(added)
	}
	leaves := strings.Contains(command, "OLD")
	if leaves {
		s.members = slices.DeleteFunc(s.members, func(id int) bool { return id == old })
		script := "sed -i"
		for offset, name := range []string{"PAYHUB_ADDRESS", "PAYHUB_HTTP_ADDRESS", "PAYHUB_MANAGEMENT_ADDRESS"} {
			script += fmt.Sprintf(` -e "s/%s=.*/%[1]s=%s/"`, name, s.address(s.members[0], offset))
		}
		s.sh("", script+" users/*.env tenants/*.env")
	}
	command = "payhub cluster " + strings.NewReplacer("NEW", fmt.Sprint(added), "OLD", fmt.Sprint(old)).Replace(command)
	s.t.Log(command)
	s.until("users/admin", command+" --dry-run", "")
	s.sh("users/admin", command)
	if leaves {
		s.stop(old)
	}
	s.startMembers()
}

func (s *agedSite) grow() { s.change("scale --add NEW") }

func (s *agedSite) replace() { s.change("replace --node OLD --by NEW") }

func (s *agedSite) shrink() {
	if len(s.members) == 3 {
		s.until("users/admin", "payhub cluster scale --factor 2", "")
	}
	s.change("scale --remove OLD")
}

func (s *agedSite) rotateAuditKey() {
	s.sh("users/admin", "payhub rotate audit-key .")
	s.roll("restart")
}

func (s *agedSite) upgrade() {
	if s.isUpgraded {
		return
	}
	s.isUpgraded = true
	s.install(dev.Binary(s.t))
	s.roll("upgrade")
	s.until("users/admin", "payhub cluster raise-format", "")
	s.sh("", "payhub init . --update")
}

// loseAndRestore stops the cluster at once after a payment, and deletes every data folder.
func (s *agedSite) loseAndRestore() {
	s.upgrade() // The guide describes this version's restore.
	steps := readProcedure(s.t)
	s.stop(s.members...)
	s.sh("", "rm -r data/node-*")
	s.restore(steps, "")
}
