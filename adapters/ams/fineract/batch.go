package fineract

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/wire"
)

// The savings API has no transfer code, so only the idempotency key keeps a posting from being made twice, and the key never changes.
// In a batch with an enclosing transaction Fineract stores the keys together with the postings. A crash or a conflict then leaves no
// key behind, but neither does a rejection: a late copy of the batch could still succeed. So a rejection counts only once it is sealed.

// batchCommand is one request of a batch. One without a body is a read.
type batchCommand struct {
	path string
	// key is empty for a command that cannot have a second effect.
	key  string
	body map[string]any
}

type batchHeader struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

type batchRequest struct {
	ID      int           `json:"requestId"`
	Method  string        `json:"method"`
	URL     string        `json:"relativeUrl"`
	Headers []batchHeader `json:"headers,omitempty"`
	Body    string        `json:"body,omitempty"`
}

type batchResponse struct {
	Status  int           `json:"statusCode"`
	Headers []batchHeader `json:"headers"`
	Body    string        `json:"body"`
}

func (r batchResponse) reply() wire.Reply {
	reply := wire.Reply{Status: r.Status, Header: http.Header{}, Body: []byte(r.Body)}
	for _, h := range r.Headers {
		reply.Header.Add(h.Name, h.Value)
	}
	return reply
}

// batchBody dates the commands that have an amount.
func batchBody(commands []batchCommand, today time.Time) (requests []batchRequest) {
	for i, command := range commands {
		r := batchRequest{ID: i + 1, Method: http.MethodGet, URL: command.path[1:]}
		if command.body != nil {
			body := maps.Clone(command.body)
			if _, posts := body["transactionAmount"]; posts {
				body["locale"], body["dateFormat"], body["transactionDate"] = "en", "yyyy-MM-dd", today.Format(time.DateOnly)
			}
			text, _ := json.Marshal(body) // numbers and strings only
			r.Method, r.Body = http.MethodPost, string(text)
		}
		if command.key != "" {
			r.Headers = []batchHeader{{"Idempotency-Key", command.key}}
		}
		requests = append(requests, r)
	}
	return requests
}

// batch executes all commands or none. It returns their responses, or none if an earlier copy has executed them.
func (c *core) batch(ctx context.Context, template string, commands []batchCommand) ams.Outcome[[]wire.Reply] {
	today, err := c.businessDate(ctx, template)
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return ams.NotSent[[]wire.Reply](err)
	}
	var last error
	for repeat := range mostRepeats {
		if repeat > 0 && !wire.Wait(ctx, 10*time.Millisecond<<repeat) {
			break
		}
		replies, err := c.sendBatch(ctx, commands, today)
		if wire.IsNotSent(err) && last == nil {
			return ams.NotSent[[]wire.Reply](err)
		}
		if err != nil {
			return ams.Unknown[[]wire.Reply](errors.Join(last, err))
		}
		i := slices.IndexFunc(replies, func(r wire.Reply) bool { return r.Status != http.StatusOK })
		if i < 0 {
			return executedBatch(commands, replies)
		}
		failure := replies[i]
		last = fmt.Errorf("fineract returned %d to a batch: %s", failure.Status, reason(failure))
		if isLocked(failure) { // A batch that fails is rolled back.
			return ams.NotSent[[]wire.Reply](amscall.ErrAccountLocked)
		}
		if failure.Status == http.StatusConflict {
			continue
		}
		if failure.Status == http.StatusUnauthorized || forbidden(failure) {
			return ams.NotSent[[]wire.Reply](fmt.Errorf("%w (payhub ams check lists the permissions that the user lacks)", last))
		}
		if no, rejected := refusal(failure); rejected {
			fresh, err := c.refreshBusinessDate(ctx, template)
			if err != nil {
				return ams.Unknown[[]wire.Reply](errors.Join(last, err))
			}
			if !fresh.Equal(today) {
				today = fresh
				continue
			}
			if _, canWait := admitted.CallOf(ctx); canWait && onNonWorkingDay(no) { // A batch that fails stores no key.
				return ams.NotSent[[]wire.Reply](ams.ErrNonWorkingDay)
			}
		}
		return c.seal(ctx, commands, failure, last)
	}
	return ams.Unknown[[]wire.Reply](last)
}

