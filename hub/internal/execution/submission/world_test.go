package submission

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

const payroll = "S270104AAAAAAAAAAAAAA"

var (
	monday = time.Date(2027, 1, 4, 9, 0, 0, 0, time.UTC)
	// No two sets of wages have the same total, so each sum has at most one reading.
	wages = map[string]money.Amount{"ann": usd(100), "bob": usd(200), "cy": usd(400)}
)

func usd(dollars int64) money.Amount { return money.Amount{Minor: 100 * dollars, Currency: "USD"} }

// journals is a fake engine. It intercepts the client's calls, so no connection is made.
type journals struct {
	mu      sync.Mutex
	keys    []string
	entries map[int64][]*enginepb.JournalEntry
}

func (j *journals) serve(_ context.Context, _ string, in, out any, _ *grpc.ClientConn, _ grpc.UnaryInvoker, _ ...grpc.CallOption) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	instance := func(api, key string) int64 { return int64(slices.Index(j.keys, api+key) + 1) }
	switch r := in.(type) {
	case *enginepb.CreateOnceRequest:
		j.keys = append(j.keys, r.Api+r.IdempotencyKey)
		out.(*enginepb.CreateOnceResponse).ProcessInstanceKey = instance(r.Api, r.IdempotencyKey)
	case *enginepb.LookupRequest:
		found, key := out.(*enginepb.LookupResponse), instance(r.GetIdempotencyKey().Api, r.GetIdempotencyKey().Key)
		if found.ProcessInstanceKey, found.Journal = key, j.entries[key]; key == 0 {
			return status.Error(codes.NotFound, "no such key")
		}
	case *enginepb.AppendJournalRequest:
		key, kind := r.ProcessInstanceKey, map[bool]string{false: record.JournalClient, true: record.JournalSignal}[r.Signal]
		if !r.Unique || !slices.ContainsFunc(j.entries[key], func(e *enginepb.JournalEntry) bool { return e.Name == r.Name }) {
			j.add(key, kind, r.Name, json.RawMessage(r.Variables))
			out.(*enginepb.AppendJournalResponse).Appended = true
		}
	}
	return nil
}

func (j *journals) add(instance int64, kind, name string, variables any) {
	text, _ := json.Marshal(variables) // The fold rejects an empty entry.
	entry := &enginepb.JournalEntry{At: monday.UnixMilli(), Kind: kind, Name: name, Variables: string(text)}
	j.entries[instance] = append(j.entries[instance], entry)
}

// portal is a rail whose files operators carry, so that the queue makes no request.
type portal struct{ rail.Rail }

func (portal) Capabilities(context.Context) (rail.Capabilities, error) {
	return rail.Capabilities{Submissions: &rail.SubmissionRules{Manual: true}}, nil
}

type emptyArchive struct{ places.Archive }

func (emptyArchive) ExpiredPayment(context.Context, string, func(*payment.Payment) bool) (*payment.Payment, int64, error) {
	return nil, 0, sdk.ErrNotFound
}

// world is a sealed submission with the wages of ann, bob and cy. Their payments are folded from journals, as in a hub.
type world struct {
	*follower
	journals
	t *testing.T
	// problem is what the last file has left for an operator.
	problem string
}

func newWorld(t *testing.T) *world {
	w, now := &world{t: t, entries: map[int64][]*enginepb.JournalEntry{}}, func() time.Time { return monday }
	client, err := sdk.Dial("passthrough:///memory", sdk.WithGRPC(grpc.WithUnaryInterceptor(w.serve)))
	w.check(err)
	t.Cleanup(func() { client.Close() })
	on := &places.Configured{Rail: portal{}, Place: payment.Place{Tenant: "green", Rail: "acme"}, Engine: client, Now: now}
	on.Gate, w.follower = gate.New(1, now, nil), &follower{Queue: newQueue(on, nil), id: payroll}
	w.callbacks = &places.Callbacks{
		Read:   journal.Read,
		Engine: client, APIs: []string{journal.APITransfer}, Archive: emptyArchive{}, Report: w.storeReturn,
	}
	w.callbacks.Receive = func(_ context.Context, m contract.Inbound) (contract.Receipt, error) {
		return contract.Receipt{}, errors.New("a member has got contradictory results: " + m.ID)
	}
	w.can, err = w.capabilities(t.Context())
	w.check(err)
	members := []member{w.sealWage("ann"), w.sealWage("bob"), w.sealWage("cy")}
	s := &state{group: Group{Currency: "USD"}, events: []event{{at: monday}}}
	sealing, err := w.sealing(t.Context(), s, members)
	w.check(err)
	w.store(event{Kind: opened, Group: &s.group}, event{Kind: closed}, *sealing)
	return w
}

func (w *world) check(err error) {
	if w.t.Helper(); err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) store(events ...event) {
	for _, e := range events {
		e.Node = w.node
		w.check(w.register(apiState, payroll).Append(w.t.Context(), sdk.Append{Name: string(e.Kind), Variables: e}))
	}
}

