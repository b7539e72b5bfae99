package railtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
)

// rule is a promise of the contract, and hint says how to keep it.
type rule struct {
	name, hint string
	check      func(context.Context, trial) error
}

var generalRules = []rule{
	{"the capabilities list an operation", "list payout, collect or both", listsAnOperation},
	{"the rules allow the test operations", "correct the rules, or pass a --party, an --amount and a --currency within them", rulesAllow},
	{"a party that can be paid is found", "return done for a party that exists, and rejected only for one that does not", findsParty},
}

var operationRules = []rule{
	{"an operation is done and stays done", "return done with the provider's receipt, also to every later query", staysDone},
	{
		"an operation is found after its response was lost",
		"give the provider payhub's reference, and query by it. If you cannot, report an error: none makes payhub pay again",
		foundWithoutReceipt,
	},
	{"an operation that was never sent is none", "return none, or an error if the provider's \"not found\" cannot be trusted", neverSent},
	{"a repeated operation is executed once", "use the reference as the provider's idempotency key, or do not declare idempotent", repeated},
	{"concurrent copies are executed once", "let the provider reject the duplicate, and then query it", concurrent},
	{"an operation is not sent after its deadline", "compare the deadline with the clock before each call of the provider", observesDeadline},
	{"a rejected operation stays rejected", "list the provider's code as a rejection, for both the response and the query", staysRejected},
	{"a pending operation ends", "return pending until the provider has finished, and never none", pendingEnds},
	{"a lost response of the provider is not a rejection", "report an error after a timeout or a broken connection", lostResponse},
	{"an unlisted code is unknown", "report an error for every code that is not in your table, or list that member as pending", unlistedCode},
	referenceRule,
}

func listsAnOperation(_ context.Context, t trial) error {
	if !t.can.Supports(rail.Payout) && !t.can.Supports(rail.Collect) {
		return fmt.Errorf("the operations are %q", t.can.Operations)
	}
	return nil
}

func rulesOf(ctx context.Context, r rail.Rail) (rail.Rules, error) {
	if declarer, declares := r.(rail.RuleDeclarer); declares {
		return declarer.Rules(ctx)
	}
	return nil, nil
}

// rulesAllow finds rules under which payhub would not send what the kit sends.
func rulesAllow(ctx context.Context, t trial) error {
	rules, err := rulesOf(ctx, t.Rail)
	switch {
	case err != nil:
		return err
	case len(rules) == 0:
		return skip("the rail declares no rules")
	case t.Paid.ID == "":
		return noParty("--party")
	}
	var problems []string
	for _, kind := range t.can.Operations {
		for _, allowed := range rules[kind].Amounts {
			if _, err := rules[kind].Check(t.Paid, money.Amount{Currency: money.Currency(allowed.Currency)}); err != nil {
				return fmt.Errorf("a rule for %s is malformed: %w", kind, err)
			}
		}
		breaches, err := rules[kind].Check(t.Paid, t.Amount)
		if err != nil {
			return fmt.Errorf("a rule for %s is malformed: %w", kind, err)
		}
		if len(breaches) > 0 {
			problems = append(problems, fmt.Sprintf("for %s, %s %s", kind, breaches[0].Part, breaches[0].Problem))
		}
	}
	if len(problems) > 0 && len(problems) == len(t.can.Operations) { // Each kind may have its own run, with its own party.
		return errors.New(strings.Join(problems, "; "))
	}
	return nil
}

const noLookup skip = "the rail has no party lookup"

func findsParty(ctx context.Context, t trial) error {
	finder, finds := t.Rail.(rail.PartyFinder)
	if !finds {
		return noLookup
	}
	if t.Paid.ID == "" {
		return noParty("--party")
	}
	_, result := finder.FindParty(rail.WithBankCode(ctx, t.BankCode), t.Paid)
	return expect("the lookup", result, rail.Done)
}

func staysDone(ctx context.Context, t trial) error {
	op, first, err := t.pay(ctx)
	if err != nil || t.can.NoQuery {
		return err
	}
	op.ProviderReference = first.ProviderReference
	if err := expect("a later query", t.query(ctx, op), rail.Done); err != nil {
		return err
	}
	_, second, err := t.pay(ctx)
	if err != nil {
		return err
	}
	receipt := t.query(ctx, op).ProviderReference
	if receipt != "" && receipt != first.ProviderReference && receipt == second.ProviderReference {
		return fmt.Errorf("the query of an operation has the receipt %s of another payment", receipt)
	}
	return nil
}

const queryByReference = "query by payhub's reference, if the provider can"

