package cli

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/payhub/payhub/internal/ops"
	"github.com/spf13/cobra"
)

// listOf describes a command that lists what the operations store holds.
type listOf[T any] struct {
	what, short, example string
	path                 string // {tenant} stands for the flag --tenant
	// filters are the flags that are parameters of the request, by flag name.
	filters map[string]filter
	heading []string
	row     func(*T) []string
}

// filter is a flag that becomes a parameter. One whose usage begins with "true: " is boolean and needs no value.
type filter struct{ parameter, usage string }

// listCommand makes the command: it reads GET path of the operations API.
func listCommand[T any](a *app, l listOf[T]) *cobra.Command {
	var limit int
	var after string
	c := &cobra.Command{
		Use: "list", Short: l.short, Example: l.example, Args: noArguments,
		RunE: func(c *cobra.Command, _ []string) error {
			query := url.Values{"limit": {strconv.Itoa(limit)}}
			if after != "" {
				query.Set("after", after)
			}
			for flag, f := range l.filters {
				if value, _ := c.Flags().GetString(flag); value != "" {
					query.Set(f.parameter, value)
				}
			}
			tenant, _ := c.Flags().GetString("tenant")
			path := strings.Replace(l.path, "{tenant}", url.PathEscape(tenant), 1)
			var list ops.List[T]
			if err := a.callHTTP(c.Context(), l.what, httpCall{method: http.MethodGet, path: path + "?" + query.Encode()}, &list); err != nil {
				return err
			}
			if len(list.Items) == 0 {
				a.warnOfUnknownTenant(c)
			}
			return a.print(list, func(w io.Writer) {
				rows := make([][]string, 0, len(list.Items))
				for i := range list.Items {
					rows = append(rows, l.row(&list.Items[i]))
				}
				table(w, l.heading, rows)
				if list.Next != "" {
					fmt.Fprintf(w, "more: --after %s\n", list.Next)
				}
			})
		},
	}
	c.Flags().IntVar(&limit, "limit", 50, "maximum number of rows, up to 1000")
	c.Flags().StringVar(&after, "after", "", "cursor of the next page (next in JSON)")
	for flag, f := range l.filters {
		text, boolean := strings.CutPrefix(f.usage, "true: ")
		c.Flags().String(flag, "", text)
		sentAs(c, flag, f.parameter)
		if boolean {
			c.Flags().Lookup(flag).NoOptDefVal = "true"
		}
	}
	return a.watchable(c)
}
