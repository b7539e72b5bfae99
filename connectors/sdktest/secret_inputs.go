package sdktest

import (
	"encoding/json"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/secret"
)

// withSecretInputs adds sdk.HeaderSecretInputs to headers as the engine would if the variables were the model's input mappings.
// Headers that already have it, or that are malformed on purpose, are returned unchanged.
func withSecretInputs(headers, variables string) string {
	var value any
	var all map[string]string
	if json.Unmarshal([]byte(variables), &value) != nil || headers != "" && json.Unmarshal([]byte(headers), &all) != nil {
		return headers
	}
	if all == nil {
		all = map[string]string{}
	}
	inputs := map[string][]string{}
	collectReferences(inputs, "", value)
	if _, set := all[sdk.HeaderSecretInputs]; set || len(inputs) == 0 {
		return headers
	}
	text, _ := json.Marshal(inputs) // strings always marshal
	all[sdk.HeaderSecretInputs] = string(text)
	text, _ = json.Marshal(all)
	return string(text)
}

func collectReferences(into map[string][]string, path string, value any) {
	switch v := value.(type) {
	case string:
		if secret.Refers(v) {
			into[path] = []string{v}
		}
	case []any:
		for i, item := range v {
			collectReferences(into, path+"/"+strconv.Itoa(i), item)
		}
	case map[string]any:
		for key, item := range v {
			collectReferences(into, path+"/"+key, item)
		}
	}
}
