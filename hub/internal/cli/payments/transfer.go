package payments

import (
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// PaymentCommand builds `payhub payment`.
func PaymentCommand(a *kit.App) *cobra.Command {
	c := kit.Group("payment",
		"make, inspect, cancel, refund and correct payments", "  payhub payment list --state IN_DOUBT\n  payhub payment show 6f2d0c1e-…",
		transferCreateCommand(a), transferShowCommand(a), transferListCommand(a), transferSuspenseCommand(a), transferCancelCommand(a),
		plainActionCommand(a, "retry", "retry a payment's stuck step"),
		plainActionCommand(a, "pay-again", "pay a failed start of a flow, a hook or an agreement again"),
		transferDecideCommand(a), transferRefundCommand(a), transferAssignCommand(a), transferReturnCommand(a),
		transferMoneyCommand(a), transferCorrectCommand(a), transferUndoCommand(a),
		transferReceivablesCommand(a), transferRecoverCommand(a), transferWriteOffCommand(a), rejectionsCommand(a))
	c.Aliases = []string{"transfer"} // the name in earlier releases
	return c
}
