package admitted

import "context"

// Internal is the counterparty of a payment whose payer and payee are at the same account system.
const Internal = "internal"

// Call is the state of one lookup, request or query that a payment makes at an account system. One goroutine uses it.
type Call struct {
	// Counterparty is where the money comes from or goes to: the id of a rail or of another tenant, or Internal.
	Counterparty string
	// Route is what an adapter decides during a lookup. The journal keeps it and returns it with each operation on the leg, so that every
	// attempt is sent the same way, whatever the settings are by then.
	Route string
	// Cache lets an adapter read something once in a call.
	Cache map[any]any
}

type callKey struct{}

// WithCall returns a context for one call.
func WithCall(ctx context.Context, c *Call) context.Context {
	c.Cache = map[any]any{}
	return context.WithValue(ctx, callKey{}, c)
}

// CallOf returns the call of a context. Outside a payment with legs it returns one that nothing else sees, and false.
func CallOf(ctx context.Context) (*Call, bool) {
	if c, ok := ctx.Value(callKey{}).(*Call); ok {
		return c, true
	}
	return &Call{Cache: map[any]any{}}, false
}
