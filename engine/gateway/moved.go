package gateway

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/platform/retry"
)

// movePolls paces the lookups of a key whose target has not reported yet. The report normally takes two commits.
var movePolls = retry.Backoff{Min: 2 * time.Millisecond, Max: 250 * time.Millisecond}

// MoveTarget returns the added partition that this gateway proposes for the payment of a new key, or 0 if it stays at the key's home.
func (s *Server) MoveTarget(tenantID, api, key string) int32 {
	if r, ok := s.router.(*cluster.Router); ok {
		return cluster.MoveTarget(r, record.OnceName(tenantID, api, key))
	}
	return 0
}

// submitCreation submits a keyed creation. If an earlier one with its key is still moving, it waits for that and submits it again.
func (s *Server) submitCreation(ctx context.Context, home int32, command record.Record) (record.Record, error) {
	for {
		response, err := s.router.Submit(ctx, home, command)
		if err != nil || response.Intent != record.CreatedOnceMoving {
			return response, err
		}
		v := command.Value.(*record.CreatedOnce)
		_, err = s.lookUpSettled(ctx, home, LookupRequest{TenantID: v.TenantID, API: v.API, IdempotencyKey: v.IdempotencyKey}, 0)
		if err != nil && !errors.Is(err, ErrNotFound) {
			return record.Record{}, err
		}
	}
}

// lookUpSettled is the router's Lookup, but waits while the key is moving. Its payment may already run, so it is never "not found".
func (s *Server) lookUpSettled(ctx context.Context, partition int32, what LookupRequest, wait time.Duration) (Instance, error) {
	for range movePolls.Attempts(ctx) {
		instance, err := s.router.Lookup(ctx, partition, what, wait)
		if err != nil || instance.State != record.InstanceMoving {
			return instance, err
		}
	}
	return Instance{}, fmt.Errorf("%w: the key's payment is moving to a partition that has not reported it yet", ErrUnavailable)
}
