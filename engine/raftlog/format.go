package raftlog

import (
	"path/filepath"

	"github.com/payhub/payhub/engine/state"
)

// RaiseFormat notes in the data folder that it has data of a newer format from now on: programs that cannot read it are refused. An
// older format changes nothing.
func (n *Node) RaiseFormat(format int) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if format <= n.identity.Format {
		return nil
	}
	raised := n.identity
	raised.Format = format
	if err := raised.write(filepath.Join(n.data, identityName)); err != nil {
		return err
	}
	n.identity.Format = format // alone: the rest is read without the lock
	return nil
}

// format is the data format that the partition writes, as its log says. What is made of log and state for other nodes and for backups
// follows it, too.
func (r *Replica) format() (format int, err error) {
	err = r.ReadState(func(view *state.View) { format = view.Format() })
	return format, err
}
