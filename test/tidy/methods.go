package tidy

import (
	"fmt"
	"go/types"
	"strconv"
	"strings"
)

// checkMethods reports types with too many methods, exported or not. A type in the baseline may keep its size, but not grow.
func checkMethods(h *House) (found []Offence) {
	baseline := h.methodLimits()
	for _, t := range h.sizedTypes() {
		allowed := max(maxMethods, baseline[t.name])
		if t.NumMethods() <= allowed {
			continue
		}
		found = append(found, Offence{
			Where: h.at(t.Obj().Pos()), Name: t.name + " methods",
			What: fmt.Sprintf("%s has %d methods, %d are allowed: split the type by subject", t.Obj().Name(), t.NumMethods(), allowed),
		})
	}
	return found
}

// methodLimits returns how many methods each type of the baseline may have.
func (h *House) methodLimits() map[string]int {
	limits := map[string]int{}
	for line := range strings.Lines(h.read(methodsBaseline)) {
		name, count, _ := strings.Cut(strings.TrimSpace(line), " ")
		limits[name], _ = strconv.Atoi(count) // an unreadable count exempts nothing
	}
	return limits
}

// sizedType is a type that the size rules apply to. Its name has the package's path, as in hub/api.API.
type sizedType struct {
	*types.Named
	name string
}

// sizedTypes lists the types that are not generated. It leaves out the configuration, which is a list by nature.
func (h *House) sizedTypes() (sized []sizedType) {
	for _, p := range h.Packages {
		if p.Path == "hub/internal/server/config" || len(p.Files) == 0 {
			continue
		}
		scope := p.Types.Scope()
		for _, name := range scope.Names() {
			object, ok := scope.Lookup(name).(*types.TypeName)
			if !ok || object.IsAlias() || !h.written(p, object) {
				continue
			}
			named, ok := object.Type().(*types.Named)
			if ok {
				sized = append(sized, sizedType{Named: named, name: p.Path + "." + name})
			}
		}
	}
	return sized
}
