package develop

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
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/connectors/sdk/template"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/moneytask"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// FlowCommand builds `payhub flow`.
func FlowCommand(a *kit.App) *cobra.Command {
	return kit.Group("flow", "list, export, test and roll back flows",
		"  payhub flow list\n  payhub flow export payment-between-accounts --dir flows\n  payhub flow test flows",
		flowListCommand(a), flowExportCommand(a), flowTemplatesCommand(a), flowTestCommand(a),
		flowVersionsCommand(a), flowRollbackCommand(a))
}

func flowListCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "list the built-in flows of this binary", Args: kit.NoArguments, Example: "  payhub flow list",
		RunE: func(*cobra.Command, []string) error {
			var list []map[string]any
			var rows [][]string
			for _, f := range slices.Concat(flows.Payments(), flows.Supporting()) {
				legs := slices.Contains(flows.Payments(), f)
				list = append(list, map[string]any{"id": f.ProcessID, "payment": f.Payment, "legs": legs, "summary": f.Summary})
				rows = append(rows, []string{f.ProcessID, f.Summary})
			}
			return a.Print(list, func(w io.Writer) { kit.Table(w, []string{"FLOW", "SUMMARY"}, rows) })
		},
	}
}

func flowExportCommand(a *kit.App) *cobra.Command {
	var dir, as string
	c := &cobra.Command{
		Use: "export ID", Short: "write a built-in flow, the flows that it calls, its tests and element templates",
		Args:    kit.Arguments(1, 1, "one flow id"),
		Example: "  payhub flow export payment-between-accounts --as my-payment --dir flows\n  payhub dev --flows flows",
		RunE: func(_ *cobra.Command, args []string) error {
			flow, ok := flows.Find(args[0])
			if !ok {
				return kit.Usage("flow export", fmt.Sprintf("there is no built-in flow %q", args[0]), "see payhub flow list")
			}
			files := map[string][]byte{}
			if err := exportFlow(flow, files); err != nil {
				return kit.Failed("flow export", err.Error(), "")
			}
			if as != "" {
				if err := renameFlow(flow, as, files); err != nil {
					return kit.Usage("flow export", "--as: "+err.Error(), "")
				}
			}
			return writeFlowFiles(a, "flow export", dir, files)
		},
	}
	c.Flags().StringVar(&dir, "dir", "flows", "folder to write to; a file that you have edited is never overwritten")
	c.Flags().StringVar(&as, "as", "", "process id for the copy of a payment flow with legs; without it the copy replaces the built-in flow")
	return c
}

func flowTemplatesCommand(a *kit.App) *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "templates", Short: "write the element templates of the money tasks for Camunda Modeler", Args: kit.NoArguments,
		Example: "  payhub flow templates --dir flows",
		RunE: func(*cobra.Command, []string) error {
			files := map[string][]byte{}
			if err := addMoneyTemplates(files); err != nil {
				return kit.Failed("flow templates", err.Error(), "")
			}
			return writeFlowFiles(a, "flow templates", dir, files)
		},
	}
	c.Flags().StringVar(&dir, "dir", "flows", "folder of your models; the templates go to "+templateDir+" in it")
	return c
}

// writeFlowFiles writes files below dir and lists them. It writes nothing if one of them exists with other content.
func writeFlowFiles(a *kit.App, command, dir string, files map[string][]byte) error {
	names := slices.Sorted(maps.Keys(files))
	for _, name := range names {
		if there, err := os.ReadFile(filepath.Join(dir, name)); err == nil && !bytes.Equal(there, files[name]) {
			return kit.Failed(command, filepath.Join(dir, name)+" exists with other content, so nothing was written", "choose another --dir")
		}
	}
	for _, name := range names {
		file := filepath.Join(dir, name)
		err := os.MkdirAll(filepath.Dir(file), 0o755)
		if err == nil {
			err = os.WriteFile(file, files[name], 0o644)
		}
		if err != nil {
			return kit.Failed(command, err.Error(), "")
		}
	}
	return a.Print(map[string]any{"dir": dir, "files": names}, func(w io.Writer) {
		for _, name := range names {
			fmt.Fprintln(w, filepath.Join(dir, name))
		}
	})
}

// templateDir is where Camunda Modeler looks for the templates of the models in a folder.
const templateDir = ".camunda/element-templates/"

func addMoneyTemplates(files map[string][]byte) error {
	templates, err := moneytask.Templates()
	for jobType, content := range templates {
		files[templateDir+jobType+".json"] = content
	}
	return err
}

// newFlowID is valid in XML and as a file name.
var newFlowID = regexp.MustCompile(`^[A-Za-z_][\w.-]{0,99}$`)

// renameFlow gives an exported flow another process id, in its model, its scenarios and their file names.
func renameFlow(flow flows.Flow, id string, files map[string][]byte) error {
	_, builtIn := flows.Find(id)
	switch {
	case !flow.Payment || !slices.Contains(flows.Payments(), flow):
		return fmt.Errorf("only a payment flow with legs can get a new id, such as %s", contract.PaymentBetweenAccounts)
	case !newFlowID.MatchString(id):
		return fmt.Errorf("%q must start with a letter, and have at most 100 letters, digits, '_', '.' and '-'", id)
	case builtIn:
		return fmt.Errorf("%q is the id of a built-in flow", id)
	case bytes.Contains(flow.BPMN(), []byte(` id="`+id+`"`)):
		return fmt.Errorf("%q is the id of an element of the flow", id)
	}
	old := flow.ProcessID
	delete(files, old+".bpmn")
	delete(files, old+".test.yaml")
	files[id+".bpmn"] = bytes.ReplaceAll(flow.BPMN(), []byte(strconv.Quote(old)), []byte(strconv.Quote(id)))
	if scenarios := flow.Scenarios(); scenarios != nil {
		files[id+".test.yaml"] = bytes.ReplaceAll(scenarios, []byte(": "+old), []byte(": "+strconv.Quote(id)))
	}
	return nil
}

// calledProcess matches a call activity of a ready flow.
var calledProcess = regexp.MustCompile(`calledElement [^>]*processId="([^"]+)"`)

// exportFlow adds a flow and what it needs to files.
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
			files[templateDir+h.Type()+".json"], err = template.Element(h)
		}
	}
	if err == nil && slices.Contains(flows.Payments(), flow) { // all of them, because the author will add tasks
		err = addMoneyTemplates(files)
	}
	for _, match := range calledProcess.FindAllSubmatch(model, -1) {
		if called, ok := flows.Find(string(match[1])); ok && err == nil {
			err = exportFlow(called, files)
		}
	}
	return err
}
