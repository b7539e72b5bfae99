// Package fieldlint finds the expressions of a process that are always null, or that compare a field with a value which it never has.
// FEEL does not fail on those, so a condition that should stop a payment would silently be false.
package fieldlint

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// Warnings lists the findings in a process whose bindings are not known. isFlow is true if it has money tasks.
func Warnings(p *bpmn.Process, isFlow bool) []string {
	start := likelyScope(p, isFlow)
	return slices.Concat(findings(p, start), forgottenEqualsSigns(p, start), unimplementedInputs(p), ignoredParts(p))
}

// Faults lists the [Warnings] that prove a rule of a flow or a hook wrong. Any other process may get variables of any shape.
func Faults(p *bpmn.Process, isFlow bool) []string {
	own := assignmentsOf(p).names
	isHook := readsPayment(p) && (own["allowed"] || own["fee"])
	if !isFlow && !isHook {
		return nil
	}
	return slices.Concat(findings(p, likelyScope(p, isFlow)), ignoredConditions(p))
}

func readsPayment(p *bpmn.Process) bool {
	return slices.ContainsFunc(p.Formulas(), func(f bpmn.Formula) bool { return slices.Contains(f.Expr.Variables(), "payment") })
}

// likelyScope is that of a hook for a process that reads payment and does not set it. It may as well have a caller that passes further
// variables, unless it returns a screening's verdict.
func likelyScope(p *bpmn.Process, isFlow bool) scope {
	own := assignmentsOf(p).names
	switch {
	case isFlow && hasTasksOfHook(p) && !readsPayment(p): // It may be an agreement, whose caller chooses its variables.
		return scope{known: withFacts(variables{contract.VarStartedPayment: ofFlow()[contract.VarStartedPayment]}, p), hasFacts: true}
	case isFlow && hasTasksOfHook(p):
		return hookScope(contract.HookCommitted, p)
	case isFlow:
		return scope{known: withFacts(ofFlow(), p), hasFacts: true}
	case own["allowed"] && readsPayment(p):
		return hookScope(contract.HookScreening, p)
	case !readsPayment(p):
		return scope{known: variables{}}
	}
	fees, notification := scope{known: ofHook(contract.HookFees)}, scope{known: ofHook(contract.HookNotification)}
	if len(findings(p, notification)) < len(findings(p, fees)) {
		return notification
	}
	return fees
}

// CheckHook returns an error if a tenant binds the process as a hook, and it has a finding as that hook.
func CheckHook(t tenant.Tenant, p *bpmn.Process) error {
	for _, call := range t.AllHooks() {
		if call.Process != p.ID {
			continue
		}
		found := append(findings(p, withFees(hookScope(call.Hook, p), call)), forbiddenTasks(p, call.Hook)...)
		for _, f := range p.Formulas() {
			found = append(found, located(p, f.Element, Unlisted(t, AttributesIn(f.Expr.Source()))...)...)
		}
		if len(found) > 0 {
			return fmt.Errorf("the %s hook of tenant %q is faulty: %s", call.Hook, t.ID, strings.Join(found, "; "))
		}
	}
	return nil
}

func hookScope(hook string, p *bpmn.Process) scope {
	const closed = "a hook does not get that variable, and this process does not set it"
	known := withFacts(ofHook(hook), p)
	if hook == contract.HookCommitted {
		known[contract.VarStartedPayment] = ofFlow()[contract.VarStartedPayment]
	}
	return scope{known: known, closed: closed, hasFacts: hook != contract.HookNotification}
}

func located(p *bpmn.Process, id string, problems ...string) (found []string) {
	for _, problem := range problems {
		found = append(found, fmt.Sprintf("process %s: element %s: %s", p.ID, id, problem))
	}
	return found
}

// findings checks every expression of a process that starts in a scope.
func findings(p *bpmn.Process, start scope) (found []string) {
	own := assignmentsOf(p)
	for _, f := range p.Formulas() {
		found = append(found, located(p, f.Element, start.of(p, f, own).problems(f.Expr.Reads())...)...)
	}
	for _, e := range p.Elements {
		if isREST(e) {
			found = append(found, located(p, e.ID, slices.Concat(headerProblems(e), droppedResults(e, start))...)...)
		}
	}
	return slices.Compact(found)
}

