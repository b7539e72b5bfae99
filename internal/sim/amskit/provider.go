package amskit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/platform/faultproxy"
)

// providerChecks need the kit's proxy between the adapter and its core.
var providerChecks = []wireCheck{
	{
		"a failure after the core has posted is not a rejection",
		"return a 5xx after the core's 5xx or 429, a body that is not the core's, or a broken connection, and post no copy", failedWrite,
	},
	{"a failed read is not \"not found\"", "return 404 only for the core's own code for what is missing", failedRead},
	{"the core gets the amount in its unit", unitHint, amountInUnit},
	{"a statement longer than a page is complete", "return more: true until the core's last page", longStatement},
	{stallName, stallHint, stalledCredit},
}

const (
	unitHint  = "payhub's amounts are in major units: convert them to the core's, and back"
	stallHint = "return a 5xx after a timeout, because the core may have posted"
	useProxy  = "pass --provider, and let the adapter call --proxy in its place"
)

// unproven skips a check that guards money.
type unproven struct{ cause, remedy string }

// Error implements error.
func (u unproven) Error() string { return u.cause }

var (
	errNoProxy  = unproven{"the kit does not see the requests to the core", useProxy}
	errBypassed = unproven{"the adapter has sent no request through the kit's proxy", useProxy}
)

// observed is the end of a check that has passed, and shows what the adapter has sent.
type observed string

// Error implements error.
func (o observed) Error() string { return string(o) }

// sweep makes a call under each plan of a sweep, and lets judge find what is wrong after it.
func (t Target) sweep(faults []faultproxy.Fault, once bool, call func(), judge func([]faultproxy.Exchange) error) error {
	if t.Provider == nil {
		return errNoProxy
	}
	return faultproxy.Sweep(faults, once, func(plan faultproxy.Plan) ([]faultproxy.Exchange, error) {
		exchanges := t.Provider.During(plan, call)
		if len(exchanges) == 0 {
			return nil, errBypassed
		}
		return exchanges, faultproxy.After(exchanges, judge(exchanges))
	})
}

// learn credits once without faults, to find the request that posts. The proxy keeps the result for later checks.
func (t Target) learn(amount faultproxy.Amount, credit func()) (*faultproxy.Pattern, error) {
	if t.Provider == nil {
		return nil, errNoProxy
	}
	pattern, err := t.Provider.Learn("credit", amount, credit)
	if err != nil {
		return nil, unproven{err.Error(), useProxy}
	}
	return pattern, nil
}

// auditCredit compares what the core has received for one credit with that credit. The adapter's own balances could hide a difference.
func (t Target) auditCredit(pattern *faultproxy.Pattern, amount faultproxy.Amount, exchanges []faultproxy.Exchange) error {
	for _, order := range pattern.Orders(exchanges, amount) {
		if err := pattern.CheckOrder(order, amount, t.Unit); err != nil {
			return err
		}
	}
	return pattern.CheckOnce(exchanges, amount)
}

// audited sends the copies of one credit, and audits them if the kit sees the core's requests.
func (s *subject) audited(cents int64, copies func() error) (err error) {
	if s.pattern == nil {
		return copies()
	}
	exchanges := s.Provider.During(faultproxy.Plan{}, func() { err = copies() })
	return cmp.Or(s.auditCredit(s.pattern, faultproxy.Amount{Minor: cents, Places: 2}, exchanges), err)
}

// learnCredits uses an account of its own, so that the balances of a check stay as it expects them.
func (s *subject) learnCredits() {
	s.pattern, _ = s.learn(faultproxy.Amount{Minor: 3700, Places: 2}, func() { // The checks of the proxy report the cause.
		if other, err := s.Target.subject(); err == nil && other.openAlice() == nil {
			other.credit("learn", "37.00")
		}
	})
}

func (s *subject) availableCents() (int64, error) {
	outcome := s.Balance(context.Background(), "alice")
	balance, _ := outcome.Value()
	return balance.Available.Minor, outcome.Err()
}

// failedWrite judges by the account's balance. A single fault finds an adapter that retries, and a lasting one finds one that guesses.
func failedWrite(s *subject) error {
	count := 0
	for _, once := range []bool{false, true} {
		for _, write := range []func(reference, amount string) exchange{s.credit, s.hold} {
			var reference string
			var response exchange
			before, err := s.availableCents()
			if err != nil {
				return err
			}
			send := func() {
				count++
				reference = fmt.Sprint("w", count)
				response = write(reference, "0.01")
			}
			judge := func(exchanges []faultproxy.Exchange) (err error) {
				repeat := s.Provider.During(faultproxy.Plan{}, func() { before, err = s.judgeWrite(response, reference, before, write) })
				if s.pattern != nil {
					err = cmp.Or(s.auditCredit(s.pattern, faultproxy.Amount{Minor: 1, Places: 2}, append(exchanges, repeat...)), err)
				}
				return err
			}
			if err := s.sweep(faultproxy.WriteFaults, once, send, judge); err != nil {
				return err
			}
		}
	}
	return nil
}

