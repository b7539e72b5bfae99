package payments

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
)

// printPreview shows the first and last rows of a statement as they are read, or else its columns with their positions. It writes to
// standard error, so that the output stays one JSON document.
func printPreview(ctx context.Context, a *kit.App, request backoffice.ReconciliationRequest) error {
	var preview statement.Preview
	body := map[string]any{"tenantId": request.Tenant, "date": request.Date, "statement": request.Statement}
	call := kit.HTTPCall{Method: http.MethodPost, Path: "/api/v1/statements/preview", Body: body}
	if err := a.CallHTTP(ctx, "reconcile", call, &preview); err != nil {
		return err
	}
	var rows [][]string
	heading := []string{"LINE", "DATE", "AMOUNT", "STATUS", "REFERENCES"}
	for _, r := range preview.Read {
		amount := r.Amount + " " + r.Currency
		rows = append(rows, []string{strconv.Itoa(r.Line), r.Day, amount, string(r.Status), strings.Join(r.References, " ")})
	}
	for i, text := range preview.Headings {
		var cells []string
		for _, row := range preview.Rows {
			if i < len(row) && row[i] != "" {
				cells = append(cells, fmt.Sprintf("%.30q", row[i]))
			}
		}
		heading = []string{"POSITION", "HEADING", "FIRST CELLS"}
		rows = append(rows, []string{fmt.Sprint("#", i+1), text, strings.Join(cells, " ")})
	}
	if len(rows) > 0 {
		kit.Table(a.Err, heading, rows)
		fmt.Fprintln(a.Err)
	}
	return nil
}
