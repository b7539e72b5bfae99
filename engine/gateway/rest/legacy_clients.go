package rest

import (
	"slices"
	"strings"
)

// legacyAgents are the prefixes of the User-Agent of the clients that get the responses of Camunda 8.8, in which a field without a value
// is absent. No one form suits all clients, and nothing else in a request tells them apart: the JavaScript client 8.8 rejects null if it
// validates responses, and the Java client 8.8 rejects a body after a deletion, while the Python client requires both.
// The JavaScript client sends only the name of its runtime.
var legacyAgents = []string{"camunda-client-java/8.8.", "zeebe-client-java/", "camunda8-sdk-nodejs/", "node", "undici", "Mozilla/"}

func (c *call) fromLegacyClient() bool {
	agent := c.UserAgent()
	return slices.ContainsFunc(legacyAgents, func(prefix string) bool { return strings.HasPrefix(agent, prefix) })
}

// emptyOK is a 200 without a body, which a legacy client expects after a deletion.
type emptyOK struct{}

// legacyResponse restores the one field that Camunda 8.8 leaves empty instead of absent.
func legacyResponse(response any) any {
	e, ok := response.(evaluated)
	if !ok {
		return response
	}
	return struct {
		evaluated
		FailedID string `json:"failedDecisionDefinitionId"`
	}{e, e.FailedID}
}
