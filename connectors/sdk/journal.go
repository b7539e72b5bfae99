package sdk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/enginepb"
)

// ErrJournalMoved means that a journal has grown since it was read. Read it again and repeat the decision.
var ErrJournalMoved = errors.New("the journal has grown since it was read")

// Journal opens the append-only journal of an instance that is created once.
type Journal struct {
	Name      string // of the first entry
	Variables any    // of the first entry: a JSON object
	Rules     *enginepb.JournalRules
}

// JournalEntry is one entry of a journal. The kinds are listed at JournalEntry in engine.proto.
type JournalEntry struct {
	Sequence  int32           `json:"sequence"` // from 1
	At        time.Time       `json:"at"`
	Kind      string          `json:"kind"`
	Name      string          `json:"name,omitempty"`
	Ref       int32           `json:"ref,omitempty"`
	Variables json.RawMessage `json:"variables"`
}

// Append is a client's entry for the journal of an instance.
type Append struct {
	Instance  int64 // the journal's owner, or a running instance that it has called
	Name      string
	Variables any   // a JSON object
	Sequence  int32 // the number that the entry must get; 0 is any
	Unique    bool  // append nothing if a client's entry has this name
	// Incident, unless empty, is the message of an incident that the running owner gets until the engine appends its next entry.
	Incident string
	// Signal makes the entry of a journal with step rules end the backoff of its step jobs, or start its settlement process.
	Signal bool
}

// AppendJournal appends an entry and returns the variables that the journal now has under its name: those of the earlier entry if
// appended is false. The errors are ErrJournalMoved, ErrNotFound if the instance has no journal, ErrNotSupported, or a gRPC error.
func (c *Client) AppendJournal(ctx context.Context, entry Append) (variables []byte, appended bool, err error) {
	text, err := object(entry.Variables)
	if err != nil {
		return nil, false, err
	}
	a, err := c.engine.AppendJournal(ctx, &enginepb.AppendJournalRequest{
		ProcessInstanceKey: entry.Instance, Name: entry.Name, Variables: text, Sequence: entry.Sequence, Unique: entry.Unique, Incident: entry.Incident,
		Signal: entry.Signal,
	})
	switch status.Code(err) {
	case codes.OK:
		return []byte(a.Variables), a.Appended, nil
	case codes.NotFound:
		return nil, false, fmt.Errorf("%w (%s)", ErrNotFound, status.Convert(err).Message())
	case codes.FailedPrecondition:
		return nil, false, fmt.Errorf("%w (%s)", ErrJournalMoved, status.Convert(err).Message())
	}
	return nil, false, engineError(err)
}

// addExtras adds the journal and the companions to a request.
func (once *Once) addExtras(request *enginepb.CreateOnceRequest) error {
	if j := once.Journal; j != nil {
		text, err := object(j.Variables)
		if err != nil {
			return err
		}
		request.Journal = &enginepb.OpenJournal{Name: j.Name, Variables: text, Rules: j.Rules}
	}
	for _, c := range once.Companions {
		text, err := object(c.Variables)
		if err != nil {
			return err
		}
		request.Companions = append(request.Companions, &enginepb.Companion{
			Key: &enginepb.IdempotencyKey{TenantId: c.Tenant, Api: c.API, Key: c.Key}, BodyHash: c.BodyHash, BpmnProcessId: c.ProcessID, Variables: text,
		})
	}
	return nil
}

func journalOf(entries []*enginepb.JournalEntry) (journal []JournalEntry) {
	journal = slices.Grow(journal, len(entries))
	for i, e := range entries {
		journal = append(journal, JournalEntry{
			Sequence: int32(i + 1), At: time.UnixMilli(e.At).UTC(), Kind: e.Kind, Name: e.Name, Ref: e.Ref, Variables: json.RawMessage(e.Variables),
		})
	}
	return journal
}
