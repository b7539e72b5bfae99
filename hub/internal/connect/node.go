package connect

import (
	"context"
	"log/slog"
	"time"

	"github.com/payhub/payhub/hub/internal/config"
)

// Node is what the clients need of the node that opens them.
type Node struct {
	*config.Loaded
	Log   *slog.Logger
	IsDev bool
	// OnStop registers what closes a client when its settings are replaced, or the node stops.
	OnStop func(what string, stop func(context.Context) error)
	// Expiries and WatchExpiry report the certificates in use to the doctor and to the metrics.
	Expiries    *Expiries
	WatchExpiry func(use string, notAfter func() time.Time)
}

// OnClose is OnStop for what cannot fail.
func (n Node) OnClose(do func()) { n.OnStop("", func(context.Context) error { do(); return nil }) }
