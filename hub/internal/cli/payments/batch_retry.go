package payments

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"strings"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/hub/internal/orders/batch"
)

func batchRetryCommand(a *kit.App) *cobra.Command {
	var rows []string
	var draft, watch bool
	c := &cobra.Command{
		Use: "retry BATCH-ID", Short: "pay the failed rows of a batch again, each once", Args: kit.Arguments(1, 1, "one batch id"),
		Example: "  payhub batch retry 5b1e7c0a-… --tenant greenbank --row 4 --row 10=27713803912 --watch",
		RunE: func(c *cobra.Command, args []string) error {
			body := map[string][]batch.Correction{}
			for _, row := range rows {
				number, payee, _ := strings.Cut(row, "=")
				n, err := strconv.Atoi(number)
				if err != nil {
					return kit.Usage("batch retry", fmt.Sprintf("--row %q does not begin with a row number", row), "write NUMBER or NUMBER=PAYEE")
				}
				body["rows"] = append(body["rows"], batch.Correction{Row: n, PayeeID: payee})
			}
			if draft {
				return draftBatch(c, a, batchPath(args[0], "/retry"), body)
			}
			tenant := kit.FlagText(c, "tenant")
			call := kit.HTTPCall{
				Method: http.MethodPost, Path: "/batchtransactions/" + url.PathEscape(args[0]) + "/retry", Body: body, Timeout: batchTimeout,
				Header: map[string]string{"Platform-TenantId": tenant, "X-CorrelationID": cmp.Or(kit.FlagText(c, "id"), uuid.NewString())},
			}
			var created struct {
				api.BatchCreated
				HeldBatchID string `json:"heldBatchId"`
			}
			if err := a.CallHTTP(c.Context(), "batch retry", call, &created); err != nil {
				return err
			}
			if created.HeldBatchID != "" && a.Output == "text" {
				fmt.Fprintf(a.Out, "rows that equal those of another batch are held for an operator as the batch %s\n", created.HeldBatchID)
			}
			return showBatch(c.Context(), a, "batch retry", tenant, path.Base(created.PollingPath), watch)
		},
	}
	f := c.Flags()
	f.StringArrayVar(&rows, "row", nil, "a row's number, or NUMBER=PAYEE to correct its payee's identifier (default: every failed row)")
	f.String("id", "", "idempotency key of the retry; generated if empty")
	f.BoolVar(&draft, "draft", false, "hold the rows for approval, as an operator must")
	f.BoolVar(&watch, "watch", false, "print the progress until the retry ends; exit with 1 unless every row was paid")
	return kit.RequireFlag(c, "tenant", "the paying tenant")
}

func batchResultCommand(a *kit.App) *cobra.Command {
	return optionalTenant(&cobra.Command{
		Use: "result BATCH-ID", Short: "print the result of each row as CSV", Args: kit.Arguments(1, 1, "one batch id"),
		Example: "  payhub batch result 5b1e7c0a-…",
		RunE: func(c *cobra.Command, args []string) error {
			var result []byte
			call := kit.HTTPCall{Method: http.MethodGet, Path: batchPath(args[0], "/result.csv"), Timeout: batchTimeout}
			call.Header = map[string]string{"Platform-TenantId": kit.FlagText(c, "tenant")}
			if err := a.CallHTTP(c.Context(), "batch result", call, &result); err != nil {
				if f := kit.AsFailure(err); f.HTTPStatus == http.StatusNotFound {
					f.Hint = "one that is held or scheduled has no result yet: see payhub batch list"
				}
				return err
			}
			if len(result) >= kit.MaxResponseBytes {
				return kit.Failed("batch result", "the result is too large for this command", "download "+call.Path)
			}
			_, err := a.Out.Write(result)
			return err
		},
	})
}
