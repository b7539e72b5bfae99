package payments

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

const layoutsPath = "/api/v1/statement-layouts/"

// layoutHelp continues the help of payhub reconcile.
const layoutHelp = `

A table with unusual headings or words needs a layout, which you state with flags. Try it with --preview, and keep it with --save-layout.
It needs amount, or debit and credit, and either id or both date and description. The columns are:

  id, reference      the row's own reference; a further cell that names the payment
  description, memo  texts, whose words may name the payment
  date, currency     see --date-order, --date-format and --currency
  amount             with a sign (--signs), a mark such as DR, or a column direction (--direction)
  debit, credit      money out and money in, in place of amount
  status             see --status
  fee, balance       see --fees; the balance after the row
  type, linked, sender, receiver, window`

func (f *reconcileFlags) addLayoutFlags(c *cobra.Command) {
	flags, o := c.Flags(), &f.statement
	flags.StringVar(&o.Layout, "layout", "", "read the table with this saved layout; further flags change it")
	flags.StringVar(&o.SaveAs, "save-layout", "", "save the layout, with --covers and --rail, under a name, for later files like this one")
	flags.StringVar(&o.Encoding, "encoding", "", "that of a CSV file which is not Unicode, such as windows-1250, gbk or shift_jis")
	flags.StringVar(&o.Separator, "separator", "", "the character between cells, or tab")
	flags.StringVar(&o.Sheet, "sheet", "", "the worksheet that has the table; the others are not read")
	flags.IntVar(&o.HeaderLine, "header-line", 0, "the line of the header; with --no-header, the last line above the rows")
	flags.BoolVar(&o.NoHeader, "no-header", false, "the table has no header, so its columns are named by position")
	flags.StringArrayVar(&f.columns, "column", nil,
		"NAME=HEADING: a column's heading, its position such as #9, or - if the table lacks it; may be repeated")
	flags.StringVar(&o.Reference, "reference", "", "the part of the id or reference column that names a payment: IMPS-{ref}-*")
	flags.StringVar(&o.Currency, "currency", "", "currency of statement rows that name none")
	flags.StringVar(&o.DateOrder, "date-order", "", "dmy or mdy: how the statement writes a date such as 01/02/2026")
	flags.StringVar(&o.DateFormat, "date-format", "", "any other form of dates, such as DDMMMYYYY, YY/MM/DD or DD.MM; * is any text")
	flags.StringVar(&o.DecimalMark, "decimal-mark", "", "a point or a comma")
	flags.StringVar(&o.Signs, "signs", "", "the sign of money out in the amount or debit column: negative-out, positive-out or none")
	flags.StringToStringVar(&o.Directions, "direction", nil, "MARK=in or MARK=out: what a direction mark means; may be repeated")
	flags.StringArrayVar(&f.statuses, "status", nil,
		"WORD=settled, pending, failed or reversed: what a status means; =settled is about an empty cell; may be repeated")
	flags.StringVar(&o.Fees, "fees", "", "included if an amount is all that its row moves, or extra if the fee is taken on top")
	flags.StringArrayVar(&o.Opening, "opening", nil, "the first words of a cell that labels an opening balance; may be repeated")
	flags.StringArrayVar(&o.Closing, "closing", nil, "the first words of a cell that labels a closing balance; may be repeated")
	flags.StringArrayVar(&o.Totals, "total", nil, "the first words of a cell that labels a total; may be repeated")
	flags.BoolVar(&o.Continued, "continued", false, "a row with a description, and no id, date or amount, continues the row above")
	flags.StringArrayVar(&o.Ignore, "ignore", nil, "a row with a cell that begins with this text is no movement; may be repeated")
	flags.StringVar(&o.End, "end", "", "the first row with a cell that begins with this text is below the table")
}

// pairsOf reads the values of a flag such as --column id=Ref. It returns nil for none.
func pairsOf(flag, example string, values []string) (pairs map[string]string, _ error) {
	for _, value := range values {
		name, meaning, ok := strings.Cut(value, "=")
		if !ok {
			return nil, kit.Usage(flag, fmt.Sprintf("%q has no =", value), "write for example "+flag+" "+example)
		}
		if pairs == nil {
			pairs = map[string]string{}
		}
		pairs[name] = meaning
	}
	return pairs, nil
}

func layoutCommand(a *kit.App) *cobra.Command {
	list := kit.ListCommand(a, kit.ListOf[ops.StatementOptions]{
		What: "statement layout list", Short: "list a tenant's saved layouts", Path: layoutsPath + "{tenant}",
		Example: "  payhub statement layout list --tenant greenbank",
		Heading: []string{"NAME", "RAIL", "CURRENCY", "LAYOUT"},
		Row: func(o *ops.StatementOptions) []string {
			rest := *o
			rest.SaveAs, rest.Rail, rest.Currency, rest.Headings = "", "", "", nil
			text, _ := json.Marshal(rest) // Options have only strings, numbers and booleans.
			return []string{o.SaveAs, o.Rail, o.Currency, string(text)}
		},
	})
	var tenant string
	remove := &cobra.Command{
		Use: "delete NAME", Short: "delete a saved layout", Example: "  payhub statement layout delete acme --tenant greenbank",
		Args: kit.Arguments(1, 1, "one name"),
		RunE: func(c *cobra.Command, args []string) error {
			body := map[string]string{"name": args[0]}
			call := kit.HTTPCall{Method: http.MethodPost, Path: layoutsPath + url.PathEscape(tenant) + "/delete", Body: body}
			if err := a.CallHTTP(c.Context(), "statement layout delete", call, &body); err != nil {
				return err
			}
			return a.Print(body, func(w io.Writer) { fmt.Fprintf(w, "the layout %q is deleted\n", args[0]) })
		},
	}
	for _, c := range []*cobra.Command{list, remove} {
		c.Flags().StringVar(&tenant, "tenant", "", "the tenant")
		_ = c.MarkFlagRequired("tenant") // the flag is defined above
	}
	const example = `  payhub statement layout list --tenant greenbank
  payhub reconcile --tenant greenbank --date 2026-05-31 --statement acme.csv --layout acme --fees extra --save-layout acme`
	return kit.Group("layout", "list and delete saved layouts, which payhub reconcile saves and changes", example, list, remove)
}
