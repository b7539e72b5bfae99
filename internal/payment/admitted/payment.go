package admitted

import (
	"context"
	"encoding/json"
)

// Payment is the payment that a call to an account system belongs to. The validation of a paybill has one before that is stored.
type Payment struct {
	TransactionID string
	// Unpriced is true if the customer has not named an amount yet. A validation then has the smallest one, which must decide nothing.
	Unpriced bool
	// CustomData reads the caller's own list of keys and values, which costs a request to the engine. It is nil if the account system
	// may not see them.
	CustomData func(context.Context) (json.RawMessage, error)
}

type paymentKey struct{}

// WithPayment returns the context of a call that belongs to a payment.
func WithPayment(ctx context.Context, p Payment) context.Context {
	return context.WithValue(ctx, paymentKey{}, p)
}

// PaymentOf returns the zero value for a call outside a payment with legs.
func PaymentOf(ctx context.Context) Payment {
	p, _ := ctx.Value(paymentKey{}).(Payment)
	return p
}
