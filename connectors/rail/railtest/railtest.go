package railtest

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/faultproxy"
)

// Subject is a rail with the test parties of its provider. The checks of a party that is left out are skipped.
type Subject struct {
	Rail rail.Rail
	// Amount is that of every operation.
	Amount money.Amount
	// Paid can be paid and charged, and Rejected cannot.
	Paid, Rejected contract.Party
	// Pending makes the provider accept an operation and finish it later.
	Pending contract.Party
	// Lost makes the provider execute an operation and lose the response.
	Lost contract.Party
	// Unlisted makes the provider respond with a code that the rail does not know.
	Unlisted contract.Party
	// Returned makes the provider execute an operation and undo it soon afterwards.
	Returned contract.Party
	// Name and BankCode are those of every party, and Attributes are those of every payment. OtherBankCode is a bank that lacks Paid.
	Name, BankCode, OtherBankCode string
	Attributes                    map[string]string
	// Visit plays the payer of a collection with a redirect. OTP is the password that the provider accepts.
	Visit func(ctx context.Context, url string) error
	OTP   string
	// Pushes is true if the rail pushes its results to Hub. A rail without a query always must.
	Pushes bool
	// Hub takes callbacks and incoming payments. Without it their checks are skipped.
	Hub *Hub
	// Notify makes the provider notify the rail of an incoming payment, the same one each time, and reports whether the rail
	// acknowledged it.
	Notify func(ctx context.Context) (acknowledged bool, err error)
	// WithoutAmounts is true if the provider never says which amount it has moved.
	WithoutAmounts bool
	// Remote is true if Rail only forwards operations to an adapter, which must then observe their deadlines by itself.
	Remote bool
	// Timeout bounds one check, including its wait for a pending operation. Zero means DefaultTimeout.
	Timeout time.Duration
}

// Proxies put the kit between a rail and its provider. Without one, its checks are unproven.
type Proxies struct {
	// Provider carries the rail's requests to its provider. Unit is "major" or "minor", and says how the provider takes amounts.
	Provider *Proxy
	Unit     string
	// Webhooks carries the provider's requests to the rail, including those of [Subject.Notify]. WebhookSecret is the fixed text by which
	// the provider authenticates, if it signs nothing.
	Webhooks      *Proxy
	WebhookSecret string
}

// DefaultTimeout is that of a check.
const DefaultTimeout = 30 * time.Second

// The states of a Result.
const (
	Passed  = "passed"
	Failed  = "failed"
	Skipped = "skipped"
)

// Result is the outcome of one check.
type Result struct {
	Check string `json:"check"`
	State string `json:"state"`
	// Found is what the rail did, or why the check was skipped. Hint is what the rail should do. A skipped check has a Hint
	// only if it leaves a rule about money unproven, and that says how to enable it.
	Found string `json:"found,omitempty"`
	Hint  string `json:"hint,omitempty"`
}

// Check is one test of a rail.
type Check struct {
	Name string
	rule rule
	kind rail.Kind // empty if the rule sends no operation
	// inBulk is true for the second run of a payout's check, on a rail that sends payouts both singly and in submissions.
	inBulk bool
}

var proxyRules = slices.Concat(faultRules, requestRules, []rule{changedResultRule})

// Checks lists the checks. Those of operations occur once for each kind. A rail that takes submissions gets its payouts in those.
func Checks() []Check {
	var checks []Check
	for _, r := range slices.Concat(generalRules, incomingRules, submissionRules, []rule{lookupFaultRule, changedNotificationRule}) {
		checks = append(checks, Check{Name: r.name, rule: r})
	}
	for _, kind := range []rail.Kind{rail.Payout, rail.Collect} {
		for _, r := range slices.Concat(operationRules, amountRules, callbackRules, instructionRules, pushRules, proxyRules) {
			checks = append(checks, Check{Name: string(kind) + ": " + r.name, rule: r, kind: kind})
		}
	}
	for _, r := range []rule{cancelRule, longStatementRule, rejectedRowRule} {
		checks = append(checks, Check{Name: "payout: " + r.name, rule: r, kind: rail.Payout})
	}
	for _, r := range slices.Concat(operationRules, amountRules, instructionRules, pushRules, proxyRules) {
		checks = append(checks, Check{Name: "payout in bulk: " + r.name, rule: r, kind: rail.Payout, inBulk: true})
	}
	for _, r := range []rule{actionRule, directionRule} {
		checks = append(checks, Check{Name: "collect: " + r.name, rule: r, kind: rail.Collect})
	}
	return append(checks,
		Check{Name: "payout: " + stallRule.name, rule: stallRule, kind: rail.Payout},
		Check{Name: "collect: " + stallRule.name, rule: stallRule, kind: rail.Collect},
		Check{Name: "payout in bulk: " + stallRule.name, rule: stallRule, kind: rail.Payout, inBulk: true})
}

