package api

import (
	"cmp"
	"context"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/executor"
	"github.com/payhub/payhub/hub/internal/payments/places"
	"github.com/payhub/payhub/internal/payment"
)

// capabilitiesTimeout bounds the first read of a rail's capabilities. Later reads come from memory.
const capabilitiesTimeout = 2 * time.Second

// requirements checks payments against the fields that their rails require.
type requirements struct{ rails places.Set }

// of returns a rail's capabilities. A rail that does not respond supports and requires nothing here, and the executor checks it.
func (r requirements) of(ctx context.Context, tenantID, railID string) rail.Capabilities {
	on := r.rails.Find(tenantID, railID)
	if on == nil {
		return rail.Capabilities{}
	}
	ctx, cancel := context.WithTimeout(ctx, capabilitiesTimeout)
	defer cancel()
	can, err := on.Capabilities(ctx)
	if err != nil {
		return rail.Capabilities{}
	}
	return can
}

// The names that the fields have in a request and in a batch.
var (
	requestFields    = map[rail.Field]string{rail.FieldName: "payee.name", rail.FieldBankCode: "payee.bankCode", rail.FieldDescription: "note"}
	collectionFields = map[rail.Field]string{
		rail.FieldName: "payerDetails.name", rail.FieldBankCode: "payerDetails.bankCode", rail.FieldDescription: "note",
	}
	rowFields = map[rail.Field]func(*batchFields) string{
		rail.FieldName:        func(names *batchFields) string { return names.PayeeName },
		rail.FieldBankCode:    func(names *batchFields) string { return names.BankCode },
		rail.FieldDescription: func(names *batchFields) string { return names.Note },
	}
)

const bankCodeUnread = "must be empty: the rail %s does not read bank codes, so the payment might not reach that bank"

// validate returns a *Problem if a routed payment lacks a field that its first rail requires.
func (r requirements) validate(ctx context.Context, t payment.Terms) error {
	kind, railID, party, stated, names := rail.Payout, t.PayeeRail, t.Payee, t.To, requestFields
	if railID == "" {
		kind, railID, party, stated, names = rail.Collect, t.PayerRail, t.Payer, t.From, collectionFields
	}
	if railID == "" {
		return nil
	}
	var v violations
	can := r.of(ctx, t.Owner(), railID)
	if t.RefundOf != "" {
		kind = rail.Refund
	}
	if can.Supports(kind) && executor.DropsBankCode(can, kind, party, stated) {
		v.add(codeFormat, names[rail.FieldBankCode], bankCodeUnread, railID)
	}
	for _, field := range can.Missing(kind, t.Stated()) {
		v.add(codeMissing, cmp.Or(names[field], string(field)), "is missing: the rail %s requires it", railID)
	}
	if p := v.problem(); p != nil {
		return p
	}
	return nil
}

// rowCheck notes the fields that a row lacks. names says what they are called in its file.
type rowCheck func(v *violations, names *batchFields, row contract.BatchRow)

// forRows returns the check of a batch's rows. It reads each rail's capabilities once.
func (r requirements) forRows(ctx context.Context, tenantID string, order contract.BatchOrder) rowCheck {
	known := map[string]rail.Capabilities{}
	return func(v *violations, names *batchFields, row contract.BatchRow) {
		can, read := known[row.PayeeTenant]
		if !read {
			can = r.of(ctx, tenantID, row.PayeeTenant)
			known[row.PayeeTenant] = can
		}
		if can.Supports(rail.Payout) && executor.DropsBankCode(can, rail.Payout, row.Payee, payment.Profile{BankCode: row.BankCode}) {
			v.add(codeFormat, names.BankCode, bankCodeUnread, row.PayeeTenant)
		}
		for _, field := range can.Missing(rail.Payout, payment.Terms{Instruction: rowInstruction(order, row)}.Stated()) {
			name := string(field)
			if column, ok := rowFields[field]; ok {
				name = column(names)
			}
			v.add(codeMissing, name, "is missing: the rail %s requires it", row.PayeeTenant)
		}
	}
}
