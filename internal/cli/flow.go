package cli

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/connectors/sdk/template"
	"github.com/payhub/payhub/flows"
)

func (a *app) flowCommand() *cobra.Command {
	return group("flow", "list, export and test flows", "  payhub flow list\n  payhub flow export local-transfer --dir flows\n  payhub flow test flows",
		a.flowListCommand(), a.flowExportCommand(), a.flowTestCommand())
}

func (a *app) flowListCommand() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "list the built-in flows of this binary", Args: noArguments, Example: "  payhub flow list",
		RunE: func(*cobra.Command, []string) error {
			var list []map[string]any
			var rows [][]string
			for _, f := range flows.Catalogue() {
				list = append(list, map[string]any{"id": f.ProcessID, "payment": f.Payment, "summary": f.Summary})
				rows = append(rows, []string{f.ProcessID, f.Summary})
			}
			return a.print(list, func(w io.Writer) { table(w, []string{"FLOW", "SUMMARY"}, rows) })
		},
	}
}

func (a *app) flowExportCommand() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "export ID", Short: "write a built-in flow, the flows that it calls, its tests and element templates", Args: arguments(1, 1, "one flow id"),
		Example: "  payhub flow export local-transfer --dir flows\n  payhub dev --flows flows",
		RunE: func(_ *cobra.Command, args []string) error {
			flow, ok := flows.Find(args[0])
			if !ok {
				return usage("flow export", fmt.Sprintf("there is no built-in flow %q", args[0]), "see payhub flow list")
			}
			files := map[string][]byte{}
			if err := exportFlow(flow, files); err != nil {
				return failed("flow export", err.Error(), "")
			}
			names := slices.Sorted(maps.Keys(files))
			for _, name := range names {
				if there, err := os.ReadFile(filepath.Join(dir, name)); err == nil && !bytes.Equal(there, files[name]) {
					return failed("flow export", filepath.Join(dir, name)+" exists with other content, so nothing was written", "choose another --dir")
				}
			}
			for _, name := range names {
				file := filepath.Join(dir, name)
				err := os.MkdirAll(filepath.Dir(file), 0o755)
				if err == nil {
					err = os.WriteFile(file, files[name], 0o644)
				}
				if err != nil {
					return failed("flow export", err.Error(), "")
				}
			}
			return a.print(map[string]any{"dir": dir, "files": names}, func(w io.Writer) {
				for _, name := range names {
					fmt.Fprintln(w, filepath.Join(dir, name))
				}
			})
		},
	}
	c.Flags().StringVar(&dir, "dir", "flows", "folder to write to; a file that you have edited is never overwritten")
	return c
}

// calledProcess matches a call activity of a ready flow.
var calledProcess = regexp.MustCompile(`calledElement [^>]*processId="([^"]+)"`)

// exportFlow adds a flow and what it needs to files. Camunda Modeler looks for templates in .camunda/element-templates.
func exportFlow(flow flows.Flow, files map[string][]byte) error {
	name, model := path.Base(flow.File), flow.BPMN()
	if files[name] != nil {
		return nil
	}
	files[name] = model
	if scenarios := flow.Scenarios(); scenarios != nil {
		files[strings.TrimSuffix(name, ".bpmn")+".test.yaml"] = scenarios
	}
	handlers, err := describedHandlers(nil)
	for _, h := range handlers {
		if err == nil && bytes.Contains(model, []byte(` type="`+h.Type()+`"`)) {
			files[".camunda/element-templates/"+h.Type()+".json"], err = template.Element(h)
		}
	}
	for _, match := range calledProcess.FindAllSubmatch(model, -1) {
		if called, ok := flows.Find(string(match[1])); ok && err == nil {
			err = exportFlow(called, files)
		}
	}
	return err
}
