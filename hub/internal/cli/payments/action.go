package payments

import (
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// ActionCommand builds `payhub action`.
func ActionCommand(a *kit.App) *cobra.Command {
	return kit.Group("action", "list and approve operator actions",
		"  payhub action list --state WAITING\n  payhub action approve 0c0b1c8e-… --by grace --reason 'seen in the ledger'",
		actionListCommand(a), actionShowCommand(a),
		actionAnswerCommand(a, "approve", "approve", "approve another operator's action"),
		actionAnswerCommand(a, "reject", "refuse", "reject an action, or withdraw your own"))
}
