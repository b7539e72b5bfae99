package telemetry

import (
	"io"
	"log/slog"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/platform/mask"
)

// keptInLogs are attributes whose values are ids or numbers and never personal data.
var keptInLogs = []string{
	"transactionId", "processInstanceKey", "jobKey", "key", "position", "index", "partition", "node", "exporter",
	"grpc", "http", "management", "data", "in", "took", "file", "version", "commonName", "by",
}

// newLog returns a structured log that masks personal data.
func newLog(w io.Writer, all *config.Config) *slog.Logger {
	c := all.Log
	level := map[string]slog.Level{"debug": slog.LevelDebug, "info": slog.LevelInfo, "warn": slog.LevelWarn, "error": slog.LevelError}[c.Level]
	options := &slog.HandlerOptions{Level: level}
	var handler slog.Handler = slog.NewTextHandler(w, options)
	if c.Format == "json" {
		handler = slog.NewJSONHandler(w, options)
	}
	masker, err := mask.New(mask.Options{Fields: all.Mask.Fields})
	if err != nil {
		masker = nil // validation reports the error
	}
	return slog.New(mask.Handler(handler, masker, keptInLogs...))
}
