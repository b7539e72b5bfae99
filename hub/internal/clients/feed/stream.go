package feed

import (
	"context"

	"github.com/payhub/payhub/internal/ops"
)

const blocksPerQuery = 16

// stream iterates over the events of one partition.
type stream struct {
	ops.EventRange
	log ops.EventLog
	at  mark
	filter
	// Invariant: events follow at, blocks follow events, and events is empty only at the end.
	events []ops.PaymentEvent
	blocks []ops.EventBlock
}

// filter skips the blocks that have none of some topics, up to the end of a block. The zero value skips nothing.
type filter struct {
	topics  []int64
	through ops.Progress
}

// openStream starts behind a mark. A restored log reuses positions, so the marked event must still be there with its time.
func openStream(ctx context.Context, log ops.EventLog, r ops.EventRange, at mark, only filter) (*stream, error) {
	s := &stream{EventRange: r, log: log, at: at, filter: only}
	if at.Progress == r.Deleted {
		return s, s.fill(ctx, at.Position+1)
	}
	if at.Position > r.Last {
		return nil, errRestored
	}
	var err error
	if s.blocks, err = log.Blocks(ctx, r.Partition, at.Position, 1); err != nil {
		return nil, err
	}
	if err := s.decode(at.Position); err != nil {
		return nil, err
	}
	if !s.hasNext() || s.peek().Progress != at.Progress {
		return nil, errRestored
	}
	return s, s.advance(ctx)
}

func (s *stream) hasNext() bool { return len(s.events) > 0 }

func (s *stream) peek() *ops.PaymentEvent { return &s.events[0] }

func (s *stream) advance(ctx context.Context) error {
	s.at.Progress, s.events = s.peek().Progress, s.events[1:]
	if s.hasNext() {
		return nil
	}
	return s.fill(ctx, s.at.Position+1)
}

// fill decodes the events of the next block that passes the filter, from a position on.
func (s *stream) fill(ctx context.Context, from int64) (err error) {
	if len(s.blocks) == 0 && from <= s.through.Position {
		if s.blocks, err = s.log.BlocksAbout(ctx, s.topics, s.Partition, from, s.through.Position, blocksPerQuery); err != nil {
			return err
		}
		if len(s.blocks) == 0 {
			s.at.Progress, from = s.through, s.through.Position+1
		}
	}
	if len(s.blocks) == 0 {
		if from > s.Last {
			return nil
		}
		if s.blocks, err = s.log.Blocks(ctx, s.Partition, from, blocksPerQuery); err != nil {
			return err
		}
	}
	return s.decode(from)
}

// decode takes the first of the fetched blocks.
func (s *stream) decode(from int64) (err error) {
	if len(s.blocks) == 0 { // the store has changed since its range was read
		return ErrBehind
	}
	s.events, err = s.blocks[0].Events()
	s.blocks = s.blocks[1:]
	for s.hasNext() && s.peek().Position < from {
		s.events = s.events[1:]
	}
	return err
}

// oldest returns the stream whose next event is the oldest; nil if all have ended.
func oldest(streams []*stream) (first *stream) {
	for _, s := range streams {
		if !s.hasNext() {
			continue
		}
		if first == nil || s.peek().Timestamp < first.peek().Timestamp {
			first = s
		}
	}
	return first
}
