package cli

import (
	"fmt"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"
)

func batchCancelCommand(a *app) *cobra.Command {
	const what = "batch cancel"
	var o act
	c := &cobra.Command{
		Use: "cancel BATCH-ID", Short: "stop the rows of a running batch that have not been sent", Args: arguments(1, 1, "one batch id"),
		Example: "  payhub batch cancel 5b1e7c0a-… --reason 'the wrong month'",
		RunE: func(c *cobra.Command, args []string) error {
			var shown struct {
				Instance string `json:"processInstanceKey"`
			}
			call := httpCall{method: http.MethodGet, path: "/api/v1/batches/" + url.PathEscape(args[0])}
			if err := a.callHTTP(c.Context(), what, call, &shown); err != nil {
				if f := asFailure(err); f.httpStatus == http.StatusNotFound {
					f.why, f.cure = fmt.Sprintf("no batch %q has started", args[0]), "payhub batch reject discards one that is held"
				}
				return err
			}
			return a.perform(c.Context(), what, "/api/v1/instances/"+url.PathEscape(shown.Instance)+"/cancel", o, nil)
		},
	}
	o.flags(c)
	return c
}
