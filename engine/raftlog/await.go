package raftlog

import (
	"reflect"

	"github.com/hashicorp/raft"
)

// await waits for a future of raft, or for the replica's end: raft.ErrRaftShutdown. Raft never answers what lies in its queues when it
// is shut down, such as a barrier that is committed and not yet applied. Its futures have an exported field for a channel that ends
// the waiting, which it sets for few of them, in types that are not exported; a goroutine that waited in our place would never end.
func (r *Replica) await(f raft.Future) error {
	if v := reflect.ValueOf(f); v.Kind() == reflect.Pointer { // else it is an error that is known already
		if end := v.Elem().FieldByName("ShutdownCh"); end.CanSet() {
			end.Set(reflect.ValueOf(r.stop))
		}
	}
	return f.Error()
}
