package sdk

import (
	"context"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/enginepb"
)

// Bind has one more key lead to an instance, wherever that is: [Client.Lookup] by the key finds the instance, running or
// ended, for as long as the engine keeps idempotency keys. It is for ids that others give to our work, such as a provider's
// own number of a payment. Binding a key to the same instance again changes nothing. ErrKeyReused if it leads to another
// one already, ErrNotFound if the engine does not know the instance, ErrNotSupported on a plain Zeebe. It may be called
// again after any other error.
func (c *Client) Bind(ctx context.Context, key OnceKey, processInstanceKey int64) error {
	_, err := bindKey(ctx, c, key, processInstanceKey, false)
	return err
}

// Claim is Bind that says whether this call has bound the key. Of all workers that have the same job, at most one hears that it was the first:
// none, when that answer is lost.
func (c *Client) Claim(ctx context.Context, key OnceKey, processInstanceKey int64) (first bool, err error) {
	a, err := bindKey(ctx, c, key, processInstanceKey, false)
	return a.GetBound(), err
}

// BindShared is Bind for a key that several instances may have in common, such as a customer's number: Lookup finds the
// one that was bound last. It returns all of them, oldest first.
func (c *Client) BindShared(ctx context.Context, key OnceKey, processInstanceKey int64) ([]int64, error) {
	a, err := bindKey(ctx, c, key, processInstanceKey, true)
	return a.GetProcessInstanceKeys(), err
}

func bindKey(ctx context.Context, c *Client, key OnceKey, processInstanceKey int64, shared bool) (*enginepb.BindResponse, error) {
	a, err := c.engine.Bind(ctx, &enginepb.BindRequest{
		Key: &enginepb.IdempotencyKey{TenantId: key.Tenant, Api: key.API, Key: key.Key}, ProcessInstanceKey: processInstanceKey, Add: shared,
	})
	if status.Code(err) == codes.NotFound {
		return nil, fmt.Errorf("%w (%s)", ErrNotFound, status.Convert(err).Message())
	}
	if err != nil {
		return nil, engineError(err)
	}
	return a, nil
}
