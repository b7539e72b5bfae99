package rail

import (
	"context"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// Field names a part of an instruction that a rail can require.
type Field string

// The fields. A name and a bank code are those of the party on the rail.
const (
	FieldName        Field = "name"
	FieldBankCode    Field = "bankCode"
	FieldDescription Field = "description"
	FieldPurpose     Field = "purpose"
	// FieldAttribute, followed by a key, is one of the payment's attributes.
	FieldAttribute Field = "attributes."
)

// Refund is a key of [Capabilities.Requires]. The operation of a refund is a [Payout].
const Refund Kind = "refund"

// ReadsBankCodes reports whether the rail has declared that it uses a party's bank code.
func (c Capabilities) ReadsBankCodes(kind Kind) bool {
	return c.BankCodes != "" || slices.Contains(c.Requires[kind], FieldBankCode)
}

// Missing lists the required fields that an instruction lacks. A field that this release does not know is always missing.
func (c Capabilities) Missing(kind Kind, in contract.Instruction) (missing []Field) {
	if _, listed := c.Requires[kind]; kind == Refund && !listed {
		kind = Payout
	}
	party := in.Payee
	if kind == Collect {
		party = in.Payer
	}
	values := map[Field]string{
		FieldName: party.Name, FieldBankCode: party.BankCode, FieldDescription: in.Description, FieldPurpose: in.Purpose,
	}
	for key, value := range in.Attributes {
		values[FieldAttribute+Field(key)] = value
	}
	for _, field := range c.Requires[kind] {
		if strings.TrimSpace(values[field]) == "" {
			missing = append(missing, field)
		}
	}
	return missing
}

type bankCodeKey struct{}

// WithBankCode returns the context of a call to [PartyFinder.FindParty].
func WithBankCode(ctx context.Context, code string) context.Context {
	return context.WithValue(ctx, bankCodeKey{}, code)
}

// BankCodeOf returns the bank code of the party that [PartyFinder.FindParty] is to find. It is empty if the payment has none.
func BankCodeOf(ctx context.Context) string {
	code, _ := ctx.Value(bankCodeKey{}).(string)
	return code
}