// sendBatch returns a response for each command, or the one of a failure. Like command, it outlives its caller.
func (c *core) sendBatch(ctx context.Context, commands []batchCommand, today time.Time) (replies []wire.Reply, err error) {
	reply, err := c.call(context.WithoutCancel(ctx), http.MethodPost, "/batches?enclosingTransaction=true", "", batchBody(commands, today))
	if err != nil || reply.Status != http.StatusOK {
		return []wire.Reply{reply}, err
	}
	var responses []batchResponse
	if err := json.Unmarshal(reply.Body, &responses); err != nil {
		return nil, fmt.Errorf("fineract's response to a batch cannot be read: %w", err)
	}
	for _, r := range responses {
		replies = append(replies, r.reply())
	}
	return replies, nil
}

// executedBatch reads the responses of a batch in which nothing has failed.
func executedBatch(commands []batchCommand, replies []wire.Reply) ams.Outcome[[]wire.Reply] {
	if slices.ContainsFunc(replies, stored) {
		return ams.Done[[]wire.Reply](nil)
	}
	if len(replies) != len(commands) {
		return ams.Unknown[[]wire.Reply](fmt.Errorf("fineract returned %d responses to a batch of %d", len(replies), len(commands)))
	}
	for i, command := range commands {
		if command.body != nil && !executed(replies[i]) {
			return ams.Unknown[[]wire.Reply](errors.New("fineract accepted a batch and did not confirm it (is a command under maker-checker?)"))
		}
	}
	return ams.Done(replies)
}

// seal makes the rejection of a batch final. It sends a command for a zero amount under the batch's first key, outside a batch, so that
// Fineract stores a failure there. If a copy of the batch has succeeded meanwhile, Fineract replays that instead.
func (c *core) seal(ctx context.Context, commands []batchCommand, failure wire.Reply, cause error) ams.Outcome[[]wire.Reply] {
	no, rejected := refusal(failure)
	i := slices.IndexFunc(commands, func(command batchCommand) bool { return command.key != "" })
	if i < 0 {
		if rejected {
			return ams.Rejected[[]wire.Reply](no.Code, "%s", no.Reason)
		}
		return ams.Unknown[[]wire.Reply](cause)
	}
	// A repeat meets the seal, which does not say why. So the first rejection is noted.
	verdict := c.decide(ctx, "sealed:"+commands[i].key, func() ams.Outcome[quoted] {
		if rejected {
			return ams.Rejected[quoted](no.Code, "%s", no.Reason)
		}
		return ams.Unknown[quoted](cause)
	})
	no, rejected = verdict.Rejection()
	if !rejected {
		return ams.Unknown[[]wire.Reply](verdict.Err())
	}
	reply, err := c.call(ctx, http.MethodPost, commands[i].path, commands[i].key, map[string]any{"locale": "en", "transactionAmount": 0})
	_, failed := refusal(reply)
	switch {
	case err != nil:
		return ams.Unknown[[]wire.Reply](errors.Join(cause, err))
	case reply.Status == http.StatusOK && stored(reply):
		return ams.Done[[]wire.Reply](nil)
	case failed, stored(reply), reply.Status == http.StatusTooEarly: // only a seal stays in process
		return ams.Rejected[[]wire.Reply](no.Code, "%s", no.Reason)
	}
	return ams.Unknown[[]wire.Reply](fmt.Errorf("%w; then %d to the seal of its key: %s", cause, reply.Status, reason(reply)))
}

// stored reports whether a response is the replay of an earlier one.
func stored(reply wire.Reply) bool { return reply.Header.Get("x-served-from-cache") == "true" }
