package mpesa

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/shape"
)

// GetTransactionStatus serves get-transaction-status: ask M-PESA what became of the push. A final answer goes to the flow as
// transaction-request; anything else leaves it waiting, for longer each time. A push whose answer got lost cannot be asked for:
// only its callback tells.
func GetTransactionStatus(c Connector) sdk.Handler {
	do := func(ctx context.Context, j sdk.Job[collecting]) sdk.Outcome[shape.Variables] {
		t := j.Variables
		p, err := c.provider(t.Tenant)
		if err != nil {
			return sdk.NotSent[shape.Variables](err)
		}
		answer, err := c.collection(p, t.Tenant, t.TransactionID).Query(ctx, t.CheckoutID)
		if err == nil {
			_, err = c.tell(ctx, t.Tenant, t.TransactionID, answer)
		}
		if err != nil {
			return sdk.NotSent[shape.Variables](err)
		}
		return sdk.Done(shape.Variables{varRetries: t.Retries + 1, varTimer: longer(t.Timer)})
	}
	return sdk.HandleWith("get-transaction-status", sdk.Handling[collecting, shape.Variables]{Do: do, Calls: collecting.Institution})
}

// firstTimer is how long a flow waits first that says nothing itself: a customer has about a minute to answer.
const firstTimer = "PT30S"

// longer is the wait after a wait, up to four minutes; what is none of these stays as it is.
func longer(timer string) string {
	switch timer {
	case "":
		return firstTimer
	case "PT30S":
		return "PT60S"
	case "PT60S":
		return "PT120S"
	case "PT120S":
		return "PT240S"
	}
	return timer
}

// number is a counter of a flow, also one that is kept as text.
type number int

func (n *number) UnmarshalJSON(data []byte) error {
	var text json.Number
	if err := json.Unmarshal(data, &text); err != nil || text == "" {
		return nil // absent
	}
	i, err := text.Int64()
	*n = number(max(i, 0))
	return err
}
