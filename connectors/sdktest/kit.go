package sdktest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// Row is one rule of the contract that every connector with an effect keeps.
type Row struct {
	Name string // as in "lost answer"
	Rule string // what must hold, in a sentence
	play func(*bench) error
}

// ErrNotApplicable says why a row has nothing to check at a subject.
var ErrNotApplicable = errors.New("not applicable")

// ErrNotStarted means that the connector could not be started, so that no row says anything.
var ErrNotStarted = errors.New("the connector could not be started")

// Rows are all rules, in the order in which they are best read.
func Rows() []Row {
	return []Row{
		{"duplicate delivery", "a redelivered job has the same result and no second effect", duplicateDelivery},
		{"crash before the call", "if a worker crashes before sending, another worker completes the job", crashBefore},
		{"crash after the call", "if a worker crashes after the effect, another worker completes the job without repeating it", crashAfter},
		{"lost answer", "after a lost response, the target is queried before any resend", lostAnswer},
		{"silent target", "while the target cannot be queried, nothing is resent or concluded", silentTarget},
		{timeoutRow, "a response that times out is treated as lost", slowAnswer},
		{"wrong answer", "a response for another key is not trusted", wrongAnswer},
		{"rejected repeat", "an error in response to a retry is not a rejection while the first request may have been executed", rejectedRepeat},
		{"two workers with one job", "two workers that run the same job concurrently produce one effect and one result", twoWorkers},
		{"lock expiry", "a job whose lease expires is retried with the same key", lockExpiry},
		{"cancelled job", "a cancelled job does not affect other jobs", cancelledJob},
		{"malformed variables", "invalid variables raise the BPMN error InvalidInput with their path, before anything is sent", malformedVariables},
		{"secret canaries", "no log, report or result shows a secret, even when the target repeats it", secretCanaries},
		{"restart", "a worker that is stopped finishes its running jobs and leaves the rest to the next worker", restart},
	}
}

// Kit runs every row as a subtest.
func Kit(t *testing.T, s Subject) {
	for _, row := range Rows() {
		t.Run(row.Name, func(t *testing.T) {
			err := row.Check(s)
			if errors.Is(err, ErrNotApplicable) {
				t.Skip(err)
			}
			if err != nil {
				t.Errorf("%s: %v", row.Rule, err)
			}
		})
	}
}

// Check plays the row with a fresh gateway, target and connector. It returns what does not hold, or ErrNotApplicable.
func (r Row) Check(s Subject) error {
	if why, excepted := s.Except[r.Name]; excepted {
		return fmt.Errorf("%w: %s", ErrNotApplicable, why)
	}
	if s.ReadOnly && slices.Contains(effectRows, r.Name) {
		return fmt.Errorf("%w: a read has no outcome to resolve", ErrNotApplicable)
	}
	if play, differs := onceRows[r.Name]; differs && s.AtMostOnce {
		if r.play = play; play == nil {
			return fmt.Errorf("%w: the target has neither keys nor a query", ErrNotApplicable)
		}
	}
	if r.Name != timeoutRow {
		return r.check(s, callTimeout)
	}
	// A stall of the machine can use up the short timeout at the wrong moment, so a failure must repeat with a longer one.
	began := time.Now()
	err := r.check(s, shortTimeout)
	if err == nil || errors.Is(err, ErrNotApplicable) || errors.Is(err, ErrNotStarted) || time.Since(began) >= patience {
		return err
	}
	return r.check(s, 8*shortTimeout)
}

// timeoutRow is the only row in which a call has to time out.
const timeoutRow = "slow answer past the deadline"

// effectRows check how an unknown outcome is resolved.
var effectRows = []string{"silent target", "wrong answer", "rejected repeat"}

func (r Row) check(s Subject, timeout time.Duration) error {
	b, err := newBench(s)
	if err != nil {
		return err
	}
	defer b.close()
	b.callTimeout = timeout
	if err := r.play(b); err != nil {
		if errors.Is(err, ErrNotApplicable) {
			return err
		}
		return fmt.Errorf("%w\nthe target saw %+v\nthe connector's log:\n%s", err, short(b.target.Seen()), tail(b.log.text()))
	}
	return nil
}

// short is what a target saw without the requests' words.
func short(s Seen) Seen {
	s.Heard = fmt.Sprintf("(%d bytes)", len(s.Heard))
	return s
}

func tail(text string) string {
	if len(text) > 4000 {
		return "…" + text[len(text)-4000:]
	}
	return text
}

// The times of the kit: short, so that it takes seconds, and long enough for a busy machine. A lease that ends by itself
// would deliver a job again in rows that are not about that: it ends when a row says so.
const (
	callTimeout  = 20 * time.Second
	shortTimeout = time.Second            // of calls in timeoutRow
	settle       = 500 * time.Millisecond // how long the kit watches for something that must not happen
	lease        = 10 * time.Second
	retryBackoff = 50 * time.Millisecond
	silence      = 1500 * time.Millisecond // how long a silent target is watched
	patience     = 30 * time.Second
)

// canary is the secret of every subject.
const canary = "canary-7f3a-of-the-kit"

// bench is one row being played.
type bench struct {
	Subject
	callTimeout time.Duration
	gateway     *Gateway
	target      Target
	log         *journal
	mu          sync.Mutex
	processes   []Process
}

