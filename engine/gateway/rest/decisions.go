package rest

import "context"

// DecisionQueries is implemented by Queries that know decisions too.
type DecisionQueries interface {
	DecisionDefinitions(ctx context.Context, s Search) (Found[DecisionDefinition], error)
	DecisionRequirements(ctx context.Context, s Search) (Found[DecisionRequirements], error)
	// DecisionXML is the model of a decision or of a DMN resource.
	DecisionXML(ctx context.Context, key int64) (string, error)
	DecisionInstances(ctx context.Context, s Search) (Found[DecisionInstance], error)
	DecisionInstance(ctx context.Context, id string) (DecisionInstanceDetails, error)
}

// DecisionDefinition is a deployed version of a decision.
type DecisionDefinition struct {
	Key             int64  `json:"decisionDefinitionKey,string"`
	ID              string `json:"decisionDefinitionId"`
	Name            string `json:"name"`
	Version         int32  `json:"version"`
	RequirementsKey int64  `json:"decisionRequirementsKey,string"`
	RequirementsID  string `json:"decisionRequirementsId"`
	Tenant          string `json:"tenantId"`

	RequirementsName    string `json:"decisionRequirementsName"`
	RequirementsVersion int32  `json:"decisionRequirementsVersion"`
}

// DecisionRequirements is a deployed DMN resource.
type DecisionRequirements struct {
	Key          int64  `json:"decisionRequirementsKey,string"`
	ID           string `json:"decisionRequirementsId"`
	Name         string `json:"decisionRequirementsName"`
	Version      int32  `json:"version"`
	ResourceName string `json:"resourceName"`
	Tenant       string `json:"tenantId"`
}

// DecisionInstance is one decision of an evaluation. A key that does not apply is -1, because the Java client needs all of them.
type DecisionInstance struct {
	ID              string `json:"decisionEvaluationInstanceKey"`
	EvaluationKey   int64  `json:"decisionEvaluationKey,string"`
	State           string `json:"state"` // EVALUATED or FAILED
	EvaluationDate  Time   `json:"evaluationDate"`
	Failure         string `json:"evaluationFailure,omitempty"`
	DecisionKey     int64  `json:"decisionDefinitionKey,string"`
	DecisionID      string `json:"decisionDefinitionId"`
	DecisionName    string `json:"decisionDefinitionName"`
	DecisionVersion int32  `json:"decisionDefinitionVersion"`
	DecisionType    string `json:"decisionDefinitionType"`
	RootDecisionKey int64  `json:"rootDecisionDefinitionKey,string"` // -1 if the evaluation failed
	Result          string `json:"result"`                           // JSON
	DefinitionKey   int64  `json:"processDefinitionKey,string"`
	InstanceKey     int64  `json:"processInstanceKey,string"`
	ElementKey      int64  `json:"elementInstanceKey,string"`
	Tenant          string `json:"tenantId"`
}

// DecisionInstanceDetails adds the inputs and matched rules of a decision table.
type DecisionInstanceDetails struct {
	DecisionInstance
	Inputs []DecisionInput `json:"evaluatedInputs"`
	Rules  []DecisionRule  `json:"matchedRules"`
}

// DecisionInput is an evaluated input.
type DecisionInput struct {
	ID    string `json:"inputId"`
	Name  string `json:"inputName"`
	Value string `json:"inputValue"` // JSON
}

// DecisionRule is a rule that matched.
type DecisionRule struct {
	ID      string           `json:"ruleId"`
	Index   int32            `json:"ruleIndex"`
	Outputs []DecisionOutput `json:"evaluatedOutputs"`
}

// DecisionOutput is an evaluated output.
type DecisionOutput struct {
	ID    string `json:"outputId"`
	Name  string `json:"outputName"`
	Value string `json:"outputValue"` // JSON
}

