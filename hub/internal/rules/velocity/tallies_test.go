package velocity

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
)

// timedEngine also dates the entries, and has the payments that a test has left waiting. All others have expired.
type timedEngine struct {
	engine
	now     atomic.Int64
	waiting sync.Map
	lookups atomic.Int64
}

func (e *timedEngine) AppendJournal(_ context.Context, entry sdk.Append) ([]byte, bool, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	key := e.keys[entry.Instance]
	if entry.Unique && slices.ContainsFunc(e.journals[key], func(o sdk.JournalEntry) bool { return o.Name == entry.Name }) {
		return nil, false, nil
	}
	text, err := json.Marshal(entry.Variables)
	e.journals[key] = append(e.journals[key], sdk.JournalEntry{Name: entry.Name, Variables: text, At: time.UnixMilli(e.now.Load())})
	return text, true, err
}

func (e *timedEngine) Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	if key.API != journal.APITransfer {
		return e.engine.Lookup(ctx, key)
	}
	e.lookups.Add(1)
	if view, waits := e.waiting.Load(key); waits {
		return view.(sdk.InstanceView), nil
	}
	return sdk.InstanceView{}, sdk.ErrNotFound
}

type counter struct {
	t testing.TB
	*timedEngine
	query Query
}

const tenMinutes = 600_000

func newCounter(t testing.TB) *counter {
	c := &counter{t: t, timedEngine: &timedEngine{engine: engine{journals: map[sdk.OnceKey][]sdk.JournalEntry{}}}}
	c.now.Store(1000 * tenMinutes)
	tallies := Tallies{Engine: c.timedEngine, Heads: &Heads{}, Retention: time.Hour}
	c.query, _ = tallies.Parse(contract.TallyRequest{Name: "burst", Key: []byte(`"ann"`), Window: "PT10M"})
	return c
}

func paymentOf(tenant string, id any, minor int64) *payment.Payment {
	return &payment.Payment{Terms: payment.Terms{
		TransactionID: fmt.Sprint(id), Tenant: tenant, PayeeTenant: tenant, Payer: contract.Party{ID: "ann"}, Payee: contract.Party{ID: "ben"},
		Amount: payment.Wire(money.Amount{Minor: minor, Currency: "USD"}), Key: payment.Key{API: journal.APITransfer},
	}}
}

// wait keeps a payment in flight.
func (c *counter) wait(p *payment.Payment) *payment.Payment {
	terms, _ := json.Marshal(p.Terms)
	first := sdk.JournalEntry{Sequence: 1, Kind: record.JournalClient, Name: payment.EntryTerms, Variables: terms}
	c.waiting.Store(entry.KeyOf(p.Terms), sdk.InstanceView{Journal: []sdk.JournalEntry{first}})
	return p
}

// countAt counts a payment whose job was delivered at a time.
func (c *counter) countAt(p *payment.Payment, delivered int64) contract.Tally {
	tally, err := c.query.Count(c.t.Context(), p.Terms.Owner(), p, delivered)
	if err != nil {
		c.t.Error(err)
	}
	return tally
}

func (c *counter) count(p *payment.Payment) contract.Tally { return c.countAt(p, c.now.Load()) }

func TestSimultaneousPaymentsEachGetTheirOwnCount(t *testing.T) {
	c := newCounter(t)
	c.now.Add(tenMinutes - 1)
	delivered, counts := c.now.Load(), make([]int, 200)
	var running sync.WaitGroup
	for i := range counts {
		running.Go(func() { counts[i] = c.countAt(c.wait(paymentOf("green", i, 1)), delivered).Count })
		if i == 100 { // The others append after the end of the epoch.
			c.now.Add(1)
		}
	}
	running.Wait()
	slices.Sort(counts)
	for i, count := range counts {
		if count != i+1 {
			t.Fatalf("the counts are %v", counts)
		}
	}
	if again := c.count(paymentOf("green", 7, 1)); again.Count != 200 {
		t.Errorf("a payment that is counted again makes it %d", again.Count)
	}
	if other := c.count(paymentOf("blue", 7, 1)); other.Count != 1 {
		t.Errorf("another tenant's count is %d", other.Count)
	}
}

