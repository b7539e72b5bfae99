//go:build integration || slow

package sdktest_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
)

// double is a sound connector with one fault.
type double struct {
	fault string
	make  func() sdktest.Subject
	fails []string
	may   []string // rows that see the fault only when a race goes one way
}

func broken(b bank) func() sdktest.Subject {
	return func() sdktest.Subject { return b.subject() }
}

// doubles were written after the kit.
var doubles = []double{
	{
		fault: "its key is that of the job, which is another for the same work started again",
		make:  broken(bank{key: func(j job) string { return fmt.Sprint(j.Key) }}),
		fails: []string{"duplicate delivery", "wrong answer"}, // which compares with the same work done once more
	},
	{
		fault: "its key changes with every delivery", // as one made of a count, a time or a random number does
		make: func() sdktest.Subject {
			deliveries, keys := &counter{}, &sync.Map{}
			b := bank{key: func(j job) string {
				name, _ := keys.LoadOrStore(j.Log, fmt.Sprintf("%s-%d", j.IdempotencyKey, deliveries.next(j.IdempotencyKey))) // one logger per delivery
				return name.(string)
			}}
			return b.subject()
		},
		fails: []string{"duplicate delivery", "crash after the call", "two workers with one job", "lock expiry", "wrong answer"},
		may:   []string{"slow answer past the deadline", "silent target"},
	},
	{
		fault: "its key changes with the process",
		make: func() sdktest.Subject {
			processes := &counter{}
			b := bank{}
			s := b.subject()
			s.Start = func(setup sdktest.Setup) (sdktest.Process, error) {
				n := processes.next("process")
				c := bank{key: func(j job) string { return fmt.Sprintf("%s-of-%d", j.IdempotencyKey, n) }}
				return sdktest.InProcess(c.handlers)(setup)
			}
			return s
		},
		fails: []string{"crash after the call"},
		may:   []string{"two workers with one job"},
	},
	{
		fault: "it remembers what it has sent before it sends it",
		make: func() sdktest.Subject {
			sent := &sync.Map{} // survives the process, as a file or a cache does
			b := bank{send: func(b *bank, ctx context.Context, j job) outcome {
				if _, again := sent.LoadOrStore(j.IdempotencyKey, true); again {
					return sdk.Done(receipt{"p-" + j.IdempotencyKey})
				}
				return b.pay(ctx, j)
			}}
			return b.subject()
		},
		fails: []string{"rejected repeat", "crash before the call"},
	},
	{
		fault: "it sends again when the connection breaks",
		make: broken(bank{send: func(b *bank, ctx context.Context, j job) outcome {
			o := b.pay(ctx, j)
			if o.Err() != nil && strings.Contains(o.Err().Error(), "EOF") {
				return b.pay(ctx, j)
			}
			return o
		}}),
		fails: []string{"lost answer", "silent target"},
	},
	{
		fault: "it takes a question without an answer for nothing happened",
		make: broken(bank{resolve: func(b *bank, ctx context.Context, j job) outcome {
			o := b.find(ctx, j)
			if o.String() == "unknown" {
				return sdk.NotSent[receipt](o.Err())
			}
			return o
		}}),
		fails: []string{"silent target"},
	},
	{
		fault: "it takes a lost answer for a refusal",
		make: broken(bank{send: func(b *bank, ctx context.Context, j job) outcome {
			o := b.pay(ctx, j)
			if o.Err() != nil && strings.Contains(o.Err().Error(), "EOF") {
				return sdk.Rejected[receipt]("BankDown", "no answer")
			}
			return o
		}}),
		fails: []string{"rejected repeat", "lost answer", "silent target"},
	},
	{
		fault: "it treats any 4xx as a rejection",
		make: broken(bank{send: func(b *bank, ctx context.Context, j job) outcome {
			sent := b.pay(ctx, j)
			if err := sent.Err(); err != nil && strings.HasPrefix(err.Error(), "the bank answered 4") {
				return sdk.Rejected[receipt]("Refused", "the bank rejected it")
			}
			return sent
		}}),
		fails: []string{"rejected repeat"},
	},
	{
		fault: "it waits for an answer for as long as it takes",
		make: func() sdktest.Subject {
			b := bank{hang: true}
			s := b.subject()
			s.Start = sdktest.InProcess(func(setup sdktest.Setup) []sdk.Handler {
				setup.CallTimeout = time.Hour // that of the SDK's context too
				return b.handlers(setup)
			})
			return s
		},
		fails: []string{"slow answer past the deadline"},
	},
	{
		fault: "it believes any answer with status 200",
		make:  broken(bank{trust: true}),
		fails: []string{"wrong answer"},
	},
	{
		fault: "it takes any variables",
		make: func() sdktest.Subject {
			b := bank{}
			s := b.subject()
			s.Start = sdktest.InProcess(func(setup sdktest.Setup) []sdk.Handler {
				c := bank{Setup: setup}
				typed := func(j sdk.Job[map[string]any]) job { return job{JobInfo: j.JobInfo} }
				return []sdk.Handler{sdk.HandleResolving("bank.pay",
					func(ctx context.Context, j sdk.Job[map[string]any]) outcome { return c.find(ctx, typed(j)) },
					sdk.Resolving[map[string]any, receipt]{Do: func(ctx context.Context, j sdk.Job[map[string]any]) outcome { return c.pay(ctx, typed(j)) }},
					setup.Options()...)}
			})
			return s
		},
		fails: []string{"malformed variables"},
	},
	{
		fault: "it prints what it sends",
		make:  broken(bank{loud: true}),
		fails: []string{"secret canaries"},
	},
	{
		fault: "it sends no credentials",
		make: func() sdktest.Subject {
			s := (&bank{}).subject()
			s.Headers = nil
			return s
		},
		fails: []string{"secret canaries"},
	},
	{
		fault: "it ends when a report is refused",
		make: func() sdktest.Subject {
			s := (&bank{}).subject()
			s.Start = func(setup sdktest.Setup) (sdktest.Process, error) {
				watch := &quitter{}
				p, err := sdktest.InProcess((&bank{}).handlers, sdk.Observe(watch))(setup)
				watch.kill = func() { p.Kill() }
				return p, err
			}
			return s
		},
		fails: []string{"cancelled job"},
	},
	{
		fault: "it drops what it does when it is told to stop",
		make: func() sdktest.Subject {
			s := (&bank{}).subject()
			start := s.Start
			s.Start = func(setup sdktest.Setup) (sdktest.Process, error) {
				p, err := start(setup)
				return abrupt{p}, err
			}
			return s
		},
		fails: []string{"restart"},
	},
}

