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
// value for the calls of the jobs ams.*, and before data format 4.
//
// The instruction is no part of the body that makes a repeated reference a conflict, and it must never cause a rejection.
func InstructionOf(ctx context.Context) contract.Instruction {
	in, _ := ctx.Value(instructionKey{}).(contract.Instruction)
	return in
}

type providerReceiptKey struct{}

// WithProviderReceipt returns the context of a credit whose money has arrived on a rail.
func WithProviderReceipt(ctx context.Context, r contract.ProviderReceipt) context.Context {
	return context.WithValue(ctx, providerReceiptKey{}, r)
}

// ProviderReceiptOf returns the rail on which the money of a credit has arrived, and the provider's receipt. It returns the zero value
// for any other operation.
//
// A repeat may have a receipt that the first request lacked, so it is no part of the body that makes a repeated reference a conflict.
func ProviderReceiptOf(ctx context.Context) contract.ProviderReceipt {
	r, _ := ctx.Value(providerReceiptKey{}).(contract.ProviderReceipt)
	return r
}
