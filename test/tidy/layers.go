package tidy

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// layer is one row of the house table: a package, with the packages below it, and the packages
// of the module that it may import. An entry stands for that package and those below it.
type layer struct {
	path   string
	allows []string
}

// everything in a row allows every import.
const everything = "*"

// platform may be imported by every package outside the engine. The engine's rows name each part of it, to keep the core pure.
const platform = "internal/platform"

// belowHub is what the hub is built on. Of the engine it has only the protocol and the records.
var belowHub = []string{
	"adapters", "connectors", "engine/enginepb", "engine/gatewaypb", "engine/record", "flows",
	"internal/callback", "internal/payment", "internal/phee", "internal/wire",
}

// observed is what reads the payments of flows without legs. The other packages of internal/phee are workers.
var observed = []string{"internal/phee/current", "internal/phee/late", "internal/phee/observer", "internal/phee/translate"}

// hubFolders are the folders of hub/internal, from the lowest to the highest.
var hubFolders = []string{
	"config", "records", "rules", "execution", "orders", "books", "clients", "authoring", "durability", "operators", "connect", "phee",
	"dev", "validator", "server", "cli",
}

// hubFolder returns the row of a folder of hub/internal. It may import the folders below it, and some further packages.
func hubFolder(name string, further ...string) layer {
	allows := slices.Concat(belowHub, []string{"internal/ops"}, further)
	for _, lower := range hubFolders[:slices.Index(hubFolders, name)] {
		allows = append(allows, "hub/internal/"+lower)
	}
	return layer{"hub/internal/" + name, allows}
}

// cliPackage returns the row of a package of the command line. It may import what is below the command line, and the named siblings.
func cliPackage(name string, siblings ...string) layer {
	row := hubFolder("cli", "engine", "exporter", "internal")
	for _, sibling := range siblings {
		row.allows = append(row.allows, row.path+"/"+sibling)
	}
	return layer{row.path + "/" + name, row.allows}
}

