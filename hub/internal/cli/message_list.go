package cli

import (
	"fmt"

	"github.com/payhub/payhub/internal/ops"
	"github.com/spf13/cobra"
)

func messageListCommand(a *app) *cobra.Command {
	return listCommand(a, listOf[ops.Message]{
		what: "message list", short: "list buffered messages, newest first", example: "  payhub message list --name payment-confirmed",
		path:    "/api/v1/messages",
		filters: map[string]filter{"name": {"name", "name of the message"}},
		heading: []string{"MESSAGE", "NAME", "CORRELATION KEY", "ID", "PUBLISHED", "KEPT UNTIL"},
		row: func(m *ops.Message) []string {
			return []string{fmt.Sprint(m.Key), m.Name, m.CorrelationKey, m.MessageID, timeText(m.PublishedAt), timeText(m.Deadline)}
		},
	})
}