func newBench(s Subject) (*bench, error) {
	gateway, err := Serve("127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	fresh := s.Target
	if fresh == nil {
		api := Payments()
		if s.ReadOnly {
			api = anyRead()
		}
		fresh = func() (Target, error) { return NewTarget(api) }
	}
	target, err := fresh()
	if err != nil {
		return nil, errors.Join(err, gateway.Close())
	}
	return &bench{Subject: s, gateway: gateway, target: target, log: &journal{}}, nil
}

// close ends everything; the target first, since requests that hang keep workers.
func (b *bench) close() {
	b.target.Close()
	b.mu.Lock()
	processes := b.processes
	b.mu.Unlock()
	for _, p := range processes {
		p.Kill()
		_ = p.Stop() // it was killed: how it ended says nothing
	}
	_ = b.gateway.Close() // the row has its result
}

// start starts the connector once more.
func (b *bench) start() (Process, error) {
	setup := Setup{
		Gateway: b.gateway.Address(), Target: b.target, CallTimeout: b.callTimeout, Lease: lease, RetryBackoff: retryBackoff,
		Secrets: map[string]string{}, Log: b.log,
	}
	if b.Secret != "" {
		setup.Secrets[b.Secret] = canary
	}
	p, err := b.Start(setup)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNotStarted, err)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.processes = append(b.processes, p)
	return p, nil
}

// killAll ends every connector at once.
func (b *bench) killAll() {
	b.mu.Lock()
	processes := b.processes
	b.mu.Unlock()
	for _, p := range processes {
		p.Kill()
	}
}

// add makes a job of a piece of work: the same number is the same work delivered again.
func (b *bench) add(work int64) int64 { return b.addWith(work, b.Variables) }

func (b *bench) addWith(work int64, variables string) int64 {
	headers, _ := json.Marshal(b.Headers) // texts always marshal
	return b.gateway.Add(&gatewaypb.ActivatedJob{
		Type: b.JobType, Variables: strings.ReplaceAll(variables, "{work}", strconv.FormatInt(work, 10)), CustomHeaders: string(headers), Retries: 1000,
		ProcessInstanceKey: 7000 + work, ElementInstanceKey: 8000 + work, BpmnProcessId: "kit", ElementId: "task",
	})
}

// completed waits until a job is done well.
func (b *bench) completed(key int64) (End, error) {
	end, err := b.gateway.Wait(key, patience, "completed", "error", "incident")
	if err == nil && end.State != "completed" {
		err = fmt.Errorf("job %d ended as %+v, want completed", key, end)
	}
	return end, err
}

// reached waits until a request of one of the jobs has met the fault that closes struck.
func (b *bench) reached(struck <-chan struct{}, keys ...int64) error {
	open := func(key int64) bool {
		return !slices.Contains([]string{"completed", "error", "incident"}, b.gateway.End(key).State)
	}
	closed := func() bool {
		select {
		case <-struck:
			return true
		default:
			return false
		}
	}
	err := await("a request to the target", func() bool { return closed() || !slices.ContainsFunc(keys, open) })
	switch {
	case err != nil || closed():
		return err
	case b.ReadOnly && b.gateway.End(keys[0]).State == "completed":
		return fmt.Errorf("%w: the connector does not call the target", ErrNotApplicable)
	}
	return fmt.Errorf("the job ended as %+v without a request that the target knows; set readOnly if it has no side effect", b.gateway.End(keys[0]))
}

// effects demands a number of effects.
func (b *bench) effects(want int) error {
	if got := b.target.Seen().Total(); got != want && !b.ReadOnly {
		return fmt.Errorf("%d effects, want %d", got, want)
	}
	return nil
}

// notBlind demands that nothing was sent again before its fate was asked for, unless the target knows repeats.
func (b *bench) notBlind() error {
	if n := b.target.Seen().Blind; n > 0 && !b.Repeats && !b.ReadOnly {
		return fmt.Errorf("%d requests were resent after a lost response, without a query first", n)
	}
	return nil
}

// await waits for something to become true.
func await(what string, happened func() bool) error {
	for deadline := time.Now().Add(patience); !happened(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			return fmt.Errorf("%s did not happen within %s", what, patience)
		}
	}
	return nil
}

// first is the first of errors that is one: rows are lists of demands.
func first(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

// Failure is a row that does not hold, and what showed it.
type Failure struct {
	Row   string
	Found error
}

// Probe plays rows and gives those that do not hold, without failing anything: for tests of the kit itself and for tools.
// report, when not nil, hears of each row as it ends. A connector that does not start ends it.
func Probe(s Subject, rows []Row, report func(Row, error)) (failures []Failure) {
	for _, row := range rows {
		err := row.Check(s)
		if err != nil && !errors.Is(err, ErrNotApplicable) {
			failures = append(failures, Failure{row.Name, err})
		}
		if report != nil {
			report(row, err)
		}
		if errors.Is(err, ErrNotStarted) {
			break
		}
	}
	return failures
}

// journal is what a connector logs and prints.
type journal struct {
	mu     sync.Mutex
	buffer bytes.Buffer
}

func (j *journal) Write(text []byte) (int, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.buffer.Write(text)
}

func (j *journal) text() string {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.buffer.String()
}
