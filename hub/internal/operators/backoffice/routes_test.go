package backoffice

import (
	"log/slog"
	"slices"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
)

func TestEveryKindIsDeclaredAndEveryRouteHasARule(t *testing.T) {
	a, err := New(Dependencies{Dependencies: action.Dependencies{Log: slog.Default(), Store: &ops.Store{}}})
	if err != nil {
		t.Fatal(err)
	}
	var declared []contract.ActionKind
	for _, kind := range a.actions.Kinds() {
		declared = append(declared, kind.Name)
	}
	slices.Sort(declared)
	if stored := slices.Sorted(slices.Values(contract.ActionKinds())); !slices.Equal(declared, stored) {
		t.Errorf("declared %v\nstored   %v", declared, stored)
	}
	for _, r := range a.routes() {
		if _, hasRule := permissionOf(r.pattern); !hasRule {
			t.Errorf("%s has no access rule, and is not served", r.pattern)
		}
	}
}
