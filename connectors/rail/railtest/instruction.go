package railtest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

var instructionRules = []rule{
	{
		"a full instruction is accepted",
		"require only the fields of the contract, and reduce the description to what the provider accepts", fullInstruction,
	},
	{"the bank code decides the account", "send bankCode to the provider, and declare bankCodes", otherBank},
	{"the quoted charge is the one taken", "quote in the operation's currency, and return the same charge with done", quotedCharge},
}

// ownAccount is the tenant's side of each payment.
const ownAccount = "kit-account"

// withFields gives an operation an instruction with the subject's values and with some fields. Most checks send only those that the rail
// requires, so a field that it needs and does not declare fails them.
func (t trial) withFields(op rail.Operation, fields []rail.Field) rail.Operation {
	sample := func(field rail.Field, value string) string {
		if slices.Contains(fields, field) {
			return value
		}
		return ""
	}
	op.Name, op.BankCode = sample(rail.FieldName, cmp.Or(t.Name, "Ada Obi")), t.BankCode
	op.Description = sample(rail.FieldDescription, "Conformance test")
	in := contract.Instruction{
		Kind: "payout", Description: op.Description, Purpose: sample(rail.FieldPurpose, "OTHR"), Attributes: t.Attributes,
		Payer: contract.PartyDetails{Party: contract.Party{Type: "ACCOUNT_ID", ID: ownAccount}, Name: "Conformance Kit"},
		Payee: contract.PartyDetails{Party: op.Party, Name: op.Name, BankCode: op.BankCode},
	}
	if op.Kind == rail.Collect {
		in.Kind, in.Payer, in.Payee = "collection", in.Payee, in.Payer
	}
	op.Instruction = &in
	return op
}

func fullInstruction(ctx context.Context, t trial) error {
	op := t.withFields(t.operation(t.Paid), []rail.Field{rail.FieldName, rail.FieldDescription, rail.FieldPurpose})
	if missing := t.can.Missing(t.kind, *op.Instruction); len(missing) > 0 {
		return fmt.Errorf("the rail requires %q, which is no field of the contract or was not given (--bank-code, --attribute)", missing)
	}
	op.Description = strings.Repeat(`Adá's "May" wages & <bonus>. `, 8)
	op.Instruction.Description = op.Description
	_, _, err := t.execute(ctx, op)
	return err
}

func otherBank(ctx context.Context, t trial) error {
	if t.OtherBankCode == "" && t.can.ReadsBankCodes(t.kind) {
		return unproven{"no bank that lacks the party is given", "pass --other-bank-code"}
	}
	if t.OtherBankCode == "" || t.Paid.ID == "" {
		return skip("no bank that lacks the party is given (--other-bank-code)")
	}
	if !t.can.ReadsBankCodes(t.kind) {
		return fmt.Errorf("the capabilities have no bankCodes, and do not require %s", rail.FieldBankCode)
	}
	t.BankCode = t.OtherBankCode
	op := t.operation(t.Paid)
	result, err := t.settle(ctx, op, t.send(ctx, op))
	return cmp.Or(err, expect("the operation for "+t.Paid.ID+" at the bank "+t.BankCode, result, rail.Rejected))
}

func quotedCharge(ctx context.Context, t trial) error {
	quoter, quotes := t.Rail.(rail.ChargeQuoter)
	if !quotes || !t.can.QuotesCharge {
		return skip("the rail quotes no charge")
	}
	if t.Paid.ID == "" {
		return noParty("--party")
	}
	quote := quoter.QuoteCharge(ctx, t.withFields(rail.Operation{Kind: t.kind, Party: t.Paid, Amount: t.Amount}, t.can.Requires[t.kind]))
	if err := expect("the quote", quote, rail.Done); err != nil {
		return err
	}
	if quote.Charge.Currency != t.Amount.Currency {
		return fmt.Errorf("the quote has no charge in %s", t.Amount.Currency)
	}
	_, done, err := t.pay(ctx)
	if err == nil && done.Charge.Currency != "" && done.Charge != quote.Charge {
		return fmt.Errorf("the charge was quoted as %s, and is %s", quote.Charge, done.Charge)
	}
	return err
}
