package config

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// BoundFlows splits the entries of Flows, each ID or ID@PIN, into process ids by purpose and pins by process id. A pin is a version
// number or a version tag.
func (t Tenant) BoundFlows() (flows, pins map[string]string, err error) {
	flows, seen := map[string]string{}, map[string]string{}
	for _, purpose := range slices.Sorted(maps.Keys(t.Flows)) {
		id, pin, pinned := strings.Cut(t.Flows[purpose], "@")
		process := strings.ReplaceAll(id, "{dfspid}", t.ID)
		number, notNumber := strconv.ParseInt(pin, 10, 32)
		earlier, twice := seen[process]
		switch {
		case pinned && (pin == "" || notNumber == nil && number < 1):
			return nil, nil, fmt.Errorf("flows.%s is %q: write a version from 1 on, or a version tag, after the @", purpose, t.Flows[purpose])
		case pinned && strings.Contains(process, "{"):
			return nil, nil, fmt.Errorf("flows.%s is %q: an id that each request completes cannot be pinned", purpose, t.Flows[purpose])
		case twice && earlier != pin:
			return nil, nil, fmt.Errorf("flows binds %s in two versions: give all its purposes the same one", process)
		}
		flows[purpose], seen[process] = id, pin
	}
	maps.DeleteFunc(seen, func(_, pin string) bool { return pin == "" })
	return flows, seen, nil
}
