package api

import (
	"context"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/internal/sheet"
	"github.com/payhub/payhub/hub/tenant"
)

// readsNames reports whether a column has the payer's or the payee's whole name. Of two such columns, the first counts.
func (t *batchTable) readsNames(column int) bool {
	return column == t.payerName || column == t.payeeName
}

func nameColumn(header sheet.Row, name string) int {
	return slices.IndexFunc(header.Cells, func(cell string) bool { return foldName(cell) == foldName(name) })
}

// name returns the name in a column. One that cannot be read gives a warning, because a rail that needs it rejects the row.
func (t *batchTable) name(row sheet.Row, column int) string {
	if column < 0 || column >= len(row.Cells) {
		return ""
	}
	name, err := t.cell(row, column)
	if err != nil || row.Check(column, false) != nil || len(name) > maxName {
		t.rows.warn("a name is too long or has no certain value, and was not read")
		return ""
	}
	return oneLine(name)
}

// checkParties validates the names and the bank code of a row.
func (b *batchRows) checkParties(v *violations, names *batchFields, row contract.BatchRow) {
	text(v, names.BankCode, row.BankCode, maxCode)
	if len(row.PayerName) > maxName || len(row.PayeeName) > maxName {
		v.add(codeFormat, "a name", "must have at most %d bytes", maxName)
	}
	onRail := b.caller.HasRail(row.PayeeTenant)
	if row.BankCode != "" && !onRail {
		v.add(codeFormat, names.BankCode, "must be empty: the row is not paid on a rail, so it would not reach that bank")
	}
	if onRail && b.required != nil {
		b.required(v, names, row)
	}
}

// rowCheck notes the fields that a row lacks for its rail. names says what they are called in its file.
type rowCheck func(v *violations, names *batchFields, row contract.BatchRow)

// rowRequirements returns the check of a batch's rows. It reads each rail's capabilities once.
func rowRequirements(ctx context.Context, service *intake.Service, owner tenant.Tenant, order contract.BatchOrder) rowCheck {
	known := map[string]rail.Capabilities{}
	return func(v *violations, names *batchFields, row contract.BatchRow) {
		can, read := known[row.PayeeTenant]
		if !read {
			can = service.Capabilities(ctx, owner.ID, row.PayeeTenant)
			known[row.PayeeTenant] = can
		}
		if misfits := intake.RowMisfits(can, intake.RowOrder(owner, order, row), row.PayeeTenant); len(misfits) > 0 {
			*v = append(*v, outcome{names: map[intake.Field]string{
				intake.FieldPayeeName: names.PayeeName, intake.FieldPayeeBankCode: names.BankCode, intake.FieldDescription: names.Note,
			}}.violations(misfits)...)
		}
	}
}
