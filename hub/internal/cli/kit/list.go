package kit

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

// ListOf describes a command that lists what the operations store holds.
type ListOf[T any] struct {
	What, Short, Example string
	Path                 string // {tenant} stands for the flag --tenant
	// Filters are the flags that are parameters of the request, by flag name.
	Filters map[string]Filter
	Heading []string
	Row     func(*T) []string
}

// Filter is a flag that becomes a parameter. One whose usage begins with "true: " is boolean and needs no value.
type Filter struct{ Parameter, Usage string }

// ListCommand builds a list command, which queries the operations API.
func ListCommand[T any](a *App, l ListOf[T]) *cobra.Command {
	var limit int
	var after string
	c := &cobra.Command{
		Use: "list", Short: l.Short, Example: l.Example, Args: NoArguments,
		RunE: func(c *cobra.Command, _ []string) error {
			query := url.Values{"limit": {strconv.Itoa(limit)}}
			if after != "" {
				query.Set("after", after)
			}
			for flag, f := range l.Filters {
				if value, _ := c.Flags().GetString(flag); value != "" {
					query.Set(f.Parameter, value)
				}
			}
			tenant, _ := c.Flags().GetString("tenant")
			path := strings.Replace(l.Path, "{tenant}", url.PathEscape(tenant), 1)
			var list ops.List[T]
			if err := a.CallHTTP(c.Context(), l.What, HTTPCall{Method: http.MethodGet, Path: path + "?" + query.Encode()}, &list); err != nil {
				return err
			}
			if len(list.Items) == 0 {
				a.WarnOfUnknownTenant(c)
			}
			return a.Print(list, func(w io.Writer) {
				rows := make([][]string, 0, len(list.Items))
				for i := range list.Items {
					rows = append(rows, l.Row(&list.Items[i]))
				}
				Table(w, l.Heading, rows)
				if list.Next != "" {
					fmt.Fprintf(w, "more: --after %s\n", list.Next)
				}
			})
		},
	}
	c.Flags().IntVar(&limit, "limit", 50, "maximum number of rows, up to 1000")
	c.Flags().StringVar(&after, "after", "", "cursor of the next page (next in JSON)")
	for flag, f := range l.Filters {
		text, boolean := strings.CutPrefix(f.Usage, "true: ")
		c.Flags().String(flag, "", text)
		SentAs(c, flag, f.Parameter)
		if boolean {
			c.Flags().Lookup(flag).NoOptDefVal = "true"
		}
	}
	return a.Watchable(c)
}
