package scenario

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/feel"
)

// responseScope is what a resultExpression sees: the fields of the response, and the whole as response.
type responseScope object

// Lookup implements feel.Scope.
func (s responseScope) Lookup(name string) (feel.Value, bool) {
	value, ok := s[name]
	if name == "response" {
		value, ok = s, true
	}
	text, err := json.Marshal(value)
	if err != nil || !ok {
		return feel.Null, false
	}
	return feel.FromValidJSON(text), true
}

func mapsResult(headers map[string]string) bool {
	return headers[sdk.HeaderResultVariable] != "" || headers[sdk.HeaderResultExpression] != ""
}

// mapResult returns the variables that a connector's worker makes of a response. Unlike the worker, it uses the clock of the case.
func mapResult(headers map[string]string, response object, now int64) (object, error) {
	if !mapsResult(headers) {
		return response, nil
	}
	variables := object{}
	if name := headers[sdk.HeaderResultVariable]; name != "" {
		variables[name] = response
	}
	expression := headers[sdk.HeaderResultExpression]
	if expression == "" {
		return variables, nil
	}
	program, err := feel.Parse(strings.TrimPrefix(expression, "="), feel.Camunda)
	if err != nil {
		return nil, fmt.Errorf("header %s: %w", sdk.HeaderResultExpression, err)
	}
	value, err := program.Eval(&feel.Env{Now: now, Zone: time.UTC}, responseScope(response))
	if err != nil {
		return nil, fmt.Errorf("header %s: %w", sdk.HeaderResultExpression, err)
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(value.AppendJSON(nil), &fields); err != nil {
		return nil, fmt.Errorf("header %s: its result is not a context", sdk.HeaderResultExpression)
	}
	for name, field := range fields {
		variables[name] = field
	}
	return variables, nil
}
