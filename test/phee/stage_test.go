//go:build slow

package phee_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/gateway"
	"github.com/payhub/payhub/engine/partition"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/phee"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/sim/amssim"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// corpus is where the published flows are, beside the repository.
const corpus = "../../../shared/corpora/payment-hub-ee-flows"

// flow is a published file with its placeholder replaced, and nothing else.
func flow(t testing.TB, file, dfsp string) sdk.Resource {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(corpus, file))
	if os.IsNotExist(err) {
		t.Skipf("the published flows of Payment Hub EE are absent (looked for %s)", corpus)
	}
	if err != nil {
		t.Fatal(err)
	}
	return sdk.Resource{Name: dfsp + "-" + file, Content: bytes.ReplaceAll(content, []byte("DFSPID"), []byte(dfsp))}
}

// memoryLog commits at once to a store in memory, and remembers which elements were reached.
type memoryLog struct {
	sync.RWMutex
	store  *state.Memory
	leader chan partition.Leadership

	way map[int64][]string // instance → elements that were activated, in order
}

func (m *memoryLog) Propose(_ uint64, entry []byte, rows []record.Row) error {
	batch, err := record.DecodeBatch(bytes.Clone(entry))
	if err != nil {
		return err
	}
	m.Lock()
	defer m.Unlock()
	m.store.Apply(rows)
	for _, r := range batch.Records {
		if v, ok := r.Value.(*record.ProcessInstance); ok && r.Intent == record.ElementActivated {
			m.way[v.ProcessInstanceKey] = append(m.way[v.ProcessInstanceKey], v.ElementID)
		}
	}
	return nil
}

func (m *memoryLog) Leadership() <-chan partition.Leadership { return m.leader }

func (m *memoryLog) Full() error { return nil }

// stage is an engine whose clock the test moves, two institutions with ledgers, a switch between them, and the workers.
type stage struct {
	t         *testing.T
	log       *memoryLog
	engine    *partition.Partition
	ahead     atomic.Int64 // ms that the engine's clock is ahead
	client    *sdk.Client
	books     map[string]*ledgertest.Subject
	faults    *faults
	scheme    *testSwitch
	instances int64
}

// faults are what goes wrong at the account systems next: "tenant operation" → kinds in order.
type faults struct {
	sync.Mutex
	due  map[string][]string
	draw func(tenant, operation string) string // of operations that nothing is due for; nil is nothing
}

func (f *faults) Inject(tenant, operation string) (string, time.Duration) {
	f.Lock()
	defer f.Unlock()
	key := tenant + " " + operation
	if len(f.due[key]) == 0 {
		if f.draw != nil {
			return f.draw(tenant, operation), 0
		}
		return "", 0
	}
	kind := f.due[key][0]
	f.due[key] = f.due[key][1:]
	return kind, 0
}

const (
	green, blue = "greenbank", "bluebank"
	payerPhone  = "27710101999"
	payeePhone  = "27713803912"
)

// inbox publishes what the workers and the switch say.
type inbox struct{ client *sdk.Client }

func (i inbox) Receive(ctx context.Context, in contract.Inbound) (contract.Receipt, error) {
	return contract.Receipt{}, i.client.Publish(ctx, sdk.Message{
		Name: in.Name, CorrelationKey: in.Key, TimeToLive: time.Duration(in.PatienceSeconds) * time.Second, Variables: in.Variables,
	})
}

