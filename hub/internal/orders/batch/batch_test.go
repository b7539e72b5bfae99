package batch_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/testkit"
)

func TestMain(m *testing.M) { testkit.Main(m) }

// world is an engine in memory whose payments end as their rows say: the payee's id is the state, and stuck-STATE is a payment
// that waits for a person at first.
type world struct {
	batch.Engine
	mutex     sync.Mutex
	started   map[sdk.OnceKey]sdk.Once
	times     map[sdk.OnceKey]int // asked for
	failing   func() error        // of the next call
	mended    bool                // nobody is stuck any more
	cancelled bool
	parallel  int // payments that run
	most      int
}

func newWorld() *world {
	return &world{started: map[sdk.OnceKey]sdk.Once{}, times: map[sdk.OnceKey]int{}, failing: func() error { return nil }}
}

func (w *world) CreateOnce(_ context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if err := w.failing(); err != nil {
		return sdk.Instance{}, false, err
	}
	first, again := w.started[once.OnceKey]
	if again && string(first.BodyHash) != string(once.BodyHash) {
		return sdk.Instance{}, false, fmt.Errorf("%w (test)", sdk.ErrKeyReused)
	}
	if !again {
		w.started[once.OnceKey] = once
		if once.API == "transfer" {
			w.parallel++
			w.most = max(w.most, w.parallel)
		}
	}
	return sdk.Instance{}, !again, nil
}

func (w *world) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if err := w.failing(); err != nil {
		return sdk.InstanceView{}, err
	}
	once, known := w.started[key]
	if !known {
		return sdk.InstanceView{}, sdk.ErrNotFound
	}
	view := sdk.InstanceView{Ended: key.API != "batch" || w.cancelled}
	row, isPayment := once.Variables.(contract.BatchRow)
	if !isPayment {
		text, err := json.Marshal(once.Variables)
		view.Variables = text
		return view, err
	}
	if w.times[key]++; w.times[key] == 1 {
		w.parallel--
	}
	state, stuck := strings.CutPrefix(row.Payee.ID, "stuck-")
	if stuck && !w.mended {
		view.Ended, view.Stuck, state = false, true, ""
	}
	view.Variables = fmt.Appendf(nil, `{"amount":{"amount":%q,"currency":%q}%s}`, row.Amount.Value, row.Amount.Currency, map[string]string{
		"COMMITTED": `,"credit":{"outcome":"done"},"book":{"outcome":"done"}`, "ABORTED": `,"hold":{"outcome":"rejected"}`, "IN_DOUBT": `,"credit":{"outcome":"unknown"}`,
	}[state])
	return view, nil
}

func (w *world) LookupInstance(context.Context, int64) (sdk.InstanceView, error) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return sdk.InstanceView{Ended: w.cancelled}, nil
}

func (w *world) AwaitJournal(ctx context.Context, key sdk.OnceKey, _ int, _ time.Duration) (sdk.InstanceView, error) {
	return w.Lookup(ctx, key)
}

// AppendJournal forgets its arguments. It serves the search for duplicates, and a world has only one batch.
func (*world) AppendJournal(context.Context, sdk.Append) (variables []byte, appended bool, err error) {
	return nil, true, nil
}

// StartRow starts a payment whose variables are its row.
func (w *world) StartRow(ctx context.Context, tenant string, order contract.BatchOrder, row contract.BatchRow) error {
	_, _, err := w.CreateOnce(ctx, sdk.Once{OnceKey: batch.PaymentKey(tenant, order.ID, row.Row), ProcessID: rowFlow, Variables: row})
	return err
}

const rowFlow = "row"

// of lists what was started of a flow.
func (w *world) of(processID string) (found []sdk.Once) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	for _, once := range w.started {
		if once.ProcessID == processID {
			found = append(found, once)
		}
	}
	return found
}

var currencies = []string{"USD", "KWD", "JPY"}

