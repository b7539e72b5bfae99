package config

import (
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/auth"
)

// noApprovals is the entry of operations.fourEyes that lets one user act alone.
const noApprovals = "none"

// approvable lists the values of operations.fourEyes.
func approvable() (names []string) {
	for _, kind := range contract.ActionKinds() {
		names = append(names, string(kind))
	}
	return append(names, auth.FurtherApprovals()...)
}

// AllApprovals is what an empty operations.fourEyes stands for. A leaked key must not wait for an approver.
func AllApprovals() []string {
	return slices.DeleteFunc(approvable(), func(name string) bool { return name == string(contract.ActionRevokeKey) })
}

// resolveApprovals leaves the list empty only if one user may act alone.
func (l *Loaded) resolveApprovals() {
	switch listed := &l.Operations.FourEyes; {
	case slices.Equal(*listed, []string{noApprovals}):
		*listed = nil
	case len(*listed) == 0 && !l.IsSandbox():
		*listed = AllApprovals()
	}
}

func (l *Loaded) validateApprovals(refuse func(key, format string, args ...any)) {
	for _, name := range l.Operations.FourEyes {
		if !slices.Contains(approvable(), name) {
			refuse("operations.fourEyes", "has %q, but there is no action of that name: use any of %v, or only %s", name, approvable(), noApprovals)
		}
	}
}
