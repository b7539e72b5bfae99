package client

import "fmt"

// Error is the hub's rejection of a call, which has had no effect. Branch on its Code.
type Error struct {
	Problem
	// RequestID identifies the request for the hub's operators.
	RequestID string
}

// Error implements error.
func (e *Error) Error() string { return fmt.Sprintf("payhub: %d %s: %s", e.Status, e.Code, e.Detail) }

// UnknownOutcomeError means that a call may have taken effect. Repeat it with the same idempotency key, and never with a new one.
type UnknownOutcomeError struct {
	IdempotencyKey string
	// Cause is the last failure. It is not wrapped, so that errors.As never takes an unknown outcome for a rejection.
	Cause error
}

// Error implements error.
func (e *UnknownOutcomeError) Error() string {
	return fmt.Sprintf("payhub: the outcome is unknown; repeat the call with the same idempotency key: %v", e.Cause)
}
