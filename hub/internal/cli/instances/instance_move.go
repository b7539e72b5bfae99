package instances

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// instanceMoveCommand moves a token through the operations API alone: the engine, which every worker may ask to move one, does not know
// what that leaves out.
func instanceMoveCommand(a *kit.App) *cobra.Command {
	const what = "instance move"
	var to string
	var token int64
	var settled bool
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: "move KEY --to ELEMENT --reason WHY", Short: "move a token of an instance to another element", Args: kit.Arguments(1, 1, "one key"),
		Example: "  payhub instance move 2251799813685251 --to hold_money --reason 'the ledger was restored' --dry-run   # preview the effect on funds\n" +
			"  payhub instance move 2251799813685251 --to hold_money --reason 'the ledger was restored'",
		RunE: func(c *cobra.Command, args []string) error {
			key, err := kit.ParseKey(what, args[0])
			if err != nil {
				return err
			}
			if to == "" {
				return kit.Usage(what, "--to is missing", "name an element by its id in the model")
			}
			body := map[string]any{"to": to}
			if token != 0 {
				body["elementInstanceKey"] = token
			}
			if settled {
				body["settled"] = true
			}
			return a.Perform(c.Context(), what, fmt.Sprintf("/api/v1/instances/%d/move", key), o, body)
		},
	}
	c.Flags().StringVar(&to, "to", "", "id of the target element")
	c.Flags().Int64Var(&token, "token", 0, "key of the token's element instance; required if there are several")
	c.Flags().BoolVar(&settled, "settled", false, "confirm that you checked the skipped steps in the ledgers")
	o.AddTo(c)
	return c
}
