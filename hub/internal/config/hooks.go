package config

import (
	"reflect"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// hookEntries is a decode hook that reads one entry of a hook as a list.
func hookEntries(_, to reflect.Type, data any) (any, error) {
	isHook := to == reflect.TypeFor[contract.Entries[tenant.Binding]]() || to == reflect.TypeFor[contract.Entries[tenant.FeesBinding]]()
	if entry, isOne := data.(map[string]any); isOne && isHook {
		return []any{entry}, nil
	}
	return data, nil
}

// grantEnd reads an end that is written as a plain string.
func grantEnd(_, to reflect.Type, data any) (any, error) {
	if party, isText := data.(string); isText && to == reflect.TypeFor[tenant.GrantEnd]() {
		return map[string]any{"party": party}, nil
	}
	return data, nil
}
