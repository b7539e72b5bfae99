package cli

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/operations"
	"github.com/payhub/payhub/hub/ops"
)

const (
	batchAtUsage = "when the batch starts, such as 2030-01-31T06:00:00Z (default: at once)"
	batchTimeout = 70 * time.Second
)

func batchPath(id, rest string) string { return "/api/v1/batches/" + url.PathEscape(id) + rest }

func batchTemplateCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "template", Short: "print an empty batch file", Args: arguments(0, 0, "no arguments"),
		Example: "  payhub batch template",
		RunE: func(*cobra.Command, []string) error {
			_, err := io.WriteString(a.Out, batch.Template)
			return err
		},
	}
}

func batchUploadCommand(a *app) *cobra.Command {
	c := &cobra.Command{
		Use: "upload FILE", Short: "hold a file as a draft for approval, and print its preview", Args: arguments(1, 1, "one file"),
		Example: "  payhub batch upload wages.csv --tenant greenbank",
		RunE: func(c *cobra.Command, args []string) error {
			content, err := os.ReadFile(args[0])
			if err != nil {
				return usage("batch upload", err.Error(), "")
			}
			body := map[string]any{"tenantId": flagText(c, "tenant"), "fileName": filepath.Base(args[0]), "content": content}
			if at := flagText(c, "at"); at != "" {
				body["executeAt"] = at
			}
			return draftBatch(c, a, "/api/v1/batches", body)
		},
	}
	c.Flags().String("at", "", batchAtUsage)
	c.Flags().String("id", "", "idempotency key of the draft; generated if empty")
	return required(c, "tenant", "the paying tenant")
}

// draftBatch stores a draft and prints its preview.
func draftBatch(c *cobra.Command, a *app, path string, body any) error {
	var draft struct {
		BatchID  string
		Warnings []string
	}
	header := map[string]string{"X-CorrelationID": flagText(c, "id")}
	call := httpCall{method: http.MethodPost, path: path, body: body, header: header, timeout: batchTimeout}
	if err := a.callHTTP(c.Context(), "batch "+c.Name(), call, &draft); err != nil {
		return err
	}
	for _, warning := range draft.Warnings {
		a.warn(warning)
	}
	return previewBatch(c, a, draft.BatchID, 1)
}

func batchPreviewCommand(a *app) *cobra.Command {
	var page int
	c := &cobra.Command{
		Use: "preview BATCH-ID", Short: "print the totals, duplicates and names of a held batch", Args: arguments(1, 1, "one batch id"),
		Example: "  payhub batch preview 5b1e7c0a-…",
		RunE:    func(c *cobra.Command, args []string) error { return previewBatch(c, a, args[0], page) },
	}
	c.Flags().IntVar(&page, "page", 1, "the page of 100 rows")
	return c
}

func previewBatch(c *cobra.Command, a *app, id string, page int) error {
	var p operations.BatchPreview
	call := httpCall{method: http.MethodGet, path: batchPath(id, fmt.Sprint("/preview?page=", page)), timeout: batchTimeout}
	if err := a.callHTTP(c.Context(), "batch "+c.Name(), call, &p); err != nil {
		return err
	}
	return a.print(p, func(w io.Writer) {
		printBatchTotals(w, p)
		if p.Status != batch.Held {
			return
		}
		rows := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
		fmt.Fprintln(rows, "ROW\tPAYER\tPAYEE\tNAME IN THE FILE\tACCOUNT HOLDER\tAMOUNT\tDUPLICATE")
		for _, r := range p.Rows {
			fmt.Fprintf(rows, "%d\t%s\t%s\t%s\t%s\t%s %s\t%t\n",
				r.Row, r.Payer.ID, r.Payee.ID, r.PayeeName, cmp.Or(r.Code, r.Holder, "not checked"), r.Amount.Value, r.Amount.Currency, r.Duplicate)
		}
		_ = rows.Flush() // as for the other writes
		fmt.Fprintf(w, "page %d of %d; pay the new rows with: payhub batch approve-new-rows %s --tenant %s\n", page, p.Pages, id, p.PayerFSP)
	})
}

func printBatchTotals(w io.Writer, p operations.BatchPreview) {
	fmt.Fprintf(w, "batch %s: %s, %d rows, %d duplicates\n", p.BatchID, p.Status, p.Total, p.DuplicateRows)
	for _, t := range p.Totals {
		fmt.Fprintf(w, "  %s: %s, of which %s is new\n", t.PayeeFSP, t.All, t.New)
		if t.Float.Value != "" {
			fmt.Fprintf(w, "    its float is %s %s\n", t.Float.Value, t.Float.Currency)
		}
	}
}

func batchHeldCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "held", Short: "list the batches that wait for a decision", Args: arguments(0, 0, "no arguments"),
		Example: "  payhub batch held",
		RunE: func(c *cobra.Command, _ []string) error {
			held := []batch.Summary{}
			for after, more := "", true; more; more = after != "" {
				var page ops.List[batch.Summary]
				call := httpCall{method: http.MethodGet, path: "/api/v1/batches/held?after=" + url.QueryEscape(after)}
				if err := a.callHTTP(c.Context(), "batch held", call, &page); err != nil {
					return err
				}
				held, after = append(held, page.Items...), page.Next
			}
			return a.print(held, func(w io.Writer) {
				for _, s := range held {
					fmt.Fprintf(w, "%s  %s  %s  %d rows  %s %s\n", s.BatchID, s.PayerFSP, s.File, s.Total, s.TotalAmount, s.Currency)
				}
			})
		},
	}
}
