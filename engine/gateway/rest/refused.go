package rest

import "net/http"

// refusal is an operation of Camunda 8.8 that is not there, or all under a path, with the reason.
type refusal struct {
	method string // empty: every method, of the path and all below it
	path   string
	why    string
}

// refused lists them; docs/compatibility/zeebe.md shows the same list.
var refused = []refusal{
	{"", "/documents", "the engine keeps no documents: put a reference to them into a variable"},
	{"GET", "/system/usage-metrics", "usage is not metered; /metrics of the management listener counts instances"},
	{"", "/authorizations", noUsers},
	{"", "/groups", noUsers},
	{"", "/mapping-rules", noUsers},
	{"", "/roles", noUsers},
	{"", "/setup", noUsers},
	{"", "/tenants", "the engine has one tenant; those of payments are set with hub.tenants"},
	{"", "/users", noUsers},
}

// noUsers is the reason of several operations.
const noUsers = "the engine has no user database: gateway.security controls access"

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
