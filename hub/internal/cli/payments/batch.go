package payments

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/orders/batch"
)

// BatchCommand builds `payhub batch`.
func BatchCommand(a *kit.App) *cobra.Command {
	return kit.Group("batch", "pay the rows of a file and follow their progress", "  payhub batch create wages.csv --tenant greenbank --watch",
		batchCreateCommand(a), batchListCommand(a), batchShowCommand(a), batchRetryCommand(a), batchResultCommand(a),
		batchTemplateCommand(a), batchUploadCommand(a), batchPreviewCommand(a), batchHeldCommand(a), batchCancelCommand(a),
		batchDecideCommand(a, "approve-new-rows", "pay a held batch without its duplicate rows"),
		batchDecideCommand(a, "approve", "pay every row of a held batch, also the duplicates"),
		batchDecideCommand(a, "reject", "cancel a held batch"))
}

func batchCreateCommand(a *kit.App) *cobra.Command {
	var id string
	var watch bool
	c := &cobra.Command{
		Use: "create FILE", Short: "pay each row of a CSV, xlsx or JSON file", Args: kit.Arguments(1, 1, "one file"),
		Example: "  payhub batch create wages.csv --tenant greenbank --id wages-2026-03 --watch",
		RunE: func(c *cobra.Command, args []string) error {
			content, err := os.ReadFile(args[0])
			if err != nil {
				return kit.Usage("batch create", err.Error(), "")
			}
			if id == "" { // a repeat after a lost response must not pay again
				id = fmt.Sprintf("sha256-%x", sha256.Sum256(content))[:39]
			}
			tenant := kit.FlagText(c, "tenant")
			call := batchUpload(filepath.Base(args[0]), content)
			call.Header["Platform-TenantId"], call.Header["X-CorrelationID"] = tenant, id
			if at := kit.FlagText(c, "at"); at != "" {
				call.Path += "?executeAt=" + url.QueryEscape(at)
			}
			var created struct {
				PollingPath string
				Warnings    []string
			}
			if err := a.CallHTTP(c.Context(), "batch create", call, &created); err != nil {
				return err
			}
			for _, warning := range created.Warnings {
				a.Warn(warning)
			}
			if *call.Replayed {
				a.Warn("this batch was submitted before and is not paid again; pass a new --id to pay the same file again")
			}
			return showBatch(c.Context(), a, "batch create", tenant, path.Base(created.PollingPath), watch)
		},
	}
	c.Flags().String("at", "", batchAtUsage)
	c.Flags().StringVar(&id, "id", "", "idempotency key of the batch (default: a hash of the file, so that the same file is paid once)")
	c.Flags().BoolVar(&watch, "watch", false, "print the progress until the batch ends; exit with 1 unless every row was paid")
	return kit.RequireFlag(c, "tenant", "the paying tenant")
}

// batchUpload returns the request for a file: JSON as it is, anything else as a form.
func batchUpload(name string, content []byte) kit.HTTPCall {
	call := kit.HTTPCall{
		Method: http.MethodPost, Path: "/batchtransactions", Body: content, Header: map[string]string{}, Timeout: 70 * time.Second,
		Replayed: new(bool),
	}
	if !strings.EqualFold(filepath.Ext(name), ".json") {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		part, _ := form.CreateFormFile("data", name) // writes to a buffer cannot fail
		_, _ = part.Write(content)
		_ = form.Close()
		call.Body, call.Header["Content-Type"] = body.Bytes(), form.FormDataContentType()
	}
	return call
}

func batchShowCommand(a *kit.App) *cobra.Command {
	var watch bool
	c := &cobra.Command{
		Use: "show BATCH-ID", Short: "print the progress of a batch", Args: kit.Arguments(1, 1, "one batch id"),
		Example: "  payhub batch show 5b1e7c0a-… --tenant greenbank --watch",
		RunE: func(c *cobra.Command, args []string) error {
			return showBatch(c.Context(), a, "batch show", kit.FlagText(c, "tenant"), args[0], watch)
		},
	}
	c.Flags().BoolVar(&watch, "watch", false, "print the progress until the batch ends; exit with 1 unless every row was paid")
	return kit.RequireFlag(c, "tenant", "the paying tenant")
}

