package batch

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
)

// WaitingRows returns the instances of a batch's payments that wait to be sent, and none if the instance is no batch. They may wait for
// hours while a place is down, so they are cancelled with their batch. The settlement completes one that was sent meanwhile.
func WaitingRows(ctx context.Context, engine Engine, instance sdk.InstanceView) (keys []int64, err error) {
	var b start
	if instance.ProcessID != flows.Batch || json.Unmarshal(instance.Variables, &b) != nil {
		return nil, nil
	}
	rows, err := uncounted(ctx, engine, b.BatchStart)
	for _, row := range rows {
		if row.waitsToBeSent() {
			keys = append(keys, row.view.Key)
		}
	}
	return keys, err
}

// WhyNotSend returns why the payment of a row must no longer be sent, or "". attempts are its [EarlierAttempts].
func WhyNotSend(ctx context.Context, engine Engine, tenant, id, transactionID string, attempts []string) (reason string, err error) {
	view, err := engine.Lookup(ctx, batchKey(tenant, id))
	if err != nil && !errors.Is(err, sdk.ErrNotFound) { // a recovery may bring a payment back without its batch
		return "", err
	}
	if view.Ended && !view.Completed {
		return "the batch was cancelled", nil
	}
	superseded, err := supersededRows(view)
	if err != nil {
		return "", err
	}
	for row, late := range superseded {
		if PaymentKey(tenant, id, row).Key == transactionID {
			attempts = append(slices.Clip(attempts), late)
		}
	}
	var b start
	if len(view.Variables) > 0 && len(attempts) > 0 {
		if err := json.Unmarshal(view.Variables, &b); err != nil {
			return "", err
		}
	}
	switch found, err := obstacle(ctx, engine, tenant, b.Batch.Retry, attempts); {
	case err != nil, found == outcomeVoid:
		return "", err
	case found == outcomeUnconfirmed:
		return "", ErrUnconfirmed
	}
	return "an earlier attempt at the row has succeeded late, or may have", nil
}

// ErrUnconfirmed makes a row wait while its provider is queried about an earlier attempt, as after a callback.
var ErrUnconfirmed = errors.New("the rejection of an earlier attempt at the row is not confirmed")
