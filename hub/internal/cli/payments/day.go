package payments

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/action/breaks"
)

// DayCommand builds `payhub day`.
func DayCommand(a *kit.App) *cobra.Command {
	return kit.Group("day", "show, sign and export the close of a tenant's day", "  payhub day show --tenant greenbank --date 2026-05-31",
		dayShowCommand(a), daySignCommand(a))
}

// dayFlags adds the flags that name a day, and returns a function that gives its path.
func dayFlags(c *cobra.Command) (path func() string) {
	tenant := c.Flags().String("tenant", "", "the tenant")
	date := c.Flags().String("date", "", "the day, such as 2026-05-31, in the tenant's time zone")
	_ = c.MarkFlagRequired("tenant") // the flags are defined above
	_ = c.MarkFlagRequired("date")
	return func() string { return "/api/v1/day-closes/" + url.PathEscape(*tenant) + "/" + url.PathEscape(*date) }
}

func dayShowCommand(a *kit.App) *cobra.Command {
	c := &cobra.Command{
		Use: "show --tenant TENANT --date DATE", Short: "show the positions of a reconciled day, and export them", Args: kit.NoArguments,
		Example: "  payhub day show --tenant greenbank --date 2026-05-31 --xlsx close.xlsx --journal journal.csv",
	}
	path := dayFlags(c)
	from := c.Flags().String("from", "", "with a file to write: export the signed days from this one up to --date")
	exports := []struct {
		flag, resource string
		file           *string
	}{
		{"--csv", "/positions.csv?bom=true&", c.Flags().String("csv", "", "write the positions to this CSV file")},
		{"--journal", "/journal.csv?", c.Flags().String("journal", "", "write the journal for the general ledger to this CSV file")},
		{
			"--trial-balance", "/positions.csv?bom=true&report=trial-balance&",
			c.Flags().String("trial-balance", "", "write the trial balance as of a signed day to this CSV file"),
		},
		{
			"--ages", "/positions.csv?bom=true&report=ages&",
			c.Flags().String("ages", "", "write the suspense and the receivables as of a signed day, by age, to this CSV file"),
		},
		{"--xlsx", "/close.xlsx?", c.Flags().String("xlsx", "", "write the whole close to this workbook")},
	}
	c.RunE = func(c *cobra.Command, _ []string) error {
		var day breaks.DayClose
		if err := a.CallHTTP(c.Context(), "day show", kit.HTTPCall{Method: http.MethodGet, Path: path()}, &day); err != nil {
			return err
		}
		query := url.Values{}
		if *from != "" {
			query.Set("from", *from)
		}
		for _, e := range exports {
			if *e.file == "" {
				continue
			}
			if err := download(c.Context(), a, path()+e.resource+query.Encode(), *e.file); err != nil {
				return kit.Failed(e.flag, err.Error(), "")
			}
		}
		return a.Print(day, func(w io.Writer) { printDay(w, &day) })
	}
	return c
}

func printDay(w io.Writer, d *breaks.DayClose) {
	fmt.Fprintf(w, "%s %s (%s): %s, as of %s; open breaks: %d\n", d.Tenant, d.Date, d.TimeZone, d.State, kit.TimeText(d.ReadAt), d.OpenBreaks)
	if s := d.Signature; s != nil {
		fmt.Fprintf(w, "prepared by %s, signed by %s\n", s.PreparedBy, s.SignedBy)
	}
	var rows [][]string
	for _, p := range d.Positions {
		rows = append(rows, []string{
			p.Currency, p.Place, p.Opening, p.In.Amount, p.Out.Amount, p.Refunds.Amount, p.Fees.Amount, p.Suspense.Amount, p.Transfers.Amount,
			p.Adjustments.Amount, p.Closing, p.InFlight.Amount, cmp.Or(p.Statement, "-"), cmp.Or(p.Difference, "-"),
		})
	}
	fmt.Fprintln(w)
	kit.Table(w, []string{
		"CURRENCY", "PLACE", "OPENING", "IN", "OUT", "REFUNDS", "FEES", "SUSPENSE", "TRANSFERS", "ADJUSTMENTS", "CLOSING", "IN FLIGHT",
		"STATEMENT", "DIFFERENCE",
	}, rows)
	for _, p := range d.Positions {
		if p.RefundsIn.Count+p.RefundsOut.Count > 0 {
			fmt.Fprintf(w, "refunds of %s: %s in, such as returned payouts, and %s out, such as reversed deposits (%s)\n",
				p.Place, p.RefundsIn.Amount, p.RefundsOut.Amount, p.Currency)
		}
	}
	for _, item := range d.OpenItems {
		fmt.Fprintln(w, "open item:", item.Place, item.Date, cmp.Or(item.Reference, "not itemised"), item.Amount, item.Currency)
	}
	for _, band := range d.Receivables {
		fmt.Fprintf(w, "owed now, after %s days: %s (receivables: %d)\n", band.Days, band.Owed, band.Count)
	}
	for _, warning := range d.Warnings {
		fmt.Fprintln(w, "warning:", warning)
	}
	for _, change := range d.Changes {
		fmt.Fprintf(w, "changed since: %s %s %s %s\n", change.Place, change.Category, change.Amount, change.Currency)
	}
	for _, place := range d.Unreconciled {
		fmt.Fprintln(w, "warning: no statement of "+place+" was compared")
	}
	if d.Obstacle != "" {
		fmt.Fprintln(w, "it cannot be signed now: "+d.Obstacle)
	}
}

func daySignCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: "sign --tenant TENANT --date DATE", Short: "give a day its first signature; a second operator approves the action",
		Args:    kit.NoArguments,
		Example: "  payhub day sign --tenant greenbank --date 2026-05-31 --reason 'checked against the bank'",
	}
	path := dayFlags(c)
	o.AddTo(c)
	c.RunE = func(c *cobra.Command, _ []string) error {
		return a.Perform(c.Context(), "day sign", path()+"/sign", o, nil)
	}
	return c
}