// droppedResults finds the results of a REST task that have the name of one of the hub's facts, which they cannot replace.
func droppedResults(e *bpmn.Element, start scope) (found []string) {
	results, _ := resultsOf(e)
	for _, name := range results {
		if start.hasFacts && start.known[name] != nil && !mapsConstant(e, name) {
			found = append(found, "its result "+name+" is dropped, because the hub sets that variable: give it another name")
		}
	}
	return found
}

// headerProblems checks the expressions that the REST connector evaluates.
func headerProblems(e *bpmn.Element) []string {
	fields := ofResponse()
	found := expressionProblems(e, sdk.HeaderResultExpression, fields, nil)
	results, complete := resultsOf(e)
	if !complete {
		return found
	}
	for _, name := range results {
		fields[name] = anything
	}
	return append(found, expressionProblems(e, sdk.HeaderErrorExpression, fields, ofError())...)
}

// expressionProblems checks a header that reads some fields, by name or in response, and some further variables.
func expressionProblems(e *bpmn.Element, name string, fields, further variables) (found []string) {
	program, err := sdk.CompileHeader(name, header(e, name))
	if err != nil {
		return []string{"its header " + name + " is not valid FEEL"}
	}
	if program == nil {
		return nil
	}
	s := scope{known: maps.Clone(fields), closed: "a task's header reads only its result, and no variable of the process"}
	s.known["response"] = object(fields)
	maps.Copy(s.known, further)
	for _, problem := range slices.Concat(s.problems(program.Reads()), program.UnknownCalls()) {
		found = append(found, "in its header "+name+", "+problem)
	}
	return found
}

// forgottenEqualsSigns finds the inputs that are strings, although they are written as expressions.
func forgottenEqualsSigns(p *bpmn.Process, start scope) (found []string) {
	own := assignmentsOf(p)
	for _, e := range p.Elements {
		for _, m := range e.Inputs {
			if m.Source == nil || !m.Source.IsStatic() || namesAccount(e, m) {
				continue
			}
			program, err := feel.Parse(m.Text, feel.Camunda)
			if err != nil {
				continue
			}
			isKnownPath := func(r feel.Read) bool {
				return len(r.Path) > 1 && (start.known[r.Path[0]] != nil || own.names[r.Path[0]])
			}
			isJSONBody := m.Target[0] == "body" && json.Valid([]byte(m.Text))
			isContext := strings.HasPrefix(strings.TrimSpace(m.Text), "{") && !isJSONBody
			if isContext || slices.ContainsFunc(program.Reads(), isKnownPath) {
				problem := "its input " + strings.Join(m.Target, ".") + " is a string: start it with = to make it an expression"
				found = append(found, located(p, e.ID, problem)...)
			}
		}
	}
	return found
}

// namesAccount reports whether an input is the request.of of a balance, whose text, such as payer.savings, only looks like a path.
func namesAccount(e *bpmn.Element, m bpmn.Mapping) bool {
	if e.Task == nil || e.Task.Type == nil {
		return false
	}
	jobType, _ := e.Task.Type.Static().AsString()
	return jobType == contract.JobPaymentBalance && slices.Equal(m.Target, []string{contract.VarRequest, "of"})
}

// unimplementedInputs finds the inputs of Camunda's REST connector at which payhub's raises an incident.
func unimplementedInputs(p *bpmn.Process) (found []string) {
	for _, e := range p.Elements {
		for _, m := range e.Inputs {
			text := strings.TrimSpace(strings.TrimPrefix(m.Text, "="))
			storesResponse := m.Target[0] == "storeResponse" && !slices.Contains([]string{"", "false", "null"}, text)
			hasDocument := strings.Contains(text, "camunda.document.type") || strings.Contains(text, "camunda.function.type")
			if isREST(e) && (storesResponse || m.Target[0] == "body" && hasDocument) {
				problem := "its input " + m.Target[0] + " raises an incident: payhub has neither Camunda's documents nor its intrinsic functions"
				found = append(found, located(p, e.ID, problem)...)
			}
		}
	}
	return found
}
