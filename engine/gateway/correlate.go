package gateway

import (
	"context"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/record"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Correlate implements enginepb.EngineServer.
func (s *Server) Correlate(ctx context.Context, request *enginepb.CorrelateRequest) (*enginepb.PublishWithOutcomeResponse, error) {
	m := &record.MessageMemory{
		Name: request.GetName(), CorrelationKey: request.GetCorrelationKey(), MessageID: request.GetMessageId(), TenantID: record.DefaultTenant,
		Memory: request.GetMemory(), Indexed: request.GetIndexed(), JournalName: request.GetJournalName(),
	}
	var err error
	if m.Variables, err = parseVariables(request.GetVariables()); err != nil {
		return nil, err
	}
	if m.Receipt, err = parseVariables(request.GetReceipt()); err != nil {
		return nil, err
	}
	if m.JournalName != "" {
		if m.JournalVariables, err = parseEntry(m.JournalName, request.GetJournalVariables()); err != nil {
			return nil, err
		}
	}
	switch {
	case m.MessageID == "" || !m.HasReceipt():
		return nil, status.Error(codes.InvalidArgument, "Correlate needs a message_id and a receipt with at least one variable")
	case m.Memory < 0:
		return nil, status.Errorf(codes.InvalidArgument, "memory is %d ms, expected 0 or more", m.Memory)
	}
	answer, err := s.submit(ctx, s.router.PartitionForCorrelationKey(m.CorrelationKey), record.NewCommand(-1, record.MessageMemoryPublish, m))
	if err != nil {
		return nil, err
	}
	return outcomeResponse(&answer)
}
