// Package claim decides which payment credits the money that a rail has delivered.
//
// The same money can reach the hub as a report, as the result of a collection, as a return and as a statement row. Before a payment
// credits it, the payment binds its instance to a key for each reference of the money. The engine lists the instances of a key in the
// order of its log, so of two payments that race, exactly one finds the other before it:
//
//	result, err := claim.Acquire(ctx, engine, claim.Claimant{Payment: p, Instance: key, Issuer: issuer})
//	report.Claims = append(report.Claims, result) // package payment enforces it
package claim

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// apiReceipts is the namespace of the references of money that has come in.
const apiReceipts = "claim.receipt"

// Engine binds and reads keys; *sdk.Client is one.
type Engine interface {
	Claim(ctx context.Context, key sdk.OnceKey, processInstanceKey int64) (first bool, err error)
	BindShared(ctx context.Context, key sdk.OnceKey, processInstanceKey int64) ([]int64, error)
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
	LookupInstance(ctx context.Context, processInstanceKey int64) (sdk.InstanceView, error)
}

// Claimant is a payment whose collection is done.
type Claimant struct {
	*payment.Payment
	// Instance is the key of the payment's journal.
	Instance int64
	// Issuer names the provider that has assigned the receipt. A rail's id would not do, because an operator may change it.
	Issuer string
	// PayeeUnknown is true if the account system lacks the payee, so that the money would go to suspense.
	PayeeUnknown bool
	// Retention is how long the engine keeps a claim. Zero means for ever.
	Retention time.Duration
}

// Acquire claims the claimant's receipt and the references that it mentions. It may be repeated.
func Acquire(ctx context.Context, engine Engine, c Claimant) (payment.Claim, error) {
	collection := c.Collection()
	result := payment.Claim{
		Receipt: collection.ProviderReference, Issuer: c.Issuer, Typed: collection.ByOperator, State: payment.ClaimWon,
	}
	if c.Issuer == "" {
		return result, nil
	}
	for _, reference := range references(c.Terms, result.Receipt) {
		earlier, err := c.join(ctx, engine, reference)
		if err != nil {
			return result, fmt.Errorf("claim a reference: %w", err)
		}
		for _, holder := range earlier {
			result = worse(result, judge(c.Payment, holder, reference))
		}
	}
	if holder := c.Terms.Evidence.MentionedBy; holder != "" {
		result = worse(result, verdict{state: payment.ClaimDoubtful, holder: holder, reason: "the payment " + holder + " " + sharesReference})
	}
	if result.State != payment.ClaimWon {
		return result, nil
	}
	likeness, err := c.compareWithRows(ctx, engine)
	return worse(worse(result, likeness), c.checkAge()), err
}

// checkAge holds money whose earlier claims have expired, unless the operations store has ruled out an earlier credit. The store finds
// a credit only by a reference, which a row and its report may not share.
func (c Claimant) checkAge() verdict {
	paidAt, evidence := c.Terms.PaidAt, c.Terms.Evidence
	if paidAt == 0 || c.Retention == 0 || payment.Age(paidAt, c.History.AcceptedAt) <= c.Retention {
		return verdict{}
	}
	if !evidence.BeforeRecords && !evidence.HoldIfLikeRow {
		return verdict{}
	}
	const reason = "another payment may have credited the money, which is older than the hub's idempotency keys"
	return verdict{state: payment.ClaimDoubtful, reason: reason}
}

// Restore binds the references of a recorded payment to its instance again, after a restore has lost them.
func Restore(ctx context.Context, engine Engine, recorded *payment.Payment, instance int64) error {
	for _, made := range recorded.Claims {
		if made.Issuer == "" || made.State == payment.ClaimLost {
			continue
		}
		c := Claimant{Payment: recorded, Instance: instance, Issuer: made.Issuer}
		for _, reference := range references(recorded.Terms, made.Receipt) {
			if _, err := c.join(ctx, engine, reference); err != nil {
				return err
			}
		}
		if err := c.announceRow(ctx, engine); err != nil {
			return err
		}
	}
	return nil
}

