package phee

import (
	"cmp"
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
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/phee/imported"
	"github.com/payhub/payhub/internal/phee/observer"
)

const importName = "phee import"

// importer is one run of payhub phee import.
type importer struct {
	*kit.App
	tenant, zone, settings string
	dryRun, correct        bool
}

// importResult is what payhub phee import prints.
type importResult struct {
	imported.Summary
	DryRun bool `json:"dryRun"`
	// Changed and Kept count the rows whose state differs from the stored one. Only the first are applied.
	Changed int `json:"changed"`
	Kept    int `json:"kept"`
	// Duplicates counts the pairs of a row and a payment of payhub with one request id. For Unchecked rows, that is unknown.
	Duplicates int `json:"duplicates"`
	Unchecked  int `json:"unchecked"`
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
	c.Flags().BoolVar(&i.correct, "correct", false, "let the file change payments that were imported as paid or failed")
	c.Flags().StringVar(&i.tenant, "tenant", "", "the tenant whose database was exported")
	c.Flags().StringVar(&i.settings, "settings", "", "the hub's payhub.yaml, for the tenant's own jobs")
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
	jobs, err := i.declarations()
	if err != nil {
		return kit.Failed(importName, "--settings: "+err.Error(), "")
	}
	content, err := os.Open(name)
	if err != nil {
		return kit.Failed(importName, err.Error(), "")
	}
	defer content.Close()
	file := imported.File{Content: content, Zone: zone, Correct: i.correct, Tenant: i.tenant, Jobs: jobs}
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
		if err := i.send(ctx, plan, file, &result); err != nil {
			return err
		}
	}
	return cmp.Or(i.Print(result, result.print), result.failure())
}

func (i *importer) declarations() ([]observer.Declaration, error) {
	if i.settings == "" {
		return nil, nil
	}
	loaded, err := config.Load(config.Sources{File: i.settings})
	if err != nil {
		return nil, err
	}
	for _, t := range loaded.Hub.Tenants {
		if t.ID != i.tenant {
			continue
		}
		jobs := t.Declarations()
		for _, d := range jobs {
			if err := d.Check(); err != nil {
				return nil, fmt.Errorf("the declaration of %q is invalid: %w", d.Type, err)
			}
		}
		return jobs, nil
	}
	return nil, fmt.Errorf("it has no tenant %q", i.tenant)
}

func (i *importer) send(ctx context.Context, plan *imported.Plan, file imported.File, result *importResult) error {
	bar := progress{out: i.Raw.Err, total: plan.Rows}
	err := plan.Send(file, func(part imported.Part) error {
		var response imported.Report
		call := kit.HTTPCall{Method: http.MethodPost, Path: "/api/v1/imports/" + url.PathEscape(i.tenant), Body: part, Timeout: 2 * time.Minute}
		if err := i.CallHTTP(ctx, importName, call, &response); err != nil {
			return err
		}
		result.add(i.Err, len(part.Rows), response)
		bar.add(len(part.Rows))
		return nil
	})
	if err != nil && bar.done > 0 {
		fmt.Fprintf(i.Err, "\nOnly %d of %d rows are imported. Run the command again.\n", bar.done, plan.Rows)
	}
	return err
}

// add counts what the hub reports of a part, and names each such row.
func (r *importResult) add(w io.Writer, rows int, part imported.Report) {
	for _, c := range part.Changes {
		if c.Applied {
			r.Changed++
			fmt.Fprintf(w, "transaction_id %q changes from %s to %s\n", c.TransactionID, c.From, c.To)
		} else {
			r.Kept++
			fmt.Fprintf(w, "transaction_id %q stays %s, although its row is %s\n", c.TransactionID, c.From, c.To)
		}
	}
	for _, d := range part.Duplicates {
		r.Duplicates++
		fmt.Fprintf(w, "transaction_id %q may be paid twice: payhub's payment %s (%s) also has the request_id %q\n",
			d.TransactionID, d.PaymentID, d.PaymentState, d.RequestID)
	}
	if part.Unchecked {
		r.Unchecked += rows
	}
}

// failure has everything that may make a request be paid twice, or is nil.
func (r importResult) failure() error {
	var problems, remedies []string
	for _, f := range []struct {
		count           int
		problem, remedy string
	}{
		{r.Rejected, "rows are rejected, so a repeat of their requests would be paid", "correct the rejected rows, and import the file again"},
		{
			r.Duplicates, "imported requests also have a payment in payhub",
			"check each pair with payhub payment show, cancel payhub's payment if it is open, and return the money if both are paid",
		},
		{
			r.Unchecked, "rows are imported, but the operations store could not tell whether payhub has paid them too",
			"import the file again when the operations store works",
		},
	} {
		if f.count > 0 {
			problems, remedies = append(problems, fmt.Sprint(f.count, " ", f.problem)), append(remedies, f.remedy)
		}
	}
	if problems == nil {
		return nil
	}
	return kit.Failed(importName, strings.Join(problems, "; "), strings.Join(remedies, "; "))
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
	if r.Changed > 0 {
		fmt.Fprintf(w, "%d change the state of an earlier row.\n", r.Changed)
	}
	if r.Kept > 0 && r.Correct {
		fmt.Fprintf(w, "%d are not applied, because a later import has replaced this one. Correct them with a new file.\n", r.Kept)
	} else if r.Kept > 0 {
		fmt.Fprintf(w, "%d are not applied, and keep their stored state. If such a row is right, import it alone with --correct.\n", r.Kept)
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