// quitter kills its worker when a report is not taken.
type quitter struct{ kill func() }

func (*quitter) JobStarted(string) {}
func (q *quitter) JobEnded(_, _ string, _ time.Duration, reportError error) {
	if reportError != nil {
		go q.kill() // a worker cannot wait for its own end
	}
}

// abrupt stops by dying.
type abrupt struct{ sdktest.Process }

func (a abrupt) Stop() error {
	a.Kill()
	_ = a.Process.Stop()
	return errors.New("exit status 137")
}

// Each double fails exactly the rows that are about its fault.
func TestEveryBrokenDoubleFailsTheRowsThatAreAboutItsFault(t *testing.T) {
	places := make(chan struct{}, 8) // rows mostly wait
	for _, d := range doubles {
		t.Run(d.fault, func(t *testing.T) {
			t.Parallel()
			rows := sdktest.Rows()
			found := make([]error, len(rows))
			var playing sync.WaitGroup
			for i, row := range rows {
				playing.Go(func() {
					places <- struct{}{}
					defer func() { <-places }()
					found[i] = row.Check(d.make())
				})
			}
			playing.Wait()
			// Rows watch for a fault for a limited time, so a stall can hide one.
			for i, row := range rows {
				expected := func() bool {
					return slices.Contains(d.may, row.Name) || (found[i] != nil) == slices.Contains(d.fails, row.Name)
				}
				for again := 0; again < 3 && !expected(); again++ {
					found[i] = row.Check(d.make())
				}
			}
			var failed []string
			for i, row := range rows {
				if found[i] != nil && !slices.Contains(d.may, row.Name) {
					failed = append(failed, row.Name)
				}
				if found[i] != nil {
					first, _, _ := strings.Cut(found[i].Error(), "\n")
					t.Logf("%s: %s", row.Name, first)
				}
			}
			slices.Sort(failed)
			slices.Sort(d.fails)
			if !slices.Equal(failed, d.fails) {
				t.Errorf("failed rows:\n  %s\nexpected:\n  %s", strings.Join(failed, "\n  "), strings.Join(d.fails, "\n  "))
				for i := range rows {
					if found[i] != nil && !slices.Contains(d.fails, rows[i].Name) {
						t.Log(found[i])
					}
				}
			}
		})
	}
}

func TestEveryRowIsFailedBySomeDouble(t *testing.T) {
	for _, row := range sdktest.Rows() {
		if !slices.ContainsFunc(doubles, func(d double) bool { return slices.Contains(d.fails, row.Name) }) {
			t.Errorf("no double fails %s", row.Name)
		}
	}
}

// A target of its own protocol, and a row that has nothing to check.
func TestASubjectWithoutASecretSkipsThatRow(t *testing.T) {
	s := (&bank{}).subject()
	s.Headers, s.Secret = nil, ""
	s.Target = func() (sdktest.Target, error) {
		return sdktest.NewTarget(sdktest.API{Unknown: func(w http.ResponseWriter, _ string) { w.WriteHeader(http.StatusNotFound) }})
	}
	skipped := []string{}
	failures := sdktest.Probe(s, sdktest.Rows()[:3], nil)
	for _, row := range sdktest.Rows() {
		if row.Name == "secret canaries" {
			if err := row.Check(s); errors.Is(err, sdktest.ErrNotApplicable) {
				skipped = append(skipped, row.Name)
			}
		}
	}
	if len(failures) > 0 || len(skipped) != 1 {
		t.Errorf("failed %v, skipped %v", failures, skipped)
	}
}
