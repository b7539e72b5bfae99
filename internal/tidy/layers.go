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

// layers is the house table (docs/architecture.md). Imports point downwards only. The row with
// the longest path that covers a package counts.
var layers = []layer{
	{"./.", []string{"internal/sdksource"}}, // the root package alone
	{"engine/record", nil},
	{"engine/dataformat", nil},
	{"engine/feel", nil},
	{"engine/gatewaypb", nil},
	{"engine/enginepb", nil},
	{"engine/nodepb", nil},
	{"engine/bpmn", []string{"engine/feel", "internal/xmltext", "internal/yamllimit"}},
	{"engine/dmn", []string{"engine/feel", "internal/xmltext"}},
	{"engine/state", []string{"engine/record", "engine/bpmn", "engine/dmn"}},
	{"engine/apply", []string{"engine/record", "engine/state", "engine/bpmn"}},
	{"engine/step", []string{"engine/record", "engine/state", "engine/apply", "engine/bpmn", "engine/feel"}},
	{"engine/element", []string{"engine/step", "engine/record", "engine/bpmn", "engine/feel", "engine/dmn", "engine/state"}},
	{"engine/process", []string{"engine/element", "engine/step", "engine/record", "engine/bpmn", "engine/feel", "engine/dmn", "engine/state"}},
	{"engine/core", []string{"engine/process", "engine/apply", "engine/step", "engine/state", "engine/record"}},
	{"engine/coretest", []string{"engine"}},
	{"engine/delivery", []string{"engine/record"}},
	{"engine/steady", nil},
	{"engine/sim", []string{
		"engine/core", "engine/state", "engine/record", "engine/delivery", "engine/export", "engine/steady", "engine/cluster/placement",
		"engine/dataformat",
	}},
	{"engine/sim/check", []string{"engine/record"}},
	{"engine/sim/workload", []string{"engine/record", "engine/sim/check", "flows", "flows/contract"}},
	{"engine/export", []string{"engine/record"}},
	{"engine/partition", []string{"engine/core", "engine/export", "engine/record", "engine/state", "engine/steady"}},
	{"engine/meter", []string{"engine/record"}},
	{"engine/storage", []string{"engine/record", "engine/state"}},
	{"engine/raftlog", []string{"engine/partition", "engine/storage", "engine/record", "engine/state", "engine/dataformat", "internal/atomicfile"}},
	{"engine/cluster/link", []string{"internal/certificate"}},
	{"engine/cluster/gossip", []string{"internal/atomicfile"}},
	{"engine/cluster/placement", []string{"engine/dataformat"}},
	{"engine/cluster", []string{"engine/partition", "engine/record", "engine/delivery", "engine/nodepb"}},
	{"engine/backup", []string{"engine/raftlog", "engine/cluster/placement", "engine/dataformat"}},
	{"engine/node", []string{
		"engine/backup", "engine/cluster", "engine/raftlog", "engine/storage", "engine/partition", "engine/export", "engine/core",
		"engine/state", "engine/record", "engine/delivery", "engine/dataformat", "engine/nodepb", "internal/atomicfile", "internal/certificate",
	}},
	{"engine/gateway/actuator", []string{"engine/backup", "engine/node", "engine/cluster/placement"}},
	{"engine/gateway", []string{"engine/cluster", "engine/record", "engine/gatewaypb", "engine/enginepb", "internal/certificate"}},
	{"exporter", []string{"engine/export", "engine/record"}},
	{"exporter/audit", []string{"exporter", "engine/export", "engine/record", "flows/contract", "internal/journal", "internal/payment"}},
	{"exporter/file", []string{"exporter", "engine/export", "engine/record", "internal/atomicfile"}},
	{"exporter/opsstore", []string{
		"internal/journal", "internal/payment", "engine/export", "engine/record", "flows/contract", "hub/ops", "internal/legacy",
		"internal/xmltext",
	}},
	{"connectors/sdk", []string{"engine/gatewaypb", "engine/enginepb", "engine/feel", "internal/fastjson", "internal/mask"}},
	{"connectors/rail", []string{"flows/contract"}},
	{"connectors/sdktest", []string{"connectors/sdk", "engine/gatewaypb", "engine/enginepb"}},
	{"connectors", []string{"connectors/sdk", "flows", "internal/oauth"}},
	{"connectors/phee", []string{
		"connectors/sdk", "connectors/gsma", "connectors/mpesa", "flows/contract", "adapters/ams", "adapters/mojaloop", "internal/mobile",
		"internal/legacy",
	}},
	{"flows/contract", nil},
	{"flows/late", []string{"connectors/sdk", "flows/contract", "internal/legacy"}},
	{"flows", []string{"flows/contract"}},
	{"internal/iso20022", []string{"adapters/mojaloop/fspiop", "adapters/mojaloop/ilp", "internal/schemeid"}},
	{"internal/mcm", []string{"adapters/mojaloop/jws", "internal/atomicfile", "internal/libcrypto", "internal/oauth"}},
	{"internal/schemeid", nil},
	{"adapters", []string{
		"internal/iso20022", "internal/schemeid", "internal/admitted", "internal/amscall", "internal/payment", "connectors/sdk",
		"connectors/rail", "internal/fastjson",
		"flows/contract", "flows/late", "internal/freeport", "internal/libcrypto", "internal/network", "internal/oauth", "internal/legacy",
	}},
	{"hub/api", []string{
		"connectors/rail", "internal/rails", "internal/archive", "internal/refund", "internal/journal", "internal/payment", "hub", "flows",
		"connectors/sdk", "internal/auth", "internal/fastjson", "internal/hooks", "internal/legacy",
	}},
	{"hub/batch", []string{
		"internal/journal", "internal/payment", "connectors/sdk", "engine/enginepb", "flows", "internal/fastjson", "internal/legacy",
	}},
	{"hub/callback", []string{"hub/signature", "connectors/sdk", "flows/contract", "internal/network"}},
	{"hub/inbox", []string{"internal/journal", "connectors/sdk", "flows/contract", "internal/legacy"}},
	{"hub/internal/reconcile", []string{
		"internal/journal", "internal/payment", "hub/ops", "hub/internal/statement", "adapters/ams",
		"connectors/rail", "connectors/sdk", "flows/contract",
	}},
	{"hub/internal/statement", []string{"internal/schemeid", "hub/internal/sheet", "connectors/rail", "flows/contract", "internal/xmltext"}},
	{"hub/internal/dayclose", []string{"hub/ops", "flows/contract"}},
	{"hub/operations", []string{
		"internal/rails", "internal/journal", "internal/payment", "adapters/ams", "hub/ops", "hub/batch", "hub/internal/reconcile",
		"hub/internal/dayclose", "hub/callback", "connectors/sdk", "flows", "internal/auth", "internal/mask", "internal/legacy",
	}},
	{"hub/ops", []string{
		"internal/journal", "internal/payment", "engine/record", "connectors/sdk", "flows/contract", "internal/fastjson", "internal/legacy",
	}},
	{"hub/ops/enginequery", []string{"hub/ops", "engine/gateway/rest"}},
	{"hub/request", []string{
		"internal/archive", "internal/hooks", "internal/refund", "internal/journal", "internal/payment", "hub/tenant", "connectors/sdk",
		"flows/contract", "flows/late", "internal/legacy",
	}},
	{"hub/signature", []string{"internal/libcrypto"}},
	{"hub/sim", []string{"flows/contract", "adapters"}},
	{"hub", []string{"flows/contract"}},
	{"hub/.", []string{
		"internal/cli", "internal/server", "adapters/ams", "connectors/rail", "connectors/sdk", "exporter/audit", "flows/contract",
	}}, // the package hub alone
	{"internal/admitted", []string{"adapters/ams", "flows/contract"}},
	{"internal/amscall", []string{"adapters/ams", "flows/contract"}},
	{"internal/archive", []string{"connectors/sdk", "flows/contract", "hub/ops", "internal/payment"}},
	{"internal/recovery", []string{
		"connectors/sdk", "flows", "hub/ops", "internal/archive", "internal/journal", "internal/payment", "internal/refund",
	}},
	{"internal/refund", []string{
		"connectors/sdk", "engine/record", "flows", "hub/tenant", "internal/archive", "internal/journal", "internal/payment",
	}},
	{"internal/deployed", []string{"engine/bpmn", "engine/feel", "flows/contract", "hub/ops", "internal/xmltext"}},
	{"internal/doctor", []string{"internal/config"}},
	{"internal/install", []string{"internal/auth"}},
	{"internal/atomicfile", nil},
	{"internal/executor", []string{
		"adapters/ams", "connectors/rail", "connectors/sdk", "engine/record", "flows/contract", "internal/admitted", "internal/amscall",
		"internal/fastjson", "internal/payment",
	}},
	{"internal/journal", []string{
		"connectors/sdk", "engine/enginepb", "engine/record", "flows/contract", "internal/legacy", "internal/payment",
	}},
	{"internal/payment", []string{"engine/record", "flows/contract", "internal/fastjson"}},
	{"internal/start", []string{
		"internal/decision", "internal/deployed", "connectors/sdk", "flows", "hub/tenant", "internal/hooks", "internal/journal",
		"internal/fastjson", "internal/payment",
	}},
	{"internal/auth", nil},
	{"internal/auth/access", []string{
		"connectors/sdk", "engine/gateway", "engine/record", "flows/contract", "hub/operations", "hub/ops",
		"internal/auth", "internal/certificate", "internal/config", "internal/httpguard", "internal/mask",
	}},
	{"internal/auth/guard", []string{"internal/auth", "internal/httpguard", "engine/gateway", "engine/gatewaypb", "engine/enginepb", "flows/contract"}},
	{"internal/certificate", nil},
	{"internal/chaos", []string{"adapters/ams", "connectors/sdk", "engine/gatewaypb", "flows"}},
	{"internal/cli", []string{everything}},
	{"internal/config", []string{"internal/mask", "internal/yamllimit"}},
	{"internal/xmltext", nil},
	{"internal/yamllimit", nil},
	{"internal/freeport", nil},
	{"internal/hooks", []string{
		"internal/deployed", "internal/journal", "internal/payment", "connectors/sdk", "engine/enginepb", "engine/gatewaypb", "flows",
		"hub/tenant", "internal/legacy", "internal/xmltext",
	}},
	{"internal/httpguard", nil},
	{"internal/libcrypto", nil},
	{"internal/timerslack", nil},
	{"internal/fastjson", nil},
	{"internal/mask", []string{"internal/fastjson"}},
	{"internal/moneytask", []string{"connectors/sdk", "engine/bpmn", "flows", "internal/payment"}},
	{"internal/network", nil},
	{"internal/oauth", nil},
	{"internal/mobile", []string{
		"connectors/sdk", "connectors/gsma", "connectors/mpesa", "connectors/phee/sendings", "connectors/phee/shape", "flows/contract",
		"internal/legacy",
	}},
	{"internal/legacy", []string{"internal/payment", "connectors/sdk", "engine/enginepb", "engine/record", "flows/contract"}},
	{"internal/legacy/current", []string{"internal/legacy", "connectors/sdk", "flows/contract", "flows/late"}},
	{"internal/legacy/notes", []string{"internal/legacy", "connectors/sdk", "flows/contract", "adapters/ams"}},
	{"internal/legacy/watch", []string{"internal/legacy", "connectors/sdk", "flows/contract", "adapters/ams", "hub/ops", "hub/callback"}},
	{"internal/rails", []string{
		"adapters/ams/wire", "connectors/rail", "connectors/sdk", "flows/contract", "internal/oauth", "internal/httpguard", "internal/payment",
		"connectors/gsma", "connectors/mpesa", "internal/decision", "internal/executor", "internal/register",
	}},
	{"internal/decision", []string{"engine/gatewaypb"}},
	{"internal/register", []string{"connectors/sdk", "engine/record", "flows"}},
	{"internal/velocity", []string{"connectors/sdk", "flows/contract", "internal/journal", "internal/payment", "internal/register"}},
	{"internal/scenario", []string{
		"internal/journal", "internal/payment", "adapters/ams", "connectors/sdk", "engine/bpmn", "engine/core", "engine/dataformat",
		"engine/record", "engine/state", "flows", "hub/tenant",
		"internal/config", "internal/hooks", "internal/legacy",
		"connectors/rail", "engine/feel", "internal/executor", "internal/moneytask", "internal/start",
	}},
	{"internal/sdksource", nil},
	{"internal/server", []string{
		"internal/archive", "internal/deployed", "internal/doctor", "internal/moneytask", "internal/amscall", "internal/velocity", "internal/mcm",
		"internal/refund",
		"internal/admitted", "internal/executor", "internal/journal", "internal/payment", "internal/start", "adapters", "connectors",
		"engine", "exporter", "flows", "hub", "internal/atomicfile", "internal/auth", "internal/certificate", "internal/config",
		"internal/rails", "internal/hooks", "internal/httpguard", "internal/mask", "internal/mobile", "internal/network", "internal/oauth",
		"internal/legacy", "internal/scenario", "internal/telemetry",
	}},
	{"internal/telemetry", []string{
		"connectors/sdk", "engine", "flows/contract", "hub/api", "hub/operations", "hub/ops",
		"internal/certificate", "internal/config", "internal/httpguard", "internal/mask", "internal/journal", "internal/tracing",
		"internal/rails",
	}},
	{"internal/testkit", nil},
	{"internal/testkit/hubtest", []string{"connectors/sdk", "internal/testkit", "internal/cli", "internal/network", "internal/freeport"}},
	{"internal/tidy", nil},
	{"internal/tracing", []string{"connectors/sdk"}},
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
	return row, ok
}

// checkImports refuses an import that the table does not allow.
func checkImports(h *House) (found []Offence) {
	for _, p := range h.Packages {
		row, ok := layerOf(p.Path)
		if !ok {
			found = append(found, Offence{
				Where: p.Path, Name: p.Path,
				What: "is not in the house table: put the code where it belongs, or add a row to internal/tidy/layers.go and docs/architecture.md with an ADR",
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
	return slices.ContainsFunc(l.allows, func(allowed string) bool {
		return allowed == everything || within(target, allowed)
	})
}

// cgoHomes are the only packages that may call C: the state, RSA signatures, which can do without (docs/adr/0032), and one prctl.
var cgoHomes = []string{"engine/storage", "internal/libcrypto", "internal/timerslack"}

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