// Run runs the check without proxies.
func (c Check) Run(ctx context.Context, s Subject) Result { return c.RunThrough(ctx, s, Proxies{}) }

// RunThrough runs the check.
func (c Check) RunThrough(ctx context.Context, s Subject, proxies Proxies) Result {
	return c.run(ctx, s, proxies, func() {})
}

func (c Check) run(ctx context.Context, s Subject, proxies Proxies, yield func()) Result {
	timeout := cmp.Or(s.Timeout, DefaultTimeout)
	if c.rule.name == stallRule.name {
		timeout += stallLimit
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	can, err := s.Rail.Capabilities(ctx)
	if err != nil {
		return Result{c.Name, Failed, err.Error(), "return the capabilities, as in {\"operations\": [\"payout\"], \"idempotent\": true}"}
	}
	if c.kind != "" && !can.Supports(c.kind) {
		return Result{Check: c.Name, State: Skipped, Found: "the rail does not list this operation"}
	}
	hasBothWays := can.Submissions != nil && can.Submissions.SinglePayouts
	if c.inBulk && !hasBothWays {
		return Result{Check: c.Name, State: Skipped, Found: "the rail sends all its payouts in one way"}
	}
	if s.Hub != nil {
		s.Hub.connect(s.Rail)
	}
	t := trial{Subject: s, Proxies: proxies, can: can, kind: c.kind, requestIDs: &sync.Map{}, yield: yield}
	if c.kind == rail.Payout && can.Submissions != nil && c.inBulk == hasBothWays {
		t, err = t.inSubmissions()
	}
	if err == nil {
		err = t.run(ctx, c.rule)
	}
	return c.resultOf(err)
}

// run runs a rule, and audits its operations. A finding of the audit comes first, because it names the cause.
func (t trial) run(ctx context.Context, r rule) error {
	if t.kind == "" {
		return r.check(ctx, t)
	}
	rules, err := rulesOf(ctx, t.Rail)
	if err != nil {
		return err
	}
	t.rule = rules[t.kind]
	if t.pattern, t.unobserved = t.learn(ctx); t.Provider == nil || errors.Is(t.unobserved, errBypassed) {
		return r.check(ctx, t)
	}
	t.record = &record{requests: t.Provider.Record()}
	defer t.record.requests.Stop()
	if err = r.check(ctx, t); errors.As(err, &finding{}) { // It names the fault too.
		return err
	}
	return cmp.Or(t.audit(t.record.histories()...), err)
}

func (c Check) resultOf(err error) Result {
	var found finding
	var skipped skip
	var gap unproven
	var shown observed
	switch {
	case errors.As(err, &found):
		return Result{c.Name, Failed, err.Error(), found.hint}
	case errors.As(err, &shown):
		return Result{Check: c.Name, State: Passed, Found: string(shown)}
	case errors.As(err, &gap):
		return Result{c.Name, Skipped, gap.cause, gap.remedy}
	case errors.As(err, &skipped):
		return Result{Check: c.Name, State: Skipped, Found: err.Error()}
	case err != nil:
		return Result{c.Name, Failed, err.Error(), c.rule.hint}
	}
	return Result{Check: c.Name, State: Passed}
}

// skip is why a check does not apply.
type skip string

// Error implements error.
func (s skip) Error() string { return string(s) }

// unproven is why a check that applies, and that guards money, could not run.
type unproven struct{ cause, remedy string }

// Error implements error.
func (u unproven) Error() string { return u.cause }

func noParty(flag string) error {
	return unproven{"no test party is given for this check", "name a test party with " + flag}
}

// trial is one run of a check.
type trial struct {
	Subject
	Proxies
	can  rail.Capabilities
	kind rail.Kind
	// envelopes is nil unless the operations are members of submissions.
	envelopes *envelopes
	// rule is what the rail declares for the kind.
	rule rail.Rule
	// pattern recognizes the rail's orders to its provider. If it is nil, unobserved is the cause. A check about what the provider has
	// done returns that in place of a pass.
	pattern    *faultproxy.Pattern
	unobserved error
	// record is nil without a proxy.
	record *record
	// requestIDs has, by an operation's reference, the id that the provider gave in place of a receipt. payhub keeps it for later queries.
	requestIDs *sync.Map
	// yield lets other checks run beside the rest of this one.
	yield func()
}

func (t trial) operation(party contract.Party) rail.Operation {
	op := rail.Operation{
		Reference: uuid.NewString() + ":" + string(t.kind), Kind: t.kind, Party: party, Amount: t.Amount,
		SentAt: time.Now(), Deadline: time.Now().Add(30 * time.Second),
	}
	if t.kind == rail.Collect {
		op.Alias = rand.Text()[:12]
	}
	if t.Hub != nil {
		op.CallbackURL = t.Hub.newInbox()
	}
	return t.withFields(op, t.can.Requires[t.kind])
}

// settle queries an operation, as payhub does, until the rail knows its outcome. last is the result of Send.
func (t trial) settle(ctx context.Context, op rail.Operation, last rail.Result) (rail.Result, error) {
	accepted, poll := false, poller{hub: t.Hub}
	var asked rail.ActionType
	for !isFinal(last) {
		accepted = accepted || last.State == rail.Pending
		op.ProviderReference = cmp.Or(last.ProviderReference, op.ProviderReference)
		if last.State == rail.NotSent || last.State == rail.Mismatch {
			return last, fmt.Errorf("the operation is %s", describe(last))
		}
		if last.State == rail.None && accepted {
			return last, errors.New("the operation was pending, and a later query is none")
		}
		if last.ExpectedBy.After(op.SentAt.Add(rail.MaxExpectation)) {
			return last, fmt.Errorf("the operation is expected by %s, which is more than 14 days ahead", last.ExpectedBy.Format(time.RFC3339))
		}
		if last.Action.Type != "" && last.Action.Type != asked {
			asked = last.Action.Type
			var err error
			if last, err = t.act(ctx, op, last); err != nil {
				return last, err
			}
			continue
		}
		if !poll.wait(ctx) {
			if asked != "" && !t.canAct(asked) {
				return last, errNoPayer
			}
			return last, fmt.Errorf("the operation is still %s at the timeout", describe(last))
		}
		last = unlessInterrupted(ctx, t.query(ctx, op), last)
	}
	return last, nil
}

// unlessInterrupted drops the result of a query that the timeout of the check has ended, because it would hide the real cause.
func unlessInterrupted[R any](ctx context.Context, next, last R) R {
	if ctx.Err() != nil {
		return last
	}
	return next
}

// pay sends a new operation for the party that can be paid, and waits until it is done.
func (t trial) pay(ctx context.Context) (rail.Operation, rail.Result, error) {
	return t.execute(ctx, t.operation(t.Paid))
}

func (t trial) execute(ctx context.Context, op rail.Operation) (rail.Operation, rail.Result, error) {
	if op.Party.ID == "" {
		return op, rail.Result{}, noParty("--party")
	}
	result, err := t.settle(ctx, op, t.send(ctx, op))
	return op, result, cmp.Or(err, expect("the operation", result, rail.Done))
}

func expect(what string, got rail.Result, want rail.State) error {
	if got.State != want {
		return fmt.Errorf("%s is %s, expected %s", what, describe(got), want)
	}
	return nil
}

func describe(r rail.Result) string {
	if r.Reason == "" {
		return r.State.String()
	}
	return fmt.Sprintf("%s (%s)", r.State, r.Reason)
}
