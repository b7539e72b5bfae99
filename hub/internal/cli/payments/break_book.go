package payments

import (
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

func breakBookCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: "book ID... --as KIND", Short: "book the statement rows of breaks; a second operator approves the action",
		Args: kit.Arguments(1, 200, "1 to 200 break ids"),
		Example: `  payhub break book 3f9a… --as charge --rule-limit 5.00 --reason 'stamp duty'
  payhub break book 9d04… --as match --payment 6f2d…,81aa…,c3e0… --charge 1.50 --reason 'one settlement for three deposits'
  payhub break book 77c1… --as credit --account loan-17 --reason 'the notification was lost'`,
	}
	flags := c.Flags()
	body := map[string]any{
		"as":        flags.String("as", "", "match, credit, debit, return, charge, transfer or write-off"),
		"account":   flags.String("account", "", "credit: the account, as the customer should have typed it; debit: the account"),
		"reference": flags.String("reference", "", "credit: the provider's receipt; return: its id of the return; the row's by default"),
		"ruleLimit": flags.String("rule-limit", "", "charge, transfer: book later rows like this one too, up to this amount each"),
		"ruleText":  flags.String("rule-text", "", "what the description of those rows contains; all of this row's by default"),
	}
	var paymentIDs idList
	flags.Var(&paymentIDs, "payment", "return: the payment's id; match: the ids of the payments, with commas between them")
	body["charge"] = flags.String("charge", "", "match: what the provider has kept of the payments")
	body["suggested"] = flags.Bool("suggested", false, "match: take all suggested matches of the break's day and rail")
	_ = c.MarkFlagRequired("as") // the flag is defined above
	o.AddTo(c)
	c.RunE = func(c *cobra.Command, args []string) error {
		body["ids"] = args
		if len(paymentIDs) > 1 {
			body["transactionIds"] = paymentIDs
		} else {
			body["transactionId"] = paymentIDs.String()
		}
		return a.Perform(c.Context(), "break book", breaksPath+"/book", o, body)
	}
	return c
}

// idList implements pflag.Value. It is a string to scripts, which may repeat the flag or separate ids by commas.
type idList []string

func (l *idList) Set(ids string) error {
	*l = append(*l, strings.FieldsFunc(ids, func(r rune) bool { return r == ',' })...)
	return nil
}

func (l *idList) String() string { return strings.Join(*l, ",") }

func (*idList) Type() string { return "string" }

// rulesFlag adds the flag that names a tenant, and returns a function that gives the path of its rules.
func rulesFlag(c *cobra.Command) (path func() string) {
	tenant := c.Flags().String("tenant", "", "the tenant")
	_ = c.MarkFlagRequired("tenant") // the flag is defined above
	return func() string { return "/api/v1/booking-rules/" + url.PathEscape(*tenant) }
}

func breakRulesCommand(a *kit.App) *cobra.Command {
	c := &cobra.Command{
		Use: "rules --tenant TENANT", Short: "list the rules that book statement rows", Args: kit.NoArguments,
		Example: "  payhub break rules --tenant greenbank",
	}
	path := rulesFlag(c)
	c.RunE = func(c *cobra.Command, _ []string) error {
		var rules ops.List[ops.Booking]
		if err := a.CallHTTP(c.Context(), "break rules", kit.HTTPCall{Method: http.MethodGet, Path: path()}, &rules); err != nil {
			return err
		}
		return a.Print(rules, func(w io.Writer) {
			var rows [][]string
			for _, b := range rules.Items {
				limit := b.Rule.Limit + " " + b.Amount.Currency
				rows = append(rows, []string{b.Break, b.Place, strconv.Quote(b.Rule.Text), limit, string(b.Kind), b.Day, b.By})
			}
			kit.Table(w, []string{"ID", "PLACE", "TEXT", "LIMIT", "AS", "SINCE", "BY"}, rows)
		})
	}
	return c
}

func breakEndRuleCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: "end-rule ID --tenant TENANT", Short: "stop a rule from booking later statements", Args: kit.Arguments(1, 1, "one rule id"),
		Example: "  payhub break end-rule 3f9a… --tenant greenbank --reason 'the duty is abolished'",
	}
	path := rulesFlag(c)
	o.AddTo(c)
	c.RunE = func(c *cobra.Command, args []string) error {
		return a.Perform(c.Context(), "break end-rule", path()+"/"+url.PathEscape(args[0])+"/end", o, nil)
	}
	return c
}