// take has a file taken, and gives the variables that its batch starts with.
func (w *world) take(t *testing.T, states []string) contract.BatchStart {
	t.Helper()
	var rows batch.Rows
	sums := map[string]money.Amount{}
	for i, state := range states {
		currency := currencies[i%len(currencies)]
		amount := contract.Amount{Value: fmt.Sprint(1 + i%7), Currency: currency}
		parsed, err := money.Parse(amount.Value, currency)
		if err != nil {
			t.Fatal(err)
		}
		if so, ok := sums[currency]; ok {
			parsed, _ = parsed.Add(so)
		}
		sums[currency] = parsed
		rows.Add(contract.BatchRow{RequestID: fmt.Sprint("r-", i), Payee: contract.Party{ID: state}, Amount: amount})
	}
	order := contract.BatchOrder{ID: batch.ID("greenbank", "c-1"), CorrelationID: "c-1", CallbackURL: "https://hooks.example.com", Amounts: slices.Collect(maps.Values(sums))}
	for n := range 2 { // a repeat changes nothing
		receipt, err := batch.Submit(t.Context(), w, batch.Submission{Tenant: "greenbank", Order: order, Rows: &rows, Hash: []byte("h")})
		if err != nil || receipt.Created != (n == 0) {
			t.Fatal(receipt, err)
		}
	}
	start, ok := w.of(flows.Batch)[0].Variables.(contract.BatchStart)
	if !ok {
		t.Fatal("no batch was started")
	}
	return start
}

// step has a step done, as often as it takes, and once more when twice: the answer of the last time counts.
func step(t *testing.T, gateway *sdktest.Gateway, s *contract.BatchStart, twice bool) {
	t.Helper()
	text, err := json.Marshal(contract.Request[contract.BatchStep]{Request: contract.BatchStep(*s)})
	if err != nil {
		t.Fatal(err)
	}
	for done := 0; done == 0 || done == 1 && twice; {
		end := gateway.Await(t, gateway.Add(&gatewaypb.ActivatedJob{Type: contract.JobBatchPay, Variables: string(text), Retries: 50}), "completed", "error", "incident", "waiting")
		if end.State != "completed" {
			if end.State != "waiting" {
				t.Fatalf("%+v", end)
			}
			continue
		}
		done++
		var answer contract.Answer[contract.BatchProgress]
		if err := json.Unmarshal([]byte(end.Variables), &answer); err != nil {
			t.Fatal(err)
		}
		s.Progress = answer.Result
	}
}

// Whatever fails and however often a step comes, every row is started once, the sums are those of the rows, and each mark is told once.
func TestEveryRowIsPaidOnce(t *testing.T) {
	for seed := range uint64(12) {
		random, faults := rand.New(rand.NewPCG(seed, 1)), rand.New(rand.NewPCG(seed, 2)) // the second one belongs to the world, under its lock
		var states []string
		for range []int{1, 99, 100, 101, 237}[seed%5] {
			states = append(states, []string{"COMMITTED", "COMMITTED", "ABORTED", "IN_DOUBT", "stuck-COMMITTED", "stuck-ABORTED"}[random.IntN(6)])
		}
		w := newWorld()
		b := w.take(t, states)
		gateway, client := sdktest.NewGateway(t)
		end := sdktest.Run(t, client, batch.Handler(w, w))
		w.mutex.Lock()
		w.failing = func() error {
			if faults.IntN(400) == 0 {
				return status.Error(codes.Unavailable, "no leader")
			}
			return nil
		}
		w.mutex.Unlock()
		steps := 0
		for ; !b.Progress.Over; steps++ {
			if b.Progress.Started == len(states) {
				w.mutex.Lock()
				w.mended = true
				w.mutex.Unlock()
			}
			step(t, gateway, &b, random.IntN(3) == 0)
		}
		end()
		if n := len(w.of(rowFlow)); n != len(states) || w.most > 64 {
			t.Errorf("seed %d: %d payments for %d rows, %d at the same time", seed, n, len(states), w.most)
		}
		if most := (len(states)+99)/100 + 1; steps > most {
			t.Errorf("seed %d: %d steps, %d are enough", seed, steps, most)
		}
		checkSums(t, states, b)
		checkNews(t, w)
	}
}

