package cli

import "github.com/spf13/cobra"

func transferCommand(a *app) *cobra.Command {
	return group("transfer",
		"make, inspect, refund and correct payments", "  payhub transfer list --state IN_DOUBT\n  payhub transfer show 6f2d0c1e-…",
		transferCreateCommand(a), transferShowCommand(a), transferListCommand(a), transferSuspenseCommand(a),
		transferRetryCommand(a), transferDecideCommand(a), transferRefundCommand(a), transferAssignCommand(a), transferReturnCommand(a),
		transferMoneyCommand(a), transferCorrectCommand(a), transferUndoCommand(a),
		transferReceivablesCommand(a), transferRecoverCommand(a), transferWriteOffCommand(a))
}
