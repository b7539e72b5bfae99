package velocity

import (
	"context"
	"strconv"
	"sync"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/register"
)

// Heads remembers the last segment of each long chain. It only saves reads. The zero value is empty.
type Heads struct {
	mu   sync.Mutex
	last map[sdk.OnceKey]int
}

const maxHeads = 10_000

func (h *Heads) get(key sdk.OnceKey) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.last[key]
}

func (h *Heads) set(key sdk.OnceKey, segment int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.last == nil || len(h.last) >= maxHeads {
		h.last = map[sdk.OnceKey]int{}
	}
	h.last[key] = segment
}

// chain is the register of one account and period.
type chain struct {
	engine  register.Engine
	key     sdk.OnceKey
	heads   *Heads
	outcome func(context.Context, sdk.OnceKey) (contract.State, error)
	// isPinned keeps every segment for ever.
	isPinned bool
}

// append appends entries to a segment.
func (ch chain) append(ctx context.Context, n int, entries ...sdk.Append) error {
	if ch.isPinned {
		entries = append([]sdk.Append{register.Pin()}, entries...)
	}
	return ch.segment(n).Append(ctx, entries...)
}

func (ch chain) segment(n int) register.Register {
	key := ch.key
	if n > 0 {
		key.Key += " " + strconv.Itoa(n)
	}
	return register.Register{Engine: ch.engine, Key: key}
}

// folded is the fold of one segment of a chain.
type folded interface {
	// marks reports whether the segment has its first entry, and whether it has its last.
	marks() (opened, sealed bool)
	// next returns the first entry of the next segment.
	next() any
}

// headOf returns the first segment from n on that is not sealed, and opens it if necessary.
func headOf[S folded](ctx context.Context, ch chain, n int, fold func([]sdk.JournalEntry) (S, error)) (_ int, head S, _ error) {
	var previous folded
	for {
		entries, err := ch.segment(n).Read(ctx)
		if err == nil {
			head, err = fold(entries)
		}
		if err != nil {
			return n, head, err
		}
		switch opened, sealed := head.marks(); {
		case sealed:
			n, previous = n+1, head
		case n == 0:
			return n, head, nil
		case opened:
			ch.heads.set(ch.key, n)
			return n, head, nil
		case previous == nil: // a restore has removed the segment that this node remembers
			n = 0
		default:
			if err := ch.append(ctx, n, sdk.Append{Name: entryCarried, Variables: previous.next(), Unique: true}); err != nil {
				return n, head, err
			}
		}
	}
}

// admits reports whether a claim would count now. It appends no claim.
func (ch chain) admits(ctx context.Context, c claim) (bool, error) {
	for {
		n, t, err := headOf(ctx, ch, ch.heads.get(ch.key), fold)
		if err != nil {
			return false, err
		}
		if _, counts := t.counted[c.Payment]; counts || t.fits(c) {
			return true, nil
		}
		if freed, err := ch.recordOutcomes(ctx, n, t); !freed || err != nil {
			return false, err
		}
	}
}

// enter returns whether the claim counts. One that cannot fit is not appended, so rejections do not grow the register.
func (ch chain) enter(ctx context.Context, c claim) (bool, error) {
	for from := ch.heads.get(ch.key); ; {
		n, t, err := headOf(ctx, ch, from, fold)
		if err != nil {
			return false, err
		}
		from = n
		if _, counts := t.counted[c.Payment]; counts {
			return true, ch.sealIfFull(ctx, n, t, c)
		}
		if n > 0 { // an earlier segment may have counted the payment, if this is a stale delivery of its job
			state, err := ch.outcome(ctx, c.Payment)
			if state != "" || err != nil {
				return state == contract.Committed, err
			}
		}
		again := true
		if t.fits(c) {
			err = ch.append(ctx, n, sdk.Append{Name: entryClaim, Variables: c})
		} else {
			again, err = ch.recordOutcomes(ctx, n, t)
		}
		if !again || err != nil {
			return false, err
		}
	}
}

// sealIfFull leaves the work to the payment that has filled the segment, unless that seems to have failed.
func (ch chain) sealIfFull(ctx context.Context, n int, t *tally, c claim) error {
	if t.filler != c.Payment && t.length < 2*t.capacity() {
		return nil
	}
	if _, err := ch.recordOutcomes(ctx, n, t); err != nil {
		return err
	}
	return ch.segment(n).Append(ctx, sdk.Append{Name: entrySeal, Variables: struct{}{}, Unique: true})
}

// maxOutcomes bounds the size of an entry.
const maxOutcomes = 100

// recordOutcomes looks up the payments whose outcome the segment lacks, and reports whether it has freed any.
func (ch chain) recordOutcomes(ctx context.Context, n int, t *tally) (freed bool, err error) {
	var final []sdk.Append
	var found *outcomes
	for key := range t.counted {
		if t.committed[key] {
			continue
		}
		state, err := ch.outcome(ctx, key)
		if err != nil {
			return false, err
		}
		if state == "" {
			continue
		}
		if found == nil || len(found.Aborted)+len(found.Committed) == maxOutcomes {
			found = &outcomes{}
			final = append(final, sdk.Append{Name: entryOutcomes, Variables: found})
		}
		if state == contract.Aborted {
			found.Aborted, freed = append(found.Aborted, key), true
		} else {
			found.Committed = append(found.Committed, key)
		}
	}
	if len(final) == 0 {
		return false, nil
	}
	return freed, ch.segment(n).Append(ctx, final...)
}
