package processtest

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/payhub/payhub/internal/platform/failure"
)

var errPurged = errors.New("purged")

// purger deletes all data of payhub dev --temporary. It stops the node, empties the data folder and starts a new node on the same
// sockets. Nothing is left then of any part, and the engine's time starts again at the machine's.
type purger struct {
	sockets *keptSockets
	// completed counts the purges before this node started.
	completed int
	// begin stops this node.
	begin func()
}

// runPurgeable runs one node after the other, until one ends for a reason other than a purge.
func runPurgeable(ctx context.Context, o Options) (err error) {
	sockets := &keptSockets{}
	defer sockets.close()
	for completed := 0; ; completed++ {
		running, stop := context.WithCancelCause(ctx)
		o.purger = &purger{sockets: sockets, completed: completed, begin: func() { stop(errPurged) }}
		err = run(running, o, startRoles)
		stop(nil)
		if err != nil || ctx.Err() != nil || context.Cause(running) != errPurged {
			return err
		}
		if err := emptyFolder(o.Dev.TemporaryDir); err != nil {
			return failure.New("purge", err.Error(), "")
		}
		if o.Config, err = o.Reload(); err != nil { // a node writes the addresses of its simulators into its configuration
			return err
		}
	}
}

func emptyFolder(folder string) error {
	entries, err := os.ReadDir(folder)
	for _, entry := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(folder, entry.Name())))
	}
	return err
}

// whyNoPurge explains why a node cannot be purged; "" if it can.
func whyNoPurge(n *node) string {
	switch {
	case n.options.purger == nil:
		return "a purge deletes all data, so it needs payhub dev --temporary"
	case n.Clustered():
		return "a node of a cluster cannot be purged"
	case len(n.Exporters) > 0, n.Backup.Store != "", n.Operations.Store != "sqlite" && n.Operations.Store != "none":
		return "a purge cannot delete data outside the data folder: unset exporters, backup.store and operations.store"
	}
	return ""
}