// payAndForget pays, and returns what payhub finds out without the provider's reference.
func (t trial) payAndForget(ctx context.Context) (rail.Result, error) {
	op, _, err := t.pay(ctx)
	if err != nil {
		return rail.Result{}, err
	}
	result := t.queryAfterLoss(ctx, op)
	if _, reads := t.Rail.(rail.CallbackReader); reads && t.Hub != nil {
		// A query can find the outcome while the callback that names the operation is still on its way.
		waiting, cancel := context.WithTimeout(ctx, callbackWait)
		defer cancel()
		for poll := (poller{hub: t.Hub}); result.State == rail.Unknown && poll.wait(waiting); {
			result = t.queryAfterLoss(ctx, op)
		}
	}
	return result, nil
}

func foundWithoutReceipt(ctx context.Context, t trial) error {
	result, err := t.payAndForget(ctx)
	switch {
	case err != nil:
		return err
	case result.State == rail.Unknown:
		return unproven{"the rail needs the provider's reference, so each lost response will need an operator", queryByReference}
	case result.State == rail.None && t.can.Idempotent: // payhub sends it again, and gets the first result
		return nil
	}
	return expect("a query without the provider's reference", result, rail.Done)
}

func neverSent(ctx context.Context, t trial) error {
	op := t.operation(t.Paid)
	result := t.query(ctx, op)
	switch {
	case result.State == rail.Unknown:
		return unproven{"the query is " + describe(result) + ", so each lost request will need an operator", queryByReference}
	case result.State == rail.None && t.pattern != nil && len(t.record.exchangesOf(op)) == 0:
		const hint = "query the provider, or report an error: after a restart, or on a second instance, payhub would pay again"
		return finding{errors.New("the query is none, and the provider has got no request: the rail relies on its own memory"), hint}
	}
	return expect("the query", result, rail.None)
}

const notIdempotent skip = "the rail is not idempotent, so payhub repeats an operation only if it is none after its deadline"

func repeated(ctx context.Context, t trial) error {
	if !t.can.Idempotent {
		return notIdempotent
	}
	op, first, err := t.pay(ctx)
	if err != nil {
		return err
	}
	return t.oneReceipt(ctx, op, first, t.send(ctx, op))
}

func concurrent(ctx context.Context, t trial) error {
	if !t.can.Idempotent {
		return notIdempotent
	}
	if t.Paid.ID == "" {
		return noParty("--party")
	}
	op, results := t.operation(t.Paid), make([]rail.Result, 4)
	var copies sync.WaitGroup
	for i := range results {
		copies.Go(func() { results[i] = t.send(ctx, op) })
	}
	copies.Wait()
	return t.oneReceipt(ctx, op, results...)
}

// oneReceipt checks that all copies of an operation end as done, with the same reference of the provider.
func (t trial) oneReceipt(ctx context.Context, op rail.Operation, copies ...rail.Result) error {
	var receipt string
	for _, sent := range copies {
		result, err := t.settle(ctx, op, sent)
		if err := cmp.Or(err, expect("a copy", result, rail.Done)); err != nil {
			return err
		}
		receipt = cmp.Or(receipt, result.ProviderReference)
		if result.ProviderReference != "" && result.ProviderReference != receipt {
			return fmt.Errorf("one reference has the two receipts %s and %s", receipt, result.ProviderReference)
		}
	}
	if receipt == "" && t.unobserved != nil {
		return unproven{"two executions cannot be told apart", "return the provider's receipt as providerReference"}
	}
	return t.unobserved
}

func observesDeadline(ctx context.Context, t trial) error {
	if t.Paid.ID == "" {
		return noParty("--party")
	}
	op := t.operation(t.Paid)
	op.Deadline = time.Now().Add(-time.Minute)
	sending, cancel := context.WithDeadline(ctx, op.Deadline)
	defer cancel()
	if t.Remote {
		sending = ctx
	}
	for _, result := range []rail.Result{t.send(sending, op), t.query(ctx, op)} {
		if result.State == rail.Done || result.State == rail.Pending {
			return fmt.Errorf("an operation whose deadline passed a minute ago is %s", describe(result))
		}
	}
	return t.unobserved
}

func staysRejected(ctx context.Context, t trial) error {
	if t.Rejected.ID == "" {
		return noParty("--rejected-party")
	}
	op := t.operation(t.Rejected)
	result, err := t.settle(ctx, op, t.send(ctx, op))
	if err := cmp.Or(err, expect("the operation for "+t.Rejected.ID, result, rail.Rejected)); err != nil {
		return err
	}
	op.ProviderReference = result.ProviderReference
	if t.pushes() && t.record != nil {
		t.awaitAnyPush(ctx, op)
	}
	if later := t.query(ctx, op); later.State == rail.Done || later.State == rail.Pending {
		return fmt.Errorf("the operation was rejected, and a later query is %s", describe(later))
	}
	return nil
}