// layers is the house table (docs/architecture.md). Imports point downwards only. The row with
// the longest path that covers a package counts.
var layers = []layer{
	{"./.", []string{"internal/platform/sdksource"}}, // the root package alone
	{"engine/record", nil},
	{"engine/dataformat", nil},
	{"engine/feel", nil},
	{"engine/gatewaypb", nil},
	{"engine/enginepb", nil},
	{"engine/internal/nodepb", nil},
	{"engine/bpmn", []string{"engine/feel", "internal/platform/xmltext", "internal/platform/yamllimit"}},
	{"engine/dmn", []string{"engine/feel", "internal/platform/xmltext"}},
	{"engine/state", []string{"engine/record", "engine/bpmn", "engine/dmn"}},
	{"engine/internal/apply", []string{"engine/record", "engine/state", "engine/bpmn"}},
	{"engine/internal/step", []string{"engine/record", "engine/state", "engine/internal/apply", "engine/bpmn", "engine/feel"}},
	{"engine/element", []string{"engine/internal/step", "engine/record", "engine/bpmn", "engine/feel", "engine/dmn", "engine/state"}},
	{"engine/internal/process", []string{
		"engine/element", "engine/internal/step", "engine/record", "engine/bpmn", "engine/feel", "engine/dmn", "engine/state",
		"engine/dataformat",
	}},
	{"engine/core", []string{
		"engine/internal/process", "engine/internal/apply", "engine/internal/step", "engine/state", "engine/record", "engine/feel",
		"engine/dataformat",
	}},
	{"engine/internal/gatewaytest", []string{"engine"}},
	{"engine/internal/statetest", []string{"engine/record", "engine/state"}},
	{"engine/internal/storetest", []string{"engine/backup"}},
	{"engine/coretest", []string{"engine"}},
	{"engine/internal/delivery", []string{"engine/record"}},
	{"engine/internal/steady", nil},
	{"engine/internal/sim", []string{
		"engine/core", "engine/state", "engine/record", "engine/internal/delivery", "engine/export", "engine/internal/steady",
		"engine/cluster/placement", "engine/dataformat",
	}},
	{"engine/internal/sim/check", []string{"engine/record"}},
	{"engine/internal/sim/workload", []string{
		"engine/record", "engine/internal/sim/check", "flows", "internal/payment", "internal/testkit/phee/retiredflows",
	}},
	{"engine/export", []string{"engine/record", "internal/platform/retry"}},
	{"engine/partition", []string{
		"engine/core", "engine/export", "engine/record", "engine/state", "engine/internal/steady", "engine/dataformat",
		"internal/platform/gather",
	}},
	{"engine/internal/modelcache", []string{"engine/bpmn"}},
	{"engine/meter", []string{"engine/record"}},
	{"engine/internal/storage", []string{"engine/record", "engine/state"}},
	{"engine/raftlog", []string{
		"engine/partition", "engine/internal/storage", "engine/record", "engine/state", "engine/dataformat",
		"internal/platform/atomicfile", "internal/platform/retry",
	}},
	{"engine/cluster/link", []string{"internal/platform/certificate", "internal/platform/network"}},
	{"engine/cluster/gossip", []string{"internal/platform/atomicfile", "internal/platform/network"}},
	{"engine/cluster/placement", []string{"engine/dataformat"}},
	{"engine/cluster", []string{
		"engine/partition", "engine/record", "engine/internal/delivery", "engine/internal/nodepb", "internal/platform/retry",
		"engine/dataformat",
	}},
	{"engine/backup", []string{"engine/raftlog", "engine/cluster/placement", "engine/dataformat", "internal/platform/network"}},
	{"engine/node", []string{
		"engine/backup", "engine/cluster", "engine/raftlog", "engine/partition", "engine/export", "engine/core", "engine/state",
		"engine/record", "engine/dataformat",
		"engine/internal/delivery", "engine/internal/modelcache", "engine/internal/nodepb", "engine/internal/storage",
		"internal/platform/atomicfile", "internal/platform/certificate", "internal/platform/periodic", "internal/platform/retry",
	}},
	{"engine/gateway/actuator", []string{"engine/backup", "engine/node", "engine/cluster/placement"}},
	{"engine/gateway", []string{
		"engine/cluster", "engine/record", "engine/gatewaypb", "engine/enginepb", "internal/platform/certificate",
		"internal/platform/jsonfield", "internal/platform/jsonlimit",
		"internal/platform/retry",
	}},
	{"internal/platform", nil},
	{"internal/platform/isoxml", []string{"flows/contract/money"}},
	{"internal/platform/sheet", []string{"flows/contract/money"}},
	{"internal/platform/postal", []string{"flows/contract"}},
	{"internal/auth", []string{"engine/gateway", "engine/gatewaypb", "engine/enginepb", "flows/contract"}},
	{"flows", nil},
	{"flows/contract", nil},
	{"connectors", []string{"flows", "internal/wire"}},
	{"connectors/client", nil},
	{"connectors/sdk", []string{"engine/gatewaypb", "engine/enginepb", "engine/feel"}},
	{"connectors/sdktest", []string{"connectors/sdk", "engine/gatewaypb", "engine/enginepb"}},
	{"connectors/rail", []string{"internal/wire", "connectors", "flows/contract"}},
	{"connectors/rail/iso20022", []string{"connectors", "flows/contract", "internal/payment/rowmatch", "internal/wire"}},
	{"internal/wire", []string{"connectors/sdk", "flows/contract"}},
	{"internal/callback", []string{"connectors/sdk", "flows/contract"}},
	{"internal/payment/.", []string{"engine/record", "flows/contract"}}, // the pure model alone
	{"internal/payment/lineage", []string{"flows/contract", "internal/payment/."}},
	{"internal/payment", slices.Concat(observed, []string{
		"adapters/ams", "connectors/sdk", "engine/enginepb", "engine/record", "flows/contract",
	})},
	{"internal/payment/rowmatch", []string{"connectors/rail", "flows/contract"}},
	{"internal/phee", belowHub},
	{"internal/phee/watch", slices.Concat(belowHub, []string{"internal/ops"})},
	{"internal/phee/sidecar", []string{"engine/gatewaypb", "internal/auth"}},
	{"internal/ops", belowHub},
	{"internal/ops/opsstore", []string{"engine/export", "engine/record", "flows/contract", "internal/ops", "internal/payment"}},
	{"internal/upgrade", []string{"connectors/sdk", "engine/enginepb", "flows"}},
	{"adapters", slices.Concat(observed, []string{"connectors/rail", "connectors/sdk", "flows", "internal/payment", "internal/wire"})},
	{"exporter", []string{"engine/export", "engine/record", "flows/contract", "internal/payment"}},
	{"hub", slices.Concat(belowHub, []string{"exporter/audit"})},
	hubFolder("config", "engine", "exporter", "internal/auth", "internal/upgrade"),
	hubFolder("records", "engine/bpmn", "engine/dmn", "engine/feel", "internal/auth"),
	hubFolder("rules", "engine/feel"),
	hubFolder("execution"),
	hubFolder("orders", "internal/auth"),
	{"hub/internal/orders/backpressure", []string{"connectors/sdk", "engine/gateway"}},
	{"hub/internal/orders/jsonbody", []string{"hub/internal/orders/intake"}},
	hubFolder("books"),
	hubFolder("clients", "internal/auth"),
	hubFolder("authoring", "engine", "internal/upgrade"),
	{"hub/internal/authoring/lint", []string{"connectors", "engine/bpmn", "engine/dmn", "flows", "hub/internal/authoring", "internal/phee"}},
	hubFolder("durability", "engine", "exporter", "internal/auth"),
	{"hub/internal/operators/doctor", hubFolder("operators", "engine", "exporter", "internal/auth", "hub/internal/operators").allows},
	hubFolder("operators", "engine/gateway/rest", "exporter/audit", "internal/auth"),
	{"hub/internal/operators/action/migration", []string{"engine/bpmn", "engine/element", "engine/record", "internal/ops"}},
	{"hub/internal/operators/rollout", hubFolder("operators", "engine/dataformat", "hub/internal/operators").allows},
	hubFolder("connect"),
	hubFolder("dev", "engine", "internal/auth", "internal/sim"),
	hubFolder("phee", "engine/bpmn", "internal/auth", "internal/sim", "internal/upgrade"),
	hubFolder("validator"),
	hubFolder("server", "engine", "exporter", "internal"),
	{"hub/internal/cli", []string{everything}},
	cliPackage("kit", "actiontext"),
	cliPackage("payments", "kit", "actiontext"),
	cliPackage("instances", "kit"),
	cliPackage("phee", "kit"),
	cliPackage("develop", "kit", "payments", "flowtest", "scaffold"),
	cliPackage("nodes", "kit", "develop", "install"),
	cliPackage("backups", "kit", "nodes"),
	cliPackage("chores", "kit", "backups", "install", "nodes", "payments"),
	{"internal/sim", belowHub},
	{"internal/testkit", slices.Concat(belowHub, []string{"engine/export", "exporter/audit", "hub", "internal/ops", "internal/sim"})},
	{"cmd", []string{everything}},
	{"examples", []string{"hub", "adapters", "connectors", "exporter", "flows"}},
	{"test", []string{everything}},
}

