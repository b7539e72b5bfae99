package railtest

import (
	"cmp"
	"context"
	"errors"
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

// faultRules mostly only cause faults. The audit judges them.
var faultRules = []rule{
	{"a failure after the provider has executed is not a rejection", "", failedSend(false)},
	{"a failed request is not paid twice", "", failedSend(true)},
	{"a failure hides no rejection", "", failedRejection},
	{"a failed query is not an outcome", "return done for an operation that the provider has paid", failedQuery},
	{
		"another amount or currency in the provider's response is a mismatch",
		"return the amount and the currency of the provider's response with done, and not those of the operation", alteredAmount,
	},
}

var (
	sendFaults  = append(slices.Clone(faultproxy.WriteFaults), faultproxy.UnlistedStatus)
	queryFaults = append(slices.Clone(faultproxy.ReadFaults), faultproxy.UnlistedStatus)
)

// needsProxy returns why a check that causes faults cannot run for a party.
func (t trial) needsProxy(party contract.Party, flag string) error {
	switch {
	case t.Provider == nil:
		return errNoProxy
	case party.ID == "":
		return noParty(flag)
	}
	return nil
}

// sweep makes a call under each plan of a sweep, and audits its operation. after runs before that, without faults.
func (t trial) sweep(faults []faultproxy.Fault, once bool, call func(), after func() error) error {
	return faultproxy.Sweep(faults, once, func(plan faultproxy.Plan) ([]faultproxy.Exchange, error) {
		exchanges := t.Provider.During(plan, call)
		if len(exchanges) == 0 {
			return nil, errBypassed
		}
		err, histories := after(), t.record.histories()
		latest := histories[max(len(histories)-1, 0):]
		return exchanges, faultproxy.After(exchanges, cmp.Or(t.audit(latest...), err))
	})
}

func nothing() error { return nil }

// failedSend goes on as payhub does. A single fault finds an adapter that retries, and a lasting one finds one that guesses.
func failedSend(once bool) func(context.Context, trial) error {
	return func(ctx context.Context, t trial) error {
		if err := t.needsProxy(t.Paid, "--party"); err != nil {
			return err
		}
		var op rail.Operation
		var sent rail.Result
		send := func() {
			op = t.operation(t.Paid)
			sent = t.send(ctx, op)
		}
		followUp := func() error {
			switch later := t.queryAfterLoss(ctx, op); {
			case sent.State != rail.Unknown:
			case t.can.Idempotent:
				t.send(ctx, op)
			case later.ResendFor > 0: // payhub takes no rejection from such a copy.
				t.sendUnrecorded(ctx, op)
			}
			return nil
		}
		return cmp.Or(t.sweep(sendFaults, once, send, followUp), t.unobserved)
	}
}

func failedRejection(ctx context.Context, t trial) error {
	if err := t.needsProxy(t.Rejected, "--rejected-party"); err != nil {
		return err
	}
	if err := t.sweep(sendFaults, false, func() { t.send(ctx, t.operation(t.Rejected)) }, nothing); err != nil || t.can.NoQuery {
		return err
	}
	op := t.operation(t.Rejected)
	op.ProviderReference = t.send(ctx, op).ProviderReference
	if err := t.sweep(queryFaults, false, func() { t.queryRail(ctx, op) }, nothing); !errors.Is(err, errBypassed) {
		return err
	}
	return nil // The rail cannot query an operation that has no reference of the provider.
}

func failedQuery(ctx context.Context, t trial) error {
	if t.can.NoQuery {
		return noQuery
	}
	if err := t.needsProxy(t.Paid, "--party"); err != nil {
		return err
	}
	op, done, err := t.pay(ctx)
	if err != nil {
		return err
	}
	op.ProviderReference = done.ProviderReference
	return t.sweep(queryFaults, false, func() { t.queryRail(ctx, op) }, nothing)
}

// alteredAmount finds a rail that reports the operation's own amount or currency, whatever the provider has moved.
func alteredAmount(ctx context.Context, t trial) error {
	if t.WithoutAmounts {
		return errNoAmounts
	}
	if t.unobserved != nil {
		return t.unobserved
	}
	t = t.adding(standOut)
	paid, done, err := t.pay(ctx)
	if err != nil {
		return err
	}
	paid.ProviderReference = done.ProviderReference
	calls := []func() rail.Result{
		func() rail.Result { return t.send(ctx, t.operation(t.Paid)) },
		func() rail.Result { return t.queryRail(ctx, paid) },
	}
	own := t.Amount.Currency
	faults := []faultproxy.Fault{faultproxy.OtherAmount(sought(t.Amount)), faultproxy.OtherCurrency(string(own), string(otherThan(own)))}
	end := error(unproven{"the provider's responses have no amount that the kit can change", "reconcile daily"})
	for _, fault := range faults {
		for _, call := range calls {
			var result rail.Result
			exchanges := t.Provider.During(faultproxy.Plan{Fault: fault}, func() { result = call() })
			if len(exchanges) == 0 || !exchanges[len(exchanges)-1].Altered {
				continue
			}
			if end = nil; result.State == rail.Done {
				return fmt.Errorf("the provider's response has %s than %s, and the operation is done", fault.Name, t.Amount)
			}
		}
	}
	return end
}

func failedLookup(ctx context.Context, t trial) error {
	finder, finds := t.Rail.(rail.PartyFinder)
	if !finds {
		return noLookup
	}
	var name string
	var result rail.Result
	find := func() { name, result = finder.FindParty(rail.WithBankCode(ctx, t.BankCode), t.Paid) }
	// An adapter without a lookup accepts every party at once.
	if exchanges := cmp.Or(t.Provider, &Proxy{}).During(faultproxy.Plan{}, find); len(exchanges) == 0 && name == "" {
		return noLookup
	}
	if err := t.needsProxy(t.Paid, "--party"); err != nil {
		return err
	}
	return t.sweep(faultproxy.ReadFaults, false, find, func() error {
		if result.State == rail.Rejected {
			return fmt.Errorf("the lookup of a party that exists is %s", describe(result))
		}
		return nil
	})
}
