package logarchive

import (
	"context"
	"testing"

	"github.com/payhub/payhub/engine/record"
)

func TestAHeadIsComparedWithTheLog(t *testing.T) {
	// The log has 20 records, whose times are ten times their positions.
	replay := func(_ context.Context, after, _ int64, visit func(*record.Record) error) error {
		if after >= 20 {
			return nil
		}
		return visit(&record.Record{Position: after + 1, Timestamp: 10 * (after + 1)})
	}
	timeline := func(startedAt, backup, position, time int64) Progress {
		end := Mark{Index: uint64(position), Position: position, Time: time}
		return Progress{Timeline: Timeline{StartedAt: startedAt, Backup: backup, End: end}}
	}
	first, restored := timeline(10, 0, 10, 100), timeline(105, 8, 10, 100)
	for name, c := range map[string]struct {
		own, head Progress
		want      bool
	}{
		"an archive that lags":                  {first, timeline(10, 0, 5, 50), false},
		"a segment that is not acknowledged":    {first, timeline(10, 0, 15, 150), false},
		"a log that ends earlier":               {first, timeline(10, 0, 30, 300), true},
		"a log that has grown again":            {first, timeline(10, 0, 15, 120), true},
		"an empty cluster":                      {Progress{}, timeline(1, 0, 15, 5), true},
		"a restore of an earlier backup":        {restored, timeline(10, 0, 30, 300), false},
		"the same backup restored again":        {restored, timeline(101, 8, 30, 104), false},
		"an old cluster after a restore":        {first, timeline(500, 8, 9, 510), true},
		"a rehearsal that the log has outlived": {first, timeline(60, 8, 9, 70), false},
	} {
		w := Writer{replay: replay, progress: c.own}
		if got, err := w.lacks(t.Context(), Head{Progress: c.head, WrittenAt: c.head.End.Time}); got != c.want || err != nil {
			t.Errorf("%s: %t, %v", name, got, err)
		}
	}
}
