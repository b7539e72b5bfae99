package instances

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/server"
)

func instanceMigrateCommand(a *kit.App) *cobra.Command {
	const what = "instance migrate"
	var target int64
	var mappings []string
	elements := map[string]string{}
	c := keyCommand(a, what, "migrate KEY", "move a process instance to another process definition",
		"  payhub instance migrate 2251799813685251 --to 2251799813685300 --map review,check=check_twice",
		func(ctx context.Context, g kit.GatewayClient, key int64) error {
			_, err := g.MigrateProcessInstance(ctx, server.MigrationRequest(key, target, elements))
			return err
		})
	c.PreRunE = func(*cobra.Command, []string) error {
		if target <= 0 {
			return kit.Usage(what, "--to is missing", "give the key of the target process definition; payhub deploy prints it")
		}
		for _, m := range mappings {
			from, to, _ := strings.Cut(m, "=")
			if elements[from] != "" {
				return kit.Usage(what, fmt.Sprintf("--map has %q twice", from), "map each element once")
			}
			elements[from] = cmp.Or(to, from)
		}
		return nil
	}
	c.Flags().Int64Var(&target, "to", 0, "key of the target process definition")
	c.Flags().StringSliceVar(&mappings, "map", nil, "SOURCE=TARGET for each active element, or one id if both are the same")
	return c
}
