package develop

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// FEELCommand builds `payhub feel`.
func FEELCommand(a *kit.App) *cobra.Command {
	var vars, profile string
	var unary bool
	c := &cobra.Command{
		Use: "feel EXPR", Short: "evaluate a FEEL expression and print its value as JSON", Args: kit.Arguments(1, 1, "one expression"),
		Example: `  payhub feel 'amount > 100 and status = "OK"' --vars '{"amount": 120, "status": "OK"}'
  payhub feel --unary '> 5, [1..3]' --vars '{"cellInput": 2}' --profile dmn`,
		RunE: func(_ *cobra.Command, args []string) error {
			scope, err := kit.ReadVariables("feel", vars)
			if err != nil {
				return err
			}
			dialect, err := profileNamed("feel", profile)
			if err != nil {
				return err
			}
			parse := feel.Parse
			if unary {
				parse = feel.ParseUnaryTests
			}
			program, err := parse(args[0], dialect, slices.Sorted(maps.Keys(scope))...)
			if err != nil {
				return kit.Usage("feel", err.Error(), "")
			}
			env := kit.CurrentEnv()
			value, err := program.EvalTests(env, scope, scope["cellInput"])
			if err != nil {
				return kit.Failed("feel", err.Error(), "")
			}
			printWarnings(a, env)
			return printValue(a, value)
		},
	}
	c.Flags().StringVar(&vars, "vars", "", "variables, a JSON object")
	c.Flags().StringVar(&profile, "profile", "camunda", "dialect: camunda or dmn")
	c.Flags().BoolVar(&unary, "unary", false, "read the text as unary tests of a decision table's cell; the variable cellInput is the value that they test")
	return c
}

func printWarnings(a *kit.App, env *feel.Env) {
	for _, w := range env.Warnings() {
		fmt.Fprintln(a.Err, "payhub: warning: "+w.String())
	}
}

func printValue(a *kit.App, value feel.Value) error {
	text := json.RawMessage(value.AppendJSON(nil))
	return a.Print(text, func(w io.Writer) { fmt.Fprintln(w, string(text)) })
}

func profileNamed(command, name string) (feel.Profile, error) {
	switch name {
	case "camunda":
		return feel.Camunda, nil
	case "dmn":
		return feel.DMN, nil
	}
	return 0, kit.Usage(command, fmt.Sprintf("%q is not a profile", name), "use camunda or dmn")
}