// layerOf finds the row of a package.
func layerOf(path string) (row layer, ok bool) {
	for _, l := range layers {
		if within(path+"/.", l.path) && len(l.path) >= len(row.path) {
			row, ok = l, true
		}
	}
	isUngrouped := within(path, "hub/internal") && row.path == "hub"
	return row, ok && !isUngrouped
}

// checkImports refuses an import that the table does not allow.
func checkImports(h *House) (found []Offence) {
	for _, p := range h.Packages {
		row, ok := layerOf(p.Path)
		if !ok {
			found = append(found, Offence{
				Where: p.Path, Name: p.Path,
				What: "is not in the house table: put the code where it belongs, or add a row to test/tidy/layers.go",
			})
			continue
		}
		for _, f := range p.Files {
			for _, spec := range f.Syntax.Imports {
				path, _ := strconv.Unquote(spec.Path.Value)
				target, inside := strings.CutPrefix(path, module+"/")
				if !inside || within(target, row.path) || row.permits(target) {
					continue
				}
				found = append(found, Offence{
					Where: h.at(spec.Pos()), Name: p.Path + " -> " + target,
					What: fmt.Sprintf("%s may not import %s (it may: %s): take what is needed as an interface or a value", p.Path, target, strings.Join(row.allows, ", ")),
				})
			}
		}
	}
	return found
}

// permits tells whether the row allows an import of a package.
func (l layer) permits(target string) bool {
	if within(target, platform) && !within(l.path, "engine") {
		return true
	}
	return slices.ContainsFunc(l.allows, func(allowed string) bool {
		return allowed == everything || within(target+"/.", allowed)
	})
}

// cgoHomes are the only packages that may call C: the state, RSA signatures, which can do without (docs/adr/0032), and one prctl.
var cgoHomes = []string{"engine/internal/storage", "internal/platform/libcrypto", "internal/platform/timerslack"}

// checkCgo refuses C elsewhere: everything but the state builds and runs without a compiler.
func checkCgo(h *House) (found []Offence) {
	for _, p := range h.Packages {
		if slices.ContainsFunc(cgoHomes, func(home string) bool { return within(p.Path, home) }) {
			continue
		}
		for _, f := range p.Files {
			for _, spec := range f.Syntax.Imports {
				path, _ := strconv.Unquote(spec.Path.Value)
				if path == "C" || strings.HasPrefix(path, "github.com/linxGnu/grocksdb") || path == "github.com/mattn/go-sqlite3" {
					found = append(found, Offence{
						Where: h.at(spec.Pos()), Name: p.Path,
						What: fmt.Sprintf("imports %q: only %s may use cgo", path, strings.Join(cgoHomes, " and ")),
					})
				}
			}
		}
	}
	return found
}
