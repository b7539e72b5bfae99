package rest

import (
	"context"
	"net/http"

	"github.com/payhub/payhub/engine/record"
)

// resource describes a deployed process or DMN resource.
type resource struct {
	Key        int64  `json:"resourceKey,string"`
	ID         string `json:"resourceId"`
	Name       string `json:"resourceName"`
	Version    int32  `json:"version"`
	VersionTag string `json:"versionTag,omitempty"`
	Tenant     string `json:"tenantId"`
	decision   bool
}

func getResource(q Queries, ctx context.Context, key int64) (resource, error) {
	p, err := q.ProcessDefinition(ctx, key)
	if err == nil || problemOf(err).Status != http.StatusNotFound {
		return resource{p.Key, p.ID, p.ResourceName, p.Version, p.VersionTag, record.DefaultTenant, false}, err
	}
	d, err := byKey[int64]("decisionRequirementsKey", optional(DecisionQueries.DecisionRequirements))(q, ctx, key)
	return resource{d.Key, d.ID, d.ResourceName, d.Version, "", record.DefaultTenant, true}, err
}

func getResourceContent(q Queries, ctx context.Context, key int64) (xmlText, error) {
	r, err := getResource(q, ctx, key)
	if err != nil {
		return "", err
	}
	if !r.decision {
		return definitionXML(q, ctx, key)
	}
	model, err := optional(DecisionQueries.DecisionXML)(q, ctx, key)
	return xmlText(model), err
}
