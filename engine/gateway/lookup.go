package gateway

import (
	"context"
	"time"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/record"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// longestWait bounds how long one call waits for the end of an instance.
const longestWait = time.Minute

// Lookup implements enginepb.EngineServer.
func (s *Server) Lookup(ctx context.Context, request *enginepb.LookupRequest) (*enginepb.LookupResponse, error) {
	if search := request.GetKeyOwners(); search != nil {
		return s.keyOwners(ctx, search)
	}
	if key := request.GetIdempotencyKey(); key.GetApi() != "" && key.GetTenantId()+key.GetKey() == "" {
		return s.keysOfAPI(ctx, key.GetApi())
	}
	partition, what, err := s.lookupRequest(request)
	if err != nil {
		return nil, err
	}
	what.JournalLength = request.GetJournalLength()
	wait := time.Duration(request.GetWait()) * time.Millisecond
	if wait < 0 || wait > longestWait {
		return nil, status.Errorf(codes.InvalidArgument, "wait is %d; it must be from 0 to %d ms: poll again to wait longer", request.GetWait(), longestWait.Milliseconds())
	}
	ctx, cancel := context.WithTimeout(ctx, s.config.RequestTimeout+wait)
	defer cancel()
	if what.API == record.RestoreAPI && s.config.BeforeRestoreLookup != nil {
		if err := s.config.BeforeRestoreLookup(ctx); err != nil {
			return nil, status.Error(codes.Unavailable, err.Error())
		}
	}
	instance, err := s.lookUp(ctx, partition, what, wait)
	if err != nil {
		return nil, technical(err)
	}
	response := &enginepb.LookupResponse{
		ProcessInstanceKey:   instance.ProcessInstanceKey,
		ProcessDefinitionKey: instance.ProcessDefinitionKey,
		BpmnProcessId:        instance.BpmnProcessID,
		Version:              instance.Version,
		State:                instanceState(&instance),
		Variables:            documentText(instance.Variables, nil),
		CreatedAt:            instance.CreatedAt,
		EndedAt:              max(0, instance.EndedAt),
	}
	for i := range instance.Incidents {
		response.Incidents = append(response.Incidents, incident(&instance.Incidents[i]))
	}
	for _, e := range instance.Journal {
		response.Journal = append(response.Journal, &enginepb.JournalEntry{
			At: e.At, Kind: e.Kind, Name: e.Name, Ref: e.Ref, Variables: documentText(e.Variables, nil),
		})
	}
	return response, nil
}

// lookUp reads an instance at a partition. It follows a bound key, or the pointer of a moved one, to the instance's own partition.
func (s *Server) lookUp(ctx context.Context, partition int32, what LookupRequest, wait time.Duration) (Instance, error) {
	instance, err := s.lookUpSettled(ctx, partition, what, wait)
	if err != nil || instance.State != record.InstanceBound {
		return instance, err
	}
	home, err := s.router.PartitionForKey(instance.ProcessInstanceKey)
	if err != nil {
		return Instance{}, err
	}
	return s.router.Lookup(ctx, home, LookupRequest{ProcessInstanceKey: instance.ProcessInstanceKey, JournalLength: what.JournalLength}, wait)
}

// lookupRequest finds the partition to ask and what to ask it for.
func (s *Server) lookupRequest(request *enginepb.LookupRequest) (int32, LookupRequest, error) {
	switch by := request.GetBy().(type) {
	case *enginepb.LookupRequest_ProcessInstanceKey:
		partition, err := s.router.PartitionForKey(by.ProcessInstanceKey)
		if err != nil {
			return 0, LookupRequest{}, status.Errorf(codes.NotFound, "no process instance with key %d: %v", by.ProcessInstanceKey, err)
		}
		return partition, LookupRequest{ProcessInstanceKey: by.ProcessInstanceKey}, nil
	case *enginepb.LookupRequest_IdempotencyKey:
		key := by.IdempotencyKey
		if err := checkIdempotencyKey(key.GetKey()); err != nil {
			return 0, LookupRequest{}, err
		}
		partition := s.IdempotencyPartition(key.GetTenantId(), key.GetApi(), key.GetKey())
		return partition, LookupRequest{TenantID: key.GetTenantId(), API: key.GetApi(), IdempotencyKey: key.GetKey()}, nil
	case *enginepb.LookupRequest_FirstMessage:
		name, key := by.FirstMessage.GetName(), by.FirstMessage.GetCorrelationKey()
		if name == "" {
			return 0, LookupRequest{}, status.Errorf(codes.NotFound, "no message '%s' has a receipt", name)
		}
		return s.router.PartitionForCorrelationKey(key), LookupRequest{MessageName: name, CorrelationKey: key}, nil
	}
	return 0, LookupRequest{}, status.Error(codes.InvalidArgument, "Lookup needs process_instance_key or idempotency_key")
}

// instanceState says INCIDENT for a running instance that is stuck somewhere.
func instanceState(instance *Instance) enginepb.InstanceState {
	switch {
	case instance.State == record.InstanceCompleted:
		return enginepb.InstanceState_INSTANCE_STATE_COMPLETED
	case instance.State == record.InstanceTerminated:
		return enginepb.InstanceState_INSTANCE_STATE_TERMINATED
	case len(instance.Incidents) > 0:
		return enginepb.InstanceState_INSTANCE_STATE_INCIDENT
	}
	return enginepb.InstanceState_INSTANCE_STATE_ACTIVE
}

func incident(open *OpenIncident) *enginepb.Incident {
	return &enginepb.Incident{
		Key:                open.Key,
		ErrorType:          open.ErrorType,
		ErrorMessage:       open.ErrorMessage,
		ElementId:          open.ElementID,
		ElementInstanceKey: open.ElementInstanceKey,
		JobKey:             max(0, open.JobKey),
		CreatedAt:          open.CreatedAt,
	}
}
