package payments

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/internal/ops"
)

// exitBreaks is the exit code of a reconciliation that finished and found breaks.
const exitBreaks = 4

// printedBreaks is how many breaks the text output lists.
const printedBreaks = 50

const reconciliationsPath = "/api/v1/reconciliations"

// reconcileFlags are the flags of payhub reconcile.
type reconcileFlags struct {
	request   backoffice.ReconciliationRequest
	statement ops.StatementOptions
	file      string
	columns   []string
	statuses  []string
	csv       string
	bom       bool
	dryRun    bool
	preview   bool
}

// reconcileOutput is the JSON output of payhub reconcile.
type reconcileOutput struct {
	ops.Reconciliation
	Breaks []ops.Break `json:"breaks"`
}

// ReconcileCommand builds `payhub reconcile`.
func ReconcileCommand(a *kit.App) *cobra.Command {
	var f reconcileFlags
	c := &cobra.Command{
		Use: "reconcile --tenant TENANT --date DATE", Short: "compare a tenant's payments of a day with its books and with a statement",
		Args: kit.NoArguments,
		Long: "Compares a tenant's payments of a day with the books of its account system and, optionally, with the statement of a scheme or provider. " +
			"New breaks stay open (payhub break list). The exit code is 0 without breaks, 4 with breaks, " +
			"and 1 if the comparison failed or the statement is held for an approval (payhub statement accept)." + layoutHelp,
		Example: `  payhub reconcile --tenant greenbank --date 2026-05-31
  payhub reconcile --tenant greenbank --date 2026-05-31 --statement camt053.xml --csv report.csv
  payhub reconcile --tenant greenbank --date 2026-05-31 --statement acme.xlsx --column id="Our ref" --save-layout acme`,
		RunE: func(c *cobra.Command, _ []string) error { return runReconciliation(c.Context(), a, f) },
	}
	flags := c.Flags()
	flags.StringVar(&f.request.Tenant, "tenant", "", "the tenant")
	flags.StringVar(&f.request.Date, "date", "", "the day, such as 2026-05-31, in the tenant's time zone")
	flags.StringVar(&f.file, "statement", "", "the statement of a scheme, provider or bank: CSV, xlsx, camt, MT940, or a zip of the last two")
	f.addLayoutFlags(c)
	flags.BoolVar(&f.preview, "preview", false, "show the statement's first and last rows as they are read, and then make a dry run")
	flags.BoolVar(&f.statement.KnownAccountsOnly, "known-accounts-only", false, "fail if the statement would add an account to its rail")
	flags.BoolVar(&f.statement.NewAccount, "new-account", false, "let the statement add an account to its rail")
	flags.StringSliceVar(&f.statement.Covers, "covers", nil, "the payments that must be on the statement: incoming or outgoing, external; all by default")
	flags.StringVar(&f.statement.Rail, "rail", "", "the rail that the statement is about; without --statement, it is read from that rail")
	flags.StringVar(&f.statement.Account, "account", "", "the rail's account that the statement is about; selects one of a file's several")
	flags.BoolVar(&f.statement.Replace, "replace", false, "the statement corrects the day's earlier ones of its account, which are withdrawn")
	flags.StringVar(&f.statement.Window, "window", "", "read only the rows of this settlement window")
	flags.BoolVar(&f.bom, "bom", false, "begin the CSV file with a byte order mark, which Excel needs to read accents")
	flags.StringVar(&f.csv, "csv", "", "write the full report to this CSV file")
	flags.BoolVar(&f.dryRun, "dry-run", false, "store nothing but the report")
	_ = c.MarkFlagRequired("tenant") // the flags are defined above
	_ = c.MarkFlagRequired("date")
	return c
}

