package sdk

import (
	"encoding/json"
	"maps"
	"slices"
)

// localsVariable lists the names of the variables that a task has itself. The engine adds it to a job if the worker fetches it.
const localsVariable = "payhubLocals"

// OwnInputsOnly makes a handler ignore the variables that a task inherits from outer scopes, so that its input is what the task itself
// maps. It has no effect on Zeebe, which does not distinguish them.
func OwnInputsOnly() HandlerOption { return func(s *settings) { s.ownInputsOnly = true } }

// withoutInherited removes the inherited variables of a job, except those that the SDK reads for itself.
func withoutInherited(text []byte) ([]byte, error) {
	var variables map[string]json.RawMessage
	if err := json.Unmarshal(text, &variables); err != nil || variables[localsVariable] == nil {
		return text, err
	}
	var locals []string
	if err := json.Unmarshal(variables[localsVariable], &locals); err != nil {
		return nil, err
	}
	maps.DeleteFunc(variables, func(name string, _ json.RawMessage) bool {
		return !slices.Contains(locals, name) && !slices.Contains(ownVariables, name)
	})
	kept := []byte("{") // json.Marshal would respell the values
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		if len(kept) > 1 {
			kept = append(kept, ',')
		}
		quoted, _ := json.Marshal(name) // a string always has a JSON form
		kept = append(append(append(kept, quoted...), ':'), variables[name]...)
	}
	return append(kept, '}'), nil
}
