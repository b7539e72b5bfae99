package cli

import (
	"context"
	"fmt"
	"io"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/spf13/cobra"
)

func instanceCancelCommand(a *app) *cobra.Command {
	c := keyCommand(a, "instance cancel", "cancel KEY", "cancel a process instance",
		"  payhub instance cancel 2251799813685251\n  payhub instance cancel 2251799813685251 --reason 'started by mistake'   # recorded with the operator's name",
		func(ctx context.Context, g gatewayClient, key int64) error {
			_, err := g.CancelProcessInstance(ctx, &gatewaypb.CancelProcessInstanceRequest{ProcessInstanceKey: key})
			return err
		})
	a.orPerform(c, "instance cancel", "/api/v1/instances/%d/cancel", func() (map[string]any, error) { return nil, nil })
	return c
}

// orPerform lets a command that acts at the gateway act through the operations API when it is told why: then it is written
// down who did what, and a second person may have to agree.
func (a *app) orPerform(c *cobra.Command, what, path string, body func() (map[string]any, error)) {
	var o act
	o.flags(c)
	direct := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if o == (act{}) {
			return direct(c, args)
		}
		key, err := parseKey(what, args[0])
		if err != nil {
			return err
		}
		content, err := body()
		if err != nil {
			return err
		}
		return a.perform(c.Context(), what, fmt.Sprintf(path, key), o, content)
	}
}

// keyCommand makes a command that does one thing to what a key names.
func keyCommand(a *app, what, use, short, example string, do func(ctx context.Context, g gatewayClient, key int64) error) *cobra.Command {
	return &cobra.Command{
		Use: use, Short: short, Example: example, Args: arguments(1, 1, "one key"),
		RunE: func(c *cobra.Command, args []string) error {
			key, err := parseKey(what, args[0])
			if err != nil {
				return err
			}
			return a.withGateway(c.Context(), what, func(ctx context.Context, g gatewayClient) error {
				if err := do(ctx, g, key); err != nil {
					return err
				}
				return a.done(what, key)
			})
		},
	}
}

// done prints that a command about a key was done.
func (a *app) done(what string, key int64) error {
	return a.print(map[string]string{"key": fmt.Sprint(key), "done": what}, func(w io.Writer) { fmt.Fprintf(w, "%s %d: done\n", what, key) })
}
