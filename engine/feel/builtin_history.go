package feel

// History is a [Scope] that knows who has acted in a process instance.
type History interface {
	// CompletedBy returns who has completed a task, or "". exists is false if the process has no element with this id.
	CompletedBy(elementID string) (name string, exists bool)
}

// historyFunctions are payhub's own.
var historyFunctions = []builtin{
	def("completedBy", "task s", completedBy),
}

func completedBy(m *machine, args []Value) Value {
	history, inProcess := m.frame.scope.(History)
	if !inProcess {
		return m.illegal("completedBy", args)
	}
	elementID, _ := args[0].AsString()
	name, exists := history.CompletedBy(elementID)
	switch {
	case !exists:
		return m.illegal("completedBy", args)
	case name == "":
		return Null
	}
	return String(name)
}
