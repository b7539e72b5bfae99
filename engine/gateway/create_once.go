package gateway

import (
	"cmp"
	"context"
	"time"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/record"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// The limits of an idempotency key and of the hash of what was asked for, in bytes.
const (
	maxIdempotencyKey = 256
	maxBodyHash       = 64
)

// CreateOnce implements enginepb.EngineServer. The key's partition decides, in its log, whether
// the key is new; no other partition may stand in for it.
func (s *Server) CreateOnce(ctx context.Context, request *enginepb.CreateOnceRequest) (*enginepb.CreateOnceResponse, error) {
	if request.GetJournal().GetRules().GetSteps() != nil {
		return nil, status.Error(codes.InvalidArgument, "journal.rules.steps needs the call CreateWithSteps")
	}
	return s.createOnce(ctx, request, record.StepRules{})
}

func (s *Server) createOnce(
	ctx context.Context, request *enginepb.CreateOnceRequest, steps record.StepRules,
) (*enginepb.CreateOnceResponse, error) {
	if err := checkOnce(request.GetIdempotencyKey(), request.GetBodyHash()); err != nil {
		return nil, err
	}
	extras, err := createExtras(request)
	if err != nil {
		return nil, err
	}
	extras.Rules.Steps = steps
	variables, err := parseVariables(request.GetVariables())
	if err != nil {
		return nil, err
	}
	version := request.GetVersion()
	if version == 0 {
		version = -1
	}
	partition := s.IdempotencyPartition(request.GetTenantId(), request.GetApi(), request.GetIdempotencyKey())
	var move record.Move
	if steps.JobTypePrefix != "" {
		move.Target = s.MoveTarget(request.GetTenantId(), request.GetApi(), request.GetIdempotencyKey())
	}
	done, err := s.Admission.Enter(Creation{
		Tenant: request.GetTenantId(), Partition: cmp.Or(move.Target, partition), Calls: request.GetCalls(),
		MaxJobWait: time.Duration(request.GetMaxJobWait()) * time.Millisecond,
	})
	if err != nil {
		return nil, err
	}
	defer done()
	answer, err := s.try(ctx, s.submitCreation, partition, record.NewCommand(-1, record.CreatedOnceCreate, &record.CreatedOnce{
		TenantID:             request.GetTenantId(),
		API:                  request.GetApi(),
		IdempotencyKey:       request.GetIdempotencyKey(),
		BodyHash:             request.GetBodyHash(),
		BpmnProcessID:        request.GetBpmnProcessId(),
		Version:              version,
		ProcessDefinitionKey: keyOrNone(request.GetProcessDefinitionKey()),
		ProcessInstanceKey:   -1,
		EndedAt:              -1,
		Variables:            variables,
		Extras:               extras,
		Move:                 move,
	}), s.config.RequestTimeout)
	if err != nil {
		return nil, technical(err)
	}
	if answer.IsRejection() {
		return nil, s.createOnceRejection(ctx, partition, request, &answer)
	}
	created, err := valueOf[*record.CreatedOnce](&answer)
	if err != nil {
		return nil, err
	}
	return &enginepb.CreateOnceResponse{
		ProcessInstanceKey:   created.ProcessInstanceKey,
		ProcessDefinitionKey: created.ProcessDefinitionKey,
		BpmnProcessId:        created.BpmnProcessID,
		Version:              created.Version,
		Created:              answer.Intent != record.CreatedOnceRepeated,
		ExtrasApplied:        answer.Intent == record.CreatedOnceExtended,
	}, nil
}

func checkOnce(key string, bodyHash []byte) error {
	if err := checkIdempotencyKey(key); err != nil {
		return err
	}
	if n := len(bodyHash); n == 0 || n > maxBodyHash {
		return status.Errorf(codes.InvalidArgument, "body_hash has %d bytes, expected 1 to %d: it distinguishes a retry from a reuse of the key", n, maxBodyHash)
	}
	return nil
}

// checkIdempotencyKey refuses a key that could not tell one call from another.
func checkIdempotencyKey(key string) error {
	if n := len(key); n == 0 || n > maxIdempotencyKey {
		return status.Errorf(codes.InvalidArgument, "idempotency_key has %d bytes, expected 1 to %d", n, maxIdempotencyKey)
	}
	return nil
}

// IdempotencyPartition owns an idempotency key for ever.
func (s *Server) IdempotencyPartition(tenantID, api, key string) int32 {
	return s.router.PartitionForCorrelationKey(record.OnceName(tenantID, api, key))
}

// createOnceRejection adds to a conflict which key it is about and, if that can be read, whose it is.
func (s *Server) createOnceRejection(ctx context.Context, partition int32, request *enginepb.CreateOnceRequest, answer *record.Record) error {
	refused := rejection(answer)
	if answer.RejectionType != record.AlreadyExists {
		return refused
	}
	conflict := &enginepb.IdempotencyConflict{TenantId: request.GetTenantId(), Api: request.GetApi(), IdempotencyKey: request.GetIdempotencyKey()}
	first, err := s.router.Lookup(ctx, partition, LookupRequest{TenantID: conflict.TenantId, API: conflict.Api, IdempotencyKey: conflict.IdempotencyKey}, 0)
	if err == nil {
		conflict.ProcessInstanceKey = max(0, first.ProcessInstanceKey)
	}
	detailed, err := status.Convert(refused).WithDetails(conflict)
	if err != nil {
		return refused
	}
	return detailed.Err()
}
