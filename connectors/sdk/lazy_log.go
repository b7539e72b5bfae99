package sdk

import (
	"context"
	"log/slog"
)

// withLazily is like log.With, but masks and formats the attributes only when a line is written. Most jobs write none.
func withLazily(log *slog.Logger, attributes ...any) *slog.Logger {
	return slog.New(lazyHandler{log, attributes})
}

type lazyHandler struct {
	log        *slog.Logger
	attributes []any
}

func (h lazyHandler) whole() slog.Handler { return h.log.With(h.attributes...).Handler() }

// Enabled implements slog.Handler.
func (h lazyHandler) Enabled(ctx context.Context, level slog.Level) bool {
	return h.log.Enabled(ctx, level)
}

// Handle implements slog.Handler.
func (h lazyHandler) Handle(ctx context.Context, r slog.Record) error {
	return h.whole().Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (h lazyHandler) WithAttrs(more []slog.Attr) slog.Handler { return h.whole().WithAttrs(more) }

// WithGroup implements slog.Handler.
func (h lazyHandler) WithGroup(name string) slog.Handler { return h.whole().WithGroup(name) }