// newStage deploys the flows: "file dfsp" each. more adds handlers to those of the parts.
func newStage(t *testing.T, prepare func(*stage, *phee.Parts), files ...string) *stage {
	t.Helper()
	s := &stage{t: t, books: map[string]*ledgertest.Subject{}, faults: &faults{due: map[string][]string{}}}
	var resources []sdk.Resource
	for _, f := range files {
		var name, dfsp string
		if _, err := fmt.Sscan(f, &name, &dfsp); err != nil {
			t.Fatal(err)
		}
		resources = append(resources, flow(t, name, dfsp))
	}
	s.startEngine()
	systems := map[string]ams.System{}
	for tenant, account := range map[string]struct {
		name, phone string
		cents       int64
	}{green: {"green-1", payerPhone, 100_000}, blue: {"blue-1", payeePhone, 0}} {
		books, err := ledgertest.Make()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := books.Close(); err != nil {
				t.Errorf("the books of %s: %v", tenant, err)
			}
		})
		err = books.OpenAccount(ams.Account(account.name), "holder", money.Amount{Minor: account.cents, Currency: "USD"}, ams.PartyID{Type: "MSISDN", Identifier: account.phone})
		if err != nil {
			t.Fatal(err)
		}
		s.books[tenant], systems[tenant] = books, amssim.NewFaulty(books, tenant, s.faults)
	}
	in := &mojaloop.Inbound{Inbox: inbox{s.client}, Engine: s.client}
	parts := phee.Parts{
		Tenants: []string{green, blue}, Inbox: in.Inbox, Scheme: s.startSwitch(in), Inbound: in, Engine: s.client,
		Systems: func(tenant string) (ams.System, bool) { system, ok := systems[tenant]; return system, ok },
	}
	parts.Outcome = s.scheme.outcome
	if prepare != nil {
		prepare(s, &parts)
	}
	if len(resources) > 0 { // else prepare deployed what is needed
		if _, err := s.client.Deploy(t.Context(), resources...); err != nil {
			t.Fatal(err)
		}
	}
	t.Cleanup(sdktest.Run(t, s.client, phee.Handlers(parts)...))
	return s
}

// startEngine runs one partition in memory behind the real gateway.
func (s *stage) startEngine() {
	t := s.t
	s.log = &memoryLog{store: state.NewMemory(), leader: make(chan partition.Leadership, 1), way: map[int64][]string{}}
	router := cluster.NewRouter(cluster.Config{ClusterSize: 1, ReplicationFactor: 1, Host: "127.0.0.1"})
	s.engine = partition.Open(partition.Config{
		ID: 1, Log: s.log, QueueLatency: time.Hour, Reading: s.log.RLocker(), JobsAvailable: router.JobsAvailable,
		Now:        func() int64 { return time.Now().UnixMilli() + s.ahead.Load() },
		NewMachine: func() partition.Machine { return core.New(1, 1, s.log.store, core.Limits{}) },
	})
	t.Cleanup(s.engine.Close)
	router.Host(1, s.engine)
	s.log.leader <- partition.Leadership{Leader: true, Term: 1}
	testkit.Eventually(t, "the partition leads", s.engine.Leads)
	server, err := gateway.New(gateway.Config{Router: router})
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server.SetServing(true)
	served := make(chan error, 1)
	go func() { served <- server.Serve(listener) }()
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		server.Stop(ctx)
		<-served
	})
	if s.client, err = sdk.Dial(listener.Addr().String()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.client.Close() })
}

// advance moves the engine's clock.
func (s *stage) advance(by time.Duration) {
	s.t.Helper()
	s.ahead.Add(by.Milliseconds())
	if err := s.engine.Query(s.t.Context(), func(partition.Machine) {}); err != nil { // wakes it
		s.t.Fatal(err)
	}
}

// fail sets what goes wrong at an account system: "tenant operation", kinds in order.
func (s *stage) fail(at string, kinds ...string) {
	s.faults.Lock()
	defer s.faults.Unlock()
	s.faults.due[at] = append(s.faults.due[at], kinds...)
}

// payment is one payment on the stage.
type payment struct {
	*stage
	id    string
	key   int64
	payer *payment // of a payee's side: the other one
}

