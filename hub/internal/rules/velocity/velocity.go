// Package velocity limits the number and the sum of a payer's payments in a calendar period. [Tallies] counts the payments of a
// sliding window for flows, on the same chains.
//
// Each account has a register for each period. A payment appends its claim and then reads the register. Whether a claim fits depends
// only on the entries before it, so concurrent payments need no lock and all nodes agree. A claim counts until an entry frees it, which
// happens when a later payment does not fit and finds the earlier one ABORTED, or when a rail returns it.
//
// A register is a chain of short segments. Each begins with the totals of those before it, so the cost of a claim depends on the number
// of payments in flight, and not on the number in the period.
package velocity

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Period is a calendar period. A week begins on Monday.
type Period string

// Ever is the period of a named grant's limit that never starts again.
const Ever Period = payment.PeriodEver

// Periods has the greatest length of each calendar period.
var Periods = map[Period]time.Duration{"hour": 2 * time.Hour, "day": 25 * time.Hour, "week": 169 * time.Hour, "month": 745 * time.Hour}

// name tells the periods of one kind apart.
func (p Period) name(at time.Time) string {
	switch p {
	case Ever:
		return string(Ever)
	case "hour":
		return at.Format("2006-01-02T15Z07")
	case "day":
		return at.Format(time.DateOnly)
	case "week":
		year, week := at.ISOWeek()
		return fmt.Sprintf("%d-W%02d", year, week)
	}
	return at.Format("2006-01")
}

// Limit bounds the payments of one account. With a currency it applies only to the payments in that currency. Zero is no bound.
type Limit struct {
	Period   Period         `json:"-"`
	Currency money.Currency `json:"currency,omitempty"`
	Count    int            `json:"count,omitempty"`
	Minor    int64          `json:"minor,omitempty"`
	// Attribute, unless empty, restricts the limit to the accounts in which it has Value.
	Attribute string `json:"-"`
	Value     string `json:"-"`
}

func (l Limit) covers(amount money.Amount) bool {
	return l.Currency == "" || l.Currency == amount.Currency
}

// Limits are those of one tenant.
type Limits struct {
	Engine register.Engine
	Zone   *time.Location
	List   []Limit
	Heads  *Heads
}

// of returns the limits of a payer. One whose attribute is missing, or has a value that no limit lists, gets all limits on that attribute.
func (l Limits) of(payer payment.Spender) []Limit {
	isOwn := func(limit Limit) bool {
		return limit.Attribute == "" || payer.Attributes[limit.Attribute] == limit.Value
	}
	return slices.DeleteFunc(slices.Clone(l.List), func(limit Limit) bool {
		isListed := slices.ContainsFunc(l.List, func(other Limit) bool { return other.Attribute == limit.Attribute && isOwn(other) })
		return isListed && !isOwn(limit)
	})
}

// Claim counts a payment once, in the periods in which it is due, or returns why it does not fit. It counts also where only other
// accounts have a limit, because the payer's attributes may change within the period.
func (l Limits) Claim(ctx context.Context, p *payment.Payment, payer payment.Spender) (*payment.Rejection, error) {
	return l.apply(ctx, p, payer, chain.enter)
}

// Check returns why a payment that has not started would not fit now. It counts nothing, so [Limits.Claim] may still reject the payment.
func (l Limits) Check(ctx context.Context, p *payment.Payment, payer payment.Spender) (*payment.Rejection, error) {
	return l.apply(ctx, p, payer, chain.admits)
}

func (l Limits) apply(
	ctx context.Context, p *payment.Payment, payer payment.Spender, try func(chain, context.Context, claim) (bool, error),
) (*payment.Rejection, error) {
	principal := payment.Principal(p)
	amount, err := money.Parse(principal.Value, principal.Currency)
	if err != nil {
		return nil, err
	}
	for _, period := range []Period{"hour", "day", "week", "month", Ever} {
		c := claim{Payment: entry.KeyOf(p.Terms), Amount: amount}
		c.Limits = slices.DeleteFunc(l.of(payer), func(limit Limit) bool { return limit.Period != period })
		if !slices.ContainsFunc(l.List, func(limit Limit) bool { return limit.Period == period && limit.covers(amount) }) {
			continue
		}
		fits, err := try(l.chainOf(p, payer.Account, period), ctx, c)
		if err != nil {
			return nil, err
		}
		if !fits {
			reason := "the payment would exceed the payer's limit for the " + string(period)
			return &payment.Rejection{Code: contract.CodeLimitExceeded, Reason: reason, Step: contract.VarPayerLookup, Period: string(period)}, nil
		}
	}
	return nil, nil
}

// DropAborted takes the ABORTED payments out of what an account has ever used. A later claim could not, once they have left the engine.
func (l Limits) DropAborted(ctx context.Context, p *payment.Payment, account string) error {
	ch := l.chainOf(p, account, Ever)
	for {
		n, t, err := headOf(ctx, ch, ch.heads.get(ch.key), fold)
		if err != nil {
			return err
		}
		if freed, err := ch.recordOutcomes(ctx, n, t); !freed || err != nil { // A seal may have come before that entry.
			return err
		}
	}
}

// chainOf returns the register of the period in which a payment was accepted.
func (l Limits) chainOf(p *payment.Payment, account string, period Period) chain {
	name := fmt.Sprintf("%s %x", period.name(time.UnixMilli(payment.DueAt(p)).In(l.Zone)), sha256.Sum256([]byte(account)))
	key := sdk.OnceKey{Tenant: p.Terms.Owner(), API: "payer.limits", Key: name}
	return chain{engine: l.Engine, key: key, heads: l.Heads, outcome: l.outcome, isPinned: period == Ever}
}

// outcome returns the final state of a payment, or nothing if that may still change.
func (l Limits) outcome(ctx context.Context, key sdk.OnceKey) (contract.State, error) {
	view, err := l.Engine.Lookup(ctx, key)
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return "", err
	}
	p := journal.Read(view)
	if !p.Closed() { // a rejection that its place has not confirmed may still turn into a success
		return "", nil
	}
	return p.History.Final, nil
}
