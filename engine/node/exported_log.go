package node

import (
	"context"
	"errors"
	"log/slog"

	"github.com/payhub/payhub/engine/raftlog"
)

// exportedLog is a partition's log as an exporter reads it: a read of entries that are gone continues with the oldest
// one that is left. That is where a new exporter begins; any other notices the missing positions and stops.
type exportedLog struct {
	*raftlog.Replica
	log *slog.Logger
}

// Read is the replica's, without its error for entries that are gone.
func (l exportedLog) Read(ctx context.Context, from uint64, visit func(index uint64, entry []byte) error) (next uint64, err error) {
	next, err = l.Replica.Read(ctx, from, visit)
	truncated := (*raftlog.TruncatedError)(nil)
	if !errors.As(err, &truncated) || truncated.Oldest <= next {
		return next, err
	}
	if from <= 1 {
		l.log.Warn("the log no longer has its first records; a new exporter begins with the oldest one that is left", "oldest", truncated.Oldest)
	}
	return truncated.Oldest, nil
}
