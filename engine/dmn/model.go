// Package dmn reads and evaluates decision models (DMN 1.1 to 1.5).
//
// [Parse] compiles a resource into a [Model] once; [Model.Evaluate] evaluates one of its decisions. In the Camunda profile
// both follow Zeebe 8.8, and in the DMN profile the standard. docs/reference/bpmn.md lists the differences.
//
// The package is pure: time, randomness and the budget come from the [feel.Env], and imported models from [Options].
//
// This package is not part of the supported API, and may change in any release.
package dmn

import (
	"fmt"

	"github.com/payhub/payhub/engine/feel"
)

// Options say how a resource is read. The zero value is the Camunda profile.
type Options struct {
	Profile feel.Profile
	// Import returns the resource of an imported namespace; location is the import's locationURI and may be empty. Only the
	// DMN profile has imports.
	Import func(namespace, location string) (resource string, data []byte, err error)
}

// Model is a compiled resource. It must not be changed, and is safe for concurrent use with one Env per evaluation.
type Model struct {
	// ID, Name and Namespace are those of the definitions element.
	ID, Name, Namespace string
	// Decisions are in document order.
	Decisions []Decision
	// Warnings name what is valid but unlikely to be intended, each with its place.
	Warnings []string

	standard bool
	nodes    []*node
	byID     map[string]*node
	imports  []imported
	types    []*feel.Type
	keys     []string // of the contexts that the model defines
}

// Decision identifies a decision of a model.
type Decision struct{ ID, Name, VersionTag string }

// Result is the output of an evaluation and its trace.
type Result struct {
	// Output is null when the evaluation failed.
	Output feel.Value
	// Decisions are in the order in which they ended: the requested or the failed one is last. In the Camunda profile they
	// include the calls of business knowledge models, as in Zeebe.
	Decisions []EvaluatedDecision
	// FailedDecisionID is empty when the evaluation succeeded.
	FailedDecisionID string
}

// EvaluatedDecision is the trace of one decision. Only a decision table has inputs and rules.
type EvaluatedDecision struct {
	ID, Name string
	// Type is DECISION_TABLE, LITERAL_EXPRESSION, CONTEXT, INVOCATION, LIST, RELATION or UNKNOWN.
	Type   string
	Output feel.Value
	Inputs []EvaluatedInput
	Rules  []MatchedRule
}

// EvaluatedInput is the value of an input column. Name is its label, or else its expression.
type EvaluatedInput struct {
	ID, Name string
	Value    feel.Value
}

// MatchedRule is a rule that matched. Index counts from 1.
type MatchedRule struct {
	ID      string
	Index   int
	Outputs []EvaluatedOutput
}

// EvaluatedOutput is the value of an output column in a matched rule. Name is its label, or else its name.
type EvaluatedOutput struct {
	ID, Name string
	Value    feel.Value
}

// Parse reads and validates a resource. The error names the resource, the position and the element.
//
// In the DMN profile a fault in the logic of a decision or knowledge model is reported when that logic is evaluated.
func Parse(resource string, data []byte, options Options) (*Model, error) {
	l := loader{options: options, models: map[string]*Model{}}
	return l.load(resource, data, "")
}

// Evaluate evaluates the decision with the given id over the variables of scope, which may be nil. In the DMN profile id
// may also be that of a decision service, or a name. One budget of env covers the whole evaluation, and env holds the
// warnings afterwards. On failure the error has Zeebe's message and the result still has the trace.
func (m *Model) Evaluate(env *feel.Env, id string, scope feel.Scope) (Result, error) {
	var result Result
	output, err := env.Run(func() (feel.Value, error) {
		r := &run{env: env, variables: scope, standard: m.standard, result: &result}
		switch n := m.invocable(id); {
		case n == nil:
			return feel.Null, fmt.Errorf("no decision found with id '%s'", id)
		case n.kind == serviceNode:
			return r.serviceOverVariables(n)
		default:
			return r.value(n)
		}
	})
	if err != nil {
		if result.FailedDecisionID == "" {
			result.FailedDecisionID = id
		}
		return result, fmt.Errorf("Expected to evaluate decision '%s', but %w", id, err)
	}
	result.Output = output
	return result, nil
}

func (m *Model) invocable(id string) *node {
	if n := m.byID[id]; n != nil && (n.kind == decisionNode || n.kind == serviceNode) {
		return n
	}
	for _, n := range m.nodes {
		if m.standard && n.name == id && (n.kind == decisionNode || n.kind == serviceNode) {
			return n
		}
	}
	return nil
}
