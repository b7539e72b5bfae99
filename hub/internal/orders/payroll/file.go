package payroll

import (
	"cmp"
	"encoding/hex"
	"strconv"

	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment/public"
)

type format int

const (
	formatSheet format = iota
	formatJSON
	formatOrders
)

// File has the rows of a batch as they were sent.
type File struct {
	format  format
	content []byte
	// hashed are the further values that the checksum covers. Checksums are stored, so those of an entrance never change.
	hashed []string
	// payee is the payee's institution for a row that names none.
	payee  string
	orders []public.Order // only for formatOrders
	own    *ownSheet      // nil for the standard columns
}

// SheetFile returns a CSV file or a workbook. payee is the payee's institution for a row that names none, and may be empty.
func SheetFile(content []byte, payee string) File {
	return File{format: formatSheet, content: content, hashed: []string{payee}, payee: payee}
}

// JSONFile is [SheetFile] for a JSON array of rows with the fields of Payment Hub EE.
func JSONFile(content []byte, payee string) File {
	return File{format: formatJSON, content: content, hashed: []string{payee}, payee: payee}
}

// OrdersFile returns the payments of a request to /v1. The checksum covers its whole body.
func OrdersFile(body []byte, orders []public.Order) File {
	return File{format: formatOrders, content: body, orders: orders}
}

// PathSeparator is the argument of [Violation.Path] that gives "payments.3.amount" or "line 4, amount".
func (f File) PathSeparator() string {
	if f.format == formatOrders {
		return "."
	}
	return ", "
}

func (f File) checksum() string { return hex.EncodeToString(intake.Hash(f.content, f.hashed...)) }

// read adds the file's rows to a list, which validates them.
func (f File) read(rows *rowList) {
	switch f.format {
	case formatSheet:
		readTable(f.content, f.own, rows)
	case formatJSON:
		readJSON(f.content, rows)
	case formatOrders:
		readOrders(f.orders, rows)
	}
}

// orderNames are the fields of a row in /v1.
var orderNames = rowFields{
	RequestID: "reference", PayerType: "from.type", Payer: "from.id", PayerName: "from.name",
	PayeeType: "to.type", Payee: "to.id", PayeeName: "to.name", PayeeFSP: "to.institution", BankCode: "to.bankCode",
	Amount: "amount", Currency: "currency", Note: "description", Address: addressNames("to.address"),
}

// readOrders reads the payments of a batch of /v1. One without a reference gets its number.
func readOrders(orders []public.Order, rows *rowList) {
	for n, o := range orders {
		rows.row("payments."+strconv.Itoa(n), &orderNames, rowFields{
			RequestID: cmp.Or(o.Reference, batch.DefaultRequestID(n+1)), PayerType: o.From.Type, Payer: o.From.ID, PayerName: o.From.Name,
			PayeeType: o.To.Type, Payee: o.To.ID, PayeeName: o.To.Name, PayeeFSP: o.To.Institution, BankCode: o.To.BankCode,
			Amount: o.Amount, Currency: o.Currency, Note: o.Description, Address: o.To.Address,
		})
	}
}
