package processtest

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"

	"github.com/payhub/payhub/internal/platform/failure"
)

var errPurged = errors.New("purged")

// Purger deletes all data of payhub dev --temporary. It stops the node, empties the data folder and starts a new node on the same
// sockets. Nothing is left then of any part, and the engine's time starts again at the machine's.
type Purger struct {
	sockets *keptSockets
	// completed counts the purges before this node started.
	completed int
	// begin stops this node.
	begin func()
}

// Listen is network.Listen for a socket that stays open during a purge.
func (p *Purger) Listen(name, address string) (net.Listener, error) {
	return p.sockets.listen(name, address)
}

// HasPurged reports whether an earlier node has run.
func (p *Purger) HasPurged() bool { return p.completed > 0 }

// RunPurgeable runs one node after the other in a data folder, until one ends for a reason other than a purge.
func RunPurgeable(ctx context.Context, folder string, run func(context.Context, *Purger) error) error {
	sockets := &keptSockets{}
	defer sockets.close()
	for completed := 0; ; completed++ {
		running, stop := context.WithCancelCause(ctx)
		err := run(running, &Purger{sockets: sockets, completed: completed, begin: func() { stop(errPurged) }})
		stop(nil)
		if err != nil || ctx.Err() != nil || context.Cause(running) != errPurged {
			return err
		}
		if err := emptyFolder(folder); err != nil {
			return failure.New("purge", err.Error(), "")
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
func (d *Actuator) whyNoPurge() string {
	switch c := d.Settings; {
	case d.Purger == nil:
		return "a purge deletes all data, so it needs payhub dev --temporary"
	case c.Clustered():
		return "a node of a cluster cannot be purged"
	case len(c.Exporters) > 0, c.Backup.Store != "", c.Operations.Store != "sqlite" && c.Operations.Store != "none":
		return "a purge cannot delete data outside the data folder: unset exporters, backup.store and operations.store"
	}
	return ""
}
