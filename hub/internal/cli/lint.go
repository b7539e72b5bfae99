package cli

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/dmn"
	"github.com/payhub/payhub/hub/internal/authoring/decisionlint"
	"github.com/payhub/payhub/hub/internal/authoring/moneytask"
	"github.com/payhub/payhub/hub/internal/payments/hooks"
	"github.com/spf13/cobra"
)

// maxDeployment is the size of the largest request that the gateway accepts.
const maxDeployment = 4 << 20

// linted is what lint says of one file.
type linted struct {
	File      string   `json:"file"`
	Processes []string `json:"processes"`
	Decisions []string `json:"decisions,omitempty"`
	Forms     []string `json:"forms,omitempty"`
	Error     string   `json:"error,omitempty"`
	// Warnings do not prevent a deployment.
	Warnings []string `json:"warnings"`

	models    []*bpmn.Process
	decisions *dmn.Model
}

func lintCommand(a *app) *cobra.Command {
	var dfsp, use string
	c := &cobra.Command{
		Use: "lint FILE|DIR…", Short: "check BPMN, DMN, form and YAML files as a deployment would", Args: arguments(1, -1, "at least one file or folder"),
		Example: "  payhub lint flows/transfer.bpmn\n  payhub lint payment-hub-ee-flows -o json",
		RunE: func(c *cobra.Command, args []string) error {
			files, err := lintFiles(c.Context(), args, dfsp)
			if err == nil && use != "" {
				err = checkUse(files, use)
			}
			if err != nil {
				return err
			}
			wrong := len(slices.DeleteFunc(slices.Clone(files), func(f linted) bool { return f.Error == "" }))
			err = a.print(files, func(w io.Writer) {
				for _, f := range files {
					if f.Error != "" {
						fmt.Fprintln(w, f.Error)
						continue
					}
					fmt.Fprintf(w, "%s: ok, %v\n", f.File, slices.Concat(f.Processes, f.Decisions, f.Forms))
					for _, warning := range f.Warnings {
						fmt.Fprintf(w, "  warning: %s\n", warning)
					}
				}
			})
			if err == nil && wrong > 0 {
				return failed("lint", fmt.Sprintf("%d of %d files would be rejected", wrong, len(files)), "")
			}
			return err
		},
	}
	c.Flags().StringVar(&dfsp, "dfsp", "", "tenant that replaces the placeholder "+placeholderDFSP)
	c.Flags().StringVar(&use, "as", "", "reject decisions that would fail as a hook, route or reference")
	return c
}

// checkUse rejects the files with a decision that would fail for the input of a use.
func checkUse(files []linted, use string) error {
	sample, known := hooks.Samples()[use]
	if !known {
		return failed("lint", fmt.Sprintf("--as is %q", use), "use hook, route or reference")
	}
	for i, f := range files {
		for _, id := range f.Decisions {
			if err := decisionlint.Check(f.decisions, id, sample); err != nil {
				files[i].Error = fmt.Sprintf("'%s' cannot be a %s: %v", f.File, use, err)
			}
		}
	}
	return nil
}

// lintFiles returns as soon as ctx ends, even while a file is being read or parsed.
func lintFiles(ctx context.Context, paths []string, dfsp string) ([]linted, error) {
	var files []linted
	done := make(chan error, 1)
	go func() {
		resources, err := readResources("lint", paths, dfsp)
		for i := 0; i < len(resources) && ctx.Err() == nil; i++ {
			files = append(files, lint(resources[i], dfsp))
		}
		for i, warnings := range warnOfFlowsWithoutLegs(resources[:len(files)]) {
			files[i].Warnings = append(files[i].Warnings, warnings...)
		}
		lintMoneyTasks(files)
		done <- err
	}()
	select {
	case err := <-done:
		if ctx.Err() == nil {
			return files, err
		}
	case <-ctx.Done():
	}
	return nil, failed("lint", "interrupted", "")
}

// warnOfFlowsWithoutLegs returns the warnings about each resource.
func warnOfFlowsWithoutLegs(resources []resource) [][]string {
	var files []sdk.Resource
	for _, r := range resources {
		files = append(files, sdk.Resource{Name: r.name, Content: r.content})
	}
	return moneytask.WithoutLegs(files)
}

// lintMoneyTasks checks the files together, because a flow's money tasks may be in the processes that it calls.
func lintMoneyTasks(files []linted) {
	var all []*bpmn.Process
	for _, f := range files {
		all = append(all, f.models...)
	}
	found := moneytask.Lint(all)
	for i := range files {
		for _, p := range files[i].models {
			files[i].Warnings = append(files[i].Warnings, found[p]...)
		}
	}
}

func lint(r resource, dfsp string) linted {
	file := linted{File: r.name, Processes: []string{}, Warnings: []string{}}
	if err := file.read(r, dfsp); err != nil {
		file.Error = err.Error()
	}
	return file
}

// read notes the ids and warnings of a resource.
func (file *linted) read(r resource, dfsp string) error {
	if len(r.content) > maxDeployment {
		return fmt.Errorf("'%s': the file has %d bytes, but a deployment has at most %d: split the model", r.name, len(r.content), maxDeployment)
	}
	switch strings.ToLower(filepath.Ext(r.name)) {
	case ".dmn":
		model, err := dmn.Parse(r.name, r.content, dmn.Options{})
		if err != nil {
			return err
		}
		file.decisions = model
		unknownFields, err := decisionlint.Warnings(model, r.content)
		if err != nil {
			unknownFields = []string{"the fields of payment were not checked: " + err.Error()}
		}
		file.Warnings = append(append(file.Warnings, model.Warnings...), unknownFields...)
		for _, d := range model.Decisions {
			file.Decisions = append(file.Decisions, d.ID)
		}
	case ".rpa":
		_, _, err := bpmn.ReadLinkable(r.name, r.content)
		return err
	case ".form":
		form, err := bpmn.ReadForm(r.name, r.content)
		if err != nil {
			return err
		}
		file.Forms = []string{form.ID}
	default:
		read, err := bpmn.Read(r.name, r.content)
		if err != nil {
			return err
		}
		file.models = read.Processes
		for _, p := range read.Processes {
			file.Processes = append(file.Processes, p.ID)
			file.Warnings = append(append(file.Warnings, warnings(p, dfsp)...), openHolds(p)...)
			for _, w := range append(p.Warnings(), p.TimerWarnings(currentEnv().Now)...) {
				file.Warnings = append(file.Warnings, fmt.Sprintf("process %s: element %s: %s", p.ID, w.Element, w.Text))
			}
		}
	}
	return nil
}
