package fieldlint

import (
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/engine/bpmn"
)

// restHeaders are those that the REST connector reads, or that Camunda's element template writes.
var restHeaders = []string{
	sdk.HeaderResultVariable, sdk.HeaderResultExpression, sdk.HeaderErrorExpression, sdk.HeaderRetryBackoff, sdk.HeaderSecretInputs,
	trace.Parent, trace.State, "elementTemplateId", "elementTemplateVersion",
}

// otherRESTInputs are read by the SDK, or are inputs of Camunda's connector that payhub's does not need.
var otherRESTInputs = []string{"tenantId", trace.Parent, trace.State, "skipEncoding", "writeTimeoutInSeconds", "groupSetCookieHeaders"}

// ignoredParts finds what an author has written, and nothing reads.
func ignoredParts(p *bpmn.Process) []string {
	found, reads := ignoredConditions(p), map[string][]string{}
	for _, f := range p.Formulas() {
		reads[f.Element] = append(reads[f.Element], f.Expr.Variables()...)
	}
	for _, e := range p.Elements {
		if isREST(e) {
			found = append(found, located(p, e.ID, ignoredByConnector(e, reads[e.ID])...)...)
		}
	}
	return found
}

func ignoredConditions(p *bpmn.Process) (found []string) {
	for _, flow := range p.Flows {
		decides := flow.Source.Type == bpmn.ExclusiveGateway || flow.Source.Type == bpmn.InclusiveGateway
		if flow.Condition != nil && !decides {
			found = append(found, located(p, flow.ID, "its condition is ignored, because it leaves no exclusive or inclusive gateway")...)
		}
	}
	return found
}

// ignoredByConnector checks a REST task whose own expressions read some variables.
func ignoredByConnector(e *bpmn.Element, ownReads []string) (problems []string) {
	for _, h := range e.Task.Headers {
		if !slices.Contains(restHeaders, h.Key) {
			problems = append(problems, "its task header "+h.Key+" is ignored: check its spelling, or put an HTTP header into the input headers")
		}
	}
	read := slices.Concat(restHandler().Variables(), otherRESTInputs, ownReads)
	for _, m := range e.Inputs {
		if !slices.Contains(read, m.Target[0]) {
			problems = append(problems, "its input "+m.Target[0]+" is not sent, because the REST connector has no input of that name")
		}
	}
	return slices.Compact(problems)
}
