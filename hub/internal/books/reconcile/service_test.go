package reconcile

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

// cluster is an engine with one partition that exports into a real store.
type cluster struct {
	store *ops.Store
	mu    sync.Mutex
	// stalled stops the export.
	stalled   bool
	position  int64
	received  int
	dismissed []string
	// archive has what the log has of the runs.
	archive []json.RawMessage
}

func newCluster(t testing.TB) *cluster {
	return clusterAt(t, opstest.NewFile(t))
}

func clusterAt(t testing.TB, address string) *cluster {
	store, err := ops.Open(t.Context(), address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	return &cluster{store: store}
}

func (c *cluster) export(ctx context.Context, payments map[int64]*ops.PaymentChange) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stalled {
		return nil
	}
	changes := ops.NewChanges(1, c.position)
	c.position++
	changes.Progress, changes.Payments = ops.Progress{Position: c.position, Timestamp: time.Now().UnixMilli()}, payments
	return c.store.Apply(ctx, changes)
}

func (c *cluster) Publish(ctx context.Context, m sdk.Message) error {
	if m.Name != contract.MessageReconciliationArchive {
		return c.export(ctx, nil)
	}
	variables, err := json.Marshal(m.Variables)
	c.archive = append(c.archive, variables)
	return err
}

// apply exports other changes than those of payments.
func (c *cluster) apply(t testing.TB, fill func(*ops.Changes)) {
	changes := ops.NewChanges(1, c.position)
	c.position++
	changes.Progress = ops.Progress{Position: c.position, Timestamp: time.Now().UnixMilli()}
	fill(changes)
	must(t, c.store.Apply(t.Context(), changes))
}

func (c *cluster) LookupInstance(_ context.Context, key int64) (sdk.InstanceView, error) {
	return sdk.InstanceView{Variables: fmt.Appendf(nil, `{"inbound":{"key":"m%d"}}`, key)}, nil
}

// node returns a service for the tenant green.
func (c *cluster) node(t testing.TB, tenant Tenant) *Service {
	return New(c.store, Options{
		Tenants: map[string]Tenant{"green": tenant}, Engine: c, Folder: t.TempDir(), Log: slog.New(slog.DiscardHandler), Now: time.Now,
		Partitions: func(context.Context) (int, error) { return 1, nil },
		Decide: func(_ context.Context, key string, _ contract.InboxDecision) (string, bool, error) {
			c.dismissed = append(c.dismissed, key)
			return "dismissed", true, nil
		},
		Receive: func(context.Context, contract.Inbound) (contract.Receipt, error) {
			c.received++
			return contract.Receipt{InstanceKey: int64(c.received)}, nil
		},
	})
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// runNow executes one run of the current day.
func runNow(t testing.TB, s *Service, statement string) ops.Reconciliation {
	t.Helper()
	request := ops.Reconciliation{ID: uuid.NewString(), Tenant: "green", Date: time.Now().UTC().Format(time.DateOnly), Statement: &ops.StatementOptions{}}
	_, err := s.Start(t.Context(), request, []byte("id,amount,currency\n"+statement))
	must(t, errors.Join(err, s.drain(t.Context())))
	report, err := s.runs.Get(t.Context(), request.ID)
	must(t, err)
	return report
}

func TestARunFailsRatherThanJudgeAStoreThatIsBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.stalled = true
		report := runNow(t, c.node(t, Tenant{System: &world{}, Zone: time.UTC}), "a,1,USD\n")
		if report.State != ops.ReconciliationFailed || !strings.Contains(report.Error, "did not catch up") || c.received > 0 {
			t.Errorf("the report is %+v", report)
		}
	})
}

func TestARunQueuesALimitedNumberOfBreaksAndTheNextRunTheRest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		s := c.node(t, Tenant{System: &world{}, Zone: time.UTC})
		var rows strings.Builder
		for i := range mostRaised + 5 {
			fmt.Fprintf(&rows, "p%d,1,USD\n", i)
		}
		for _, want := range []string{"205 200 1", "205 5 0", "205 0 0"} {
			result := runNow(t, s, rows.String()).Result
			expect(t, fmt.Sprint(result.Breaks, result.Raised, len(result.Warnings)), want)
		}
	})
}

func TestAnotherNodeTakesOverARunWhenItsLeaseEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t).node(t, Tenant{System: &world{}, Zone: time.UTC})
		report, err := s.Start(t.Context(), ops.Reconciliation{ID: "r", Tenant: "green", Date: "2000-01-01"}, nil)
		must(t, err)
		lease, _, err := s.runs.Claim(t.Context(), []string{"green"}, time.Now(), time.Now().Add(leaseTime))
		must(t, errors.Join(err, s.runs.Save(t.Context(), lease, time.Now().Add(leaseTime), report, []ops.Break{{Number: 1}})))
		for _, want := range []string{"RUNNING 1", "CLEAN 0"} {
			must(t, s.drain(t.Context()))
			now, err := s.runs.Get(t.Context(), "r")
			breaks, err2 := s.runs.Breaks(t.Context(), "r", "", ops.Page{})
			must(t, errors.Join(err, err2))
			expect(t, fmt.Sprint(now.State, " ", len(breaks.Items)), want)
			time.Sleep(leaseTime)
		}
		if err := s.runs.Save(t.Context(), lease, time.Now(), report, nil); !errors.Is(err, ops.ErrLeaseLost) {
			t.Errorf("the first node wrote: %v", err)
		}
		must(t, s.runs.Forget(t.Context(), time.Now()))
		if _, err := s.runs.Get(t.Context(), "r"); !errors.Is(err, ops.ErrNotFound) {
			t.Errorf("after the retention: %v", err)
		}
	})
}

