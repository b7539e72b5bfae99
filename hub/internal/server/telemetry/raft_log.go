package telemetry

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
)

// RaftLogger logs Raft's errors as warnings and the rest, such as elections, at debug level.
func RaftLogger(log *slog.Logger) hclog.Logger {
	level := hclog.Error
	if log.Enabled(context.Background(), slog.LevelDebug) {
		level = hclog.Debug
	}
	return hclog.New(&hclog.LoggerOptions{
		Name: "raft", Level: level, DisableTime: true, Output: &raftLines{log: log, logged: map[string]time.Time{}},
	})
}

// raftRepeatInterval suppresses repeats: Raft logs an error for every heartbeat to a node that is down.
const raftRepeatInterval = 30 * time.Second

// raftLines writes Raft's lines to a log.
type raftLines struct {
	log *slog.Logger

	mu     sync.Mutex
	logged map[string]time.Time
}

// Write implements io.Writer.
func (w *raftLines) Write(line []byte) (int, error) {
	text := strings.TrimSpace(string(line))
	if !strings.HasPrefix(text, "[ERROR]") {
		w.log.Debug("raft", "said", text)
		return len(line), nil
	}
	what, _, _ := strings.Cut(text, "=")
	w.mu.Lock()
	defer w.mu.Unlock()
	if time.Since(w.logged[what]) < raftRepeatInterval {
		return len(line), nil
	}
	w.logged[what] = time.Now()
	w.log.Warn("raft", "said", text)
	return len(line), nil
}
