package instances

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/spf13/cobra"
)

func instanceMigrateCommand(a *kit.App) *cobra.Command {
	const what = "instance migrate"
	var o kit.ActionFlags
	var source, target int64
	var mappings []string
	c := &cobra.Command{
		Use: "migrate [KEY]", Short: "move a process instance, or all of one version, to another process definition",
		Args: kit.Arguments(0, 1, "at most one key"),
		Long: "migrate is an operator action, which maps each element to the one with the same id unless --map names another.\n" +
			"With KEY and --map, and neither --reason nor --dry-run, it sends only those mappings, directly to the engine.",
		Example: "  payhub instance migrate --from 2251799813685249 --to 2251799813685300 --dry-run\n" +
			"  payhub instance migrate 2251799813685251 --to 2251799813685300 --map check=check_twice --reason 'a second check'",
		RunE: func(c *cobra.Command, args []string) error {
			if target <= 0 {
				return kit.Usage(what, "--to is missing", "give the key of the target process definition; payhub deploy prints it")
			}
			if (source > 0) == (len(args) > 0) {
				return kit.Usage(what, "it needs either a key or --from", "payhub flow versions prints the keys of a flow's versions")
			}
			elements, err := parseMappings(what, mappings)
			if err != nil {
				return err
			}
			body := map[string]any{"targetProcessDefinitionKey": fmt.Sprint(target), "elements": elements}
			if source > 0 {
				body["sourceProcessDefinitionKey"] = fmt.Sprint(source)
				return a.Perform(c.Context(), what, migrationPath, o, body)
			}
			key, err := kit.ParseKey(what, args[0])
			if err != nil {
				return err
			}
			if len(elements) == 0 || o != (kit.ActionFlags{}) {
				body["processInstanceKey"] = fmt.Sprint(key)
				return a.Perform(c.Context(), what, migrationPath, o, body)
			}
			return a.WithGateway(c.Context(), what, func(ctx context.Context, g kit.GatewayClient) error {
				if _, err := g.MigrateProcessInstance(ctx, action.MigrationRequest(key, target, elements)); err != nil {
					return err
				}
				return printDone(a, what, key)
			})
		},
	}
	c.Flags().Int64Var(&source, "from", 0, "key of the process definition whose running instances to migrate, up to 1000 at a time")
	c.Flags().Int64Var(&target, "to", 0, "key of the target process definition")
	c.Flags().StringSliceVar(&mappings, "map", nil, "SOURCE=TARGET for an element, or one id if both are the same")
	o.AddTo(c)
	return c
}

const migrationPath = "/api/v1/instances/migrate"

// parseMappings returns target ids by source id.
func parseMappings(what string, mappings []string) (map[string]string, error) {
	elements := map[string]string{}
	for _, m := range mappings {
		from, to, _ := strings.Cut(m, "=")
		if elements[from] != "" {
			return nil, kit.Usage(what, fmt.Sprintf("--map has %q twice", from), "map each element once")
		}
		elements[from] = cmp.Or(to, from)
	}
	return elements, nil
}
