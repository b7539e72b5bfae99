package kit

import (
	"encoding/json"
	"math/rand/v2"
	"time"

	"github.com/payhub/payhub/engine/feel"
)

// Variables is a FEEL scope over one JSON object.
type Variables map[string]feel.Value

// Lookup finds a variable.
func (v Variables) Lookup(name string) (feel.Value, bool) {
	value, ok := v[name]
	return value, ok
}

// CurrentEnv returns a FEEL environment with the current time, the local zone and a random seed.
func CurrentEnv() *feel.Env {
	return &feel.Env{Now: time.Now().UnixMilli(), Seed: rand.Uint64()}
}

// ReadVariables reads a JSON object as a scope.
func ReadVariables(command, text string) (Variables, error) {
	scope := Variables{}
	if err := CheckVariables(command, text); err != nil || text == "" {
		return scope, err
	}
	var object map[string]json.RawMessage
	if err := json.Unmarshal([]byte(text), &object); err != nil {
		return nil, Usage(command, err.Error(), "")
	}
	for name, raw := range object {
		value, err := feel.FromJSON(raw)
		if err != nil {
			return nil, Usage(command, name+": "+err.Error(), "")
		}
		scope[name] = value
	}
	return scope, nil
}
