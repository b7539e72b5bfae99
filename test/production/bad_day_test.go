//go:build slow

package production

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/badday"
	"github.com/payhub/payhub/test/payments/dev"
)

var badDayTenants = []string{badday.Amber, badday.Cobalt, badday.Jade}

// balancer is a site behind a load balancer. It implements badday.Hub.
type balancer struct {
	db      *postgres
	nodes   [3]badday.Node
	down    [3]atomic.Bool
	next    atomic.Int64
	clients map[string]*http.Client
	tokens  map[string]string
}

func (b *balancer) Node() badday.Node {
	for {
		if id := int(b.next.Add(1)) % len(b.nodes); !b.down[id].Load() {
			return b.nodes[id]
		}
	}
}

func (b *balancer) Do(as string, r *http.Request) (*http.Response, error) {
	if token := b.tokens[as]; token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	return b.clients[as].Do(r)
}

func (b *balancer) Ledger(tenant string) string {
	return b.db.url() + "&search_path=payhub_ledger_" + tenant
}

// logIn reads the credentials that payhub init has written for the tenants and the staff.
func (b *balancer) logIn(s *site) {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(s.sh("", "cat ca.crt")))
	connect := func(as string, certificates ...tls.Certificate) {
		transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, Certificates: certificates}}
		s.t.Cleanup(transport.CloseIdleConnections)
		b.clients[as] = &http.Client{Transport: transport, Timeout: 15 * time.Second}
	}
	for _, tenant := range badDayTenants {
		b.tokens[tenant] = s.sh("tenants/"+tenant, `printf %s "$PAYHUB_TOKEN"`)
		connect(tenant)
	}
	for _, user := range []string{badday.Operator, badday.Approver} {
		file := filepath.Join(s.dir, "users", user)
		certificate, err := tls.LoadX509KeyPair(file+".crt", file+".key")
		must(s.t, err)
		connect(user, certificate)
	}
}

func startInWorld(t *testing.T, world *badday.World, binary, initFlags string) (*site, *balancer) {
	b := &balancer{db: startPostgres(t), clients: map[string]*http.Client{}, tokens: map[string]string{}}
	s := newSite(t, len(b.nodes))
	s.install(binary)
	initTenants(s, strings.Join(badDayTenants, ","), "--postgres '"+b.db.url()+"' "+initFlags)
	must(t, b.db.exec(s.sh("", "cat schemas.sql")))
	// The flags move Cobalt to Fineract, but a restore reads the file, in which Cobalt's ledger must not look lost.
	must(t, b.db.exec("CREATE TABLE payhub_ledger_"+badday.Cobalt+".unused ()"))
	for id := range b.nodes {
		node := badday.Node{API: "https://" + s.http[id], Callbacks: hubtest.FreeAddress(t), Scheme: hubtest.FreeAddress(t)}
		b.nodes[id] = node
		s.flags[id] = append(world.Flags(b.Ledger(badday.Amber), b.Ledger(badday.Jade)),
			"--callbacks.listen", node.Callbacks, "--scheme-listen", node.Scheme)
	}
	s.start()
	must(t, os.WriteFile(filepath.Join(s.dir, "tariff.dmn"), badday.Tariff, 0o600))
	action := uuid.FindString(s.until("users/admin", "payhub deploy tariff.dmn 2>&1 || true", "payhub action approve"))
	s.until("users/approver", "payhub action approve "+action+" --reason test", "")
	s.until("users/admin", "payhub deploy tariff.dmn", "tariff")
	b.logIn(s)
	return s, b
}

// startBucket returns the address of a bucket on an S3 server in this process.
func startBucket(t *testing.T) string {
	server := httptest.NewServer(gofakes3.New(s3mem.New(), gofakes3.WithAutoBucket(true)).Server())
	t.Cleanup(server.Close)
	return "s3://backups/payhub?region=eu-west-1&endpoint=" + server.URL
}

// restoreLostData deletes the data folders of the stopped nodes, and follows the backup guide. The books may be busy, and are not read.
func (s *site) restoreLostData(steps procedure) (completeUntil time.Time) {
	s.sh("", "rm -r data/node-*")
	return s.completeUntil(s.restore(steps, "--reconcile="))
}

// A node is killed, a node is frozen and PostgreSQL is stopped, in an order that the seed decides. Places have faults meanwhile.
// All data folders are lost too, under traffic. The backup is from before the first payment, and lies in S3 with the archive.
func TestABadDayOnThreeNodes(t *testing.T) {
	world, seed := badday.NewWorld(t), testkit.Seed(t)
	world.KeepOneToken()
	bucket, steps := startBucket(t), readProcedure(t)
	s, b := startInWorld(t, world, dev.Binary(t), "--backups '"+bucket+"'")
	s.backUp()
	dice, outage := rand.New(rand.NewPCG(seed, 0)), 40*time.Second
	day := world.Begin(b, seed)
	consumer := day.Consume(badday.Amber)
	day.Traffic(400, 8*outage)
	badday.BriefEvents(day, outage)
	day.Events(4, 2*outage)

	// A lost node may delay any payment. No place is down, so it may fail none.
	withoutNode := func(what string, stop, resume func(id int)) {
		id := dice.IntN(len(b.nodes))
		day.Disruption(fmt.Sprint("node ", id, " is ", what), func() {
			b.down[id].Store(true)
			stop(id)
			time.Sleep(outage)
			resume(id)
			b.down[id].Store(false)
		})
	}
	signal := func(signal syscall.Signal) func(int) {
		return func(id int) { must(t, s.nodes[id].Process.Signal(signal)) }
	}
	events := []func(){
		func() { withoutNode("killed", s.kill, s.restartAfterDoctor) },
		func() { withoutNode("frozen", signal(syscall.SIGSTOP), signal(syscall.SIGCONT)) },
		func() {
			day.Outage("PostgreSQL is down", []string{badday.Amber, badday.Jade}, func() {
				b.db.stop()
				time.Sleep(outage)
				b.db.start("primary")
			})
		},
		func() { day.Disaster(s.killAll, func() time.Time { return s.restoreLostData(steps) }) },
	}
	for _, i := range dice.Perm(len(events)) {
		time.Sleep(outage / 2)
		consumer.Read()
		events[i]()
	}
	timed(t, "the payments end", func() { day.End().Expect(t) })
	timed(t, "the consumer catches up", consumer.Expect)
	timed(t, "the drill", func() { s.rehearse(bucket) })
	// Cobalt's slow Fineract would take a minute to reconcile.
	for _, tenant := range []string{badday.Amber, badday.Jade} {
		s.until("users/operator", "payhub reconcile --tenant "+tenant+" --date "+time.Now().UTC().Format(time.DateOnly), "CLEAN")
	}
	s.check(steps, "reconciliation")
	s.addNode()
	if logs := s.sh("", "cat "+s.bin+"/*.log node-*/payhub.yaml"); strings.Contains(logs, "canary") {
		t.Error("the database's password is in a log or a configuration file")
	}
}

// restartAfterDoctor starts a node that is down, once the doctor has reported it.
func (s *site) restartAfterDoctor(id int) {
	other := s.http[(id+1)%len(s.nodes)]
	s.until("users/admin", "payhub doctor --http-address "+other+" || true", "1 of 3 nodes are unreachable")
	s.start()
}
