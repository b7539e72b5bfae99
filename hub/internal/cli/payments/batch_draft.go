package payments

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/internal/ops"
)

const (
	batchAtUsage = "when the batch starts, such as 2030-01-31T06:00:00Z (default: at once)"
	batchTimeout = 70 * time.Second
)

func batchPath(id, rest string) string { return "/api/v1/batches/" + url.PathEscape(id) + rest }

func batchTemplateCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use: "template", Short: "print an empty batch file", Args: kit.Arguments(0, 0, "no arguments"),
		Example: "  payhub batch template",
		RunE: func(*cobra.Command, []string) error {
			_, err := io.WriteString(a.Out, batch.Template)
			return err
		},
	}
}

func batchUploadCommand(a *kit.App) *cobra.Command {
	var columns []string
	c := &cobra.Command{
		Use: "upload FILE", Short: "hold a file as a draft for approval, and print its preview", Args: kit.Arguments(1, 1, "one file"),
		Example: "  payhub batch upload wages.csv --tenant greenbank\n" +
			"  payhub batch upload staff.xlsx --tenant greenbank --payer ACCOUNT_ID:payroll --currency KES --rail mpesa --payee-type MSISDN " +
			"--column Phone=payee_identifier --column 'Net Pay=amount' --column Name=payee_name",
		RunE: func(c *cobra.Command, args []string) error {
			content, err := os.ReadFile(args[0])
			if err != nil {
				return kit.Usage("batch upload", err.Error(), "")
			}
			body := map[string]any{"tenantId": kit.FlagText(c, "tenant"), "fileName": filepath.Base(args[0]), "content": content}
			body["skipZeroRows"] = true
			if body["layout"], err = layoutOf(c, columns); err != nil {
				return err
			}
			if at := kit.FlagText(c, "at"); at != "" {
				body["executeAt"] = at
			}
			return draftBatch(c, a, "/api/v1/batches", body)
		},
	}
	c.Flags().String("at", "", batchAtUsage)
	c.Flags().String("id", "", "idempotency key of the draft; generated if empty")
	c.Flags().StringArrayVar(&columns, "column", nil,
		"HEADING=FIELD for a sheet's own column, where FIELD is a standard column or ignore (default: as for the last sheet with these headings)")
	c.Flags().String("payer", "", "TYPE:ID of the payer of all rows")
	c.Flags().String("payee-type", "", "the type of all payees, such as MSISDN")
	c.Flags().String("currency", "", "the currency of all rows")
	c.Flags().String("rail", "", "the rail or institution of all payees (default: by the tenant's routes)")
	return kit.RequireFlag(c, "tenant", "the paying tenant")
}

// layoutOf returns the layout that the flags of an upload give, or nil.
func layoutOf(c *cobra.Command, columns []string) (*payroll.Layout, error) {
	if !slices.ContainsFunc([]string{"column", "payer", "payee-type", "currency", "rail"}, c.Flags().Changed) {
		return nil, nil
	}
	layout := payroll.Layout{
		PayeeType: kit.FlagText(c, "payee-type"), Currency: kit.FlagText(c, "currency"), Institution: kit.FlagText(c, "rail"),
	}
	if payer := kit.FlagText(c, "payer"); payer != "" {
		var typed bool
		if layout.Payer.Type, layout.Payer.ID, typed = strings.Cut(payer, ":"); !typed {
			return nil, kit.Usage("batch upload", "--payer has no type", "write TYPE:ID, such as ACCOUNT_ID:payroll")
		}
	}
	for _, column := range columns {
		at := strings.LastIndex(column, "=")
		if at < 0 {
			return nil, kit.Usage("batch upload", fmt.Sprintf("--column %q has no field", column), "write HEADING=FIELD, such as 'Net Pay=amount'")
		}
		layout.Columns = append(layout.Columns, payroll.Column{Heading: column[:at], Field: column[at+1:]})
	}
	return &layout, nil
}

// draftBatch stores a draft and prints its preview.
func draftBatch(c *cobra.Command, a *kit.App, path string, body any) error {
	var draft struct{ BatchID string }
	header := map[string]string{"X-CorrelationID": kit.FlagText(c, "id")}
	call := kit.HTTPCall{Method: http.MethodPost, Path: path, Body: body, Header: header, Timeout: batchTimeout}
	if err := a.CallHTTP(c.Context(), "batch "+c.Name(), call, &draft); err != nil {
		return err
	}
	return previewBatch(c, a, draft.BatchID, 1, "")
}

// optionalTenant adds --tenant to a command that can do without it, so that all commands about a batch accept it.
func optionalTenant(c *cobra.Command) *cobra.Command {
	c.Flags().String("tenant", "", "the paying tenant (default: any)")
	return c
}

func batchHeldCommand(a *kit.App) *cobra.Command {
	return optionalTenant(&cobra.Command{
		Use: "held", Short: "list the batches that wait for a decision", Args: kit.Arguments(0, 0, "no arguments"),
		Example: "  payhub batch held",
		RunE: func(c *cobra.Command, _ []string) error {
			held, err := heldBatches(a, c)
			if err != nil {
				return err
			}
			if len(held) == 0 {
				a.WarnOfUnknownTenant(c)
			}
			return a.Print(held, func(w io.Writer) {
				for _, s := range held {
					fmt.Fprintf(w, "%s  %s  %s  %d rows  %s %s\n", s.BatchID, s.PayerFSP, s.File, s.Total, s.TotalAmount, s.Currency)
				}
			})
		},
	})
}

func heldBatches(a *kit.App, c *cobra.Command) ([]batch.Summary, error) {
	held := []batch.Summary{}
	for after, more := "", true; more; more = after != "" {
		var page ops.List[batch.Summary]
		query := url.Values{"after": {after}, "tenant": {kit.FlagText(c, "tenant")}}
		call := kit.HTTPCall{Method: http.MethodGet, Path: "/api/v1/batches/held?" + query.Encode()}
		if err := a.CallHTTP(c.Context(), kit.CommandName(c), call, &page); err != nil {
			return nil, err
		}
		held, after = append(held, page.Items...), page.Next
	}
	return held, nil
}
