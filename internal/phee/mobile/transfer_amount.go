package mobile

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/observer"
)

// messageOtherTransfer is the name of a message that no flow waits for, so it goes to the exception queue.
const messageOtherTransfer = "gsma.other-amount"

// sentKey records that an amount was sent. A flow may send another one than the payment's.
func (t Transfer) sentKey(amount contract.Amount) sdk.OnceKey {
	key := fmt.Sprintf("%s %.32s %.3s", t.TransactionID, withoutZeroCents(amount.Value), amount.Currency)
	return sdk.OnceKey{Tenant: t.Tenant, API: "gsma.amount", Key: key}
}

// checkAmount turns a success into an unknown outcome and an exception if the provider has moved another amount than was sent.
func (t Transfer) checkAmount(ctx context.Context, answer gsma.Answer) gsma.Answer {
	if answer.Outcome != contract.Done || answer.Moved.Value == "" {
		return answer
	}
	senderKey := t.Log().Sender()
	sender, err := t.Engine.Lookup(ctx, senderKey)
	if err != nil && !errors.Is(err, sdk.ErrNotFound) && !errors.Is(err, sdk.ErrNotSupported) {
		return unreadable(err)
	}
	asked := observer.Of(sender).Terms.Amount
	moved := contract.Amount{Value: fmt.Sprintf("%.32s", answer.Moved.Value), Currency: cmp.Or(answer.Moved.Currency, asked.Currency)}
	if asked.Value == "" || t.sentKey(moved) == t.sentKey(asked) {
		return answer
	}
	_, err = t.Engine.Lookup(ctx, t.sentKey(moved))
	if err == nil {
		return answer
	}
	if !errors.Is(err, sdk.ErrNotFound) {
		return unreadable(err)
	}
	reason := fmt.Sprintf("the provider reports %s %.3s, and the payment is for %s %s",
		moved.Value, moved.Currency, asked.Value, asked.Currency)
	if t.Inbox == nil {
		return gsma.Answer{Result: unknown(reason)}
	}
	variables, _ := json.Marshal(map[string]any{"amount": moved, "reference": answer.Reference}) // strings
	_, err = t.Inbox.Receive(ctx, contract.Inbound{
		Tenant: t.Tenant, Channel: contract.ChannelGSMA, Source: "provider", Name: messageOtherTransfer, Key: t.TransactionID,
		ID: messageOtherTransfer + " " + t.TransactionID, Variables: variables, Facts: contract.Facts{Amount: moved, State: "another amount"},
		Aliases: []contract.Alias{{API: senderKey.API, Key: senderKey.Key}},
	})
	if err != nil { // the next query or callback tries again
		reason += "; the exception could not be stored"
	}
	return gsma.Answer{Result: unknown(reason)}
}
