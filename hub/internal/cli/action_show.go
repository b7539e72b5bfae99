package cli

import (
	"io"
	"net/http"
	"net/url"

	"github.com/payhub/payhub/hub/ops"
	"github.com/spf13/cobra"
)

func actionShowCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "show ID", Short: "print an action with its result per target", Args: arguments(1, 1, "one action id"),
		Example: "  payhub action show 0c0b1c8e-…",
		RunE: func(c *cobra.Command, args []string) error {
			var r ops.Action
			if err := a.callHTTP(c.Context(), "action show", httpCall{method: http.MethodGet, path: "/api/v1/actions/" + url.PathEscape(args[0])}, &r); err != nil {
				return err
			}
			return a.print(r, func(w io.Writer) { printAction(w, r) })
		},
	}
}
