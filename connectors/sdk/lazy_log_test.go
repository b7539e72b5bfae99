package sdk

import (
	"log/slog"
	"strings"
	"testing"
)

func TestALazyLogWritesWhatAnEagerOneDoes(t *testing.T) {
	written := func(with func(*slog.Logger, ...any) *slog.Logger) string {
		var out strings.Builder
		withoutTime := func(_ []string, a slog.Attr) slog.Attr {
			if a.Key == slog.TimeKey {
				return slog.Attr{}
			}
			return a
		}
		log := with(slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{ReplaceAttr: withoutTime})), "jobKey", 7)
		log.Debug("below the level")
		log.Info("plain", "a", 1)
		log.With("b", 2).Warn("with more")
		log.WithGroup("g").Error("in a group", "c", 3)
		return out.String()
	}
	got, want := written(withLazily), written((*slog.Logger).With)
	if got != want || strings.Count(got, "jobKey=7") != 3 {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