// sealWage writes the journal of a payment whose payer's money is held, and whose payout the submission has sealed.
func (w *world) sealWage(name string) member {
	w.keys = append(w.keys, journal.APITransfer+name)
	key, m := int64(len(w.keys)), member{Reference: name + ":payout", Amount: wages[name]}
	terms := payment.Terms{TransactionID: name, Tenant: "green", PayeeRail: "acme", Rules: payment.CurrentRules}
	terms.Key.API = journal.APITransfer
	terms.Payer.ID, terms.Payee.ID, terms.Amount = "employer", "1111", contract.Amount{Value: m.Amount.Decimal(), Currency: "USD"}
	lookup := payment.Lookup{Legs: map[string]payment.LookedUpLeg{payment.PayerLeg: {Account: "green-1"}, payment.PayeeLeg: {Submits: true}}}
	w.add(key, record.JournalClient, payment.EntryTerms, terms)
	w.add(key, record.JournalReport, "", payment.Report{Lookup: &lookup})
	w.add(key, record.JournalStep, string(contract.StepReserve), struct{}{})
	w.add(key, record.JournalReport, "", payment.Report{Results: []payment.Result{{Reference: name + ":hold", Finding: payment.FoundDone}}})
	w.add(key, record.JournalStep, string(contract.StepDeliver), struct{}{})
	seal := payment.Signal{Reference: m.Reference, Submission: &payment.SubmissionUpdate{Submission: payroll}}
	w.add(key, record.JournalClient, payment.EntrySealed+payroll, seal)
	return m
}

func (w *world) storeReturn(ctx context.Context, _ *payment.Payment, r payment.Return, _ string) (payment.Booking, error) {
	to, err := w.look(ctx, candidate{Reference: r.Operation})
	if err == nil {
		signal := payment.Signal{Returns: []payment.Return{r}}
		_, _, err = w.on.Engine.AppendJournal(ctx, sdk.Append{Instance: to.view.Key, Signal: true, Variables: signal})
	}
	return payment.Booking{}, err
}

// advance lets the queue announce its news, and applies each member's notice as the executor does. It returns the members' outcomes.
func (w *world) advance() (outcomes []string) {
	w.follow()
	for _, m := range w.members {
		to, err := w.look(w.t.Context(), m.candidate)
		w.check(err)
		if o := to.operation; o.Unresolved() && (wasReportedPaid(o) || wasReportedRejected(o)) {
			report := payment.Report{Step: int32(len(to.view.Journal) + 1), Results: []payment.Result{*o.Notice}}
			w.add(to.view.Key, record.JournalStep, string(contract.StepDeliver), struct{}{})
			w.add(to.view.Key, record.JournalReport, "", report)
		}
		outcomes = append(outcomes, outcomeOf(to))
	}
	w.follow()
	return outcomes
}

func (w *world) follow() {
	if _, err := w.step(w.t.Context()); !errors.Is(err, errEnded) {
		w.check(err)
	}
}

var notices = map[payment.Finding]string{payment.FoundDone: "paid", payment.FoundRejected: "rejected", payment.FoundOverdue: "own doubt"}

func outcomeOf(to payout) (outcome string) {
	switch o := to.operation; {
	case o.Decision != nil:
		outcome = "decided"
	case o.Notice != nil:
		outcome = notices[o.Notice.Finding]
	case o.Waiting():
		outcome = "released"
	default:
		outcome = map[bool]string{false: "open", true: "doubt"}[o.Overdue]
	}
	if debit := to.operation.Member.Debit; debit.Booked && !debit.Credited {
		outcome += " + debit"
	}
	for _, r := range to.payment.Returns {
		outcome += map[bool]string{false: " + return", true: " + held return"}[WhyReturnWaits(to.operation, r, to.view.Journal) != ""]
	}
	return outcome
}

// story is what happens to a submission after its first copy. want has its state and the members' outcomes at the end. problem is a
// part of its doubt or of the last file's exception, and is empty if there must be neither.
type story struct {
	steps         steps
	want, problem string
}

type steps []func(*world)

func runStories(t *testing.T, stories map[string]story) {
	for name, c := range stories {
		t.Run(name, func(t *testing.T) {
			w, outcomes := newWorld(t), ""
			for _, step := range append(steps{download}, c.steps...) {
				step(w)
				outcomes = strings.Join(w.advance(), ", ")
			}
			s, err := w.read(t.Context(), payroll)
			w.check(err)
			got, problem := string(s.name())+": "+outcomes, s.doubt+w.problem
			if got != c.want || !strings.Contains(problem, c.problem) || c.problem == "" && problem != "" {
				t.Errorf("got %q with the problem %q, want %q with %q", got, problem, c.want, c.problem)
			}
		})
	}
}

func download(w *world) { w.store(event{Kind: sending, By: "ada", Until: monday.Add(day)}) }
func restore(w *world)  { w.store(event{Kind: wasRestore}) }

func file(responses ...rail.Response) func(*world) {
	return func(w *world) {
		h := &handling{isFile: true}
		for _, r := range responses {
			w.check(w.handle(w.t.Context(), r, h))
		}
		w.check(w.settle(w.t.Context(), h))
		w.problem = h.problem()
	}
}
