package raftlog

import (
	"errors"
	"fmt"

	"github.com/payhub/payhub/engine/internal/storage"
)

// ErrStopped is the error of a node or replica that was closed.
var ErrStopped = errors.New("raftlog: the log is closed")

// InUseError means that another process works in the data folder.
type InUseError struct{ Dir string }

// Error says which folder it is and what to do.
func (e *InUseError) Error() string {
	return fmt.Sprintf("raftlog: the data folder %s is used by another process (stop it, or give this one "+
		"a folder of its own)", e.Dir)
}

// DamagedError means that the log, or the state, holds bytes that are not what was written, in a place that a
// crash cannot explain. Acknowledged data may be lost if one went on, so nothing is opened.
type DamagedError struct {
	File   string
	Offset int64
	Reason string
	// StateOf is the partition whose state it is, in the folder File; 0: it is the log, which all partitions share.
	StateOf uint16
}

// Error says where the damage is and what to do.
func (e *DamagedError) Error() string {
	what, where := "the log", fmt.Sprintf("%s at byte %d", e.File, e.Offset)
	if e.StateOf != 0 {
		what, where = "the state", e.File
	}
	return fmt.Sprintf("raftlog: %s is damaged: %s: %s (in a cluster, start the node "+
		"again: it sets this data aside, and it gets everything from the others; a single node needs its backup)",
		what, where, e.Reason)
}

// ofState makes a *DamagedError of an error by which a partition's store says that its files are damaged.
func (n *Node) ofState(partition uint16, err error) error {
	if !errors.Is(err, storage.ErrDamaged) {
		return err
	}
	return &DamagedError{File: n.partitionDir(partition), Reason: err.Error(), StateOf: partition}
}
