package railtest

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/faultproxy"
)

// Proxy is the transport through which a rail calls its provider during a test. Its field Transport sends the requests on.
type Proxy = faultproxy.Proxy

var lookupFaultRule = rule{
	"a failed lookup is not a rejection",
	"return rejected only for the provider's own code for an unknown party, and report an error otherwise", failedLookup,
}

var faultRules = []rule{
	{
		"a failure after the provider has executed is not a rejection",
		"report an error after a 5xx, a 429, a body that is not the provider's, or a broken connection", failedSend,
	},
	{
		"a failure hides no rejection",
		"return done only for the provider's own status of success, and never for HTTP 200 alone", failedRejection,
	},
	{"a failed request is not repeated", "send once and report the error, because payhub queries before it repeats", repeatedByAdapter},
	{
		"a failed query is not an outcome",
		"return none only for the provider's own code for an unknown reference, and report an error otherwise", failedQuery,
	},
}

const useProxy = "pass --provider, and let the adapter call --proxy in its place"

var (
	errNoProxy  = unproven{"the kit does not see the requests to the provider", useProxy}
	errBypassed = unproven{"the adapter has sent no request through the kit's proxy", useProxy}
)

// proxied returns a trial whose amount stands out in a request, and why the checks with a proxy cannot run for a party.
func (t trial) proxied(party contract.Party, flag string) (trial, error) {
	switch {
	case t.Provider == nil:
		return t, errNoProxy
	case party.ID == "":
		return t, noParty(flag)
	}
	places, _ := t.Amount.Currency.Scale()
	added := int64(36) // The default amount becomes 37.
	for range places {
		added *= 10
	}
	t.Amount.Minor += added
	return t, nil
}

func (t trial) soughtAmount() faultproxy.Amount {
	places, _ := t.Amount.Currency.Scale()
	return faultproxy.Amount{Minor: t.Amount.Minor, Places: places}
}

// sweep makes a call under each plan of a sweep, and lets judge find what is wrong with its result.
func sweep[R any](t trial, faults []faultproxy.Fault, once bool, call func() R, judge func(R, []faultproxy.Exchange) error) error {
	return faultproxy.Sweep(faults, once, func(plan faultproxy.Plan) ([]faultproxy.Exchange, error) {
		var result R
		exchanges := t.Provider.During(plan, func() { result = call() })
		if len(exchanges) == 0 {
			return nil, errBypassed
		}
		if err := judge(result, exchanges); err != nil {
			return nil, fmt.Errorf("after %s to %s, %w", plan.Fault.Name, faultproxy.Failed(exchanges), err)
		}
		return exchanges, nil
	})
}

// denies reports whether payhub would take a result as proof that no money has moved.
func denies(r rail.Result) bool {
	return r.State == rail.Rejected || r.State == rail.NotSent || r.State == rail.None
}

func failedSend(ctx context.Context, t trial) error {
	t, err := t.proxied(t.Paid, "--party")
	if err != nil {
		return err
	}
	var op rail.Operation
	send := func() rail.Result {
		op = t.operation(t.Paid)
		return t.send(ctx, op)
	}
	return sweep(t, faultproxy.WriteFaults, false, send, func(sent rail.Result, exchanges []faultproxy.Exchange) error {
		if denies(sent) && t.wasExecuted(ctx, op, exchanges) {
			return fmt.Errorf("an operation that the provider has accepted is %s, so payhub would pay it again", describe(sent))
		}
		return nil
	})
}

// wasExecuted is false after the failure of a request that only prepares an operation, such as that for a token.
func (t trial) wasExecuted(ctx context.Context, op rail.Operation, exchanges []faultproxy.Exchange) bool {
	if later := t.queryAfterLoss(ctx, op); later.State != rail.Unknown {
		return !denies(later)
	}
	return slices.ContainsFunc(t.soughtAmount().Carriers(exchanges), faultproxy.Exchange.Accepted)
}

func failedRejection(ctx context.Context, t trial) error {
	t, err := t.proxied(t.Rejected, "--rejected-party")
	if err != nil {
		return err
	}
	send := func() rail.Result { return t.send(ctx, t.operation(t.Rejected)) }
	return sweep(t, faultproxy.WriteFaults, false, send, func(sent rail.Result, _ []faultproxy.Exchange) error {
		if sent.State == rail.Done {
			return fmt.Errorf("the operation for %s is done, although the provider rejects it", t.Rejected.ID)
		}
		return nil
	})
}

func repeatedByAdapter(ctx context.Context, t trial) error {
	if t.can.Idempotent {
		return skip("the provider executes a reference once, so the adapter may repeat a request")
	}
	t, err := t.proxied(t.Paid, "--party")
	if err != nil {
		return err
	}
	accepted := func(exchanges []faultproxy.Exchange) map[string]int {
		byRoute := map[string]int{}
		for _, e := range t.soughtAmount().Carriers(exchanges) {
			if e.Accepted() {
				byRoute[e.Route()]++
			}
		}
		return byRoute
	}
	send := func() rail.Result { return t.send(ctx, t.operation(t.Paid)) }
	usual := t.soughtAmount().Carriers(t.Provider.During(faultproxy.Plan{}, func() { send() }))
	if len(usual) == 0 {
		return errUnreadable
	}
	// Earlier requests with the amount, such as that for a quote, move no money.
	paying := usual[len(usual)-1].Route()
	return sweep(t, faultproxy.WriteFaults, true, send, func(_ rail.Result, exchanges []faultproxy.Exchange) error {
		if count := accepted(exchanges)[paying]; count > max(accepted(usual)[paying], 1) {
			return fmt.Errorf("the provider has accepted %s %d times for one operation", paying, count)
		}
		return nil
	})
}

func failedQuery(ctx context.Context, t trial) error {
	if t.can.NoQuery {
		return noQuery
	}
	t, err := t.proxied(t.Paid, "--party")
	if err != nil {
		return err
	}
	op, done, err := t.pay(ctx)
	if err != nil {
		return err
	}
	op.ProviderReference = done.ProviderReference
	query := func() rail.Result { return t.queryRail(ctx, op) }
	return sweep(t, faultproxy.ReadFaults, false, query, func(result rail.Result, _ []faultproxy.Exchange) error {
		if denies(result) {
			return fmt.Errorf("the query of an operation that was paid is %s", describe(result))
		}
		return nil
	})
}

func failedLookup(ctx context.Context, t trial) error {
	finder, finds := t.Rail.(rail.PartyFinder)
	if !finds {
		return noLookup
	}
	var name string
	find := func() (result rail.Result) {
		name, result = finder.FindParty(rail.WithBankCode(ctx, t.BankCode), t.Paid)
		return result
	}
	// An adapter without a lookup accepts every party at once.
	if exchanges := cmp.Or(t.Provider, &Proxy{}).During(faultproxy.Plan{}, func() { find() }); len(exchanges) == 0 && name == "" {
		return noLookup
	}
	t, err := t.proxied(t.Paid, "--party")
	if err != nil {
		return err
	}
	return sweep(t, faultproxy.ReadFaults, false, find, func(result rail.Result, _ []faultproxy.Exchange) error {
		if result.State == rail.Rejected {
			return fmt.Errorf("the lookup of a party that exists is %s", describe(result))
		}
		return nil
	})
}
