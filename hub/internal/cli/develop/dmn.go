package develop

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/dmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// DMNCommand builds `payhub dmn`.
func DMNCommand(a *kit.App) *cobra.Command {
	var decision, vars, profile string
	c := &cobra.Command{
		Use: "dmn FILE", Short: "evaluate a decision and print its result as JSON", Args: kit.Arguments(1, 1, "one DMN file"),
		Example: `  payhub dmn fees.dmn --decision fee --vars '{"amount": 120}'
  payhub dmn loan.dmn --decision approval --vars '{"Start Date": "2030-01-31"}' --profile dmn`,
		RunE: func(_ *cobra.Command, args []string) error {
			if decision == "" {
				return kit.Usage("dmn", "no decision is named", "give the id of a decision or decision service with --decision")
			}
			scope, err := kit.ReadVariables("dmn", vars)
			if err != nil {
				return err
			}
			model, dialect, err := readDecisions(args[0], profile)
			if err != nil {
				return err
			}
			env := kit.CurrentEnv()
			result, err := model.Evaluate(env, decision, scope)
			printWarnings(a, env)
			if err != nil {
				return kit.Failed("dmn", err.Error(), "")
			}
			if dialect == feel.DMN {
				return printValue(a, withLiterals(result.Output))
			}
			return printValue(a, result.Output)
		},
	}
	c.Flags().StringVar(&decision, "decision", "", "id of the decision or decision service")
	c.Flags().StringVar(&vars, "vars", "", "variables, a JSON object")
	c.Flags().StringVar(&profile, "profile", "", "dialect: dmn or camunda (default: camunda for a file of the Camunda Modeler, else dmn)")
	return c
}

func readDecisions(path, profile string) (*dmn.Model, feel.Profile, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, 0, kit.Failed("dmn", err.Error(), "")
	}
	if profile == "" {
		if profile = "dmn"; hasAttribute(data, "executionPlatform", "Camunda Cloud") || hasAttribute(data, "namespace", "http://camunda.org/schema/1.0/dmn") {
			profile = "camunda"
		}
	}
	dialect, err := profileNamed("dmn", profile)
	if err != nil {
		return nil, 0, err
	}
	model, err := dmn.Parse(path, data, dmn.Options{Profile: dialect, Import: importsFrom(filepath.Dir(path))})
	if err != nil {
		return nil, 0, kit.Failed("dmn", err.Error(), "")
	}
	return model, dialect, nil
}

// hasAttribute looks for an attribute in the start tag of the definitions. Without its zero bytes, UTF-16 reads as ASCII.
func hasAttribute(data []byte, name, value string) bool {
	pattern := regexp.MustCompile(`[<:]definitions\b[^<]*[\s:]` + name + `\s*=\s*["']` + regexp.QuoteMeta(value) + `["']`)
	return pattern.Match(bytes.ReplaceAll(data, []byte{0}, nil))
}

// importsFrom finds an imported model at its location, or else by its namespace among the models of the folder.
func importsFrom(folder string) func(namespace, location string) (string, []byte, error) {
	return func(namespace, location string) (string, []byte, error) {
		entries, err := os.ReadDir(folder)
		if err != nil {
			return "", nil, err
		}
		names := []string{location}
		for _, entry := range entries {
			names = append(names, entry.Name())
		}
		for _, name := range names {
			if path := filepath.Join(folder, name); filepath.Ext(name) == ".dmn" {
				if data, err := os.ReadFile(path); err == nil && hasAttribute(data, "namespace", namespace) {
					return path, data, nil
				}
			}
		}
		return "", nil, fmt.Errorf("no .dmn file in %s has the namespace '%s'", folder, namespace)
	}
}

// withLiterals replaces temporal values and ranges by the standard's text for them, which is not always the one Zeebe stores.
func withLiterals(v feel.Value) feel.Value {
	switch v.Kind() {
	case feel.KindTime, feel.KindDateTime, feel.KindRange:
		return feel.String(v.String())
	case feel.KindList:
		var items []feel.Value
		list, _ := v.AsList()
		for _, item := range list {
			items = append(items, withLiterals(item))
		}
		return feel.List(items...)
	case feel.KindContext:
		var entries []feel.Entry
		context, _ := v.AsContext()
		for _, e := range context.Entries() {
			entries = append(entries, feel.Entry{Key: e.Key, Value: withLiterals(e.Value)})
		}
		return feel.NewContext(entries...)
	}
	return v
}
