//go:build slow

package production

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/chaos/network"
)

const (
	// clientHost is where the commands run. The nodes are on the hosts 0 to 2.
	clientHost = 3
	linkDelay  = 2 * time.Millisecond
)

// wiretap inspects the packets between the hosts.
type wiretap struct{ nodeHandshakes, cleartext atomic.Int64 }

func (w *wiretap) observe(packet []byte) {
	// Payments carry the first two, and every HTTP/2 connection without TLS begins with the third.
	for _, text := range []string{"27710100001", "greenbank", "PRI * HTTP/2.0"} {
		if bytes.Contains(packet, []byte(text)) {
			w.cleartext.Add(1)
		}
	}
	const ipv4WithoutOptions, nodePort = 0x45, 26501
	if packet[0] != ipv4WithoutOptions || packet[9] != syscall.IPPROTO_TCP {
		return
	}
	segment := packet[20:]
	payload := segment[segment[12]>>4*4:]
	clientHello := []byte{22, 3, 1}
	if binary.BigEndian.Uint16(segment[2:]) == nodePort && bytes.HasPrefix(payload, clientHello) {
		w.nodeHandshakes.Add(1)
	}
}

// hostedSite is an installation for three machines, each of which is a network namespace.
type hostedSite struct {
	*site
	hosts *network.Hosts
	// payments has the id of each payment by its idempotency key.
	payments map[string]string
}

func initHostedSite(t *testing.T, tap *wiretap) *hostedSite {
	if err := network.HostsMissing(); err != nil {
		t.Skip("this machine cannot make network namespaces: ", err)
	}
	hosts, err := network.NewHosts(clientHost+1, linkDelay, tap.observe)
	must(t, err)
	t.Cleanup(func() { must(t, hosts.Close()) })
	db := startPostgres(t)
	s := &hostedSite{site: newSite(t, clientHost), hosts: hosts, payments: map[string]string{}}
	s.makeMachines()
	s.choreFlags = ""
	// The hosts reach the database through its socket file, so a node that is cut off from the others can still write to it.
	must(t, os.Chmod(db.dir, 0o711))
	const command = "payhub init . --target systemd --hosts host-0,host-1,host-2 --tenants greenbank,bluebank --postgres '%s&host=%s'"
	s.sh("", fmt.Sprintf(command, db.url(), db.dir))
	must(t, db.exec(s.sh("", "cat schemas.sql")))
	for id := range s.nodes {
		s.management = append(s.management, fmt.Sprintf("host-%d:9600", id))
		s.sh("", fmt.Sprintf("ssh host-%d $PWD/node-%[1]d/install.sh --no-start", id))
	}
	s.sh("", "ln -s /mnt/streams .")
	must(t, os.WriteFile(filepath.Join(s.dir, "start.sh"), []byte("#!/bin/sh\nexec ssh host-$1 exec payhub-service\n"), 0o700))
	return s
}

// via returns the start of a script whose commands go to one node.
func (s *hostedSite) via(node int) string {
	return fmt.Sprintf("export PAYHUB_ADDRESS=host-%d:26500 PAYHUB_HTTP_ADDRESS=host-%[1]d:8080\n", node)
}

// leader returns the node that leads partition 1, and the two others.
func (s *hostedSite) leader() (leader int, others []int) {
	s.t.Helper()
	var err error
	row := s.until("users/admin", `payhub topology | awk '$3 == 1 && tolower($4) == "leader" { print $1, "leads" }'`, "leads")
	leader, err = strconv.Atoi(strings.Fields(row)[0])
	must(s.t, err)
	return leader, []int{(leader + 1) % 3, (leader + 2) % 3}
}

const createPayment = "payhub transfer create --tenant greenbank --payer 27710100001 --payee 27710100002 --payee-fsp bluebank " +
	"--amount 1.00 --currency USD --id "