// checkSums adds up the rows in another way.
func checkSums(t *testing.T, states []string, b contract.BatchStart) {
	t.Helper()
	payments, amounts := map[string]int{}, map[string]int{}
	for i, state := range states {
		key := strings.TrimPrefix(state, "stuck-") + " " + currencies[i%len(currencies)]
		payments[key]++
		amounts[key] += 1 + i%7
	}
	for _, sum := range b.Progress.Sums {
		key := string(sum.State) + " " + string(sum.Amount.Currency)
		whole, _, _ := strings.Cut(sum.Amount.Decimal(), ".")
		if payments[key] != sum.Payments || fmt.Sprint(amounts[key]) != whole {
			t.Errorf("%s: %d payments of %s, want %d of %d", key, sum.Payments, sum.Amount, payments[key], amounts[key])
		}
		delete(payments, key)
	}
	if len(payments) != 0 {
		t.Errorf("no sums for %v", payments)
	}
	s, err := batch.Summarize("greenbank", b.Batch, b.Progress.Sums, batch.Completed)
	if err != nil || s.Successful+s.Failed+s.InDoubt != len(states) || s.Ongoing != 0 {
		t.Errorf("%+v %v", s, err)
	}
}

// checkNews wants each mark once.
func checkNews(t *testing.T, w *world) {
	t.Helper()
	told := map[int]string{}
	for _, once := range w.of(flows.BatchNews) {
		news, ok := once.Variables.(contract.BatchNews)
		var body batch.News
		if err := json.Unmarshal([]byte(news.News.Body), &body); err != nil || !ok || body.EventID != news.News.EventID || body.ClientCorrelationID != "c-1" || news.Callback.URL != "https://hooks.example.com" {
			t.Errorf("%+v %v", once, err)
		}
		told[body.Percentage] = body.EventID
	}
	if marks := slices.Sorted(maps.Keys(told)); !slices.Equal(marks, []int{20, 40, 60, 80, 100}) {
		t.Errorf("told at %v", marks)
	}
}

// Who cancels a batch keeps the rows from being paid that were not started, also those of the step under way; what was started counts.
func TestACancelledBatch(t *testing.T) {
	w := newWorld()
	b := w.take(t, slices.Repeat([]string{"COMMITTED"}, 250))
	gateway, client := sdktest.NewGateway(t)
	defer sdktest.Run(t, client, batch.Handler(w, w))()
	step(t, gateway, &b, false)
	w.mutex.Lock()
	kept := w.started[sdk.OnceKey{Tenant: "greenbank", API: "batch", Key: b.Batch.ID}]
	kept.Variables = b
	w.started[kept.OnceKey] = kept
	w.cancelled = true
	w.mutex.Unlock()
	late := contract.BatchRow{Row: 101, Payee: contract.Party{ID: "ABORTED"}, Amount: contract.Amount{Value: "1", Currency: "USD"}}
	if err := w.StartRow(t.Context(), "greenbank", b.Batch, late); err != nil { // the step that was under way had started one
		t.Fatal(err)
	}
	text, _ := json.Marshal(contract.Request[contract.BatchStep]{Request: contract.BatchStep(b)})
	if end := gateway.Await(t, gateway.Add(&gatewaypb.ActivatedJob{Type: contract.JobBatchPay, Variables: string(text), Retries: 50}), "completed", "waiting"); end.State == "completed" {
		t.Errorf("%+v", end)
	}
	if n := len(w.of(rowFlow)); n >= 250 || n < 101 {
		t.Errorf("%d payments", n)
	}
	s, err := batch.Find(t.Context(), w, nil, "greenbank", b.Batch.ID)
	if err != nil || s.Status != batch.Cancelled || s.Successful+s.Failed+s.Cancelled != 250 || s.Failed != 1 || s.Cancelled < 134 {
		t.Errorf("%+v %v", s, err)
	}
}

