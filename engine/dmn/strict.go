package dmn

import (
	"errors"
	"fmt"

	"github.com/payhub/payhub/engine/feel"
)

// Check evaluates a decision strictly for a sample of its input, including the rules that the sample does not reach. It returns the first
// [feel.ErrStrict] with its place. It ignores other failures, because they may depend on the sample's values.
// numeral is that of [feel.Env].
func (m *Model) Check(id string, sample feel.Scope, numeral string) error {
	n := m.invocable(id)
	if n == nil {
		return fmt.Errorf("no decision found with id '%s'", id)
	}
	r := &run{env: &feel.Env{Strict: true, Numeral: numeral}, variables: sample, standard: m.standard, result: &Result{}, checking: true}
	_, err := r.env.Run(func() (feel.Value, error) { return r.value(n) })
	if !errors.Is(err, feel.ErrStrict) {
		return nil
	}
	if r.failedRule > 0 {
		err = fmt.Errorf("rule %d: %w", r.failedRule, err)
	}
	return fmt.Errorf("decision '%s': %w", r.result.FailedDecisionID, err)
}

// OnlyOutput returns the name of the output of a decision table that has just one, which its result lacks. It is empty otherwise.
func (m *Model) OnlyOutput(id string) string {
	n := m.invocable(id)
	if n == nil {
		return ""
	}
	return n.onlyOutput
}

// checkRules evaluates every entry of a table.
func (t *table) checkRules(r *run, scope feel.Scope, inputs []EvaluatedInput) error {
	for i := range t.rules {
		if err := t.rules[i].check(r.env, scope, inputs); err != nil {
			r.failedRule = i + 1
			return err
		}
	}
	return nil
}

func (r *rule) check(env *feel.Env, scope feel.Scope, inputs []EvaluatedInput) error {
	for _, c := range r.tests {
		if _, err := c.tests.EvalTests(env, scope, inputs[c.input].Value); err != nil {
			return err
		}
	}
	for _, output := range r.outputs {
		if _, err := output.Eval(env, scope); err != nil {
			return err
		}
	}
	return nil
}
