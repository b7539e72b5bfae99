package payments

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/ops"
)

func batchListCommand(a *kit.App) *cobra.Command {
	c := optionalTenant(&cobra.Command{
		Use: "list", Short: "list batches: those that are held, and then the others, newest first", Args: kit.NoArguments,
		Example: "  payhub batch list --tenant greenbank --state in-progress",
		RunE: func(c *cobra.Command, _ []string) error {
			list, err := readBatches(a, c)
			if err != nil {
				return err
			}
			if len(list.Items) == 0 {
				a.WarnOfUnknownTenant(c)
			}
			return a.Print(list, func(w io.Writer) { printBatches(w, list) })
		},
	})
	c.Flags().String("state", "", "HELD, IN_PROGRESS, COMPLETED or CANCELLED")
	c.Flags().Int("limit", 50, "maximum number of batches that have started, up to 1000")
	c.Flags().String("after", "", "cursor of the next page (next in JSON)")
	return a.Watchable(c)
}

// readBatches returns one page. The first begins with all held batches, which the operations API lists apart.
func readBatches(a *kit.App, c *cobra.Command) (list ops.List[batch.Summary], err error) {
	state, after := kit.FlagText(c, "state"), kit.FlagText(c, "after")
	list.Items = []batch.Summary{}
	if state == batch.Held || state == "" && after == "" {
		if list.Items, err = heldBatches(a, c); err != nil || state == batch.Held {
			return list, err
		}
	}
	var started struct {
		Data []batch.Summary `json:"data"`
		Next string          `json:"next"`
	}
	query := url.Values{"payerFsp": {kit.FlagText(c, "tenant")}, "state": {state}, "limit": {kit.FlagText(c, "limit")}, "after": {after}}
	err = a.CallHTTP(c.Context(), "batch list", kit.HTTPCall{Method: http.MethodGet, Path: "/api/v1/batches?" + query.Encode()}, &started)
	list.Items, list.Next = append(list.Items, started.Data...), started.Next
	return list, err
}

func printBatches(w io.Writer, list ops.List[batch.Summary]) {
	var rows [][]string
	for _, s := range list.Items {
		var amounts []string
		for _, sum := range s.Amounts {
			amounts = append(amounts, sum.TotalAmount+" "+sum.Currency)
		}
		rows = append(rows, []string{
			s.BatchID, s.Status, s.PayerFSP, strings.Join(amounts, ", "), strconv.Itoa(s.Total), strconv.Itoa(s.Successful),
			strconv.Itoa(s.Failed), strconv.Itoa(s.InDoubt), kit.TimeText(s.CreatedAt), s.File,
		})
	}
	kit.Table(w, []string{"BATCH", "STATE", "TENANT", "AMOUNT", "ROWS", "PAID", "FAILED", "IN DOUBT", "CREATED", "FILE"}, rows)
	if list.Next != "" {
		fmt.Fprintf(w, "more: --after %s\n", list.Next)
	}
}