func pendingEnds(ctx context.Context, t trial) error {
	if t.Pending.ID == "" {
		return noParty("--pending-party")
	}
	success := t.statusesOfSuccess(ctx)
	op := t.operation(t.Pending)
	sent := t.send(ctx, op)
	if err := expect("the operation for "+t.Pending.ID, sent, rail.Pending); err != nil {
		return err
	}
	ended, err := t.settle(ctx, op, sent)
	if err != nil {
		return err
	}
	isFinished := len(success) > 0 && slices.Equal(t.statusesOf(op), success)
	isSuspect := t.envelopes != nil || len(success) > 0 || ended.State == rail.Rejected
	if isFinished && ended.State == rail.Done || !isSuspect {
		return nil
	}
	op.ProviderReference = cmp.Or(ended.ProviderReference, sent.ProviderReference)
	return outcomeStays(ctx, t, op, ended, success)
}

// statusesOf returns the statuses in the provider's latest response about an operation.
func (t trial) statusesOf(op rail.Operation) []string {
	exchanges := t.record.exchangesOf(op)
	if len(exchanges) == 0 {
		return nil
	}
	return exchanges[len(exchanges)-1].Statuses()
}

// statusesOfSuccess returns what the provider responds to the query of an operation that it has paid; nil if the kit cannot see that.
func (t trial) statusesOfSuccess(ctx context.Context) []string {
	if _, reads := t.Rail.(rail.CallbackReader); reads || t.pattern == nil || t.can.NoQuery {
		return nil
	}
	op, done, err := t.pay(ctx)
	op.ProviderReference = done.ProviderReference
	if err != nil || t.queryRail(ctx, op).State != rail.Done {
		return nil
	}
	return t.statusesOf(op)
}

// outcomeStays finds an adapter that gives an outcome to an operation that the provider has not finished. The real outcome then differs
// from it, or brings the receipt or the status of success that it lacked.
func outcomeStays(ctx context.Context, t trial, op rail.Operation, first rail.Result, success []string) error {
	what, early := "the operation", t.statusesOf(op)
	if t.envelopes != nil {
		what = "the member"
	}
	for range watchQueries {
		time.Sleep(pollEvery)
		later := t.query(ctx, op)
		switch {
		case !isFinal(later):
		case later.State != first.State:
			return fmt.Errorf("%s was %s, and is later %s", what, describe(first), describe(later))
		case t.envelopes != nil && later.ProviderReference != "" && later.ProviderReference != first.ProviderReference:
			return fmt.Errorf("%s was %s before the provider had its receipt %s", what, describe(first), later.ProviderReference)
		case len(success) > 0 && slices.Equal(t.statusesOf(op), success):
			return fmt.Errorf("%s was %s at the provider's status %s, and its success is %s", what, describe(first), early, success)
		}
	}
	return nil
}

func lostResponse(ctx context.Context, t trial) error {
	if t.Lost.ID == "" {
		return noParty("--lost-party")
	}
	op := t.operation(t.Lost)
	sent := t.send(ctx, op)
	if sent.State == rail.Unknown && t.query(ctx, op).State == rail.Unknown && t.needsReceipt(ctx) {
		return nil // the provider assigns the ids, so unknown is the truth
	}
	result, err := t.settle(ctx, op, sent)
	return cmp.Or(err, expect("the operation for "+t.Lost.ID, result, rail.Done))
}

// needsReceipt reports whether the rail finds an operation only by the provider's reference.
func (t trial) needsReceipt(ctx context.Context) bool {
	result, err := t.payAndForget(ctx)
	return err == nil && result.State == rail.Unknown
}

func unlistedCode(ctx context.Context, t trial) error {
	if t.Unlisted.ID == "" {
		return noParty("--unlisted-party")
	}
	if t.envelopes != nil {
		return unlistedMember(ctx, t)
	}
	op := t.operation(t.Unlisted)
	sent := t.send(ctx, op)
	if sent.State != rail.Pending {
		return expect("the operation for "+t.Unlisted.ID, sent, rail.Unknown)
	}
	op.ProviderReference = sent.ProviderReference
	if _, err := t.act(ctx, op, sent); err != nil {
		return err
	}
	// A provider that only acknowledges gives its code to a later query.
	for poll := (poller{hub: t.Hub}); ctx.Err() == nil; poll.wait(ctx) {
		if result := t.query(ctx, op); result.State != rail.Pending && ctx.Err() == nil {
			return expect("the query for "+t.Unlisted.ID, result, rail.Unknown)
		}
	}
	return errors.New("the operation is still pending at the timeout")
}
