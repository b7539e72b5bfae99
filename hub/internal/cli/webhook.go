package cli

import (
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/clients/webhook"
)

func webhookCommand(a *app) *cobra.Command {
	return group("webhook", "list and disable the webhooks of payment clients", "  payhub webhook list --tenant greenbank",
		webhookListCommand(a), webhookDisableCommand(a))
}

func webhookListCommand(a *app) *cobra.Command {
	return listCommand(a, listOf[webhook.Summary]{
		what: "webhook list", short: "list the webhooks with their creators", path: "/api/v1/webhooks",
		example: "  payhub webhook list --created-by key:shop",
		filters: map[string]filter{"tenant": {"tenant", "only this tenant's"}, "created-by": {"createdBy", "the creator, such as key:shop"}},
		heading: []string{"TENANT", "ID", "CREATED BY", "STATE", "URL"},
		row:     func(w *webhook.Summary) []string { return []string{w.Tenant, w.ID, w.CreatedBy, w.State, w.URL} },
	})
}

func webhookDisableCommand(a *app) *cobra.Command {
	var o act
	c := &cobra.Command{
		Use: "disable ID", Short: "end a webhook's deliveries for good", Args: arguments(1, 1, "one webhook id"),
		Example: "  payhub webhook disable 0b6c41d2-… --tenant greenbank --reason 'the receiver is unknown'",
		RunE: func(c *cobra.Command, args []string) error {
			path := "/api/v1/webhooks/" + url.PathEscape(flagText(c, "tenant")) + "/" + url.PathEscape(args[0]) + "/disable"
			return a.perform(c.Context(), "webhook disable", path, o, nil)
		},
	}
	o.flags(c)
	return required(c, "tenant", "the tenant that has the webhook")
}
