package batch

import (
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/register"
)

// The interfaces of this package are released, so they cannot grow. This file adapts them, and no other one needs a type assertion.

// fullEngine is an [Engine] with everything that batches have needed since. An [sdk.Client] supplies every field.
type fullEngine struct {
	Engine
	registers register.Engine
	approvals approvalEngine
	appender  journalAppender
	formats   formatReader
	binder    binder
	awaiter   awaiter
}

// adapt gives an engine a substitute for each method that it lacks.
func adapt(engine Engine) fullEngine {
	if full, ok := engine.(fullEngine); ok {
		return full
	}
	return fullEngine{
		Engine:    engine,
		registers: register.Adapt(engine),
		approvals: orElse[approvalEngine](engine, noApprovals{register.Adapt(nil)}),
		appender:  appenderOf(engine),
		formats:   orElse[formatReader](engine, firstFormat{}),
		binder:    orElse[binder](engine, noBinder{}),
		awaiter:   orElse[awaiter](engine, noAwaiter{engine}),
	}
}

func appenderOf(engine rowFinder) journalAppender {
	return orElse[journalAppender](engine, noAppender{})
}

func starterOf(engine Engine, payments Payments) Starter {
	return orElse[Starter](payments, plainStarter{engine, payments})
}

// orElse returns a value as a T, or the substitute if it is none.
func orElse[T any](value any, substitute T) T {
	if t, ok := value.(T); ok {
		return t
	}
	return substitute
}

// noApprovals has only empty registers, so it finds no action to notify.
type noApprovals struct{ register.Engine }

func (noApprovals) PublishWithOutcome(context.Context, sdk.Message) (outcome sdk.PublishOutcome, _ error) {
	return outcome, sdk.ErrNotSupported
}

// noAppender appends nothing, and reports that.
type noAppender struct{}

func (noAppender) AppendJournal(context.Context, sdk.Append) (variables []byte, appended bool, _ error) {
	return nil, false, nil
}

// firstFormat keeps batches from using what a later data format has added.
type firstFormat struct{}

func (firstFormat) WritesFormat(_ context.Context, format int) (bool, error) { return format <= 1, nil }

type noBinder struct{}

func (noBinder) Bind(context.Context, sdk.OnceKey, int64) error { return sdk.ErrNotSupported }

// noAwaiter responds at once, as if the wait had timed out.
type noAwaiter struct{ engine Engine }

func (a noAwaiter) AwaitJournal(ctx context.Context, key sdk.OnceKey, _ int, _ time.Duration) (sdk.InstanceView, error) {
	return a.engine.Lookup(ctx, key)
}

// plainStarter starts what a [Payments] has made.
type plainStarter struct {
	engine   Engine
	payments Payments
}

func (s plainStarter) StartRow(ctx context.Context, tenant string, order contract.BatchOrder, row contract.BatchRow) error {
	once, err := s.payments.BatchPayment(tenant, order, row)
	if err != nil {
		return err
	}
	_, _, err = s.engine.CreateOnce(ctx, once)
	return err
}