var (
	decisionDefinitionFields = fields{
		"decisionDefinitionKey": keyed, "decisionDefinitionId": text, "name": text, "version": number, "decisionRequirementsKey": keyed,
		"decisionRequirementsId": text, "isLatestVersion": flag, "tenantId": text,
	}
	decisionRequirementsFields = fields{
		"decisionRequirementsKey": keyed, "decisionRequirementsId": text, "decisionRequirementsName": text, "version": number, "resourceName": text, "tenantId": text,
	}
	decisionInstanceFields = fields{
		"decisionEvaluationInstanceKey": text, "decisionEvaluationKey": keyed, "state": text, "evaluationDate": moment, "evaluationFailure": text,
		"decisionDefinitionKey": keyed, "decisionDefinitionId": text, "decisionDefinitionName": text, "decisionDefinitionVersion": number,
		"decisionDefinitionType": text, "processDefinitionKey": keyed, "processInstanceKey": keyed, "elementInstanceKey": keyed, "tenantId": text,
	}
)

func (a *api) decisionQueries() []served {
	definitions, requirements := optional(DecisionQueries.DecisionDefinitions), optional(DecisionQueries.DecisionRequirements)
	xml := optional(func(q DecisionQueries, ctx context.Context, key int64) (xmlText, error) {
		model, err := q.DecisionXML(ctx, key)
		return xmlText(model), err
	})
	const definition, resource = "decisionDefinitionKey", "decisionRequirementsKey"
	return []served{
		{"POST", "/decision-definitions/search", search(a, decisionDefinitionFields, definitions)},
		{"GET", "/decision-definitions/{decisionDefinitionKey}", get(a, definition, byKey[int64](definition, definitions))},
		{"GET", "/decision-definitions/{decisionDefinitionKey}/xml", get(a, definition, xml)},
		{"POST", "/decision-requirements/search", search(a, decisionRequirementsFields, requirements)},
		{"GET", "/decision-requirements/{decisionRequirementsKey}", get(a, resource, byKey[int64](resource, requirements))},
		{"GET", "/decision-requirements/{decisionRequirementsKey}/xml", get(a, resource, xml)},
		{"POST", "/decision-instances/search", a.searchDecisionInstances},
		{"GET", "/decision-instances/{decisionEvaluationInstanceKey}", a.getDecisionInstance},
		{"GET", "/resources/{resourceKey}", get(a, "resourceKey", getResource)},
		{"GET", "/resources/{resourceKey}/content", get(a, "resourceKey", getResourceContent)},
	}
}

func (a *api) searchDecisionInstances(c *call) (any, error) {
	hide := a.hiderFor(c)
	find := func(q DecisionQueries, ctx context.Context, s Search) (Found[DecisionInstance], error) {
		found, err := q.DecisionInstances(ctx, s)
		for i := range found.Items {
			d := &found.Items[i]
			d.Result = hide.masked(d.Result, d.DecisionID, d.DecisionName)
		}
		return found, err
	}
	return search(a, decisionInstanceFields, optional(find))(c)
}

func (a *api) getDecisionInstance(c *call) (any, error) {
	queries, err := a.asked(c)
	if err != nil {
		return nil, err
	}
	d, err := optional(DecisionQueries.DecisionInstance)(queries, c.Context(), c.PathValue("decisionEvaluationInstanceKey"))
	if err != nil {
		return nil, err
	}
	hide := a.hiderFor(c)
	d.Inputs, d.Rules = list(d.Inputs), list(d.Rules)
	d.Result = hide.masked(d.Result, d.DecisionID, d.DecisionName)
	for i, in := range d.Inputs {
		d.Inputs[i].Value = hide.masked(in.Value, in.Name, in.ID)
	}
	for _, rule := range d.Rules {
		for i, out := range rule.Outputs {
			rule.Outputs[i].Value = hide.masked(out.Value, out.Name, out.ID)
		}
	}
	d.Failure = hide.masked(d.Failure, "")
	return d, nil // not through shown, which hides every inputValue
}
