package payments

import (
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/clients/webhook"
)

// WebhookCommand builds `payhub webhook`.
func WebhookCommand(a *kit.App) *cobra.Command {
	return kit.Group("webhook", "list and disable webhooks, or receive events locally", "  payhub webhook list --tenant greenbank",
		webhookListCommand(a), webhookDisableCommand(a), webhookListenCommand(a))
}

func webhookListCommand(a *kit.App) *cobra.Command {
	return kit.ListCommand(a, kit.ListOf[webhook.Summary]{
		What: "webhook list", Short: "list the webhooks with their creators", Path: "/api/v1/webhooks",
		Example: "  payhub webhook list --created-by key:shop",
		Filters: map[string]kit.Filter{
			"tenant":     {Parameter: "tenant", Usage: "only this tenant's"},
			"created-by": {Parameter: "createdBy", Usage: "the creator, such as key:shop"},
		},
		Heading: []string{"TENANT", "ID", "CREATED BY", "STATE", "URL"},
		Row:     func(w *webhook.Summary) []string { return []string{w.Tenant, w.ID, w.CreatedBy, w.State, w.URL} },
	})
}

func webhookDisableCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: "disable ID", Short: "end a webhook's deliveries for good", Args: kit.Arguments(1, 1, "one webhook id"),
		Example: "  payhub webhook disable 0b6c41d2-… --tenant greenbank --reason 'the receiver is unknown'",
		RunE: func(c *cobra.Command, args []string) error {
			path := "/api/v1/webhooks/" + url.PathEscape(kit.FlagText(c, "tenant")) + "/" + url.PathEscape(args[0]) + "/disable"
			return a.Perform(c.Context(), "webhook disable", path, o, nil)
		},
	}
	o.AddTo(c)
	return kit.RequireFlag(c, "tenant", "the tenant that has the webhook")
}