func TestAWindowSlides(t *testing.T) {
	c := newCounter(t)
	for minute := range 100 {
		if got, want := c.count(paymentOf("green", minute, 1)).Count, min(minute+1, 10); got != want {
			t.Fatalf("the count in minute %d is %d, want %d", minute, got, want)
		}
		c.now.Add(time.Minute.Milliseconds())
	}
}

func TestAReadLooksUpAtMostAHundredPayments(t *testing.T) {
	c := newCounter(t)
	for id := range 150 {
		c.count(c.wait(paymentOf("green", id, 1)))
	}
	c.lookups.Store(0)
	if tally := c.count(paymentOf("green", "last", 1)); tally.Sum != "1.51" || c.lookups.Load() != 100 {
		t.Errorf("the sum is %s after %d lookups", tally.Sum, c.lookups.Load())
	}
}

func TestTheCostOfATallyDoesNotGrowWithItsWindow(t *testing.T) {
	c := newCounter(t)
	var costs []int64
	for id := range 1600 {
		if c.count(paymentOf("green", id, 1)); id%160 == 159 {
			costs = append(costs, c.read.Swap(0)+c.lookups.Swap(0))
		}
	}
	if costs[9] > costs[1] {
		t.Errorf("each 160 payments read %v entries", costs)
	}
}

func TestAnAbsurdAmountDoesNotWrapTheSumAround(t *testing.T) {
	c := newCounter(t)
	c.count(paymentOf("green", 1, math.MaxInt64))
	if sum := c.count(paymentOf("green", 2, 100)).Sum; sum != "92233720368547758.07" {
		t.Errorf("the sum is %s", sum)
	}
}

func TestAnInvalidRequestNamesItsField(t *testing.T) {
	tallies := Tallies{Retention: 2 * time.Hour}
	for _, c := range []struct{ name, key, window, field string }{
		{"", `1`, "PT1H", "name"},
		{"a", ``, "PT1H", "key"},
		{"a", `null`, "PT1H", "key"},
		{"a", `{"payer": [null]}`, "PT1H", "key"},
		{"a", `1`, "10m", "window"},
		{"a", `1`, "PT59S", "window"},
		{"a", `1`, "PT61M", "window"},
		{"a", `1`, "P1MT1H", "window"},
	} {
		_, err := tallies.Parse(contract.TallyRequest{Name: c.name, Key: []byte(c.key), Window: c.window})
		if err == nil || !strings.HasPrefix(err.Error(), "request."+c.field) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

// BenchmarkATally reports the cost of a count with 100,000 payments in its window, as a ratio to that with 100. The engine is in memory.
func BenchmarkATally(b *testing.B) {
	const sample = 320
	filled := func(payments int) *counter {
		c := newCounter(b)
		for id := range payments {
			c.now.Store(1000*tenMinutes + int64(id*(tenMinutes-1)/payments))
			c.count(paymentOf("green", id, 1))
		}
		return c
	}
	timed := func(c *counter, round int) time.Duration {
		began := time.Now()
		for id := range sample {
			c.count(paymentOf("green", fmt.Sprint(round, "-", id), 1))
		}
		return time.Since(began)
	}
	large := filled(100_000)
	var few, many time.Duration
	for round := 0; b.Loop(); round++ {
		few, many = few+timed(filled(100), round), many+timed(large, round)
	}
	b.ReportMetric(many.Seconds()/few.Seconds(), "ratio")
}

func TestATallyHasEachSpellingOfAPhoneNumber(t *testing.T) {
	c := newCounter(t)
	for i, step := range []struct {
		partyType, written string
		want               int
	}{
		{"ALIAS", "+254712000112", 1}, // It keeps its spelling, as a phone number did in earlier releases.
		{"MSISDN", "+254712000112", 2},
		{"MSISDN", "254712000112", 2},
		{"MSISDN", "+254712000112", 4},
	} {
		p := paymentOf("green", i, 100)
		p.Terms.Payee = contract.Party{Type: step.partyType, ID: step.written}
		key := fmt.Appendf(nil, `["to", %q]`, step.written)
		c.query, _ = c.query.tallies.Parse(contract.TallyRequest{Name: "burst", Key: key, Window: "PT10M"})
		if got := c.count(c.wait(p)); got.Count != step.want {
			t.Errorf("%+v gives %+v", step, got)
		}
	}
}
