package payroll

import (
	"context"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/platform/sheet"
)

// readsNames reports whether a column has the payer's or the payee's whole name. Of two such columns, the first counts.
func (t *table) readsNames(column int) bool {
	return column == t.payerName || column == t.payeeName
}

func nameColumn(header sheet.Row, name string) int {
	return slices.IndexFunc(header.Cells, func(cell string) bool { return foldName(cell) == foldName(name) })
}

// name returns the name in a column. One that cannot be read gives a warning, because a rail that needs it rejects the row.
func (t *table) name(row sheet.Row, column int) string {
	if column < 0 || column >= len(row.Cells) {
		return ""
	}
	name, err := t.cell(row, column)
	if err != nil || row.Check(column, false) != nil || len(name) > intake.MaxName {
		t.rows.warn("a name is too long or has no certain value, and was not read")
		return ""
	}
	return intake.OneLine(name)
}

// checkParties validates the names and the bank code of a row.
func (l *rowList) checkParties(v *violations, names *rowFields, row contract.BatchRow) {
	v.checkText(names.BankCode, row.BankCode, intake.MaxBankCode)
	if len(row.PayerName) > intake.MaxName || len(row.PayeeName) > intake.MaxName {
		v.add(intake.Malformed, "a name", "must have at most %d bytes", intake.MaxName)
	}
	onRail := l.owner.HasRail(row.PayeeTenant)
	if row.BankCode != "" && !onRail {
		v.add(intake.Malformed, names.BankCode, "must be empty: the row is not paid on a rail, so it would not reach that bank")
	}
	if onRail && l.required != nil {
		v.addAll(intake.CheckCallingCode(l.owner, row.PayeeTenant, intake.Field(names.Payee), row.Payee))
		l.required(v, names, row)
	}
}

// rowCheck reports the fields that a row lacks for its rail. names has the file's names for them.
type rowCheck func(v *violations, names *rowFields, row contract.BatchRow)

// rowRequirements returns the check of a batch's rows. It reads each rail's capabilities once.
func rowRequirements(ctx context.Context, service *intake.Service, owner tenant.Tenant, order contract.BatchOrder) rowCheck {
	known := map[string]rail.Capabilities{}
	return func(v *violations, names *rowFields, row contract.BatchRow) {
		can, read := known[row.PayeeTenant]
		if !read {
			can = service.Capabilities(ctx, owner.ID, row.PayeeTenant)
			known[row.PayeeTenant] = can
		}
		inFile := map[intake.Field]string{
			intake.FieldPayeeName: names.PayeeName, intake.FieldPayeeBankCode: names.BankCode, intake.FieldDescription: names.Note,
		}
		v.addRenamed(intake.RowMisfits(can, intake.RowOrder(owner, order, row), row.PayeeTenant), inFile)
	}
}
