package phee

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/internal/phee/imported"
)

const importName = "phee import"

// importer is one run of payhub phee import.
type importer struct {
	*kit.App
	tenant, zone string
	dryRun       bool
}

// importResult is what payhub phee import prints.
type importResult struct {
	imported.Summary
	backoffice.ImportedPart
	DryRun bool `json:"dryRun"`
}

func importCommand(a *kit.App) *cobra.Command {
	i := importer{App: a}
	c := &cobra.Command{
		Use: "import FILE", Short: "import a tenant's payments, so that they are found and not paid again",
		Args:    kit.Arguments(1, 1, "the result of payhub phee query, as a file"),
		Example: "  payhub phee import greenbank.csv --tenant greenbank",
		RunE:    func(c *cobra.Command, args []string) error { return i.run(c.Context(), args[0]) },
	}
	c.Flags().StringVar(&i.zone, "zone", "UTC", "time zone of the database, such as Africa/Nairobi")
	c.Flags().BoolVar(&i.dryRun, "dry-run", false, "only check the file, without a hub")
	c.Flags().StringVar(&i.tenant, "tenant", "", "the tenant whose database was exported")
	return c
}

func (i *importer) run(ctx context.Context, name string) error {
	if i.tenant == "" && !i.dryRun {
		return kit.Usage(importName, "--tenant is missing", "name the tenant whose database was exported")
	}
	zone, err := time.LoadLocation(i.zone)
	if err != nil {
		return kit.Usage("--zone", err.Error(), "write a name such as Africa/Nairobi")
	}
	content, err := os.Open(name)
	if err != nil {
		return kit.Failed(importName, err.Error(), "")
	}
	defer content.Close()
	file := imported.File{Content: content, Zone: zone}
	plan, err := imported.Check(file, func(line int, row imported.Row, why error) {
		fmt.Fprintf(i.Err, "line %d is rejected (transaction_id %.64q): %v\n", line, row.TransactionID, why)
	})
	if err != nil {
		return kit.Failed(importName, name+": "+err.Error(), "export it with payhub phee query")
	}
	result := importResult{Summary: plan.Summary, DryRun: i.dryRun}
	if !i.dryRun {
		if _, err := content.Seek(0, io.SeekStart); err != nil {
			return kit.Failed(importName, name+" cannot be read twice", "save it as a file")
		}
		if result.Replaced, err = i.send(ctx, plan, file); err != nil {
			return err
		}
	}
	if err := i.Print(result, result.print); err != nil || plan.Rejected == 0 {
		return err
	}
	return kit.Failed(importName, fmt.Sprintf("%d rows are rejected, so a repeat of their requests would be paid", plan.Rejected),
		"correct them, and import the file again")
}

func (i *importer) send(ctx context.Context, plan *imported.Plan, file imported.File) (replaced int, err error) {
	bar := progress{out: i.Raw.Err, total: plan.Rows}
	err = plan.Send(file, func(part imported.Part) error {
		var response backoffice.ImportedPart
		call := kit.HTTPCall{Method: http.MethodPost, Path: "/api/v1/imports/" + url.PathEscape(i.tenant), Body: part, Timeout: 2 * time.Minute}
		if err := i.CallHTTP(ctx, importName, call, &response); err != nil {
			return err
		}
		replaced += response.Replaced
		bar.add(len(part.Rows))
		return nil
	})
	if err != nil && bar.done > 0 {
		fmt.Fprintf(i.Err, "\nOnly %d of %d rows are imported. Run the command again.\n", bar.done, plan.Rows)
	}
	return replaced, err
}

func (r importResult) print(w io.Writer) {
	verb := "Imported"
	if r.DryRun {
		verb = "Would import"
	}
	fmt.Fprintf(w, "%s %d payments: %d COMMITTED, %d ABORTED, %d IN_DOUBT.\n", verb, r.Rows, r.Committed, r.Aborted, r.InDoubt)
	if r.WithoutRequestID > 0 {
		fmt.Fprintf(w, "%d have no request_id, so a repeat of those cannot be recognized.\n", r.WithoutRequestID)
	}
	if r.Replaced > 0 {
		fmt.Fprintf(w, "%d replace an earlier row with the same transaction_id.\n", r.Replaced)
	}
	fmt.Fprintln(w, "Checksum:", r.Checksum)
}

// progress draws a bar on a terminal. Anywhere else it writes a line for each tenth.
type progress struct {
	out         io.Writer
	done, total int
}

func (p *progress) add(rows int) {
	const width = 30
	isNextTenth := 10*(p.done+rows)/p.total > 10*p.done/p.total
	p.done += rows
	filled := width * p.done / p.total
	bar := fmt.Sprintf("[%-*s] %d of %d rows", width, strings.Repeat("=", filled), p.done, p.total)
	if kit.IsTerminal(p.out) {
		fmt.Fprint(p.out, "\r"+bar)
		if p.done == p.total {
			fmt.Fprintln(p.out)
		}
	} else if isNextTenth {
		fmt.Fprintln(p.out, bar)
	}
}
