package config

import (
	"fmt"
	"hash/crc32"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// leaf is one value of a document.
type leaf struct {
	value string
	declaration
}

// tenantEntry is the declaration of a document's entries.
var tenantEntry = declaration{of: reflect.TypeFor[tenant.Tenant]()}

// leaves returns every value by its path, such as greenbank.rails.acme.url.
func (d Document) leaves(kinds Kinds) map[string]leaf { return leavesOf([]any(d), kinds, byIDKey) }

func leavesOf(document any, kinds Kinds, naming entryNaming) map[string]leaf {
	leaves := map[string]leaf{}
	var walk func(path string, v any, declared declaration)
	walk = func(path string, v any, declared declaration) {
		switch v := v.(type) {
		case nil:
		case map[string]any:
			for key, item := range v {
				walk(path+"."+key, item, kinds.member(declared, v, key))
			}
		case []any:
			for i, name := range naming(v, declared) {
				walk(path+name, v[i], declared)
			}
		default:
			path = strings.TrimPrefix(path, ".")
			for _, taken := leaves[path]; taken; _, taken = leaves[path] { // a repeated id must not hide a value from the approver
				path = "'" + path
			}
			leaves[path] = leaf{fmt.Sprint(v), declared}
		}
	}
	walk("", document, tenantEntry)
	return leaves
}

// compared returns the leaves of two documents, under paths that are equal for the same setting.
func (d Document) compared(next Document, kinds Kinds) (before, after map[string]leaf) {
	old, now := kinds.withoutUnchangedEnds([]any(d), []any(next), tenantEntry)
	return leavesOf(old, kinds, byIdentity), leavesOf(now, kinds, byIdentity)
}

// ChangedPaths lists the settings in which two documents differ.
func (d Document) ChangedPaths(next Document) []string {
	return changedPaths(d.compared(next, Kinds{}))
}

func changedPaths(before, after map[string]leaf) []string {
	all := maps.Clone(before)
	maps.Copy(all, after)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(path string) bool {
		old, had := before[path]
		now, has := after[path]
		return had == has && old.value == now.value
	})
}

// Diff describes the change to another document, with a line for each value that goes and for each that comes. d may be from a node's
// file, so its secrets are masked.
func (d Document) Diff(next Document, kinds Kinds) (lines []string) {
	before, after := d.compared(next, kinds)
	for _, path := range changedPaths(before, after) {
		if old, had := before[path]; had {
			if old.risk() != "" {
				old.value = covered
			}
			lines = append(lines, fmt.Sprintf("- %s is %q", path, old.value))
		}
		if now, has := after[path]; has {
			lines = append(lines, fmt.Sprintf("+ %s is %q", path, now.value))
		}
	}
	return lines
}

// Fingerprint is equal on nodes that treat payments alike. It leaves out secrets and the names of files.
func (d Document) Fingerprint(kinds Kinds) uint32 {
	shared := map[string]string{}
	for path, l := range d.leaves(kinds) {
		if l.class != classFile && l.risk() == "" {
			shared[path] = l.value
		}
	}
	return Fingerprint(shared)
}

// Fingerprint is a checksum of plain data that fits into the value of a metric.
func Fingerprint(v any) uint32 { return crc32.ChecksumIEEE(fmt.Appendf(nil, "%q", v)) }

// NeedRestart lists the settings, apart from the tenants', that differ in a later configuration and are read only at a start.
func (l *Loaded) NeedRestart(later *Loaded) (keys []string) {
	live := []string{keyTenants, keyRoles, "gossip.keys", "gossip.keyFile"}
	for _, s := range settings {
		if !slices.Contains(live, s.Key) && !reflect.DeepEqual(l.values[s.Key], later.values[s.Key]) {
			keys = append(keys, s.Key)
		}
	}
	return keys
}
