package amskit

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/flows/contract/money"
)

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
	// Found is what the adapter did, and Hint what it should do. A skipped check with a Hint leaves a rule about money unproven.
	Found string `json:"found,omitempty"`
	Hint  string `json:"hint,omitempty"`
}

// Check is one test of an adapter.
type Check struct {
	Name string
	Run  func(Target) Result
}

// Checks returns the checks of the wire contract, then the rules and the fault matrix of package amstest. The first group bypasses the
// guard, which answers a repeat from its notes and would hide an adapter that posts twice.
func Checks() (checks []Check) {
	for _, c := range wireChecks {
		checks = append(checks, Check{c.name, c.run})
	}
	for _, c := range slices.Concat(providerChecks, []wireCheck{guardCheck}) {
		checks = append(checks, Check{c.name, c.run})
	}
	rules := amstest.Rules()
	plain := len(rules)
	for _, row := range amstest.Matrix() {
		rules = append(rules, row.Rules()...)
	}
	for i, rule := range rules {
		if rule.Name == amstest.RandomRule().Name { // it needs `go test`, and thousands of requests
			continue
		}
		checks = append(checks, Check{rule.Name, func(t Target) Result {
			if t.Stateless && (i >= plain || slices.Contains(concurrentRules, rule.Name)) {
				return Result{Check: rule.Name, State: Skipped, Found: errStateless.Error()}
			}
			var s *subject
			factory := func() (_ amstest.Subject, err error) {
				s, err = t.subject()
				return kitSubject{s}, err
			}
			switch r := amstest.Report(factory, []amstest.Rule{rule})[0]; {
			case r.Failed:
				return Result{rule.Name, Failed, r.Found, "compare the adapter's responses for the accounts kit…-alice and kit…-bob with openapi.yaml"}
			case r.Skipped:
				return Result{rule.Name, Skipped, r.Found, s.remedy}
			}
			return Result{Check: rule.Name, State: Passed}
		}})
	}
	return checks
}

// Ready returns an error unless the adapter is healthy and, with sandbox, opens test accounts.
func (t Target) Ready(ctx context.Context, sandbox bool) error {
	s, err := t.subject()
	if err != nil {
		return err
	}
	if err := s.Health(ctx); err != nil || !sandbox {
		return err
	}
	if err := s.openAlice(); err != nil {
		return fmt.Errorf("no test account can be opened (a scaffolded adapter needs SANDBOX=1): %w", err)
	}
	return nil
}

// wireCheck runs on an account with 5.00 USD. Its steps are evaluated in order, and the first error counts.
type wireCheck struct {
	name, hint string
	steps      func(*subject) error
}

func (c wireCheck) run(t Target) Result {
	if t.Stateless && slices.Contains(repeatChecks, c.name) {
		return Result{Check: c.name, State: Skipped, Found: errStateless.Error()}
	}
	s, err := t.subject()
	if err == nil {
		defer s.Close()
		s.learnCredits()
		if err = s.openAlice(); err == nil {
			err = c.steps(s)
		}
	}
	if errors.Is(err, errors.ErrUnsupported) {
		return Result{c.name, Skipped, err.Error(), s.remedy}
	}
	return resultOf(c.name, c.hint, err)
}

func resultOf(name, hint string, err error) Result {
	var gap unproven
	var shown observed
	switch {
	case errors.As(err, &gap):
		return Result{name, Skipped, gap.cause, gap.remedy}
	case errors.As(err, &shown):
		return Result{Check: name, State: Passed, Found: string(shown)}
	case err != nil:
		return Result{name, Failed, err.Error(), hint}
	}
	return Result{Check: name, State: Passed}
}

var wireChecks = []wireCheck{
	{"a repeated reference is executed once", "store each reference with its result, and return that result for a repeat", func(s *subject) error {
		for _, send := range s.payment() {
			if err := cmp.Or(send().succeeded(), send().succeeded()); err != nil {
				return err
			}
		}
		twice := func() error { return cmp.Or(s.credit("d", "3.70").succeeded(), s.credit("d", "3.70").succeeded()) }
		return cmp.Or(s.available(600), s.audited(370, twice))
	}},
	{"concurrent copies are executed once", "check and store the reference atomically with the posting, for example by a unique index", func(s *subject) error {
		for _, send := range s.payment() {
			var copies sync.WaitGroup
			for range 8 {
				copies.Go(func() { send() }) // a copy that loses the race may fail: payhub repeats it
			}
			copies.Wait()
			if err := send().succeeded(); err != nil {
				return err
			}
		}
		return s.available(600)
	}},
	{"a reference with another body is rejected", "compare a repeat with the stored request, and return 422 REFERENCE_CONFLICT if it differs", func(s *subject) error {
		return cmp.Or(s.credit("c", "1.00").succeeded(), s.credit("c", "2.00").rejected(422, "REFERENCE_CONFLICT"), s.available(600))
	}},
	{"a repeat may have another instruction or receipt", "ignore both when you compare a repeat", repeatWithInstruction},
	{"an amount keeps its minor units", "convert amounts with a decimal type, and never with floating point", exactAmounts},
	{"similar references are different operations", "keep all 128 bytes of a reference, or a hash of them", similarReferences},
	{"a rejection is stored", "store rejections too; otherwise a delayed copy takes money for a payment that has already failed", func(s *subject) error {
		return cmp.Or(
			s.hold("h", "6.00").rejected(422, "INSUFFICIENT_FUNDS"), s.credit("c", "5.00").succeeded(),
			s.hold("h", "6.00").rejected(422, "INSUFFICIENT_FUNDS"), s.available(1000))
	}},
	{"a retryable rejection is not stored", "evaluate a rejected request with retryable: true again; otherwise the hold can never end", func(s *subject) error {
		if err := cmp.Or(s.hold("h", "1.00").succeeded(), s.SetStanding("alice", ams.StandingFrozen)); err != nil {
			return err
		}
		s.release("r", "h", "1.00") // a core may accept or reject this
		return cmp.Or(s.SetStanding("alice", ams.StandingOpen), s.release("r", "h", "1.00").succeeded(), s.available(500))
	}},
	{"only executed references are found", "GET /operations returns the receipt of every executed operation, and otherwise 404 OPERATION_NOT_FOUND", func(s *subject) error {
		s.hold("rejected", "6.00")
		for _, send := range s.payment() {
			send()
		}
		return cmp.Or(
			s.find("unknown").rejected(404, "OPERATION_NOT_FOUND"), s.find("rejected").rejected(404, "OPERATION_NOT_FOUND"),
			s.find("c").succeeded(), s.find("h1").succeeded(), s.find("h2").succeeded(), s.find("r").succeeded())
	}},
}

