package config

import (
	"maps"
	"slices"
	"strings"
)

// keptInDrill are the keys and groups that a drill takes from a node's configuration. None names a place that has money or data.
var keptInDrill = []string{
	"engine.partitions", "engine.idempotency.retention", "gateway.security", "mask.mode", "mask.fields", "mask.patterns", "log",
	"operations.retention", "operations.operators", "operations.fourEyes", "operations.approvalTime",
}

// restrictToDrill gives every other setting its default. That leaves a single node without tenants, which therefore also ignores the
// tenants in its log.
func (l *Loaded) restrictToDrill(folder string) {
	own := map[string]any{"engine.data": folder, "engine.clusterId": "drill", "roles": []string{"engine", "gateway", "hub"}}
	for _, key := range []string{"grpc.listen", "http.listen", "management.listen"} {
		if own[key] = "127.0.0.1:0"; strings.HasPrefix(l.origin[key], "flag ") {
			own[key] = l.values[key]
		}
	}
	standard, _ := defaults(Sources{})
	for _, v := range standard {
		key := v.setting.Key
		if !slices.ContainsFunc(keptInDrill, func(kept string) bool { return key == kept || strings.HasPrefix(key, kept+".") }) {
			l.values[key], _ = v.convert() // The defaults are valid.
			l.origin[key] = "flag --drill"
		}
	}
	maps.Copy(l.values, own)
	l.IsDrill = true
}
