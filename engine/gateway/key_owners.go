package gateway

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/enginepb"
)

// mostKeyOwners bounds how long a search keeps a partition from its commands.
const mostKeyOwners = 10_000

// keysOfAPI serves the lookup of a key that names only its API. The response's variables have each tenant's keys in that API.
func (s *Server) keysOfAPI(ctx context.Context, api string) (*enginepb.LookupResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, s.config.RequestTimeout)
	defer cancel()
	byTenant, err := cluster.KeysOfAPI(ctx, s.router, api)
	if err != nil {
		return nil, technical(err)
	}
	text, _ := json.Marshal(byTenant) // strings only
	return &enginepb.LookupResponse{Variables: string(text)}, nil
}

// keyOwners reads each partition once for all tenants whose key has its home there.
func (s *Server) keyOwners(ctx context.Context, search *enginepb.KeyOwners) (*enginepb.LookupResponse, error) {
	if err := checkIdempotencyKey(search.GetKey()); err != nil {
		return nil, err
	}
	tenants := search.GetTenantIds()
	if len(tenants) > mostKeyOwners {
		return nil, status.Errorf(codes.InvalidArgument, "key_owners has %d tenants, and may have %d", len(tenants), mostKeyOwners)
	}
	homes := make([]int32, len(tenants))
	for i, tenant := range tenants {
		if strings.ContainsRune(tenant, 0) {
			return nil, status.Errorf(codes.InvalidArgument, "the tenant %q has a zero byte", tenant)
		}
		homes[i] = s.IdempotencyPartition(tenant, search.GetApi(), search.GetKey())
	}
	ctx, cancel := context.WithTimeout(ctx, s.config.RequestTimeout)
	defer cancel()
	response := &enginepb.LookupResponse{}
	unread := map[int32]string{} // the rest of each partition's Owners
	for i, home := range homes {
		owners, isKnown := unread[home]
		if !isKnown {
			var err error
			if owners, err = s.ownersAt(ctx, home, homes, search); err != nil {
				return nil, technical(err)
			}
		}
		if owners[0] == 1 {
			response.TenantIds = append(response.TenantIds, tenants[i])
		}
		unread[home] = owners[1:]
	}
	return response, nil
}

// ownersAt returns a byte for each tenant whose home is a partition, as core.Lookup defines it.
func (s *Server) ownersAt(ctx context.Context, partition int32, homes []int32, search *enginepb.KeyOwners) (string, error) {
	count, size := 0, 0
	for i, tenant := range search.GetTenantIds() {
		if homes[i] == partition {
			count, size = count+1, size+len(tenant)+1
		}
	}
	var tenants strings.Builder
	tenants.Grow(size)
	for i, tenant := range search.GetTenantIds() {
		if homes[i] == partition {
			tenants.WriteString(tenant)
			tenants.WriteByte(0)
		}
	}
	request := LookupRequest{Tenants: tenants.String(), API: search.GetApi(), IdempotencyKey: search.GetKey()}
	found, err := s.router.Lookup(ctx, partition, request, 0)
	if err != nil && !errors.Is(err, ErrNotFound) {
		return "", err
	}
	if len(found.Owners) != count { // A leader of an earlier release has ignored Tenants, so any of them may have the key.
		return strings.Repeat("\x01", count), nil
	}
	return found.Owners, nil
}
