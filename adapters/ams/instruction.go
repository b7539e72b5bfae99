package ams

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
)

type instructionKey struct{}

// WithInstruction returns the context of an operation that belongs to a payment.
func WithInstruction(ctx context.Context, in contract.Instruction) context.Context {
	return context.WithValue(ctx, instructionKey{}, in)
}

// InstructionOf returns the parties and the description of an operation's payment, for the customer's statement. It returns the zero
// value for a flow without legs, and before data format 4.
//
// The instruction is no part of the body that makes a repeated reference a conflict, and it must never cause a rejection.
func InstructionOf(ctx context.Context) contract.Instruction {
	in, _ := ctx.Value(instructionKey{}).(contract.Instruction)
	return in
}
