package tidy

import (
	"slices"
	"strconv"
	"strings"
)

// folders are the top-level folders of the product. Each may depend only on those before it.
var folders = []string{"flows", "engine", "connectors", "adapters", "exporter", "hub"}

// checkDirection keeps the folders importing one way. Unlike the house table, it follows imports through internal/ to any depth.
func checkDirection(h *House) (found []Offence) {
	imports := h.imports()
	for i, folder := range folders {
		for _, p := range h.Packages {
			if !within(p.Path, folder) {
				continue
			}
			if chain := chainTo(folders[i+1:], imports, p.Path, map[string]bool{}); chain != nil {
				found = append(found, Offence{Where: p.Path, Name: p.Path, What: "depends on a later folder: " + strings.Join(chain, " -> ")})
			}
		}
	}
	return found
}

// legPackages admit and execute the operations of payments with legs (docs/adr/0040).
var legPackages = []string{"connectors/rail", "hub/internal/execution/executor", "internal/payment", "hub/internal/execution/places"}

// checkObserver keeps the mechanisms of flows that move money themselves away from payments with legs, to any depth.
func checkObserver(h *House) (found []Offence) {
	imports := h.imports()
	for _, p := range h.Packages {
		if !withinAny(p.Path, legPackages) || p.Path == "internal/payment/journal" { // it reads payments of both kinds
			continue
		}
		if chain := chainTo([]string{"internal/phee"}, imports, p.Path, map[string]bool{}); chain != nil {
			found = append(found, Offence{
				Where: p.Path, Name: p.Path, What: "depends on the mechanisms of flows without legs: " + strings.Join(chain, " -> "),
			})
		}
	}
	return found
}

// imports has the packages of the module that each package imports.
func (h *House) imports() map[string][]string {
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
	return imports
}

// chainTo returns the imports that lead from a package into one of some folders; nil if there are none.
func chainTo(targets []string, imports map[string][]string, from string, seen map[string]bool) []string {
	if withinAny(from, targets) {
		return []string{from}
	}
	if seen[from] {
		return nil
	}
	seen[from] = true
	for _, next := range imports[from] {
		if chain := chainTo(targets, imports, next, seen); chain != nil {
			return append([]string{from}, chain...)
		}
	}
	return nil
}

func withinAny(path string, roots []string) bool {
	return slices.ContainsFunc(roots, func(root string) bool { return within(path, root) })
}
