package sendings_test

import (
	"context"
	"errors"
	"iter"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/internal/phee/sendings"
)

const instance = 7

var errLost = errors.New("the call or its answer was lost")

// turns is an engine that lets the others have a turn before every call, and loses calls and answers.
type turns struct {
	keys  *sdktest.Keys
	yield func(struct{}) bool
	dice  *rand.Rand
}

func (e turns) lost() bool { return !e.yield(struct{}{}) || e.dice.IntN(40) == 0 }

func (e turns) Claim(ctx context.Context, key sdk.OnceKey, instance int64) (bool, error) {
	if e.lost() {
		return false, errLost
	}
	first, err := e.keys.Claim(ctx, key, instance)
	if e.lost() {
		return false, errLost
	}
	return first, err
}

func (e turns) Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	if e.lost() {
		return sdk.InstanceView{}, errLost
	}
	return e.keys.Lookup(ctx, key)
}

// interleave runs workers to their ends, call by call, in an order that the dice decide.
func interleave(dice *rand.Rand, keys *sdktest.Keys, workers ...func(sendings.Engine)) {
	var steps []func() (struct{}, bool)
	for _, work := range workers {
		step, stop := iter.Pull(func(yield func(struct{}) bool) { work(turns{keys, yield, dice}) })
		defer stop()
		steps = append(steps, step)
	}
	for i := 0; len(steps) > 0; {
		if i >= len(steps) || dice.IntN(4) == 0 { // long turns stall the others
			i = dice.IntN(len(steps))
		}
		if _, more := steps[i](); !more {
			steps = slices.Delete(steps, i, i+1)
		}
	}
}

// Three workers send while a fourth gives the payment up, because it is refused or by ending the instance.
func TestNothingIsSentTwiceOrAfterAllWasVoid(t *testing.T) {
	ctx := t.Context()
	var givenUp, paid, repeated int
	for seed := range uint64(20_000) {
		dice, keys := rand.New(rand.NewPCG(seed, 0)), &sdktest.Keys{}
		repeatable, cancelled := seed&1 == 0, seed&2 == 0
		taken, allVoid := 0, false
		send := func(engine sendings.Engine) {
			log := sendings.Log{Engine: engine, Repeatable: repeatable}
			switch number, err := log.Announce(ctx, instance); {
			case err != nil:
			case dice.IntN(2) == 0:
				_ = log.Void(ctx, number, instance)
			default:
				taken++
			}
		}
		interleave(dice, keys, send, send, send, func(engine sendings.Engine) {
			log := sendings.Log{Engine: engine, Repeatable: repeatable}
			if cancelled {
				keys.End(instance)
			} else if number, err := log.Announce(ctx, instance); err != nil {
				return
			} else if err := log.Refused(ctx, number, instance); err != nil || !repeatable {
				allVoid = !repeatable // it was the only one
				return
			}
			allVoid, _ = log.AllVoid(ctx)
		})
		switch {
		case allVoid && taken > 0, !repeatable && taken > 1:
			t.Fatalf("seed %d: the provider took %d; repeatable %t, all void %t", seed, taken, repeatable, allVoid)
		case allVoid:
			givenUp++
		case taken == 1:
			paid++
		case taken > 1:
			repeated++
		}
	}
	if min(givenUp, paid, repeated) < 100 {
		t.Errorf("too few of a kind to prove anything: %d given up, %d paid, %d repeated", givenUp, paid, repeated)
	}
}

// counted is an engine that counts its reads.
type counted struct {
	sdktest.Keys
	reads int
}

func (e *counted) Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	e.reads++
	return e.Keys.Lookup(ctx, key)
}

func TestAProviderThatIsBusyForLong(t *testing.T) {
	engine := &counted{}
	log := sendings.Log{Engine: engine}
	for want := 1; want <= 3600; want++ {
		engine.reads = 0
		number, err := log.Announce(t.Context(), instance)
		if err = errors.Join(err, log.Void(t.Context(), number, instance)); err != nil || number != want || engine.reads > 60 {
			t.Fatalf("sending %d is number %d after %d reads: %v", want, number, engine.reads, err)
		}
	}
}
