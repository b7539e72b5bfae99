package scheme

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/phee/shape"
)

// apiVerdicts leads from a payee's instance to the instance that waits for the switch's verdict on its transfer.
const apiVerdicts = "phee.verdicts"

// apiFulfilled leads to a payee's instance once the switch has accepted its fulfilment.
const apiFulfilled = "phee.fulfilled"

// lastingRejection is how long the switch may reject a fulfilment before that counts against the job's retries.
const lastingRejection = 10 * time.Second

// firstQuery is how many seconds the switch has to confirm a fulfilment before it is queried.
const firstQuery = 2

// Confirming is a Scheme whose fulfilments count only when the switch has committed the transfer. It needs the built-in flow
// contract.LateCredit and its workers.
type Confirming struct {
	*Scheme
	Log Log
}

var _ mojaloop.Confirmer = Confirming{}

// Confirm implements mojaloop.Confirmer. The published flow has no step that waits for the switch, so contract.LateCredit runs beside
// it: it polls the switch, and reverses the credit of an aborted transfer.
func (c Confirming) Confirm(ctx context.Context, a mojaloop.TransferAnswer, _ bool) (shape.Variables, error) {
	key := sdk.OnceKey{Tenant: a.Tenant, API: apiVerdicts, Key: strconv.FormatInt(a.InstanceKey, 10)}
	view, err := c.Log.Lookup(ctx, key)
	if errors.Is(err, sdk.ErrNotFound) {
		view, err = c.awaitVerdict(ctx, key, a)
	} else if err != nil {
		err = &sdk.Busy{Cause: err}
	}
	if err != nil {
		return nil, err
	}
	if !view.Ended {
		if err := c.fulfil(ctx, a, view.CreatedAt); err != nil {
			return nil, err
		}
		pause := min(max(c.now().Sub(view.CreatedAt)/4, 100*time.Millisecond), 30*time.Second)
		return nil, &sdk.Busy{After: pause, Cause: errors.New("the switch has not yet committed or aborted the transfer")}
	}
	var steps contract.Steps
	if err := json.Unmarshal(view.Variables, &steps); err != nil {
		return nil, fmt.Errorf("read the verdict in instance %d: %w", view.Key, err)
	}
	switch {
	case steps.Book.Outcome == contract.Done:
		return shape.Variables{contract.VarBook: steps.Book}, nil
	case steps.Release.Outcome == contract.Done:
		return shape.Variables{contract.VarCredit: steps.Credit, contract.VarRelease: steps.Release}, nil
	}
	return shape.Variables{contract.VarBook: unconfirmed}, nil // an operator cancelled the wait
}

var unconfirmed = contract.Result{Outcome: contract.Unknown, Source: contract.SourceScheme, Reason: "the switch has not confirmed the transfer"}

// awaitVerdict starts the wait for the verdict. It starts before the fulfilment is sent, so that a transfer which expires meanwhile is
// reversed, and its start is the timestamp of every attempt.
func (c Confirming) awaitVerdict(ctx context.Context, key sdk.OnceKey, a mojaloop.TransferAnswer) (sdk.InstanceView, error) {
	var transfer fspiop.TransfersPost
	if err := json.Unmarshal(a.Request, &transfer); err != nil {
		return sdk.InstanceView{}, fmt.Errorf("switchTransferRequest is not a body of POST /transfers: %w", err)
	}
	// Without this key, any participant's callback would count as the verdict.
	incoming := sdk.OnceKey{Tenant: a.Tenant, API: contract.APISchemeTransfers, Key: transfer.TransferID}
	if _, err := c.Log.BindShared(ctx, incoming, a.InstanceKey); err != nil {
		return sdk.InstanceView{}, err
	}
	hash := sha256.Sum256([]byte(transfer.TransferID))
	_, _, err := c.Log.CreateOnce(ctx, sdk.Once{OnceKey: key, BodyHash: hash[:], ProcessID: contract.LateCredit, Variables: shape.Variables{
		contract.VarTenant: a.Tenant, contract.VarTransactionID: transfer.TransferID, contract.VarSource: transfer.PayerFSP,
		contract.VarCredit: unconfirmed, contract.VarPause: firstQuery,
	}})
	if err != nil {
		return sdk.InstanceView{}, err
	}
	return c.Log.Lookup(ctx, key)
}

// fulfil sends the fulfilment, unless the switch has accepted it before. The error is *sdk.Busy, except for a lasting rejection.
func (c Confirming) fulfil(ctx context.Context, a mojaloop.TransferAnswer, completed time.Time) error {
	key := sdk.OnceKey{Tenant: a.Tenant, API: apiFulfilled, Key: strconv.FormatInt(a.InstanceKey, 10)}
	_, err := c.Log.Lookup(ctx, key)
	if errors.Is(err, sdk.ErrNotFound) {
		err = c.answerTransfer(ctx, a, completed)
		if err == nil {
			_, err = c.Log.BindShared(ctx, key, a.InstanceKey)
		}
	}
	age := c.now().Sub(completed)
	var rejection *mojaloop.Refusal
	switch {
	case err == nil:
		return nil
	case errors.As(err, &rejection) && age > lastingRejection:
		return fmt.Errorf("the switch keeps rejecting the fulfilment; check this node's clock and keys: %w", err)
	}
	return &sdk.Busy{After: min(max(age/2, 500*time.Millisecond), 30*time.Second), Cause: err}
}
