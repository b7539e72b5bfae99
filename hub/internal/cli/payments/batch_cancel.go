package payments

import (
	"fmt"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func batchCancelCommand(a *kit.App) *cobra.Command {
	const what = "batch cancel"
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: "cancel BATCH-ID", Short: "stop the rows of a running batch that have not been sent", Args: kit.Arguments(1, 1, "one batch id"),
		Example: "  payhub batch cancel 5b1e7c0a-… --reason 'the wrong month'",
		RunE: func(c *cobra.Command, args []string) error {
			var shown struct {
				Instance string `json:"processInstanceKey"`
			}
			call := kit.HTTPCall{Method: http.MethodGet, Path: "/api/v1/batches/" + url.PathEscape(args[0])}
			if err := a.CallHTTP(c.Context(), what, call, &shown); err != nil {
				if f := kit.AsFailure(err); f.HTTPStatus == http.StatusNotFound {
					f.Why, f.Hint = fmt.Sprintf("no batch %q has started", args[0]), "payhub batch reject discards one that is held"
				}
				return err
			}
			return a.Perform(c.Context(), what, "/api/v1/instances/"+url.PathEscape(shown.Instance)+"/cancel", o, nil)
		},
	}
	o.AddTo(c)
	return c
}