// readStatement adds the statement file to the request.
func (f *reconcileFlags) readStatement() (err error) {
	if f.statement.Columns, err = pairsOf("--column", `id="Receipt No."`, f.columns); err != nil {
		return err
	}
	if f.statement.Statuses, err = pairsOf("--status", "Gebucht=settled", f.statuses); err != nil {
		return err
	}
	if f.file == "" {
		layout := f.statement.AsLayout()
		if layout.Rail = ""; f.preview || f.statement.Window+f.statement.Layout != "" || !reflect.ValueOf(layout).IsZero() {
			const what = "--preview, --covers, --window and the flags of a layout describe a statement"
			return kit.Usage("reconcile", what, "name its file with --statement")
		}
		if f.statement.Rail == "" && (f.statement.Account != "" || f.statement.Replace) {
			return kit.Usage("reconcile", "--account and --replace describe a statement", "name it with --statement or --rail")
		}
		if f.statement.Rail != "" {
			f.statement.Name = f.statement.Rail
			f.request.Statement = &backoffice.StatementFile{StatementOptions: f.statement}
		}
		return nil
	}
	f.statement.Name = filepath.Base(f.file)
	file, err := os.Open(f.file)
	if err != nil {
		return kit.Failed("--statement", err.Error(), "")
	}
	defer file.Close()
	content, err := io.ReadAll(io.LimitReader(file, backoffice.MaxStatement+1))
	switch {
	case err != nil:
		return kit.Failed("--statement", err.Error(), "")
	case len(content) == 0:
		return kit.Failed("--statement", f.file+" is empty", "")
	case len(content) > backoffice.MaxStatement:
		return kit.Failed("--statement",
			fmt.Sprintf("%s is larger than %d MiB", f.file, backoffice.MaxStatement>>20), "remove the columns that are not needed")
	}
	f.request.Statement = &backoffice.StatementFile{StatementOptions: f.statement, Content: content}
	return nil
}

func runReconciliation(ctx context.Context, a *kit.App, f reconcileFlags) error {
	if err := f.readStatement(); err != nil {
		return err
	}
	if f.preview {
		f.dryRun = true
		if err := printPreview(ctx, a, f.request); err != nil {
			return err
		}
	}
	var out reconcileOutput
	start := kit.HTTPCall{Method: http.MethodPost, Path: reconciliationsPath + "?dryRun=" + strconv.FormatBool(f.dryRun), Body: f.request}
	if err := a.CallHTTP(ctx, "reconcile", start, &out.Reconciliation); err != nil {
		return err
	}
	path := reconciliationsPath + "/" + url.PathEscape(out.ID)
	if err := awaitReconciliation(ctx, a, path, &out.Reconciliation); err != nil {
		return err
	}
	if out.Result == nil {
		return kit.Failed("reconcile", out.Error, heldHint(&out.Reconciliation))
	}
	out.Breaks = []ops.Break{}
	for after, more := "", true; more; more = after != "" && a.Output == "json" {
		var page ops.List[ops.Break]
		call := kit.HTTPCall{Method: http.MethodGet, Path: path + "/breaks?limit=1000&after=" + url.QueryEscape(after)}
		if err := a.CallHTTP(ctx, "reconcile", call, &page); err != nil {
			return err
		}
		out.Breaks, after = append(out.Breaks, page.Items...), page.Next
	}
	if err := a.Print(out, out.text); err != nil {
		return err
	}
	if f.csv != "" {
		if err := download(ctx, a, path+"/report.csv?bom="+strconv.FormatBool(f.bom), f.csv); err != nil {
			return kit.Failed("--csv", err.Error(), "the report is also at GET "+path+"/report.csv")
		}
	}
	if out.Result.Breaks > 0 {
		return &kit.Failure{What: "reconcile", Why: fmt.Sprintf("breaks found: %d", out.Result.Breaks), Hint: "", Code: exitBreaks, HTTPStatus: 0}
	}
	return nil
}

// awaitReconciliation polls a run until it ends. It writes the progress to standard error every two seconds.
func awaitReconciliation(ctx context.Context, a *kit.App, path string, run *ops.Reconciliation) error {
	const pause, pollsPerLine = 250 * time.Millisecond, 8
	for polls := 1; run.State == ops.ReconciliationRunning; polls++ {
		select {
		case <-ctx.Done():
			return kit.Failed("reconcile", "interrupted; the run continues", "its result will be at GET "+path)
		case <-time.After(pause):
		}
		*run = ops.Reconciliation{}
		if err := a.CallHTTP(ctx, "reconcile", kit.HTTPCall{Method: http.MethodGet, Path: path}, run); err != nil {
			return err
		}
		if polls%pollsPerLine == 0 && run.Phase != "" {
			fmt.Fprintf(a.Err, "%s: %d\n", run.Phase, run.Processed)
		}
	}
	return nil
}

// download streams a response into a file, and leaves no partial file.
func download(ctx context.Context, a *kit.App, path, name string) error {
	client, base, err := a.HTTPClient()
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, base+path, nil)
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		var problem struct{ Error string }
		_ = json.NewDecoder(io.LimitReader(response.Body, 64<<10)).Decode(&problem) // A proxy's response has only its status.
		return errors.New(cmp.Or(problem.Error, "the server responded with "+response.Status))
	}
	file, err := os.CreateTemp(filepath.Dir(name), ".report")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	_, err = io.Copy(file, response.Body)
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), name)
}

