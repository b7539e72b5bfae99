package gateway

import (
	"context"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/record"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// maxEntryName limits the name of a client's journal entry, in bytes.
const maxEntryName = 256

const noJournal = "Expected to append to the journal of process instance %d, but no such journal was found"

// AppendJournal implements enginepb.EngineServer.
func (s *Server) AppendJournal(ctx context.Context, request *enginepb.AppendJournalRequest) (*enginepb.AppendJournalResponse, error) {
	variables, err := parseEntry(request.GetName(), request.GetVariables())
	if err != nil {
		return nil, err
	}
	key := request.GetProcessInstanceKey()
	kind := record.JournalClient
	if request.GetSignal() {
		kind = record.JournalSignal
	}
	answer, err := s.submitKeyed(ctx, record.NewCommand(key, record.JournalAppend, &record.Journal{
		ProcessInstanceKey: key, Sequence: request.GetSequence(), Kind: kind, Name: request.GetName(),
		Variables: variables, Unique: request.GetUnique(), Incident: request.GetIncident(),
	}), noJournal)
	if err != nil {
		return nil, err
	}
	entry, err := valueOf[*record.Journal](&answer)
	if err != nil {
		return nil, err
	}
	return &enginepb.AppendJournalResponse{
		Appended: answer.Intent == record.JournalAppended, Sequence: entry.Sequence, Variables: documentText(entry.Variables, nil),
	}, nil
}

func parseEntry(name, variables string) (record.Document, error) {
	if n := len(name); n == 0 || n > maxEntryName {
		return nil, status.Errorf(codes.InvalidArgument, "the name of the journal entry has %d bytes, expected 1 to %d", n, maxEntryName)
	}
	if n := len(variables); n > record.MaxEntryVariables {
		const tooLarge = "the variables of the journal entry have %d bytes, expected at most %d"
		return nil, status.Errorf(codes.InvalidArgument, tooLarge, n, record.MaxEntryVariables)
	}
	return parseVariables(variables)
}

// createExtras reads the journal and the companions of a request.
func createExtras(request *enginepb.CreateOnceRequest) (x record.CreateExtras, err error) {
	if j := request.GetJournal(); j != nil {
		if x.JournalVariables, err = parseEntry(j.GetName(), j.GetVariables()); err != nil {
			return x, err
		}
		r := j.GetRules()
		x.JournalName, x.Rules = j.GetName(), record.JournalRules{
			JobTypes: r.GetJobTypes(), DetailedJobTypes: r.GetDetailedJobTypes(), JobVariables: r.GetJobVariables(), JobTargets: r.GetJobTargets(),
			Watched: r.GetWatched(), Protected: r.GetProtected(), Constant: r.GetConstant(),
		}
	}
	for _, c := range request.GetCompanions() {
		key := c.GetKey()
		if err := checkOnce(key.GetKey(), c.GetBodyHash()); err != nil {
			return x, err
		}
		variables, err := parseVariables(c.GetVariables())
		if err != nil {
			return x, err
		}
		x.Companions = append(x.Companions, record.Companion{
			TenantID: key.GetTenantId(), API: key.GetApi(), IdempotencyKey: key.GetKey(), BodyHash: c.GetBodyHash(),
			BpmnProcessID: c.GetBpmnProcessId(), Variables: variables,
		})
	}
	return x, nil
}