// submit sends payments of 1.00 to a node until it accepts them. A repeated key must get the same payment.
func (s *hostedSite) submit(node int, keys ...string) {
	s.t.Helper()
	for _, key := range keys {
		id := uuid.FindString(s.until("tenants/greenbank", s.via(node)+createPayment+key, "accepted"))
		if first := s.payments[key]; first != "" && first != id {
			s.t.Errorf("the retry of %s has the id %s, and the payment had %s", key, id, first)
		}
		s.payments[key] = id
	}
}

// awaitCommitted waits until a node lists exactly the accepted payments, all as committed.
func (s *hostedSite) awaitCommitted(node int) {
	s.t.Helper()
	testkit.Succeeds(s.t, fmt.Sprintf("node %d lists every payment as committed", node), func() error {
		out, err := s.try("users/operator", s.via(node)+"payhub transfer list -o json")
		if err != nil {
			return err
		}
		var list struct {
			Items []struct{ TransactionID, State string }
		}
		must(s.t, json.Unmarshal([]byte(out), &list))
		var got, want []string
		for _, item := range list.Items {
			got = append(got, item.TransactionID+" "+item.State)
		}
		for _, id := range s.payments {
			want = append(want, id+" COMMITTED")
		}
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
}

// partition cuts a leader off from the other nodes while payments are in flight. The client still reaches all three.
func (s *hostedSite) partition() {
	leader, others := s.leader()
	s.submit(leader, "before-the-cut-1", "before-the-cut-2")
	s.hosts.Isolate(leader, others...)
	out, err := s.try("tenants/greenbank", s.via(leader)+"timeout 5 "+createPayment+"without-quorum")
	if err == nil {
		s.t.Errorf("a node without a quorum accepted a payment: %s", out)
	}
	s.submit(others[0], "during-the-cut-1", "during-the-cut-2", "before-the-cut-1", "without-quorum")
	s.awaitCommitted(others[1])
	s.hosts.Heal()
	s.submit(leader, "without-quorum", "after-the-cut")
	s.awaitCommitted(leader)
}

// failover cuts the power of a leader's machine, which sends no reset to the others. The node then returns, and must make up a quorum.
func (s *hostedSite) failover() {
	leader, others := s.leader()
	s.submit(others[0], "before-the-failure-1", "before-the-failure-2")
	s.hosts.Isolate(leader, others[0], others[1], clientHost)
	s.kill(leader)
	s.submit(others[1], "during-the-failure-1", "during-the-failure-2", "before-the-failure-2")
	s.awaitCommitted(others[0])
	s.hosts.Heal()
	s.start()
	s.kill(others[0])
	s.submit(leader, "on-the-restarted-node", "during-the-failure-1")
	s.awaitCommitted(leader)
	s.start()
}

func TestThreeMachinesThroughAPartitionAndAFailover(t *testing.T) {
	var tap wiretap
	s := initHostedSite(t, &tap)
	timed(t, "start", s.start)
	timed(t, "accounts", s.openAccounts)
	timed(t, "payments", func() {
		for node := range s.nodes {
			s.submit(node, fmt.Sprint("through-node-", node))
		}
		s.awaitCommitted(0)
	})
	timed(t, "partition", s.partition)
	timed(t, "failover", s.failover)

	for tenant, balance := range map[string]int{"greenbank": 100 - len(s.payments), "bluebank": len(s.payments)} {
		s.until("users/operator", "payhub account list --tenant "+tenant, fmt.Sprintf(" %d.00 USD", balance))
	}
	s.until("users/admin", "./verify-audit.sh", "")
	s.backUp()
	s.until("users/admin", "payhub doctor", "no findings")
	s.expectDrift()
	if n := tap.cleartext.Load(); n > 0 {
		t.Errorf("%d packets were not encrypted", n)
	}
	if n := tap.nodeHandshakes.Load(); n < 3 {
		t.Errorf("the three nodes made %d TLS handshakes with each other", n)
	}
}
