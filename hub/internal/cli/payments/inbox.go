package payments

import (
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// InboxCommand builds `payhub inbox`.
func InboxCommand(a *kit.App) *cobra.Command {
	return kit.Group("inbox", "inspect and resolve inbound messages", "  payhub inbox list --open",
		inboxListCommand(a), inboxShowCommand(a), inboxKeyCommand(a),
		inboxActionCommand(a, contract.InboxAttach, "deliver a message to a waiting instance",
			"  payhub inbox attach 3f9a… --target 6f2d0c1e-… --by grace --reason 'the switch confirms it'"),
		inboxActionCommand(a, contract.InboxCompensate, "post a late success to the ledger",
			"  payhub inbox compensate 3f9a… --by grace --reason 'the payee has the money'"),
		inboxActionCommand(a, contract.InboxRefund, "reverse the credit of a late success",
			"  payhub inbox refund 3f9a… --by grace --reason 'the payer has paid otherwise'"),
		inboxActionCommand(a, contract.InboxDismiss, "close a message without further action",
			"  payhub inbox dismiss 3f9a… --by grace --reason 'a test of the switch'"),
	)
}

// inboxActionCommand makes the command that decides about one message.
func inboxActionCommand(a *kit.App, action contract.InboxAction, short, example string) *cobra.Command {
	var o kit.ActionFlags
	var to contract.Attachment
	c := &cobra.Command{
		Use: string(action) + " KEY", Short: short, Example: example, Args: kit.Arguments(1, 1, "one message key"),
		RunE: func(c *cobra.Command, args []string) error {
			body := map[string]any{}
			if action == contract.InboxAttach {
				body["target"], body["name"] = to.Target, to.Name
			}
			return a.Perform(c.Context(), "inbox "+string(action), "/api/v1/inbox/"+url.PathEscape(args[0])+"/"+string(action), o, body)
		},
	}
	o.AddTo(c)
	if action == contract.InboxAttach {
		c.Flags().StringVar(&to.Target, "target", "", "correlation key or instance key to deliver to (required)")
		c.Flags().StringVar(&to.Name, "name", "", "message name that the instance waits for, if different")
	}
	return c
}
