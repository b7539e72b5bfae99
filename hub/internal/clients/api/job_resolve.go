package api

import "net/http"

// resolveJob serves POST /channel/job/resolve: a job whose retries are used up is tried again, with variables mended.
func (a *API) resolveJob(r *http.Request) reply {
	var v violations
	var incident Incident
	if p := operatorBody(r, &incident, &v); p != nil {
		return refuse(p)
	}
	if p := v.problem(); p != nil {
		return refuse(p)
	}
	return a.resolve(r, incident, true)
}
