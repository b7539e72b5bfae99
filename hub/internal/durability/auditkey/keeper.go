package auditkey

import (
	"context"
	"crypto/ed25519"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/platform/signingkey"
)

// Keeper holds the key of a node. The zero value has none.
type Keeper struct {
	ring   atomic.Pointer[Ring] // set by Open, before the engine joins its cluster
	engine atomic.Pointer[enginenode.Node]
}

// Open reads the key. The data folder must be locked. A single node creates a missing key at once, and a node of a cluster gets it in Join.
func (k *Keeper) Open(s *config.Config, needed bool, log *slog.Logger) error {
	c := Config{Data: s.Engine.Data, File: File(s), Configured: s.Audit.Key != "", Needed: needed, Now: time.Now, Log: log}
	if _, err := os.Stat(c.File); !errors.Is(err, fs.ErrNotExist) || needed && !s.Clustered() {
		if c.Key, err = signingkey.Open(c.File); err != nil && needed {
			return err
		} else if err != nil { // a node without exporters starts anyway, and does not use that file
			c.File, c.Configured = filepath.Join(c.Data, "audit.key"), false
		}
	}
	ring, err := Open(c)
	k.ring.Store(ring)
	return err
}

// Respond serves other nodes. Until Join, no caller counts as a member.
func (k *Keeper) Respond(_ context.Context, from string, body []byte) ([]byte, error) {
	engine := k.engine.Load()
	return k.ring.Load().Respond(engine != nil && slices.Contains(engine.MemberIDs(), from), body)
}

// Join names the cluster. The function that it returns keeps the key in agreement with that cluster until ctx ends.
func (k *Keeper) Join(engine *enginenode.Node) (agree func(context.Context)) {
	k.engine.Store(engine)
	return func(ctx context.Context) {
		calls := engine.Router().Calls()
		k.ring.Load().Run(ctx, Cluster{Self: calls.Self(), Members: engine.MemberIDs, Call: calls.Call}, func() {
			for _, h := range engine.Hosted() {
				h.RestartExporters()
			}
		})
	}
}

// Key returns nil while the node has none.
func (k *Keeper) Key() ed25519.PrivateKey {
	if ring := k.ring.Load(); ring != nil {
		return ring.Key()
	}
	return nil
}

// awaitTimeout is how long an exporter waits for the audit key before it reports a failure.
const awaitTimeout = 15 * time.Second

// Await returns the audit key once the node has it.
func (k *Keeper) Await(ctx context.Context) (ed25519.PrivateKey, error) {
	select {
	case <-k.ring.Load().Ready():
		return k.Key(), nil
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(awaitTimeout):
		return nil, errors.New("this node has no audit key yet: it needs a node that has the key, or a quorum of nodes to create one")
	}
}

// File returns the file of the key that signs the audit stream.
func File(c *config.Config) string {
	if c.Audit.Key != "" {
		return c.Audit.Key
	}
	return filepath.Join(c.Engine.Data, "audit.key")
}