// pay starts a flow as the hub does.
func (s *stage) pay(process string, more map[string]any) *payment {
	s.t.Helper()
	s.instances++
	p := &payment{stage: s, id: fmt.Sprintf("6f2d1c04-5c0d-5b4e-9f7a-%012d", s.instances)}
	body := fmt.Sprintf(`{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q}},"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q}},"amount":{"amount":"10.50","currency":"USD"}}`, payerPhone, payeePhone)
	start := contract.Start{
		TransactionID: p.id, Tenant: green, PayeeTenant: blue,
		Payer: contract.Party{Type: "MSISDN", ID: payerPhone}, Payee: contract.Party{Type: "MSISDN", ID: payeePhone},
		Amount: contract.Amount{Value: "10.50", Currency: "USD"},
		Compat: contract.Compat{ChannelRequest: body, InitiatorFSP: green, DestinationFSP: blue, PartyIDType: "MSISDN", PartyID: payeePhone, Currency: "USD"},
	}
	variables := map[string]any{}
	text, err := json.Marshal(start)
	if err == nil {
		err = json.Unmarshal(text, &variables)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	for name, value := range more {
		variables[name] = value
	}
	i, _, err := s.client.CreateOnce(s.t.Context(), sdk.Once{OnceKey: sdk.OnceKey{Tenant: green, API: "transfer", Key: p.id}, BodyHash: []byte{1}, ProcessID: process, Variables: variables})
	if err != nil {
		s.t.Fatal(err)
	}
	p.key = i.Key
	return p
}

// way is the elements that an instance has been at.
func (p *payment) way() []string {
	p.log.RLock()
	defer p.log.RUnlock()
	return slices.Clone(p.log.way[p.key])
}

// at waits until the payment has been at an element n times.
func (p *payment) at(element string, n int) {
	p.t.Helper()
	testkit.Eventually(p.t, fmt.Sprintf("%s for the %d. time", element, n), func() bool {
		v, count := p.view(), 0 // looked at before its way: who ended has been everywhere
		for _, e := range p.way() {
			if e == element {
				count++
			}
		}
		if count < n && v.Ended {
			p.t.Fatalf("ended without %s: %v\n%s", element, p.way(), v.Variables)
		} else if count < n && v.Stuck {
			p.t.Fatalf("has an incident before %s: %v\n%s", element, p.way(), v.Variables)
		}
		return count >= n
	})
}

func (p *payment) view() sdk.InstanceView {
	p.t.Helper()
	v, err := p.client.LookupInstance(p.t.Context(), p.key)
	if err != nil {
		p.t.Fatal(err)
	}
	return v
}

// state is what GET /channel/transfer would say now.
func (p *payment) state() contract.Status {
	p.t.Helper()
	v := p.view()
	status := contract.PaymentState(v.Variables)
	switch {
	case v.Ended:
		status = status.Ended()
	case v.Stuck:
		status = status.Stuck()
	}
	return status
}

// ends waits for an end event and asserts state and ledgers.
func (p *payment) ends(element string, state contract.State, money string) {
	p.t.Helper()
	p.at(element, 1)
	testkit.Eventually(p.t, "the end of the instance", func() bool { return p.view().Ended })
	p.is(state, money)
}

// is asserts the payment's state and what both ledgers say.
func (p *payment) is(state contract.State, money string) {
	p.t.Helper()
	if got := p.state(); got.State != state {
		p.t.Errorf("the payment is %+v, want %s; its way: %v\n%s", got, state, p.way(), p.view().Variables)
	}
	if got := p.money(); got != money {
		p.t.Errorf("the ledgers say %s, want %s", got, money)
	}
}

// money is what both ledgers say: balance and holds of the payer, balance of the payee.
func (s *stage) money() string {
	s.t.Helper()
	balance := func(tenant string, account ams.Account) ams.Balance {
		b, ok := s.books[tenant].Balance(s.t.Context(), account).Value()
		if !ok {
			s.t.Fatalf("%s has no balance of %s", tenant, account)
		}
		return b
	}
	payer, payee := balance(green, "green-1"), balance(blue, "blue-1")
	return fmt.Sprintf("green %s (held %s), blue %s", payer.Ledger.Decimal(), payer.Held.Decimal(), payee.Ledger.Decimal())
}

// What the ledgers say at the beginning, after a payment, and with the payer's money held.
const (
	untouched = "green 1000.00 (held 0.00), blue 0.00"
	paid      = "green 989.50 (held 0.00), blue 10.50"
	heldOnly  = "green 1000.00 (held 10.50), blue 0.00"
	credited  = "green 1000.00 (held 10.50), blue 10.50"
)

// operator sends operator-manual-recovery.
func (p *payment) operator(variables map[string]any) {
	p.t.Helper()
	err := p.client.Publish(p.t.Context(), sdk.Message{Name: "operator-manual-recovery", CorrelationKey: p.id, TimeToLive: time.Minute, Variables: variables})
	if err != nil {
		p.t.Fatal(err)
	}
}
