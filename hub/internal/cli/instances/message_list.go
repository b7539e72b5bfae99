package instances

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

func messageListCommand(a *kit.App) *cobra.Command {
	return kit.ListCommand(a, kit.ListOf[ops.Message]{
		What: "message list", Short: "list buffered messages, newest first", Example: "  payhub message list --name payment-confirmed",
		Path:    "/api/v1/messages",
		Filters: map[string]kit.Filter{"name": {Parameter: "name", Usage: "name of the message"}},
		Heading: []string{"MESSAGE", "NAME", "CORRELATION KEY", "ID", "PUBLISHED", "KEPT UNTIL"},
		Row: func(m *ops.Message) []string {
			return []string{fmt.Sprint(m.Key), m.Name, m.CorrelationKey, m.MessageID, kit.TimeText(m.PublishedAt), kit.TimeText(m.Deadline)}
		},
	})
}
