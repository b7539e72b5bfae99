package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// use changes the usage of the root of a process instance and returns the root's key; 0 if there is none.
func use(t *state.Tables, processInstance int64, change func(*state.Usage)) int64 {
	root := t.Root(processInstance)
	if root == nil {
		return 0
	}
	change(&root.Usage)
	t.PutElementInstance(root)
	return root.Key
}

// waited restarts the counts of an instance that continues after a wait state.
func waited(t *state.Tables, processInstance int64) {
	use(t, processInstance, func(u *state.Usage) { u.Steps, u.Written, u.Cascade = 0, 0, 0 })
}

// putVariables replaces the variables of a scope and counts the bytes.
func putVariables(t *state.Tables, v *record.Variables, all record.Document, fresh bool) {
	t.PutVariables(v.ScopeKey, all, fresh)
	use(t, v.ProcessInstanceKey, func(u *state.Usage) { u.Written += int64(len(all)) })
}
