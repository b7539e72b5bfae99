package state

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/record"
)

// JobTypesInUse returns the type of every job of the default tenant that waits for a worker, in order. It may also return the types of
// earlier jobs. It is for the view of decisions, and must be called between two of them.
//
// Only the first call scans the queues, because a scan passes the tombstones of all jobs that have recently waited.
func (v *View) JobTypesInUse() ([]string, error) {
	if v.inUse == nil {
		found, err := v.scanJobTypes()
		if err != nil {
			return nil, err
		}
		v.inUse = found
	}
	return slices.Sorted(maps.Keys(v.inUse)), nil
}

// scanJobTypes reads one row of each queue. It bypasses the overlay, which may still hold a decision that was discarded.
func (v *View) scanJobTypes() (map[string]struct{}, error) {
	const lengthBytes, jobKeyBytes = 4, 8
	found := map[string]struct{}{}
	prefix := bytes.Clone(v.key(tableJobActivatable).text(tenantKey(record.DefaultTenant)))
	for from := prefix; len(found) <= mostQueues; {
		var queue []byte
		v.overlay.base.Scan(from, after(prefix), func(key, _ []byte) bool {
			queue = bytes.Clone(key[:len(key)-jobKeyBytes])
			return false
		})
		if queue == nil {
			return found, nil
		}
		found[string(queue[len(prefix)+lengthBytes:])] = struct{}{}
		from = after(queue)
	}
	return nil, fmt.Errorf("jobs of more than %d types wait", mostQueues)
}

// noteJobType keeps JobTypesInUse current. An expression can make any number of types, so a full set is dropped and scanned anew.
func (v *View) noteJobType(tenant, jobType string) {
	if _, known := v.inUse[jobType]; known || v.inUse == nil || tenantKey(tenant) != "" {
		return
	}
	if len(v.inUse) == mostQueues {
		v.inUse = nil
		return
	}
	v.inUse[strings.Clone(jobType)] = struct{}{}
}
