package sdk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/enginepb"
)

// ErrNotFound means that the engine knows no such instance.
var ErrNotFound = errors.New("the engine knows no such instance")

// InstanceView is an instance as its partition's leader sees it.
type InstanceView struct {
	Instance
	Ended     bool
	Completed bool // ended at its end events, not by cancellation
	Stuck     bool // it has an incident and waits for a person
	Variables []byte
	CreatedAt time.Time
	EndedAt   time.Time      // zero while it runs
	Journal   []JournalEntry // empty if it has none
}

// Lookup reads an instance by the key it was created once with; it is there right after CreateOnce answered.
// ErrNotFound, ErrNotSupported, or a gRPC error.
func (c *Client) Lookup(ctx context.Context, key OnceKey) (InstanceView, error) {
	return c.lookup(ctx, byKey(key))
}

func byKey(key OnceKey) *enginepb.LookupRequest {
	return &enginepb.LookupRequest{By: &enginepb.LookupRequest_IdempotencyKey{
		IdempotencyKey: &enginepb.IdempotencyKey{TenantId: key.Tenant, Api: key.API, Key: key.Key},
	}}
}

// Await is Lookup that waits for the end of an instance that runs, and says after atMost, which is a minute at most, how it is then.
func (c *Client) Await(ctx context.Context, key OnceKey, atMost time.Duration) (InstanceView, error) {
	return c.AwaitJournal(ctx, key, 0, atMost)
}

// AwaitJournal is [Client.Await] that waits for as long as the instance's journal has length entries. If length is 0, or if the engine
// is of an earlier release, it waits for the instance's end.
func (c *Client) AwaitJournal(ctx context.Context, key OnceKey, length int, atMost time.Duration) (InstanceView, error) {
	request := byKey(key)
	request.Wait, request.JournalLength = max(0, atMost.Milliseconds()), int32(length)
	return c.lookup(ctx, request)
}

// LookupInstance reads an instance by its key, as Lookup does.
func (c *Client) LookupInstance(ctx context.Context, processInstanceKey int64) (InstanceView, error) {
	return c.lookup(ctx, &enginepb.LookupRequest{By: &enginepb.LookupRequest_ProcessInstanceKey{ProcessInstanceKey: processInstanceKey}})
}

// KeyOwners returns those of some tenants that may have created an instance with a key, in their order. It spares a Lookup for each of
// the others. An engine of an earlier release cannot tell, and all are returned then.
func (c *Client) KeyOwners(ctx context.Context, tenants []string, api, key string) ([]string, error) {
	search := &enginepb.KeyOwners{TenantIds: tenants, Api: api, Key: key}
	response, err := c.engine.Lookup(ctx, &enginepb.LookupRequest{By: &enginepb.LookupRequest_KeyOwners{KeyOwners: search}})
	if status.Code(err) == codes.InvalidArgument { // If the key is the cause, its Lookup reports that.
		return tenants, nil
	}
	if err != nil {
		return nil, engineError(err)
	}
	return response.GetTenantIds(), nil
}

// KeysOfAPI returns, by tenant, the keys with which instances were created in an API that has few. It fails while the gateway or the
// leader of a partition is of an earlier release.
func KeysOfAPI(ctx context.Context, c *Client, api string) (keys map[string][]string, _ error) {
	response, err := c.engine.Lookup(ctx, byKey(OnceKey{API: api}))
	if err != nil {
		return nil, engineError(err)
	}
	err = json.Unmarshal([]byte(response.GetVariables()), &keys)
	return keys, err
}

func (c *Client) lookup(ctx context.Context, request *enginepb.LookupRequest) (InstanceView, error) {
	a, err := c.engine.Lookup(ctx, request)
	if status.Code(err) == codes.NotFound {
		return InstanceView{}, fmt.Errorf("%w (%s)", ErrNotFound, status.Convert(err).Message())
	}
	if err != nil {
		return InstanceView{}, engineError(err)
	}
	v := InstanceView{
		Instance:  Instance{Key: a.ProcessInstanceKey, DefinitionKey: a.ProcessDefinitionKey, ProcessID: a.BpmnProcessId, Version: a.Version},
		Completed: a.State == enginepb.InstanceState_INSTANCE_STATE_COMPLETED,
		Stuck:     a.State == enginepb.InstanceState_INSTANCE_STATE_INCIDENT,
		Variables: []byte(a.Variables), CreatedAt: time.UnixMilli(a.CreatedAt), Journal: journalOf(a.Journal),
	}
	v.Ended = v.Completed || a.State == enginepb.InstanceState_INSTANCE_STATE_TERMINATED
	if a.EndedAt != 0 {
		v.EndedAt = time.UnixMilli(a.EndedAt)
	}
	return v, nil
}
