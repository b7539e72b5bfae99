package api

import "net/http"

// resolveWorkflow serves POST /channel/workflow/resolve: an incident that is no job's, such as an expression that failed for
// want of a variable.
func (a *API) resolveWorkflow(r *http.Request) reply {
	var v violations
	var incident Incident
	if p := operatorBody(r, &incident, &v); p != nil {
		return refuse(p)
	}
	if p := v.problem(); p != nil {
		return refuse(p)
	}
	return a.resolve(r, incident, false)
}
