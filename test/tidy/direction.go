package tidy

import (
	"fmt"
	"go/ast"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

var (
	// legPackages admit and execute the operations of payments with legs (docs/adr/0040).
	legPackages = []string{
		"connectors/rail", "hub/internal/execution/executor", "internal/payment", "hub/internal/execution/places",
	}
	// legacyPackages serve only flows without legs.
	legacyPackages = []string{"internal/phee/jobs", "internal/phee/reaper", "internal/phee/late", "internal/phee/observer"}
	// inferringPackages also has the workers of Payment Hub EE. They are a supported feature, but none of its flows has legs.
	inferringPackages = append([]string{"internal/phee"}, legacyPackages...)
)

// checkLegacy keeps the mechanisms of released flows away from payments with legs. Unlike the house table, it follows imports to any depth.
func checkLegacy(h *House) (found []Offence) {
	imports := map[string][]string{}
	for _, p := range h.Packages {
		for _, f := range p.Files {
			for _, spec := range f.Syntax.Imports {
				path, _ := strconv.Unquote(spec.Path.Value)
				if target, inside := strings.CutPrefix(path, module+"/"); inside {
					imports[p.Path] = append(imports[p.Path], target)
				}
			}
		}
	}
	for _, p := range h.Packages {
		if !withinAny(p.Path, legPackages) || p.Path == "internal/payment/journal" { // it reads payments of both kinds
			continue
		}
		if chain := chainToLegacy(imports, p.Path, map[string]bool{}); chain != nil {
			found = append(found, Offence{
				Where: p.Path, Name: p.Path,
				What: fmt.Sprintf("depends on the mechanisms of released flows: %s", strings.Join(chain, " -> ")),
			})
		}
	}
	return found
}

// checkLegacyFiles lets a reader skip the flows without legs: outside their own packages, only files named legacy*.go import them.
func checkLegacyFiles(h *House) (found []Offence) {
	for _, p := range h.Packages {
		if withinAny(p.Path, inferringPackages) {
			continue
		}
		for _, f := range p.Files {
			i := slices.IndexFunc(f.Syntax.Imports, importsLegacy)
			if i < 0 || strings.HasPrefix(filepath.Base(f.Path), "legacy") {
				continue
			}
			found = append(found, Offence{
				Where: h.at(f.Syntax.Imports[i].Pos()), Name: f.Path,
				What: "imports the code of flows without legs: use package journal, or move that code to a file named legacy*.go",
			})
		}
	}
	return found
}

// forwarding lists the released packages that only forward, each with its replacement and the released packages that may still name it.
var forwarding = []struct {
	path, replacement string
	users             []string
}{
	{"hub/operations", "hub/internal/operators/backoffice", nil},
	{"hub/ops", "internal/ops", []string{"internal/ops/opsstore", "hub/operations", "hub/internal/operators/enginequery"}},
}

// checkForwarding keeps those packages for outside programs, so that none of the hub's own code comes to depend on them again.
func checkForwarding(h *House) (found []Offence) {
	for _, facade := range forwarding {
		importsFacade := func(spec *ast.ImportSpec) bool { return spec.Path.Value == strconv.Quote(module+"/"+facade.path) }
		for _, p := range h.Packages {
			if within(p.Path, "test") || slices.Contains(facade.users, p.Path) {
				continue
			}
			for _, f := range p.Files {
				if i := slices.IndexFunc(f.Syntax.Imports, importsFacade); i >= 0 {
					found = append(found, Offence{
						Where: h.at(f.Syntax.Imports[i].Pos()), Name: f.Path,
						What: fmt.Sprintf("imports %s, which only forwards: use %s", facade.path, facade.replacement),
					})
				}
			}
		}
	}
	return found
}

func importsLegacy(spec *ast.ImportSpec) bool {
	path, _ := strconv.Unquote(spec.Path.Value)
	return withinAny(strings.TrimPrefix(path, module+"/"), legacyPackages)
}

// chainToLegacy returns the imports that lead from a package to an inferring one; nil if there are none.
func chainToLegacy(imports map[string][]string, from string, seen map[string]bool) []string {
	if withinAny(from, inferringPackages) {
		return []string{from}
	}
	if seen[from] {
		return nil
	}
	seen[from] = true
	for _, next := range imports[from] {
		if chain := chainToLegacy(imports, next, seen); chain != nil {
			return append([]string{from}, chain...)
		}
	}
	return nil
}

func withinAny(path string, roots []string) bool {
	return slices.ContainsFunc(roots, func(root string) bool { return within(path, root) })
}
