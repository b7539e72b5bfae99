package jobs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/late"
	"github.com/payhub/payhub/internal/phee/observer"
)

// WithinTerms returns systems that reject the credit of a running payment if it is more than the payment's amount, if less than that
// is held, or if an account is not its party's. The credit is the step that a flow cannot take back, so one lookup before it protects the
// whole payment. Payments are looked up under apis; one without a journal or with a currency exchange is not checked.
func WithinTerms(systems Systems, engine late.Binder, apis ...string) Systems {
	return func(tenant string) (ams.System, bool) {
		system, known := systems(tenant)
		if !known {
			return nil, false
		}
		return bounded{system, engine, apis, tenant}, true
	}
}

type bounded struct {
	ams.System
	engine late.Binder
	apis   []string
	tenant string
}

// Credit checks a credit under a payment's standard key. Further credits, such as fees, have keys of their own.
func (b bounded) Credit(ctx context.Context, request ams.CreditRequest) ams.Outcome[ams.Receipt] {
	id, own := strings.CutSuffix(string(request.Reference), ":"+string(contract.OpCredit))
	if of, ok := observer.JobOf(ctx); ok { // the job has brought its payment
		if err := breach(of.Payment, request.Account, request.Amount); err != nil && own && id == of.Payment.Terms.TransactionID {
			return invalid[ams.Receipt](err)
		}
		return b.withOwnKey(ctx, request.Reference, func() ams.Outcome[ams.Receipt] { return b.System.Credit(ctx, request) })
	}
	if tenant := observer.TenantHint(ctx); own && tenant != "" {
		view, err := current.Find(ctx, b.engine, tenant, id, b.apis)
		if err != nil && !errors.Is(err, sdk.ErrNotFound) && !errors.Is(err, sdk.ErrNotSupported) {
			return ams.NotSent[ams.Receipt](fmt.Errorf("read the terms of payment %s: %w", id, err))
		}
		if err := breach(observer.Of(view), request.Account, request.Amount); err != nil {
			return invalid[ams.Receipt](err)
		}
	}
	return b.System.Credit(ctx, request)
}

// Hold holds under a key that no other payment has used.
func (b bounded) Hold(ctx context.Context, request ams.HoldRequest) ams.Outcome[ams.Receipt] {
	return b.withOwnKey(ctx, request.Reference, func() ams.Outcome[ams.Receipt] { return b.System.Hold(ctx, request) })
}

// apiOperationKey is the namespace in which a payment claims the key of an operation.
const apiOperationKey = "ams.key"

var keyTaken = ams.Rejection{
	Code: ams.Code(contract.CodeNotAdmitted), Reason: "another payment has used this key: put transactionId into it",
}

// Status reports a hold or a credit as rejected if another payment has its key. The account system would report that payment's success.
func (b bounded) Status(ctx context.Context, key ams.Reference) ams.Outcome[ams.Status] {
	claims := func(i observer.Intent) bool {
		return i.Key == string(key) && (i.Operation == contract.OpHold || i.Operation == contract.OpCredit)
	}
	if of, known := observer.JobOf(ctx); !known || !slices.ContainsFunc(of.Payment.Intents, claims) {
		return b.System.Status(ctx, key)
	}
	switch err := b.claim(ctx, key); {
	case errors.Is(err, sdk.ErrKeyReused):
		return ams.Done(ams.Status{Reference: key, State: ams.StateRejected, Rejection: keyTaken})
	case err != nil:
		return ams.NotSent[ams.Status](err)
	}
	return b.System.Status(ctx, key)
}

// withOwnKey sends an operation unless another payment has used its key: the account system would replay that payment's receipt.
func (b bounded) withOwnKey(ctx context.Context, key ams.Reference, send func() ams.Outcome[ams.Receipt]) ams.Outcome[ams.Receipt] {
	switch err := b.claim(ctx, key); {
	case errors.Is(err, sdk.ErrKeyReused):
		return ams.Rejected[ams.Receipt](keyTaken.Code, "%s", keyTaken.Reason)
	case err != nil:
		return ams.NotSent[ams.Receipt](err)
	}
	return send()
}

// claim returns sdk.ErrKeyReused if a key belongs to another payment. A key with the payment's id needs no claim.
func (b bounded) claim(ctx context.Context, key ams.Reference) error {
	of, known := observer.JobOf(ctx)
	if !known || key.Check() != nil || strings.Contains(string(key), of.Payment.Terms.TransactionID) {
		return nil
	}
	if err := b.engine.Bind(ctx, sdk.OnceKey{Tenant: b.tenant, API: apiOperationKey, Key: string(key)}, of.Owner); err != nil {
		return fmt.Errorf("claim the key %s: %w", key, err)
	}
	return nil
}

// breach says how a credit differs from the terms. Fees may lower the credit and raise the hold, but not the reverse.
func breach(p *observer.Payment, account ams.Account, credit money.Amount) error {
	agreed, err := amount(p.Terms.Amount)
	if err != nil || p.Ended || p.Terms.PayerCurrency != "" || p.Intent(contract.OpCredit) == nil {
		return nil
	}
	if p.Misdirected(string(account)) {
		return errors.New("the hold or the credit is on another account than the lookup of its party found")
	}
	if credit.Currency != agreed.Currency || credit.Minor > agreed.Minor {
		return fmt.Errorf("a credit of %s is not within the payment's amount of %s", credit, agreed)
	}
	if hold := p.Intent(contract.OpHold); hold != nil {
		if held, _ := amount(hold.Amount); held.Currency != agreed.Currency || held.Minor < agreed.Minor {
			return fmt.Errorf("the hold of %s does not cover the payment's amount of %s", held, agreed)
		}
	}
	return nil
}
