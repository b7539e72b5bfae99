//go:build integration || slow

package cluster

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	_ "github.com/jackc/pgx/v5/stdlib" // registers the driver "pgx"
	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/test/chaos/fleet"
)

// TestNodesShareAnOperationsStore starts three nodes at once on an empty schema. While payments are made, a leader is frozen in the
// middle of what it writes there, and comes back when another one leads. In the end every node lists every payment, each with all of its
// steps, once. An exporter whose Kafka is not there is shown by each node, for all partitions.
func TestNodesShareAnOperationsStore(t *testing.T) {
	address, err := ledgertest.PostgresFor(t).Schema(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	g := form(t, shape{settings: map[string]string{
		"operations.store": address + "&idle_in_transaction_session_timeout=1s", "roles": "[engine, gateway, hub]", "exporters": `[{kind: kafka, brokers: ["127.0.0.1:1"]}]`,
	}})
	g.deploy(0)
	for _, n := range g.members {
		g.waitFor(20*time.Second, fmt.Sprintf("node %d shows that an exporter does not get on, wherever that is", n.ID), func() error { return showsDeadExporter(n, "kafka", g.Partitions) })
	}
	p := g.pay()
	g.listed(p, 1, g.members[0]) // the tables are there

	on, frozen := g.freezeWriter(address)
	t.Logf("node %d was frozen while it wrote partition %d: payments there are listed again after %v", frozen.ID, on, g.listed(p, on, g.members[(frozen.ID+1)%3]))
	g.must(frozen.Thaw())
	g.listed(p, on, frozen)

	keys, err := p.end()
	g.must(err)
	g.worker(0, "cluster.work", &ledger{jobs: map[int64][]got{}})
	for _, n := range g.members {
		t.Logf("%v later node %d lists all %d payments", g.waitFor(20*time.Second, fmt.Sprintf("node %d lists all payments", n.ID), func() error {
			return shows(n, len(keys))
		}).Round(time.Millisecond), n.ID, len(keys))
	}
	for i, key := range keys {
		g.must(happened(g.members[i%len(g.members)], key))
	}
}

// showsDeadExporter is an error until the page of the cluster at a node says of each partition that an exporter does not get on.
func showsDeadExporter(n *fleet.Node, exporter string, partitions int) error {
	var cluster struct{ Findings []struct{ What string } }
	if err := query(n, "GET /api/v1/cluster", "", &cluster); err != nil {
		return err
	}
	for p := 1; p <= partitions; p++ {
		what := fmt.Sprintf("The exporter %s is failing on partition %d: ", exporter, p)
		if !slices.ContainsFunc(cluster.Findings, func(f struct{ What string }) bool { return strings.HasPrefix(f.What, what) }) {
			return fmt.Errorf("nothing begins with %q in %+v", what, cluster.Findings)
		}
	}
	return nil
}

// payers make payments: instances that wait for a worker, with the variables of a payment.
type payers struct {
	errgroup.Group
	stop context.CancelFunc
	lock sync.Mutex
	keys []int64
}

// pay starts a payer at each node.
func (g *group) pay() *payers {
	ctx, stop := context.WithCancel(g.t.Context())
	p := &payers{stop: stop}
	for i := range g.members {
		p.Go(func() error {
			for n := 0; ctx.Err() == nil; n++ {
				id := fmt.Sprintf("payment-%d-%d", i, n)
				key, err := g.payOnce(i, id)
				if err != nil {
					return fmt.Errorf("%s: %w", id, err)
				}
				p.lock.Lock()
				p.keys = append(p.keys, key)
				p.lock.Unlock()
				time.Sleep(25 * time.Millisecond)
			}
			return nil
		})
	}
	g.t.Cleanup(func() { _, _ = p.end() }) // an error was told, or the test has failed already
	return p
}

// end ends the payers, and gives the instances of all payments.
func (p *payers) end() ([]int64, error) {
	p.stop()
	err := p.Wait()
	return p.keys, err
}

// newest is the last payment on a partition, 0 before there is one.
func (p *payers) newest(on int) int64 {
	p.lock.Lock()
	defer p.lock.Unlock()
	for _, key := range slices.Backward(p.keys) {
		if partition(key) == on {
			return key
		}
	}
	return 0
}

// payOnce makes one payment, and asks one node after the other until one answers.
func (g *group) payOnce(member int, id string) (key int64, err error) {
	once := sdk.Once{OnceKey: sdk.OnceKey{Tenant: "t", API: "pay", Key: id}, BodyHash: []byte{1}, ProcessID: "work", Variables: map[string]any{
		"transactionId": id, "amount": map[string]string{"amount": "1.00", "currency": "EUR"},
	}}
	for end := time.Now().Add(testkit.Timeout); time.Now().Before(end); member++ {
		ctx, cancel := context.WithTimeout(g.t.Context(), time.Second)
		i, _, failed := g.clients[member%len(g.clients)].CreateOnce(ctx, once)
		cancel()
		if failed == nil {
			return i.Key, nil
		}
		err = failed
		time.Sleep(10 * time.Millisecond)
	}
	return 0, err
}

// freezeWriter freezes a leader while it holds its partition's row in the operations store.
func (g *group) freezeWriter(address string) (partition int, frozen *fleet.Node) {
	g.t.Helper()
	db, err := sql.Open("pgx", address)
	g.must(err)
	defer db.Close()
	lock, err := db.BeginTx(g.t.Context(), nil)
	g.must(err)
	defer func() { _ = lock.Rollback() }() // lets go of the table
	_, err = lock.ExecContext(g.t.Context(), "LOCK TABLE histories IN ACCESS EXCLUSIVE MODE")
	g.must(err)
	g.waitFor(20*time.Second, "a leader writes", func() error {
		return db.QueryRowContext(g.t.Context(), "SELECT partition FROM positions WHERE partition NOT IN (SELECT partition FROM positions FOR UPDATE SKIP LOCKED)").Scan(&partition)
	})
	frozen, err = g.Leader(g.t.Context(), partition)
	g.must(err)
	g.must(frozen.Freeze())
	return partition, frozen
}

// listed waits until a node lists a payment on a partition that was made since the call, and says how long that took.
func (g *group) listed(p *payers, on int, at *fleet.Node) time.Duration {
	g.t.Helper()
	before := p.newest(on)
	key := before
	return g.waitFor(20*time.Second, fmt.Sprintf("node %d lists a new payment on partition %d", at.ID, on), func() error {
		if key == before { // keep to one payment: a lagging store never has the newest
			key = p.newest(on)
		}
		if key == before {
			return errors.New("none was made")
		}
		var i struct{ State string }
		return query(at, fmt.Sprintf("GET /api/v1/instances/%d", key), "", &i)
	}).Round(time.Millisecond)
}

// query sends a request to a node, and reads its answer.
func query(n *fleet.Node, what, body string, into any) error {
	method, path, _ := strings.Cut(what, " ")
	ctx, cancel := context.WithTimeout(context.Background(), testkit.Timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, "http://"+n.HTTP+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		return fmt.Errorf("%s at node %d: %d %s %w", what, n.ID, answer.StatusCode, text, err)
	}
	return json.Unmarshal(text, into)
}

// shows is an error until each of the ways in which a node counts payments comes to a number of them, all of which have ended.
func shows(n *fleet.Node, payments int) error {
	var transfers struct{ Total int }
	var instances struct{ Page struct{ TotalItems int } }
	var overview struct {
		Minutes []struct{ Started int }
		Latency struct{ Count int }
	}
	var jobs struct{ Items []any }
	var definitions struct {
		Items []struct{ ProcessDefinitionKey string }
	}
	var model struct {
		Elements []struct{ Active, Completed int }
	}
	err := errors.Join(
		query(n, "GET /api/v1/transfers?total=true&limit=1", "", &transfers),
		query(n, "POST /v2/process-instances/search", `{"filter":{"state":"COMPLETED"}}`, &instances),
		query(n, "GET /api/v1/overview", "", &overview),
		query(n, "GET /api/v1/jobs", "", &jobs),
		query(n, "GET /api/v1/definitions?processDefinitionId=work", "", &definitions),
	)
	if err != nil || len(definitions.Items) != 1 {
		return fmt.Errorf("%d definitions %w", len(definitions.Items), err)
	}
	if err := query(n, "GET /api/v1/definitions/"+definitions.Items[0].ProcessDefinitionKey, "", &model); err != nil {
		return err
	}
	started := 0
	for _, m := range overview.Minutes {
		started += m.Started
	}
	got := map[string]int{
		"payments": transfers.Total, "instances that have ended": instances.Page.TotalItems, "payments that started": started,
		"payments that ended": overview.Latency.Count, "open jobs": len(jobs.Items), "elements": len(model.Elements),
	}
	want := map[string]int{
		"payments": payments, "instances that have ended": payments, "payments that started": payments, "payments that ended": payments, "open jobs": 0, "elements": 3,
	}
	for i, e := range model.Elements {
		got[fmt.Sprint("ends of element ", i)], want[fmt.Sprint("ends of element ", i)] = e.Completed-e.Active, payments
	}
	if diff := cmp.Diff(want, got); diff != "" {
		return errors.New(diff)
	}
	return nil
}

// happened is an error if a payment's history at a node is not what its flow does.
func happened(n *fleet.Node, payment int64) error {
	var history struct {
		Items []struct{ Kind, ElementID, Name string }
	}
	if err := query(n, fmt.Sprintf("GET /api/v1/instances/%d/history", payment), "", &history); err != nil {
		return err
	}
	var got []string
	for _, e := range history.Items {
		got = append(got, strings.TrimSpace(e.Kind+" "+e.ElementID+e.Name))
	}
	if diff := cmp.Diff([]string{
		"VARIABLE amount", "VARIABLE transactionId", "ENTERED begin", "COMPLETED begin", "ENTERED do", "COMPLETED do", "ENTERED end", "COMPLETED end",
	}, got); diff != "" {
		return fmt.Errorf("payment %d at node %d: %s", payment, n.ID, diff)
	}
	return nil
}
