package fineract

import (
	"context"
	"fmt"
	"net/http"
	"sort"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/wire"
)

const (
	// mostRepeats bounds how often a command is sent in one attempt.
	mostRepeats = 6
	// abandonAfter is the age from which a key that responds 425 counts as left behind by a crash.
	abandonAfter = time.Minute
)

// The verdicts on an idempotency key. Fineract replays whatever it stored under a key, so a command that failed there needs the next
// key; the transfer code prevents a second effect. A key has one verdict, so no worker moves on from a key whose rejection another
// worker has reported.
const (
	keySpent    = "spent"
	keyRejected = "rejected"
)

func (c *core) keyNote(s step, n int) string { return "key:" + s.key(c.options.Tenant, n) }

// currentKey returns the number of the first key of a step that is not spent.
func (c *core) currentKey(ctx context.Context, s step) (int, error) {
	return c.firstNote(ctx, func(n int) string { return c.keyNote(s, n) }, func(note []byte) bool { return string(note) != keySpent })
}

// first finds the first number that matches, by doubling and halving. All later ones must match too.
func first(matches func(int) bool) int {
	n := 0
	for !matches(n) {
		n = 2*n + 1
	}
	return sort.Search(n, matches)
}

// firstNote is first for a series of notes.
func (c *core) firstNote(ctx context.Context, name func(int) string, match func([]byte) bool) (n int, err error) {
	n = first(func(n int) bool {
		var note []byte
		if err == nil {
			note, err = c.options.Notes.Read(ctx, name(n))
		}
		return err != nil || match(note)
	})
	return n, err
}

// verdict returns what a response means for its key; empty if the key stays in use.
func verdict(s step, reply wire.Reply) string {
	stored := stored(reply)
	_, rejected := refusal(reply)
	conflict := reply.Status == http.StatusConflict && (stored || len(codes(reply)) > 0)
	storedFailure := stored && (reply.Status >= 500 || rejected)
	switch {
	case rejected && !s.halfway:
		return keyRejected
	case conflict, storedFailure:
		return keySpent
	}
	return ""
}

// keyAge returns for how long a key that responds 425 has been in use. The first key of a move is as old as the move.
// Any other, and that of a journal entry, which has no transfer code to stop a second effect, counts from its first 425.
func (c *core) keyAge(ctx context.Context, s step, key int) (time.Duration, error) {
	now := c.options.Now()
	if key == 0 && s.action != actionJournal {
		return now.Sub(s.move.At), nil
	}
	note, _, err := c.options.Notes.Once(ctx, "busy:"+s.key(c.options.Tenant, key), []byte(now.UTC().Format(time.RFC3339Nano)))
	if err != nil {
		return 0, err
	}
	since, err := time.Parse(time.RFC3339Nano, string(note))
	return now.Sub(since), err
}

// spend records what a response means for its key, and reports whether the key is spent. It outlives the attempt's deadline, or a
// Fineract that always responds after that would never get the next key.
func (c *core) spend(ctx context.Context, s step, key int, reply wire.Reply) (bool, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), c.options.Timeout)
	defer cancel()
	meaning := verdict(s, reply)
	if reply.Status == http.StatusTooEarly {
		age, err := c.keyAge(ctx, s, key)
		if err != nil || age <= abandonAfter {
			return false, err
		}
		meaning = keySpent
	}
	if meaning == "" {
		return false, nil
	}
	noted, _, err := c.options.Notes.Once(ctx, c.keyNote(s, key), []byte(meaning))
	return string(noted) == keySpent, err
}

// command sends one command until Fineract has a response to it.
func (c *core) command(ctx context.Context, s step, path string, body any) ams.Outcome[wire.Reply] {
	key, err := c.currentKey(ctx, s)
	if err != nil {
		return ams.NotSent[wire.Reply](err)
	}
	if err := ctx.Err(); err != nil {
		return ams.NotSent[wire.Reply](err)
	}
	// Fineract finishes a command whose caller has gone. Waiting for it keeps the account's lock, so that the next one meets no conflict.
	uncancelled := context.WithoutCancel(ctx)
	var last error
	mayRun := false
	for repeat := range mostRepeats {
		if repeat > 0 && !wire.Wait(ctx, 10*time.Millisecond<<repeat) {
			break
		}
		reply, err := c.call(uncancelled, http.MethodPost, path, s.key(c.options.Tenant, key), body)
		if err != nil && last != nil {
			return ams.Unknown[wire.Reply](fmt.Errorf("%w; then: %w", last, err)) // the one before may still run
		}
		if err != nil {
			return failed(err)
		}
		mayRun = mayRun || !isLocked(reply)
		if !mayRun && !stored(reply) {
			return ams.NotSent[wire.Reply](amscall.ErrAccountLocked)
		}
		last = fmt.Errorf("fineract returned %d to %s: %s", reply.Status, s.action, reason(reply))
		spent, err := c.spend(ctx, s, key, reply)
		if err != nil {
			return ams.Unknown[wire.Reply](err)
		}
		if spent {
			key++
		} else if reply.Status != http.StatusTooEarly && reply.Status != http.StatusConflict {
			if stored(reply) {
				noteReplay(ctx)
			}
			return ams.Done(reply)
		}
	}
	return ams.Unknown[wire.Reply](last)
}

func failed(err error) ams.Outcome[wire.Reply] {
	if wire.IsNotSent(err) {
		return ams.NotSent[wire.Reply](err)
	}
	return ams.Unknown[wire.Reply](err)
}
