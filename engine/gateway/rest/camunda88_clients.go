package rest

import "regexp"

// currentAgents matches the User-Agent of the clients that need the responses of Camunda 8.9, in which no field is absent. No one form
// suits all clients, and nothing else in a request tells them apart: the JavaScript client 8.8 rejects null if it validates responses,
// and the Java client 8.8 rejects a body after a deletion, while the Python client requires both. That sends only its HTTP library's name.
var currentAgents = regexp.MustCompile(`^(python-httpx/|camunda-client-java/8\.(9|\d\d)\.|camunda-api/8\.9)`)

// fromCamunda88Client reports whether the caller gets the responses of Camunda 8.8.
func (c *call) fromCamunda88Client() bool { return !currentAgents.MatchString(c.UserAgent()) }

// emptyOK is a 200 without a body, which a client of Camunda 8.8 expects after a deletion.
type emptyOK struct{}

// camunda88Response restores the one field that Camunda 8.8 leaves empty instead of absent.
func camunda88Response(response any) any {
	e, ok := response.(evaluated)
	if !ok {
		return response
	}
	return struct {
		evaluated
		FailedID string `json:"failedDecisionDefinitionId"`
	}{e, e.FailedID}
}
