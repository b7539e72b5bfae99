package dmn

import (
	"regexp"
	"slices"
	"strings"
)

const expressions = "literalExpression decisionTable context invocation functionDefinition list relation conditional filter for some every"

// childrenOf lists what the elements that affect a result may contain, so that a misspelt element is not ignored.
var childrenOf = map[string]string{
	"definitions": "import itemDefinition decision businessKnowledgeModel decisionService inputData knowledgeSource association " +
		"textAnnotation group elementCollection performanceIndicator organizationUnit",
	"decision": "question allowedAnswers variable informationRequirement knowledgeRequirement authorityRequirement supportedObjective " +
		"impactedPerformanceIndicator decisionMaker decisionOwner usingProcess usingTask " + expressions,
	"businessKnowledgeModel": "variable encapsulatedLogic knowledgeRequirement authorityRequirement",
	"decisionService":        "variable outputDecision encapsulatedDecision inputDecision inputData",
	"informationRequirement": "requiredDecision requiredInput",
	"knowledgeRequirement":   "requiredKnowledge",
	"decisionTable":          "input output annotation rule",
	"input":                  "inputExpression inputValues",
	"output":                 "outputValues defaultOutputEntry",
	"rule":                   "inputEntry outputEntry annotationEntry",
	"inputEntry":             "text",
	"outputEntry":            "text",
	"literalExpression":      "text importedValues",
	"context":                "contextEntry",
	"contextEntry":           "variable " + expressions,
	"invocation":             "binding " + expressions,
	"binding":                "parameter " + expressions,
	"encapsulatedLogic":      "formalParameter " + expressions,
	"functionDefinition":     "formalParameter " + expressions,
	"list":                   expressions,
	"relation":               "column row",
	"row":                    expressions,
}

// knownAttributes are those of the elements in childrenOf.
var knownAttributes = strings.Fields("xmlns id name label typeRef namespace expressionLanguage typeLanguage exporter exporterVersion " +
	"hitPolicy aggregation preferredOrientation outputLabel kind")

var validID = regexp.MustCompile(`^[\pL_][\pL\pN\pM._·-]*$`)

// validate checks the structure below e. The Camunda profile also checks ids and attributes, as Zeebe's XML schema does.
func validate(e *element, standard bool, ids map[string]bool) error {
	if id := e.attr("id"); id != "" && !standard {
		if !validID.MatchString(id) {
			return e.errorf("an id must start with a letter or '_' and contain only letters, digits, '.', '-' and '_'")
		}
		if ids[id] {
			return e.errorf("another element has the same id")
		}
		ids[id] = true
	}
	children, checked := childrenOf[e.name]
	for _, a := range e.attributes {
		if checked && !standard && a.Name.Space == "" && !slices.Contains(knownAttributes, a.Name.Local) {
			return e.errorf("unknown attribute '%.200s'", a.Name.Local)
		}
	}
	for _, c := range e.children {
		if c.name == "description" || c.name == "extensionElements" {
			continue
		}
		if checked && !strings.Contains(" "+children+" ", " "+c.name+" ") {
			return c.errorf("this element is not allowed in %s", e.name)
		}
		if err := validate(c, standard, ids); err != nil {
			return err
		}
	}
	return nil
}

func requireAttributes(e *element, names ...string) error {
	for _, name := range names {
		if e.attr(name) == "" {
			return e.errorf("the attribute '%s' must be present and not empty", name)
		}
	}
	return nil
}
