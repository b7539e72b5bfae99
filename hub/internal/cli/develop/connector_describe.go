package develop

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/serve"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/server"
)

func connectorDescribeCommand(a *kit.App) *cobra.Command {
	var folder string
	c := &cobra.Command{
		Use: "describe DIR [NAME…]", Short: "write element templates, pages and schemas of built-in connectors",
		Args: kit.Arguments(1, -1, "a folder and names of connectors"),
		Long: "For each job type the folder gets an element template for Camunda Modeler (TYPE.json), a page that lists its inputs,\n" +
			"outputs and errors (TYPE.md), and the JSON Schemas of its variables. Without a name all connectors are described:\n" + describeBuiltins(),
		Example: "  payhub connector describe templates\n  payhub connector describe ~/.config/camunda-modeler/resources/element-templates general",
		RunE: func(c *cobra.Command, args []string) error {
			if folder != "" {
				return describeProject(a, c, folder, args)
			}
			handlers, err := describedHandlers(args[1:])
			if err != nil {
				return err
			}
			if err := serve.Describe(handlers, args[0]); err != nil {
				return kit.Failed("connector describe", err.Error(), "")
			}
			types := make([]string, len(handlers))
			for i, h := range handlers {
				types[i] = h.Type()
			}
			return a.Print(map[string]any{"dir": args[0], "jobTypes": types}, func(w io.Writer) {
				for _, h := range handlers {
					fmt.Fprintf(w, "%-16s %s\n", h.Type(), h.Description().Title)
				}
			})
		},
	}
	c.Flags().StringVar(&folder, "project", "", "write the element templates of the connector in this folder, in any language")
	return c
}

func describeProject(a *kit.App, c *cobra.Command, folder string, args []string) error {
	const command = "connector describe"
	if len(args) > 1 {
		return kit.Usage(command, "--project describes no built-in connector", "leave the names out")
	}
	p, err := readProject(command, folder)
	if err != nil {
		return err
	}
	if err := p.build(c.Context(), command); err != nil {
		return err
	}
	if err := p.describe(c.Context(), args[0]); err != nil {
		return kit.Failed(command, err.Error(), "")
	}
	return a.Print(map[string]any{"dir": args[0]}, func(w io.Writer) { fmt.Fprintf(w, "the element templates are in %s\n", args[0]) })
}

// describedHandlers are those of the named connectors, or of all.
func describedHandlers(names []string) (all []sdk.Handler, err error) {
	for _, name := range names {
		if !slices.ContainsFunc(server.BuiltinConnectors, func(b server.BuiltinConnector) bool { return b.Name == name }) {
			return nil, kit.Usage("connector describe", fmt.Sprintf("there is no connector %q", name), "the connectors are: "+server.BuiltinNames())
		}
	}
	for _, b := range server.BuiltinConnectors {
		if len(names) == 0 || slices.Contains(names, b.Name) {
			all = append(all, b.Described()...)
		}
	}
	return all, nil
}