func TestABatchSaysThatItIsBlocked(t *testing.T) {
	w := newWorld()
	b := w.take(t, slices.Repeat([]string{"stuck-COMMITTED"}, 1030))
	gateway, client := sdktest.NewGateway(t)
	defer sdktest.Run(t, client, batch.Handler(w, w))()
	for b.Progress.Pause == 0 {
		step(t, gateway, &b, false)
	}
	w.mutex.Lock()
	kept := w.started[sdk.OnceKey{Tenant: "greenbank", API: "batch", Key: b.Batch.ID}]
	kept.Variables = b
	w.started[kept.OnceKey] = kept
	w.mutex.Unlock()
	if s, err := batch.Find(t.Context(), w, nil, "greenbank", b.Batch.ID); err != nil || s.Blocked != 30 {
		t.Errorf("%+v %v", s, err)
	}
}

// A payment whose success came after its end counts as successful as soon as somebody says so who knows of all that the engine has counted.
func TestALateSuccessCounts(t *testing.T) {
	w := newWorld()
	b := w.take(t, []string{"COMMITTED", "ABORTED", "ABORTED"})
	gateway, client := sdktest.NewGateway(t)
	defer sdktest.Run(t, client, batch.Handler(w, w))()
	for !b.Progress.Over {
		step(t, gateway, &b, false)
	}
	w.mutex.Lock()
	kept := w.started[sdk.OnceKey{Tenant: "greenbank", API: "batch", Key: b.Batch.ID}]
	kept.Variables = b
	w.started[kept.OnceKey] = kept
	w.mutex.Unlock()
	sum := func(state contract.State, payments int) contract.BatchSum {
		return contract.BatchSum{State: state, Payments: payments, Amount: money.Amount{Currency: "USD"}}
	}
	for _, c := range []struct {
		name               string
		now                []contract.BatchSum
		successful, failed int
	}{
		{"nobody has heard of the batch", nil, 1, 2},
		{"one payment is not known yet", []contract.BatchSum{sum(contract.Aborted, 1), sum(contract.Committed, 1)}, 1, 2},
		{"one payment is still running there", []contract.BatchSum{sum(contract.Aborted, 1), sum(contract.Committed, 1), sum(contract.Reserved, 1)}, 1, 2},
		{"one payment was given up, and succeeded later", []contract.BatchSum{sum(contract.Aborted, 1), sum(contract.Committed, 2)}, 2, 1},
	} {
		s, err := batch.Find(t.Context(), w, func(context.Context, string) []contract.BatchSum { return c.now }, "greenbank", b.Batch.ID)
		if err != nil || s.Successful != c.successful || s.Failed != c.failed || s.Ongoing != 0 {
			t.Errorf("%s: %+v, %v", c.name, s, err)
		}
	}
}

// A request that is cut off leaves nothing that is paid, and its repeat finishes it.
func TestAFileThatIsCutOff(t *testing.T) {
	w := newWorld()
	var rows batch.Rows
	for range 1000 {
		rows.Add(contract.BatchRow{Payee: contract.Party{ID: "COMMITTED"}})
	}
	calls := 0
	w.failing = func() error {
		if calls++; calls > 6 {
			return errors.New("cut off")
		}
		return nil
	}
	file := batch.Submission{Tenant: "greenbank", Order: contract.BatchOrder{ID: "b-1"}, Rows: &rows}
	if _, err := batch.Submit(t.Context(), w, file); err == nil || len(w.of(flows.Batch)) != 0 {
		t.Fatalf("%v, %d batches", err, len(w.of(flows.Batch)))
	}
	w.failing = func() error { return nil }
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if receipt, err := batch.Submit(ctx, w, file); err != nil || !receipt.Created || len(w.of(flows.BatchPart)) != 10 {
		t.Errorf("%+v %v, %d parts", receipt, err, len(w.of(flows.BatchPart)))
	}
}
