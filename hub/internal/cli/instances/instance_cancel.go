package instances

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func instanceCancelCommand(a *kit.App) *cobra.Command {
	c := keyCommand(a, "instance cancel", "cancel KEY", "cancel a process instance",
		"  payhub instance cancel 2251799813685251\n  payhub instance cancel 2251799813685251 --reason 'started by mistake'   # recorded with the operator's name",
		func(ctx context.Context, g kit.GatewayClient, key int64) error {
			_, err := g.CancelProcessInstance(ctx, &gatewaypb.CancelProcessInstanceRequest{ProcessInstanceKey: key})
			return err
		})
	orPerform(a, c, "instance cancel", "/api/v1/instances/%d/cancel", func() (map[string]any, error) { return nil, nil })
	return c
}

// orPerform lets a command that acts at the gateway act through the operations API when it is told why: then it is written
// down who did what, and a second person may have to agree.
func orPerform(a *kit.App, c *cobra.Command, what, path string, body func() (map[string]any, error)) {
	var o kit.ActionFlags
	o.AddTo(c)
	direct := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if o == (kit.ActionFlags{}) {
			return direct(c, args)
		}
		key, err := kit.ParseKey(what, args[0])
		if err != nil {
			return err
		}
		content, err := body()
		if err != nil {
			return err
		}
		return a.Perform(c.Context(), what, fmt.Sprintf(path, key), o, content)
	}
}

// keyCommand makes a command that does one thing to what a key names.
func keyCommand(
	a *kit.App, what, use, short, example string, do func(ctx context.Context, g kit.GatewayClient, key int64) error,
) *cobra.Command {
	return &cobra.Command{
		Use: use, Short: short, Example: example, Args: kit.Arguments(1, 1, "one key"),
		RunE: func(c *cobra.Command, args []string) error {
			key, err := kit.ParseKey(what, args[0])
			if err != nil {
				return err
			}
			return a.WithGateway(c.Context(), what, func(ctx context.Context, g kit.GatewayClient) error {
				if err := do(ctx, g, key); err != nil {
					return err
				}
				return printDone(a, what, key)
			})
		},
	}
}

// printDone prints that a command about a key was done.
func printDone(a *kit.App, what string, key int64) error {
	return a.Print(map[string]string{"key": fmt.Sprint(key), "done": what}, func(w io.Writer) { fmt.Fprintf(w, "%s %d: done\n", what, key) })
}
