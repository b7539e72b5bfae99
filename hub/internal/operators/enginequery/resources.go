package enginequery

import (
	"context"

	"github.com/payhub/payhub/engine/gateway/rest"
)

var _ rest.ResourceQueries = (*Queries)(nil)

// LinkedResource implements rest.ResourceQueries.
func (q *Queries) LinkedResource(ctx context.Context, key int64) (rest.Resource, error) {
	r, err := q.find.Resource(ctx, key)
	return rest.Resource{Key: r.Key, ID: r.ID, Name: r.Name, Version: r.Version, VersionTag: r.VersionTag, Tenant: tenant, Content: r.Content}, statusOf(err)
}