func (o *reconcileOutput) text(w io.Writer) {
	r := o.Result
	fmt.Fprintf(w, "%s %s (%s): %s\npayments: %d, in flight: %d, at the cutoff: %d, breaks: %d, new in the exception queue: %d\n",
		o.Tenant, o.Date, o.TimeZone, o.State, r.Payments, r.InFlight, r.AtCutoff, r.Breaks, r.Raised)
	if r.Carried+r.Cleared > 0 {
		fmt.Fprintf(w, "from earlier days: %d payments compared, %d breaks cleared\n", r.Carried, r.Cleared)
	}
	if r.Statement != nil {
		printStatement(w, r)
		for _, name := range r.Statement.NewAccounts {
			fmt.Fprintf(w, "  NEW ACCOUNT: no earlier statement has %q\n", name)
		}
		if len(r.Statement.NewAccounts) > 0 && !o.DryRun {
			fmt.Fprintf(w, "  if this is the wrong file: payhub statement withdraw %s --reason …\n", o.ID)
		}
	}
	sum := func(s ops.Sum) string { return fmt.Sprintf("%s (%d)", s.Amount, s.Count) }
	var rows [][]string
	for _, t := range r.Totals {
		statement := "-"
		if o.Statement != nil {
			statement = sum(t.Statement)
		}
		rows = append(rows, []string{t.Currency, sum(t.HubDebits), sum(t.BooksDebits), sum(t.HubCredits), sum(t.BooksCredits), statement})
	}
	if len(rows) > 0 {
		fmt.Fprintln(w)
		kit.Table(w, []string{"CURRENCY", "HUB DEBITS", "BOOKS DEBITS", "HUB CREDITS", "BOOKS CREDITS", "STATEMENT"}, rows)
	}
	rows = nil
	for _, b := range o.Breaks[:min(len(o.Breaks), printedBreaks)] {
		rows = append(rows, []string{string(b.Kind), b.Source, b.TransactionID, b.Amount + " " + b.Currency, foundIn(b), b.Detail})
	}
	if len(rows) > 0 {
		fmt.Fprintln(w)
		kit.Table(w, []string{"BREAK", "SOURCE", "PAYMENT", "HUB", "FOUND", "DETAIL"}, rows)
	}
	if r.Breaks > printedBreaks {
		fmt.Fprintf(w, "and %d more: use --csv or -o json\n", r.Breaks-printedBreaks)
	}
	if r.Uncovered > 0 {
		fmt.Fprintf(w, "payments with other institutions that are on no statement yet: %d\n", r.Uncovered)
	}
	for _, warning := range r.Warnings {
		fmt.Fprintln(w, "warning: "+warning)
	}
}

// foundIn words what the books or the statement have. A row without a payment also has its direction, which nothing else would show.
func foundIn(b ops.Break) string {
	found := b.FoundAmount + " " + b.FoundCurrency
	if b.Kind == ops.BreakMissingInHub && b.Item != nil && b.Item.Direction != "" {
		return found + " " + b.Item.Direction
	}
	return found
}

// printStatement accounts for the rows of a run's statement.
func printStatement(w io.Writer, r *ops.ReconciliationResult) {
	s := r.Statement
	fmt.Fprintf(w, "statement (%s): %d rows, %d matched, %d of payments in flight, %d in breaks\n",
		strings.Join(append([]string{s.Format}, s.Places...), ", "), s.Rows, s.Matched, s.Carried, s.Reported)
	if s.Layout != "" {
		fmt.Fprintf(w, "  layout: %s\n", s.Layout)
	}
	if s.Repeated > 0 {
		fmt.Fprintf(w, "  rows that were on an earlier statement, and count once: %d\n", s.Repeated)
	}
	for _, e := range s.Explained {
		fmt.Fprintf(w, "  %s: %s %s (%d)\n", e.Kind, e.Amount, e.Currency, e.Count)
	}
	for _, b := range s.Balances {
		fmt.Fprintf(w, "  balance: from %s to %s %s\n", b.Opening, b.Closing, strings.TrimSpace(b.Currency+" "+b.Account))
	}
	for _, row := range s.Ignored {
		fmt.Fprintf(w, "  ignored: line %d: %q\n", row.Line, row.Text)
	}
	if more := s.IgnoredCount - int64(len(s.Ignored)); more > 0 {
		fmt.Fprintf(w, "  further rows that are ignored: %d\n", more)
	}
	if len(s.Balances) == 0 {
		fmt.Fprintln(w, "  only the rows were checked: no opening and closing balance shows that they are complete")
	}
	if !s.Directed && s.Rows > 0 {
		fmt.Fprintln(w, "  the statement does not mark its rows as money in or money out, so directions were not compared")
	}
}
