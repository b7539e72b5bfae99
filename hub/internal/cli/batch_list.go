package cli

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/internal/ops"
)

func batchListCommand(a *app) *cobra.Command {
	c := optionalTenant(&cobra.Command{
		Use: "list", Short: "list batches: those that are held, and then the others, newest first", Args: noArguments,
		Example: "  payhub batch list --tenant greenbank --state in-progress",
		RunE: func(c *cobra.Command, _ []string) error {
			list, err := a.readBatches(c)
			if err != nil {
				return err
			}
			if len(list.Items) == 0 {
				a.warnOfUnknownTenant(c)
			}
			return a.print(list, func(w io.Writer) { printBatches(w, list) })
		},
	})
	c.Flags().String("state", "", "HELD, IN_PROGRESS, COMPLETED or CANCELLED")
	c.Flags().Int("limit", 50, "maximum number of batches that have started, up to 1000")
	c.Flags().String("after", "", "cursor of the next page (next in JSON)")
	return a.watchable(c)
}

// readBatches returns one page. The first begins with all held batches, which the operations API lists apart.
func (a *app) readBatches(c *cobra.Command) (list ops.List[batch.Summary], err error) {
	state, after := flagText(c, "state"), flagText(c, "after")
	list.Items = []batch.Summary{}
	if state == batch.Held || state == "" && after == "" {
		if list.Items, err = a.heldBatches(c); err != nil || state == batch.Held {
			return list, err
		}
	}
	var started struct {
		Data []batch.Summary `json:"data"`
		Next string          `json:"next"`
	}
	query := url.Values{"payerFsp": {flagText(c, "tenant")}, "state": {state}, "limit": {flagText(c, "limit")}, "after": {after}}
	err = a.callHTTP(c.Context(), "batch list", httpCall{method: http.MethodGet, path: "/api/v1/batches?" + query.Encode()}, &started)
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
			strconv.Itoa(s.Failed), strconv.Itoa(s.InDoubt), timeText(s.CreatedAt), s.File,
		})
	}
	table(w, []string{"BATCH", "STATE", "TENANT", "AMOUNT", "ROWS", "PAID", "FAILED", "IN DOUBT", "CREATED", "FILE"}, rows)
	if list.Next != "" {
		fmt.Fprintf(w, "more: --after %s\n", list.Next)
	}
}