// judgeWrite compares the response to a write of one cent with its effect, and returns the available balance after it.
func (s *subject) judgeWrite(response exchange, reference string, before int64, write func(string, string) exchange) (int64, error) {
	after, err := s.availableCents()
	isPosted := after != before
	switch {
	case err != nil:
		return 0, err
	case isPosted && (response.status == http.StatusUnprocessableEntity || response.status == http.StatusTooManyRequests):
		return 0, fmt.Errorf("the core has posted it, and %s", response)
	case !isPosted && response.succeeded() == nil:
		return 0, fmt.Errorf("the core has not posted it, and %s", response)
	case isPosted && s.Stateless:
		err = s.find(reference).succeeded()
	case isPosted: // payhub repeats the request.
		write(reference, "0.01")
		after, err = s.availableCents()
	}
	if times := max(after-before, before-after); err == nil && times > 1 {
		err = fmt.Errorf("the core has posted one operation %d times", times)
	}
	return after, err
}

func failedRead(s *subject) error {
	if err := s.credit("c", "1.00").succeeded(); err != nil {
		return err
	}
	alias := url.Values{"type": {"MSISDN"}, "id": {s.Alias(aliasOfAlice).Identifier}}
	reads := []func() exchange{
		func() exchange { return s.find("c") },
		func() exchange {
			return s.call(http.MethodGet, "/accounts/"+url.PathEscape(string(s.Account("alice"))), nil)
		},
		func() exchange { return s.call(http.MethodGet, "/parties?"+alias.Encode(), nil) },
	}
	proved := error(errBypassed)
	for _, read := range reads {
		var response exchange
		err := s.sweep(faultproxy.ReadFaults, false, func() { response = read() }, func([]faultproxy.Exchange) error {
			codes := []string{"OPERATION_NOT_FOUND", "ACCOUNT_NOT_FOUND", "PARTY_NOT_FOUND"}
			if slices.ContainsFunc(codes, func(code string) bool { return response.rejected(http.StatusNotFound, code) == nil }) {
				return errors.New(response.String())
			}
			return nil
		})
		switch {
		case err == nil:
			proved = nil
		case !errors.Is(err, errBypassed): // An adapter may serve some reads from a database of its own.
			return err
		}
	}
	return proved
}

func amountInUnit(s *subject) error {
	return s.checkUnit(faultproxy.Amount{Minor: 3700, Places: 2}, "USD", func() error { return s.credit("c", "37.00").succeeded() })
}

// checkUnit looks for an amount in the requests that a credit causes.
func (t Target) checkUnit(amount faultproxy.Amount, currency string, credit func() error) (err error) {
	if t.Provider == nil {
		return errNoProxy
	}
	exchanges := t.Provider.During(faultproxy.Plan{}, func() { err = credit() })
	shown, wrong := amount.Check(exchanges, cmp.Or(t.Unit, faultproxy.Major), currency)
	switch {
	case errors.Is(wrong, faultproxy.ErrNoAmount):
		return cmp.Or(err, error(unproven{wrong.Error(), useProxy}))
	case t.Unit == "":
		return unproven{"the core's unit is not given, and a credit went out as " + shown, "look the unit up, and pass --provider-unit"}
	}
	return cmp.Or(wrong, err, error(observed(shown)))
}

// longStatement needs no proxy, but it posts too much for a run that has not asked for it.
func longStatement(s *subject) error {
	if s.Provider == nil {
		return errNoProxy
	}
	const credits = 101
	listed := map[ams.Reference]int{}
	for i := range credits {
		if err := s.credit(fmt.Sprint("s", i), "0.01").succeeded(); err != nil {
			return err
		}
	}
	request := ams.StatementRequest{Account: "alice", Limit: 1000}
	for range credits + 1 {
		outcome := s.Statement(context.Background(), request)
		page, read := outcome.Value()
		if !read {
			return outcome.Err()
		}
		for _, line := range page.Lines {
			listed[line.Reference]++
			request.After = line.Sequence
		}
		if !page.More {
			break
		}
	}
	for i := range credits {
		if times := listed[ams.Reference(fmt.Sprint("s", i))]; times != 1 {
			return fmt.Errorf("the statement has credit %d of %d %d times", i+1, credits, times)
		}
	}
	return nil
}
