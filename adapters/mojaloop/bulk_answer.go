package mojaloop

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	// bulkStep is how long one job works on a bulk: less than its lease. The next one goes on where it stopped.
	bulkStep = 4 * time.Second
	// bulkMargin is how long before its expiration a bulk is answered with what there is, so that the answer arrives in time.
	bulkMargin = 5 * time.Second
)

// bulkAnswer serves contract.JobBulkAnswer: start each part of a bulk, once, and answer when each has its own answer (API §6.9.4.1,
// §6.10.4.1).
func bulkAnswer(all Participants, engine JobEngine) sdk.Handler {
	return serve(all, contract.JobBulkAnswer, func(r contract.BulkStep) string { return r.Tenant },
		func(ctx context.Context, t task, in contract.BulkStep) sdk.Outcome[answer] {
			b, parts, err := t.bulk(ctx, engine, fspiop.Resource(in.Resource), in.BulkID)
			if errors.Is(err, sdk.ErrNotFound) {
				return sdk.Fatal[answer](fmt.Errorf("the bulk is not in the log any more: %w", err))
			}
			if err != nil {
				return sdk.NotSent[answer](err)
			}
			open, err := t.await(ctx, engine, b, parts)
			if err != nil {
				return sdk.NotSent[answer](err)
			}
			if open > 0 && !b.over(t.Now(), bulkMargin) {
				return sdk.Done(answer{Result: contract.SchemeResult{Result: contract.Result{Outcome: contract.None, Reason: fmt.Sprintf("%d of %d have no response yet", open, len(parts))}}})
			}
			now := t.Now()
			m, err := t.bulkMessage(b, parts, now)
			if err != nil {
				return sdk.Fatal[answer](err)
			}
			what, err := t.send(ctx, m)
			if what == refused && b.Resource == fspiop.BulkTransfers && t.job.Retries > 1 { // our clock may be ahead of the switch's
				return sdk.NotSent[answer](err)
			}
			return t.said(what, err, contract.SchemeResult{At: b.timestamp(now)})
		})
}

// bulk reads a bulk from the log. The error is sdk.ErrNotFound when there is none.
func (p *Participant) bulk(ctx context.Context, engine Lookup, resource fspiop.Resource, id string) (b bulk, parts []part, err error) {
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: p.Tenant, API: "mojaloop." + string(resource), Key: id})
	if err != nil {
		return b, nil, err
	}
	if err := json.Unmarshal(view.Variables, &b); err != nil {
		return b, nil, fmt.Errorf("bulk %s: %w", id, err)
	}
	b.received = view.CreatedAt
	parts, err = p.parts(b)
	return b, parts, err
}

// await starts the parts and waits a while for their answers.
func (p *Participant) await(ctx context.Context, engine JobEngine, b bulk, parts []part) (open int, err error) {
	step, cancel := context.WithTimeout(ctx, bulkStep)
	defer cancel()
	begin := func(ctx context.Context, one part) error {
		err := p.legs.startPart(ctx, b, one)
		if errors.Is(err, sdk.ErrNoSteps) {
			_, _, err = engine.CreateOnce(ctx, one.Once)
		}
		return err
	}
	for range (retry.Backoff{Min: 20 * time.Millisecond, StopAt: time.Second}).Attempts(step) {
		open, err = look(step, engine, b, parts, begin)
		switch {
		case err != nil && step.Err() != nil && ctx.Err() == nil:
			return max(open, 1), nil // what is not started, the next job starts
		case err != nil || open == 0:
			return open, err
		}
	}
	return open, ctx.Err()
}

// over tells that a bulk expires within the margin, or has.
func (b bulk) over(now time.Time, margin time.Duration) bool {
	var body struct {
		Expiration string `json:"expiration"`
	}
	_ = json.Unmarshal(b.Body, &body) // it was read before
	ends, ok := fspiop.ParseDateTime(body.Expiration)
	return ok && now.Add(margin).After(ends)
}