// Mention adds further references to a collection that has got its receipt from a statement row.
func Mention(ctx context.Context, engine Engine, c Claimant, references []string) error {
	for _, reference := range references {
		if _, err := engine.BindShared(ctx, keyOf(apiReceipts, c.Terms.Owner(), c.Issuer, reference), c.Instance); err != nil {
			return err
		}
	}
	return nil
}

// Holders returns the payments that have claimed a reference as their own receipt and still have its money, oldest first.
func Holders(ctx context.Context, engine Engine, tenant, issuer, reference string) ([]*payment.Payment, error) {
	instances, err := list(ctx, engine, keyOf(apiReceipts, tenant, issuer, reference))
	if err != nil {
		return nil, err
	}
	all, err := read(ctx, engine, instances)
	return slices.DeleteFunc(all, func(p *payment.Payment) bool { return !hasMoney(p) || mentions(p, reference) }), err
}

func references(t payment.Terms, receipt string) []string {
	if receipt == "" {
		return t.Evidence.Mentions
	}
	return append([]string{receipt}, t.Evidence.Mentions...)
}

// keyOf hashes the parts of a key, because a reference may be personal data and keys are exported.
func keyOf(api, tenant string, parts ...string) sdk.OnceKey {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", parts))
	return sdk.OnceKey{Tenant: tenant, API: api, Key: fmt.Sprintf("%x", sum[:16])}
}

// join adds the claimant to the key of a reference, and returns the payments that came before it. The first costs one command.
func (c Claimant) join(ctx context.Context, engine Engine, reference string) ([]*payment.Payment, error) {
	key := keyOf(apiReceipts, c.Terms.Owner(), c.Issuer, reference)
	first, err := engine.Claim(ctx, key, c.Instance)
	if first {
		return nil, nil
	}
	if err != nil && !errors.Is(err, sdk.ErrKeyReused) {
		return nil, err
	}
	// Some adapters give every collection the same reference. Those stay off its list, which would otherwise grow without end.
	if err != nil && isProvedCollection(c.Payment) {
		if only, err := isOnlyCollection(ctx, engine, key); only || err != nil {
			return nil, err
		}
	}
	instances, err := engine.BindShared(ctx, key, c.Instance)
	if err != nil {
		return nil, err
	}
	position := slices.Index(instances, c.Instance)
	if position < 0 {
		return nil, errors.New("the engine does not list the instance that it has bound")
	}
	return read(ctx, engine, instances[:position])
}

// isOnlyCollection reports whether a key lists nothing but one collection that its rail has confirmed.
func isOnlyCollection(ctx context.Context, engine Engine, key sdk.OnceKey) (bool, error) {
	instances, err := list(ctx, engine, key)
	if err != nil || len(instances) != 1 {
		return false, err
	}
	holders, err := read(ctx, engine, instances)
	return len(holders) == 1 && isProvedCollection(holders[0]), err
}

// list returns the instances of a key, oldest first. The engine lists them when one of them is bound again, which changes nothing.
func list(ctx context.Context, engine Engine, key sdk.OnceKey) ([]int64, error) {
	last, err := engine.Lookup(ctx, key)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return engine.BindShared(ctx, key, last.Key)
}

// read leaves out the payments that have expired. Only the executor binds these keys, so each journal opens with terms.
func read(ctx context.Context, engine Engine, instances []int64) (payments []*payment.Payment, err error) {
	for _, instance := range instances {
		view, err := engine.LookupInstance(ctx, instance)
		if err != nil && !errors.Is(err, sdk.ErrNotFound) {
			return nil, err
		}
		if len(view.Journal) > 0 {
			payments = append(payments, entry.Fold(view.Journal))
		}
	}
	return payments, nil
}
