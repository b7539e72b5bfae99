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

func inboxShowCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use: "show KEY", Short: "print an inbound message with its outcome and candidate payments", Args: kit.Arguments(1, 1, "one message key"),
		Example: "  payhub inbox show 3f9a… -o json",
		RunE: func(c *cobra.Command, args []string) error {
			var i ops.Inbound
			call := kit.HTTPCall{Method: http.MethodGet, Path: "/api/v1/inbox/" + url.PathEscape(args[0])}
			if err := a.CallHTTP(c.Context(), "inbox show", call, &i); err != nil {
				return err
			}
			return a.Print(i, func(w io.Writer) { printInbound(w, i) })
		},
	}
}

func printInbound(w io.Writer, i ops.Inbound) {
	fmt.Fprintf(w, "%s  %s", i.Key, i.Outcome)
	if i.Open {
		fmt.Fprint(w, "  (an operator must decide)")
	}
	fmt.Fprintf(w, "\n%s\n", i.Status.Reason)
	var about struct{ Reason string }
	if i.Message != nil && json.Unmarshal(i.Message.Variables, &about) == nil && about.Reason != "" {
		fmt.Fprintf(w, "the message says: %q\n", about.Reason)
	}
	fmt.Fprintln(w)
	kit.Table(w, []string{"TENANT", "CHANNEL", "FROM", "MESSAGE", "INSTANCE", "RECEIVED"}, [][]string{
		{i.Tenant, i.Channel, i.Source, i.Name, fmt.Sprint(i.Status.Instance), kit.TimeText(i.Since)},
	})
	var rows [][]string
	for _, e := range i.Status.Steps {
		rows = append(rows, []string{kit.TimeText(e.At.UnixMilli()), e.What, e.Got, e.By, e.Note})
	}
	fmt.Fprintln(w)
	kit.Table(w, []string{"WHEN", "WHAT", "GOT", "BY", "NOTE"}, rows)
	rows = nil
	for _, m := range i.Matches {
		rows = append(rows, []string{m.Transfer.TransactionID, m.Transfer.Amount + " " + m.Transfer.Currency, m.Transfer.State, strings.Join(m.Because, ", ")})
	}
	if len(rows) > 0 {
		fmt.Fprintln(w)
		kit.Table(w, []string{"MAY BE ABOUT", "AMOUNT", "STATE", "BECAUSE"}, rows)
	}
}
