package nodes

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/action/admin"
)

// tenantKey names the API keys of one caller at one tenant.
type tenantKey struct{ tenant, name string }

func (k tenantKey) path(action string) string {
	return "/api/v1/api-keys/" + url.PathEscape(k.tenant) + "/" + url.PathEscape(k.name) + "/" + action
}

func keyLeftoversCommand(a *kit.App) *cobra.Command {
	c := &cobra.Command{
		Use: "leftovers NAME", Short: "list a key's webhooks, open batches, agreements and waiting payments",
		Args:    kit.Arguments(1, 1, "the caller's name"),
		Example: "  payhub apikey leftovers shop --tenant greenbank",
		RunE: func(c *cobra.Command, args []string) error {
			return showLeftovers(c.Context(), a, tenantKey{kit.FlagText(c, "tenant"), args[0]})
		},
	}
	return kit.RequireFlag(c, "tenant", "the tenant of the key")
}

func keyStopCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: "stop NAME", Short: "disable a key's webhooks, and cancel its open batches, agreements and waiting payments",
		Args:    kit.Arguments(1, 1, "the caller's name"),
		Example: "  payhub apikey stop shop --tenant greenbank --reason 'the key has leaked'",
		RunE: func(c *cobra.Command, args []string) error {
			return a.Perform(c.Context(), "apikey stop", tenantKey{kit.FlagText(c, "tenant"), args[0]}.path("stop"), o, nil)
		},
	}
	o.AddTo(c)
	return kit.RequireFlag(c, "tenant", "the tenant of the key")
}

func showLeftovers(ctx context.Context, a *kit.App, k tenantKey) error {
	var left admin.Leftovers
	if err := a.CallHTTP(ctx, "apikey leftovers", kit.HTTPCall{Method: http.MethodGet, Path: k.path("leftovers")}, &left); err != nil {
		return err
	}
	return a.Print(left, func(w io.Writer) {
		if len(left.Items) == 0 {
			fmt.Fprintf(w, "%s leaves nothing behind at %s\n", k.name, k.tenant)
			return
		}
		var rows [][]string
		for _, item := range left.Items {
			rows = append(rows, []string{item.Kind, item.ID, item.Detail})
		}
		kit.Table(w, []string{"LEFT BEHIND", "ID", "DETAIL"}, rows)
		if left.More {
			fmt.Fprintln(w, "there are more, which are listed once these are stopped")
		}
		fmt.Fprintf(w, "an operator stops these with: payhub apikey stop %s --tenant %s --reason REASON\n", k.name, k.tenant)
	})
}

// afterRevocation shows what revoked keys leave behind. A revocation needs no hub, so this calls only an address that was given, and
// its failure is a warning.
func afterRevocation(c *cobra.Command, a *kit.App, revoked []tenantKey) {
	hasAddress := c.Flags().Changed("http-address") || a.Env("PAYHUB_HTTP_ADDRESS") != ""
	for _, k := range revoked {
		if hasAddress {
			err := showLeftovers(c.Context(), a, k)
			if err == nil {
				continue
			}
			a.Warn("the key is revoked, but the hub could not list what it leaves behind: " + kit.AsFailure(err).Why)
		}
		a.Warn(fmt.Sprintf("its batches and scheduled payments may continue: see payhub apikey leftovers %s --tenant %s", k.name, k.tenant))
	}
}
