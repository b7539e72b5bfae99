package rest

import "net/http"

// refusal is an operation of Camunda 8.8 that is not there, or all under a path, with the reason.
type refusal struct {
	method string // empty: every method, of the path and all below it
	path   string
	why    string
}

// refused lists them; docs/reference/rest-v2.md shows the same list.
var refused = []refusal{
	{"", "/decision-definitions", noDecisions},
	{"", "/decision-instances", noDecisions},
	{"", "/decision-requirements", noDecisions},
	{"POST", "/process-instances/{processInstanceKey}/migration", "the engine cannot migrate instances yet: let them end on their version"},
	{"POST", "/process-instances/cancellation", noBatches},
	{"POST", "/process-instances/incident-resolution", noBatches},
	{"POST", "/process-instances/migration", noBatches},
	{"POST", "/process-instances/modification", noBatches},
	{"", "/batch-operations", noBatches},
	{"", "/batch-operation-items", noBatches},
	{"POST", "/element-instances/ad-hoc-activities/{adHocSubProcessInstanceKey}/activation", "name the elements in activeElementsCollection"},
	{"GET", "/process-instances/{processInstanceKey}/sequence-flows", "the way of an instance is told by its element instances"},
	{"POST", "/correlated-message-subscriptions/search", "only elements that wait now are kept: /v2/message-subscriptions/search"},
	{"POST", "/resources/{resourceKey}/deletion", "the engine keeps every definition that was deployed"},
	{"GET", "/resources/{resourceKey}", "models are at /v2/process-definitions/{processDefinitionKey}/xml"},
	{"GET", "/resources/{resourceKey}/content", "models are at /v2/process-definitions/{processDefinitionKey}/xml"},
	{"", "/documents", "the engine keeps no documents: put a reference to them into a variable"},
	{"", "/clock", "the engine's time is that of its node"},
	{"GET", "/system/usage-metrics", "usage is not metered; /metrics of the management listener counts instances"},
	{"GET", "/authentication/me", noUsers},
	{"", "/authorizations", noUsers},
	{"", "/groups", noUsers},
	{"", "/mapping-rules", noUsers},
	{"", "/roles", noUsers},
	{"", "/setup", noUsers},
	{"", "/tenants", "the engine has one tenant; those of payments are set with hub.tenants"},
	{"", "/users", noUsers},
}

// Reasons that several operations have.
const (
	noDecisions = "decisions cannot be queried yet"
	noBatches   = "commands are for one instance at a time: search, and call the command for each"
	noUsers     = "the engine has no users of its own: gateway.security says who may call it"
)

// patterns are those of the requests that are refused.
func (r refusal) patterns() []string {
	if r.method == "" {
		return []string{"/v2" + r.path, "/v2" + r.path + "/"}
	}
	return []string{r.method + " /v2" + r.path}
}

// refuse answers with the reason.
func (r refusal) refuse(c *call) (any, error) {
	return nil, &problem{Status: http.StatusNotImplemented, Title: "UNIMPLEMENTED", Detail: c.Method + " " + c.URL.Path + " is not available: " + r.why}
}
