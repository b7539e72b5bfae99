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
	"github.com/payhub/payhub/connectors/phee/mojaloop"
	"github.com/payhub/payhub/connectors/phee/shape"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// apiVerdicts leads from a payee's instance to the instance that waits for the switch's verdict on its transfer.
const apiVerdicts = "phee.verdicts"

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
func (c Confirming) Confirm(ctx context.Context, a mojaloop.TransferAnswer, lastAttempt bool) (shape.Variables, error) {
	key := sdk.OnceKey{Tenant: a.Tenant, API: apiVerdicts, Key: strconv.FormatInt(a.InstanceKey, 10)}
	view, err := c.Log.Lookup(ctx, key)
	if errors.Is(err, sdk.ErrNotFound) {
		view.CreatedAt, err = c.now(), c.fulfil(ctx, key, a, lastAttempt)
	} else if err != nil {
		err = &sdk.Busy{Cause: err}
	}
	if err != nil {
		return nil, err
	}
	if !view.Ended {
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

// fulfil sends the fulfilment and starts the wait for the verdict. If the fulfilment cannot be delivered, the transfer expires, and the
// wait finds that out too.
func (c Confirming) fulfil(ctx context.Context, key sdk.OnceKey, a mojaloop.TransferAnswer, lastAttempt bool) error {
	var transfer fspiop.TransfersPost
	if err := json.Unmarshal(a.Request, &transfer); err != nil {
		return fmt.Errorf("switchTransferRequest is not a body of POST /transfers: %w", err)
	}
	if err := c.AnswerTransfer(ctx, a); err != nil && !lastAttempt {
		return err
	}
	hash := sha256.Sum256([]byte(transfer.TransferID))
	_, _, err := c.Log.CreateOnce(ctx, sdk.Once{OnceKey: key, BodyHash: hash[:], ProcessID: contract.LateCredit, Variables: shape.Variables{
		contract.VarTenant: a.Tenant, contract.VarTransactionID: transfer.TransferID, contract.VarSource: transfer.PayerFSP,
		contract.VarCredit: unconfirmed, contract.VarPause: firstQuery,
	}})
	return err
}