func TestTheScheduleRunsEachDayOnceRetriesAndMakesUpForDowntime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // it is 03:00 on 1 January 2000 in Nairobi
		c, tenant := newCluster(t), Tenant{System: &world{}, Zone: nairobi, Daily: "04:00"}
		nodes := []*Service{c.node(t, tenant), c.node(t, tenant)}
		after := func(d time.Duration, want string) {
			t.Helper()
			time.Sleep(d)
			must(t, errors.Join(nodes[0].Schedule(t.Context()), nodes[1].Schedule(t.Context())))
			must(t, errors.Join(nodes[1].drain(t.Context()), nodes[0].drain(t.Context())))
			runs, err := nodes[0].runs.List(t.Context(), ops.ReconciliationFilter{State: "CLEAN"}, ops.Page{Sort: "date", Ascending: true})
			health, err2 := nodes[0].Health(t.Context())
			must(t, errors.Join(err, err2))
			got := fmt.Sprint("overdue ", health[0].Overdue)
			for _, run := range runs.Items {
				got += " " + run.Date[8:]
			}
			expect(t, got, want)
		}
		after(0, "overdue false 30")
		after(time.Minute, "overdue false 30")
		c.stalled = true
		after(time.Hour, "overdue true 30")
		c.stalled = false
		after(time.Minute, "overdue true 30")
		after(time.Hour, "overdue false 30 31")
		after(48*time.Hour, "overdue false 30 31 01 02")
	})
}

// BenchmarkReconcile100k reconciles 100,000 payments in a real operations store with a real ledger, and with a statement whose
// 100,000 rows all match, and one whose rows match nothing.
func BenchmarkReconcile100k(b *testing.B) {
	const payments, chunk = 100_000, 1000
	c, sum := newCluster(b), money.Amount{Minor: 1000, Currency: "USD"}
	books, err := ledger.Open(b.Context(), ledger.Options{Path: filepath.Join(b.TempDir(), "ledger.db")})
	must(b, err)
	defer books.Close()
	must(b, books.OpenAccount(b.Context(), ledger.AccountSpec{Account: "b", Holder: "h", Opening: money.Amount{Currency: "USD"}}))
	var statement strings.Builder
	for first := int64(1); first <= payments; first += chunk {
		changes := map[int64]*ops.PaymentChange{}
		var credits sync.WaitGroup
		for key := first; key < first+chunk; key++ {
			id, now := uuid.NewSHA1(uuid.Nil, fmt.Append(nil, key)).String(), time.Now().UnixMilli()
			changes[key] = &ops.PaymentChange{ChangedAt: now, EndedAt: now}
			must(b, json.Unmarshal(fmt.Appendf(nil, `{"transactionId":%[1]q,"tenantId":"blue","payeeTenantId":"green","amount":{"amount":"10.00","currency":"USD"},
				"payerLookup":{"outcome":"done","account":"a"},"payeeLookup":{"outcome":"done","account":"b"},"hold":{"outcome":"done","reference":"%[1]s:hold"},
				"credit":{"outcome":"done","reference":"%[1]s:credit"},"book":{"outcome":"done","reference":"%[1]s:book"}}`, id), &changes[key].Facts))
			credits.Go(func() {
				books.Credit(b.Context(), ams.CreditRequest{Reference: ams.Reference(id + ":credit"), Account: "b", Amount: sum})
			})
			statement.WriteString(id + ",10.00,USD\n")
		}
		credits.Wait()
		must(b, c.export(b.Context(), changes))
	}
	s, peak := c.node(b, Tenant{System: books, Zone: time.UTC}), uint64(0)
	var sampling sync.Mutex
	s.Now = func() time.Time { // a run reads the clock every second
		sampling.Lock()
		defer sampling.Unlock()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		peak = max(peak, m.HeapAlloc)
		return time.Now()
	}
	for _, c := range []struct {
		name, rows string
		breaks     int64
	}{{"matched", statement.String(), 0}, {"unmatched", strings.ReplaceAll(statement.String(), "-", "x"), payments}} {
		b.Run(c.name, func(b *testing.B) {
			start := cpuTime(b)
			for b.Loop() {
				result := runNow(b, s, c.rows).Result
				found := result != nil && result.ByKind[ops.BreakMissingInHub] == c.breaks && (result.Breaks > 0) == (c.breaks > 0)
				if !found || result.Totals[0].BooksCredits != (ops.Sum{Count: payments, Amount: "1000000.00"}) {
					b.Fatalf("%+v", result)
				}
			}
			b.ReportMetric((cpuTime(b)-start).Seconds()/float64(b.N), "cpu-s/op")
			b.ReportMetric(float64(peak>>20), "peak-heap-MiB")
		})
	}
}

func cpuTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
