// Package sendings keeps in the engine's log how often a payment was sent to a provider, and which of these sendings surely did nothing.
// A job may be with two workers at once, and a request may outlive its sender: no worker knows by itself that nothing more is on its way.
//
// Who sends writes that down and then reads whether sending is over. Who ends it writes that down and then reads what was sent. The engine's
// reads are linearizable, so at least one of the two sees the other (ADR 0036).
package sendings

import (
	"context"
	"errors"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
)

// Engine keeps which instance a key leads to; *sdk.Client is one.
type Engine interface {
	Claim(ctx context.Context, key sdk.OnceKey, processInstanceKey int64) (first bool, err error)
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
}

// Log is the sendings of one payment, numbered from 1 without a gap. One is open until it is void. Errors that are not named are the engine's.
type Log struct {
	Engine  Engine
	Channel string // the provider's kind, e.g. contract.ChannelGSMA: the namespaces of the keys begin with it
	Tenant  string
	Payment string // its transaction id
	// Repeatable says that the provider knows a repeat by its key, so that a sending may follow one that is open.
	Repeatable bool
}

// Why nothing may be sent.
var (
	ErrOpen   = errors.New("the payment was sent before, or may have been, and is not sent again")
	ErrClosed = errors.New("the payment was rejected or has ended, and is not sent again")
)

// The marks in the log: the second halves of their namespaces.
const (
	markSent   = "push"
	markVoid   = "void"
	markClosed = "closed"
)

// Announce writes down that an instance is about to send, and gives the sending's number. After ErrOpen, ErrClosed or any other error
// nothing must be sent.
func (l Log) Announce(ctx context.Context, instance int64) (number int, err error) {
	if number, err = l.count(ctx); err != nil {
		return 0, err
	}
	for mine := false; !mine; {
		if number > 0 && !l.Repeatable { // those before it are void, or it would not be there
			if void, err := l.has(ctx, markVoid, number); err != nil {
				return 0, err
			} else if !void {
				return 0, ErrOpen
			}
		}
		number++
		if mine, err = l.Engine.Claim(ctx, l.key(markSent, number), instance); err != nil {
			return 0, err
		}
	}
	if err := l.admits(ctx, number); err != nil {
		return 0, errors.Join(err, l.Void(ctx, number, instance))
	}
	return number, nil
}

// admits is ErrClosed when a sending was announced too late.
func (l Log) admits(ctx context.Context, number int) error {
	closed, err := l.Closed(ctx)
	if err != nil {
		return err
	}
	sender, err := l.Engine.Lookup(ctx, l.key(markSent, number))
	if err == nil && (closed || sender.Ended) {
		return ErrClosed
	}
	return err
}

// Void writes down that a sending did nothing and never will. After an error it may stay open, which is safe.
func (l Log) Void(ctx context.Context, number int, instance int64) error {
	_, err := l.Engine.Claim(ctx, l.key(markVoid, number), instance)
	return err
}

// Refused is Void for a sending that the provider has refused, and closes the log: no further one is admitted, as after the instance's end.
func (l Log) Refused(ctx context.Context, number int, instance int64) error {
	// Closed first: where sendings are not repeatable, the next one may be announced as soon as this one is void.
	if err := l.Close(ctx, instance); err != nil {
		return err
	}
	return l.Void(ctx, number, instance)
}

// Close admits no further sending.
func (l Log) Close(ctx context.Context, instance int64) error {
	_, err := l.Engine.Claim(ctx, l.key(markClosed, 0), instance)
	return err
}

// Closed says whether a sending was refused.
func (l Log) Closed(ctx context.Context) (bool, error) { return l.has(ctx, markClosed, 0) }

// AllVoid says whether no sending has done anything or still may. That holds for good if it is asked when the log is closed, or after the instance's end.
func (l Log) AllVoid(ctx context.Context) (bool, error) {
	last, err := l.count(ctx)
	if err != nil {
		return false, err
	}
	for number := last; number > 0; number-- {
		if void, err := l.has(ctx, markVoid, number); !void {
			return false, err
		}
	}
	return true, nil
}

// Sender is the key that leads to the instance, once that has announced a sending.
func (l Log) Sender() sdk.OnceKey { return l.key(markSent, 1) }

// count is how many sendings were announced. It goes in growing strides: a provider that is busy for long is tried thousands of times.
func (l Log) count(ctx context.Context) (n int, err error) {
	for stride := 1; stride > 0; {
		switch there, err := l.has(ctx, markSent, n+stride); {
		case err != nil:
			return 0, err
		case there:
			n, stride = n+stride, stride*2
		default:
			stride /= 2
		}
	}
	return n, nil
}

func (l Log) has(ctx context.Context, mark string, number int) (bool, error) {
	_, err := l.Engine.Lookup(ctx, l.key(mark, number))
	if errors.Is(err, sdk.ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

func (l Log) key(mark string, number int) sdk.OnceKey {
	return sdk.OnceKey{Tenant: l.Tenant, API: l.Channel + "." + mark, Key: l.Payment + "#" + strconv.Itoa(number)}
}