// batchRemarks explains what a batch's status does not show.
func batchRemarks(c batch.Counts) string {
	switch {
	case c.NotStopped > 0:
		return fmt.Sprintf("; the cancellation did not stop %d, of which %d may still be paid", c.NotStopped, c.NotStopped-c.Successful)
	case c.Blocked > 0:
		return fmt.Sprintf("; %d cannot start, because earlier rows wait for their place or an operator", c.Blocked)
	}
	return ""
}

// showBatch prints a batch. With watch it prints a line at each change, until the batch ends or is held for approval.
func showBatch(ctx context.Context, a *kit.App, what, tenant, id string, watch bool) error {
	call := kit.HTTPCall{
		Method: http.MethodGet, Path: "/batch/Summary/" + url.PathEscape(id), Header: map[string]string{"Platform-TenantId": tenant},
	}
	var s batch.Summary
	for last := ""; ; {
		if err := a.CallHTTP(ctx, what, call, &s); err != nil {
			return err
		}
		line := fmt.Sprintf("batch %s: %s, %d of %d paid, %d failed, %d in doubt, %d cancelled", id, s.Status, s.Successful, s.Total, s.Failed, s.InDoubt, s.Cancelled)
		line += batchRemarks(s.Counts)
		if a.Output == "text" && line != last {
			fmt.Fprintln(a.Out, line)
		}
		if last = line; !watch || s.Status != batch.InProgress {
			break
		}
		select {
		case <-ctx.Done():
			return kit.Failed(what, "interrupted; the batch continues", "payhub batch show "+id+" --tenant "+tenant)
		case <-time.After(500 * time.Millisecond):
		}
	}
	rest := "pending"
	if s.Cancelled > 0 {
		rest = "cancelled"
		if s.Ongoing+s.InDoubt > 0 {
			rest = "pending or cancelled"
		}
	}
	err := a.Print(s, func(w io.Writer) {
		for _, sum := range s.Amounts {
			fmt.Fprintf(w, "  %s: %s of %s paid, %s failed, %s %s\n",
				sum.Currency, sum.SuccessfulAmount, sum.TotalAmount, sum.FailedAmount, sum.PendingAmount, rest)
			if sum.ReturnedAmount != "" {
				fmt.Fprintf(w, "  %s: %s of what was paid has been returned\n", sum.Currency, sum.ReturnedAmount)
			}
			if sum.RefundedAmount != "" {
				fmt.Fprintf(w, "  %s: %s of what was paid has been refunded\n", sum.Currency, sum.RefundedAmount)
			}
		}
		if s.ExecuteAt != 0 {
			fmt.Fprintf(w, "  scheduled for %s\n", time.UnixMilli(s.ExecuteAt).UTC().Format(time.RFC3339))
		}
		if s.PossibleDuplicateOf != "" {
			fmt.Fprintf(w, "  possible duplicate of batch %s\n", s.PossibleDuplicateOf)
		}
		if s.DuplicateRows > 0 {
			fmt.Fprintf(w, "  %d of %d rows are duplicates; %d were skipped\n", s.DuplicateRows, s.Total, s.Skipped)
		}
		if s.Status == batch.Held {
			fmt.Fprintf(w, "  an operator pays the other rows with: payhub batch approve-new-rows %s --tenant %s\n", id, tenant)
		}
	})
	if err == nil && watch && s.RetryOf != "" && s.Skipped > 0 {
		return kit.Failed(what, fmt.Sprintf("%d of %d rows were skipped, because another payment equals them", s.Skipped, s.Total),
			"payhub batch held lists the draft with those that may still be owed: approve or reject it")
	}
	unpaid := s.Total - s.Skipped - s.Successful
	if err == nil && watch && unpaid > 0 {
		return kit.Failed(what, fmt.Sprintf("%d of %d rows are not paid", unpaid, s.Total), "payhub batch result "+id+" lists each row")
	}
	return err
}
