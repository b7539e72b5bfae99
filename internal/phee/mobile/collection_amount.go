package mobile

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/observer"
)

// messageOtherAmount is the name of a message that no flow waits for, so it goes to the exception queue.
const messageOtherAmount = "mpesa.other-amount"

// otherAmountKey marks a payment whose callback had another amount. It is a key, because not every payment has a journal.
func (c Collection) otherAmountKey() sdk.OnceKey {
	return sdk.OnceKey{Tenant: c.Tenant, API: messageOtherAmount, Key: c.TransactionID}
}

// pushedKey records that an amount was pushed. A flow may push another one than that of its variable amount.
func (c Collection) pushedKey(amount string) sdk.OnceKey {
	return sdk.OnceKey{Tenant: c.Tenant, API: "mpesa.pushed", Key: fmt.Sprintf("%s %.32s", c.TransactionID, withoutZeroCents(amount))}
}

func withoutZeroCents(decimal string) string {
	whole, cents, _ := strings.Cut(decimal, ".")
	return strings.TrimSuffix(whole+"."+strings.TrimRight(cents, "0"), ".")
}

// checkAmount makes an exception of a callback whose amount is not the payment's, and keeps later queries from crediting the payment.
// A payment that a query has credited already is in doubt from then on.
func (c Collection) checkAmount(ctx context.Context, sender sdk.InstanceView, n mpesa.Notification) (differs bool, err error) {
	asked := observer.Of(sender).Terms.Amount.Value
	if n.Amount == "" || asked == "" || withoutZeroCents(n.Amount) == withoutZeroCents(asked) {
		return false, nil
	}
	if _, err := c.Engine.Lookup(ctx, c.pushedKey(n.Amount)); !errors.Is(err, sdk.ErrNotFound) {
		return false, err
	}
	key := c.otherAmountKey()
	if _, err := c.Engine.Claim(ctx, key, sender.Key); err != nil {
		return true, err
	}
	reported := contract.Amount{Value: n.Amount[:min(len(n.Amount), 32)], Currency: "KES"}
	variables, _ := json.Marshal(map[string]any{"amount": reported, ReceiptNumber: n.Receipt}) // strings
	_, err = c.Inbox.Receive(ctx, contract.Inbound{
		Tenant: c.Tenant, Channel: contract.ChannelMPESA, Source: "provider", Name: messageOtherAmount, Key: c.TransactionID,
		ID: messageOtherAmount + " " + c.TransactionID, Variables: variables, Aliases: []contract.Alias{{API: key.API, Key: key.Key}},
		Facts: contract.Facts{Amount: reported, State: "another amount"},
	})
	other := observer.ProviderReference{Value: reported.Value + " " + reported.Currency}
	err = cmp.Or(err, c.record(ctx, sender.Key, observer.EntryReference+observer.OtherAmount, other))
	if n.Receipt != "" {
		err = cmp.Or(err, c.record(ctx, sender.Key, observer.EntryReference+ReceiptNumber, observer.ProviderReference{Value: n.Receipt}))
	}
	return true, cmp.Or(err, c.record(ctx, sender.Key, entryCallback, callback{n.CheckoutRequestID, n.Receipt}))
}

// amountInDoubt returns the answer that replaces the success of a query, if the callback had another amount.
func (c Collection) amountInDoubt(ctx context.Context, push callback) (doubt mpesa.Answer, differs bool, err error) {
	_, err = c.Engine.Lookup(ctx, c.otherAmountKey())
	if errors.Is(err, sdk.ErrNotFound) {
		return doubt, false, nil
	}
	reason := "M-PESA's callback has another amount than the payment; the exception queue has it"
	return mpesa.Answer{Result: unknown(reason), CheckoutRequestID: push.CheckoutRequestID}, err == nil, err
}
