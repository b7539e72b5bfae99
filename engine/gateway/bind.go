package gateway

import (
	"context"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/record"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Bind implements enginepb.EngineServer. The key's partition keeps the binding; that the instance is one the engine knows
// is asked of the instance's own before.
func (s *Server) Bind(ctx context.Context, request *enginepb.BindRequest) (*enginepb.BindResponse, error) {
	key := request.GetKey()
	if err := checkIdempotencyKey(key.GetKey()); err != nil {
		return nil, err
	}
	instance := request.GetProcessInstanceKey()
	home, err := s.router.PartitionForKey(instance)
	if err != nil {
		return nil, status.Errorf(codes.NotFound, "no process instance with key %d: %v", instance, err)
	}
	ctx, cancel := context.WithTimeout(ctx, s.config.RequestTimeout)
	defer cancel()
	if _, err := s.router.Lookup(ctx, home, LookupRequest{ProcessInstanceKey: instance}, 0); err != nil {
		return nil, technical(err)
	}
	partition := s.IdempotencyPartition(key.GetTenantId(), key.GetApi(), key.GetKey())
	answer, err := s.try(ctx, s.router.Submit, partition, record.NewCommand(-1, record.BoundKeyBind, &record.BoundKey{
		TenantID: key.GetTenantId(), API: key.GetApi(), Key: key.GetKey(), ProcessInstanceKey: instance, Add: request.GetAdd(),
	}), s.config.RequestTimeout)
	if err != nil {
		return nil, technical(err)
	}
	if answer.IsRejection() && answer.RejectionType == record.InvalidState { // the key is moving
		return nil, status.Error(codes.Unavailable, answer.RejectionReason)
	}
	if answer.IsRejection() {
		return nil, s.createOnceRejection(ctx, partition, &enginepb.CreateOnceRequest{
			TenantId: key.GetTenantId(), Api: key.GetApi(), IdempotencyKey: key.GetKey(),
		}, &answer)
	}
	bound, err := valueOf[*record.BoundKey](&answer)
	if err != nil {
		return nil, err
	}
	return &enginepb.BindResponse{Bound: answer.Intent == record.BoundKeyBound, ProcessInstanceKeys: bound.Instances}, nil
}