// similarReferences finds an adapter that cuts a reference. The operations of one payment differ only at the end of theirs.
func similarReferences(s *subject) error {
	start := strings.Repeat("x", ams.MaxReference-len(s.Prefix)-1)
	return cmp.Or(
		s.credit(start+"1", "1.00").succeeded(), s.find(start+"2").rejected(404, "OPERATION_NOT_FOUND"),
		s.credit(start+"2", "1.00").succeeded(), s.available(700))
}

// exactAmounts uses amounts whose cents are just below a whole number in binary floating point.
func exactAmounts(s *subject) error {
	credit := s.audited(113, func() error { return s.credit("c", "1.13").succeeded() })
	return cmp.Or(credit, s.available(613), s.hold("h", "0.29").succeeded(), s.available(584))
}

var aliasOfAlice = ams.PartyID{Type: "MSISDN", Identifier: "27alice"}

func (s *subject) openAlice() error {
	return s.OpenAccount("alice", "Alice", money.Amount{Minor: 500, Currency: "USD"}, aliasOfAlice)
}

// payment returns one request of each kind. Together they add 1.00.
func (s *subject) payment() []func() exchange {
	requests := []func() exchange{
		func() exchange { return s.credit("c", "2.00") },
		func() exchange { return s.hold("h1", "0.50") },
		func() exchange { return s.release("r", "h1", "0.50") },
		func() exchange { return s.hold("h2", "1.00") },
	}
	if s.DebitHolds {
		return requests
	}
	return append(requests, func() exchange {
		return s.write("/postings", "book", "b", "1.00", object{"direction": "DEBIT", "hold": s.Prefix + "h2", "retryable": true})
	})
}

func (s *subject) write(path, operation, reference, amount string, body object) exchange {
	body["reference"], body["operation"], body["account"], body["amount"], body["currency"] = s.Prefix+reference, operation, s.Account("alice"), amount, "USD"
	return s.call(http.MethodPost, path, body)
}

func (s *subject) credit(reference, amount string) exchange {
	return s.write("/postings", "credit", reference, amount, object{"direction": "CREDIT"})
}

func (s *subject) hold(reference, amount string) exchange {
	if s.DebitHolds {
		return s.write("/postings", "hold", reference, amount, object{"direction": "DEBIT"})
	}
	return s.write("/holds", "hold", reference, amount, object{})
}

func (s *subject) release(reference, hold, amount string) exchange {
	if s.DebitHolds {
		return s.write("/postings", "release", reference, amount, object{"direction": "CREDIT", "original": s.Prefix + hold, "retryable": true})
	}
	return s.write("/releases", "release", reference, amount, object{"hold": s.Prefix + hold, "retryable": true})
}

func (s *subject) find(reference string) exchange {
	return s.call(http.MethodGet, "/operations?reference="+url.QueryEscape(s.Prefix+reference), nil)
}

func (s *subject) available(cents int64) error {
	outcome := s.Balance(context.Background(), "alice")
	want := money.Amount{Minor: cents, Currency: "USD"}
	if balance, ok := outcome.Value(); ok && balance.Available != want {
		return fmt.Errorf("account %s has %s available, expected %s", s.Account("alice"), balance.Available, want)
	}
	return outcome.Err()
}

func (e exchange) succeeded() error {
	if e.status != http.StatusOK && e.status != http.StatusCreated {
		return fmt.Errorf("%s, expected 200", e)
	}
	return nil
}

func (e exchange) rejected(status int, code string) error {
	var body struct{ Code string }
	if e.status != status || json.Unmarshal(e.body, &body) != nil || body.Code != code {
		return fmt.Errorf("%s, expected %d with the code %s", e, status, code)
	}
	return nil
}
