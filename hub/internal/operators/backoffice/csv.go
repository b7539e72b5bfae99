package backoffice

import (
	"io"
	"net/http"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
)

const csvType = "text/csv; charset=utf-8; header=present"

// bomParameter makes a CSV download begin with a byte order mark. Excel needs that to read UTF-8, and many other programs would read it
// as a part of the first heading.
const bomParameter = "bom"

// isCSVExport reports whether a request is for one of the CSV downloads.
func isCSVExport(r *http.Request) bool {
	return strings.HasSuffix(r.Pattern, ".csv") || r.Pattern == "POST /api/v1/transactionRequests"
}

func withByteOrderMark(d document) document {
	return document{d.kind, func(w io.Writer) error {
		if _, err := io.WriteString(w, "\ufeff"); err != nil {
			return err
		}
		return d.write(w)
	}}
}

// withDecimals gives an amount all decimals of its currency. Text that is no such amount stays as it is.
func withDecimals(amount, currency string) string {
	if a, err := money.ParseSigned(amount, currency); err == nil {
		return a.Decimal()
	}
	return amount
}
