package rest

import (
	"context"
	"net/http"

	"github.com/payhub/payhub/engine/record"
)

// ResourceQueries is implemented by Queries that know the resources that tasks can link.
type ResourceQueries interface {
	LinkedResource(ctx context.Context, key int64) (Resource, error)
}

// Resource describes a deployed process, DMN resource or linked resource.
type Resource struct {
	Key        int64  `json:"resourceKey,string"`
	ID         string `json:"resourceId"`
	Name       string `json:"resourceName"`
	Version    int32  `json:"version"`
	VersionTag string `json:"versionTag,omitempty"`
	Tenant     string `json:"tenantId"`
	Content    string `json:"-"` // of a linked resource
	decision   bool
}

func getResource(q Queries, ctx context.Context, key int64) (Resource, error) {
	found := func(err error) bool { return err == nil || problemOf(err).Status != http.StatusNotFound }
	if linked, ok := q.(ResourceQueries); ok {
		if r, err := linked.LinkedResource(ctx, key); found(err) {
			return r, err
		}
	}
	if p, err := q.ProcessDefinition(ctx, key); found(err) {
		return Resource{Key: p.Key, ID: p.ID, Name: p.ResourceName, Version: p.Version, VersionTag: p.VersionTag, Tenant: record.DefaultTenant}, err
	}
	d, err := byKey[int64]("decisionRequirementsKey", optional(DecisionQueries.DecisionRequirements))(q, ctx, key)
	return Resource{Key: d.Key, ID: d.ID, Name: d.ResourceName, Version: d.Version, Tenant: record.DefaultTenant, decision: true}, err
}

func getResourceContent(q Queries, ctx context.Context, key int64) (any, error) {
	switch r, err := getResource(q, ctx, key); {
	case err != nil:
		return nil, err
	case r.Content != "":
		return jsonText(r.Content), nil
	case !r.decision:
		return definitionXML(q, ctx, key)
	}
	model, err := optional(DecisionQueries.DecisionXML)(q, ctx, key)
	return xmlText(model), err
}
