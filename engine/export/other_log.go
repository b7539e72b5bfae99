package export

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/engine/record"
)

// OtherLogError is the failure of an exporter whose store ends with a record that the log lacks. The engine then began empty beside a
// used store, or went back in time.
type OtherLogError struct {
	// Position and Time are those of the store's last record.
	Position, Time int64
	// Message names the store and the remedy.
	Message string
}

// Error returns the message.
func (e *OtherLogError) Error() string { return e.Message }

var errFound = errors.New("found")

// TimeAt returns the time of the record at a position, or 0 if the log ends before it. known is false if it has been compacted.
func (replay Replay) TimeAt(ctx context.Context, position int64) (timestamp int64, known bool, err error) {
	known = true
	err = replay(ctx, position-1, math.MaxInt64, func(r *record.Record) error {
		timestamp, known = r.Timestamp, r.Position <= position
		return errFound
	})
	if errors.Is(err, errFound) {
		err = nil
	}
	return timestamp, known, err
}

// comparisonTimeout is how long the other exporters wait for a witness whose store does not respond.
const comparisonTimeout = 5 * time.Second

// Comparison holds a partition's exporters back while the store of a witness has another log. They would otherwise mix the two
// histories in the stores that a restore needs. The zero value is ready for use, and safe for concurrent use.
type Comparison struct {
	mu sync.Mutex
	// opening has a channel for each witness that has not tried to open its store yet. It is closed after that attempt.
	opening    map[string]chan struct{}
	otherLogAt map[string]int64
}

// Expect announces a witness. Call it before any exporter of the partition starts.
func (c *Comparison) Expect(id string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.opening == nil {
		c.opening, c.otherLogAt = map[string]chan struct{}{}, map[string]int64{}
	}
	if c.opening[id] == nil {
		c.opening[id] = make(chan struct{})
	}
}

// Forget releases the exporters that wait for a witness which has stopped.
func (c *Comparison) Forget(id string) { c.note(id, 0) }

// note records where the other log in a witness's store ends; 0 if none was found.
func (c *Comparison) note(id string, otherLogAt int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.otherLogAt, id)
	if otherLogAt > 0 {
		c.otherLogAt[id] = otherLogAt
	}
	if opened := c.opening[id]; opened != nil {
		close(opened)
		delete(c.opening, id)
	}
}

// verdict returns what is known of a witness.
func (c *Comparison) verdict(id string) (isOpening bool, otherLogAt int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.opening[id] != nil, c.otherLogAt[id]
}

// awaitWitnesses waits until each witness has tried to open its store.
func (c *Comparison) awaitWitnesses(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, comparisonTimeout)
	defer cancel()
	c.mu.Lock()
	opening := slices.Collect(maps.Values(c.opening))
	c.mu.Unlock()
	for _, opened := range opening {
		select {
		case <-opened:
		case <-ctx.Done():
		}
	}
}

// obstacle returns why an exporter must wait for another one, or nil.
func (c *Comparison) obstacle(id string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for witness := range c.otherLogAt {
		if witness != id {
			return fmt.Errorf("it waits while the store of %s has another log", witness)
		}
	}
	return nil
}

// compare notes what the result of a witness's call says about its store. Any other failure leaves the last finding in place.
func (l *line) compare(err error) {
	if !l.entry.IsWitness {
		return
	}
	_, otherLogAt := l.config.Comparison.verdict(l.entry.ID)
	other, isOther := errors.AsType[*OtherLogError](err)
	switch {
	case err == nil:
		otherLogAt = 0
	case !isOther:
	case l.config.Restored != nil && other.Time < l.config.Restored.Time: // The restore has left the store as it was.
	case l.config.ConfirmLeadership() == nil: // A deposed leader also lacks what its successor has exported.
		otherLogAt = other.Position
	}
	l.config.Comparison.note(l.entry.ID, otherLogAt)
}
