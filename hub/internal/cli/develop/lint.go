package develop

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/authoring/decisionlint"
	"github.com/payhub/payhub/hub/internal/authoring/lint"
	"github.com/payhub/payhub/hub/internal/cli/flowtest"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
)

// LintCommand builds `payhub lint`.
func LintCommand(a *kit.App) *cobra.Command {
	var dfsp, use, settings string
	c := &cobra.Command{
		Use: "lint FILE|DIR…", Short: "check BPMN, DMN, form and YAML files as a deployment would",
		Args:    kit.Arguments(1, -1, "at least one file or folder"),
		Example: "  payhub lint flows/transfer.bpmn\n  payhub lint payment-hub-ee-flows -o json",
		RunE: func(c *cobra.Command, args []string) error {
			files, err := LintFiles(c.Context(), args, dfsp)
			if err == nil && use != "" {
				err = CheckUse(files, use)
			}
			if err == nil && settings != "" {
				err = CheckSettings(files, settings)
			}
			if err != nil {
				return err
			}
			wrong := len(slices.DeleteFunc(slices.Clone(files), func(f lint.File) bool { return f.Error == "" && len(f.Faults) == 0 }))
			err = a.Print(files, func(w io.Writer) {
				for _, f := range files {
					if f.Error != "" {
						fmt.Fprintln(w, f.Error)
						continue
					}
					printFindings(w, f)
				}
			})
			if err == nil && wrong > 0 {
				return kit.Failed("lint", fmt.Sprintf("%d of %d files would be rejected", wrong, len(files)), "")
			}
			return err
		},
	}
	c.Flags().StringVar(&dfsp, "dfsp", "", "tenant that replaces the placeholder "+PlaceholderDFSP)
	c.Flags().StringVar(&use, "as", "", "reject decisions that would fail as a hook, route or reference")
	c.Flags().StringVar(&settings, "settings", "", "the hub's payhub.yaml, against which grants, attributes, pins and jobs are checked")
	return c
}

// printFindings prints the result of a file that the engine would accept.
func printFindings(w io.Writer, f lint.File) {
	verdict := "ok"
	if len(f.Faults) > 0 {
		verdict = "faulty"
	}
	fmt.Fprintf(w, "%s: %s, %v\n", f.File, verdict, slices.Concat(f.Processes, f.Decisions, f.Forms))
	for _, finding := range f.Warnings {
		level := "warning"
		if slices.Contains(f.Faults, finding) {
			level = "error"
		}
		fmt.Fprintf(w, "  %s: %s\n", level, finding)
	}
}

// CheckSettings adds a warning for each grant and each attribute of an account that a model names, and that a settings file lacks.
// It also warns of what escapes the pins in that file, and of the jobs that it must declare.
func CheckSettings(files []lint.File, settings string) error {
	loaded, err := flowtest.LoadSettings(settings)
	if err != nil {
		return kit.Failed("lint", "--settings: "+err.Error(), "")
	}
	granted, fixed := map[string][]string{}, map[string][]string{}
	var tenants []lint.Tenant
	var pinned []string
	for _, t := range loaded.Hub.Tenants {
		pinned = slices.AppendSeq(pinned, maps.Keys(t.Pins()))
		var binds []string
		for _, purpose := range t.BoundPurposes() {
			flow, _ := t.FlowFor(purpose)
			binds = append(binds, flow)
		}
		for _, role := range []tenant.RoleHooks{t.Hooks.Payer, t.Hooks.Payee} {
			for _, entry := range slices.Concat(role.Screening, role.Committed) {
				binds = append(binds, entry.Process, entry.Decision)
			}
			for _, entry := range role.Fees {
				binds = append(binds, entry.Process, entry.Decision)
			}
		}
		tenants = append(tenants, lint.Tenant{ID: t.ID, Binds: binds, Attributes: t.ReadAttributes()})
		for _, g := range t.Grants {
			if g.Name != "" {
				granted[g.Process] = append(granted[g.Process], g.Name)
			}
			if g.Name != "" && g.From.Account != "" {
				fixed[g.Process] = append(fixed[g.Process], g.Name)
			}
		}
	}
	lint.CheckGrants(files, granted)
	lint.CheckFixedGrants(files, fixed)
	lint.CheckAttributes(files, tenants)
	lint.CheckPins(files, pinned)
	directory, err := tenant.New(loaded.Hub.Tenants...)
	if err != nil {
		return kit.Failed("lint", "--settings: "+err.Error(), "")
	}
	lint.CheckJobs(files, func(process, jobType string) (ids []string) {
		for _, b := range intake.PaymentBinders(directory, process) {
			if !b.Tenant.Declares(b.Tenant.ID, jobType) && !slices.Contains(ids, b.Tenant.ID) {
				ids = append(ids, b.Tenant.ID)
			}
		}
		return ids
	})
	return nil
}

// CheckUse rejects the files with a decision that would fail for the input of a use.
func CheckUse(files []lint.File, use string) error {
	sample, known := hooks.Samples()[use]
	if !known {
		return kit.Failed("lint", fmt.Sprintf("--as is %q", use), "use hook, route or reference")
	}
	for i, f := range files {
		if use == "hook" && f.Model != nil {
			sample = decisionlint.HookSample(f.Content)
		}
		for _, id := range f.Decisions {
			if err := decisionlint.Check(f.Model, id, sample); err != nil {
				files[i].Error = fmt.Sprintf("'%s' cannot be a %s: %v", f.File, use, err)
			}
		}
	}
	return nil
}

// LintFiles lints the files. It returns as soon as ctx ends, even while a file is being read or parsed.
func LintFiles(ctx context.Context, paths []string, dfsp string) ([]lint.File, error) {
	var files []lint.File
	done := make(chan error, 1)
	go func() {
		resources, err := readResources("lint", paths, dfsp)
		files = lintResources(ctx, resources, dfsp)
		done <- err
	}()
	select {
	case err := <-done:
		if ctx.Err() == nil {
			return files, err
		}
	case <-ctx.Done():
	}
	return nil, kit.Failed("lint", "interrupted", "")
}

func lintResources(ctx context.Context, resources []Resource, dfsp string) []lint.File {
	return lint.All(ctx, sdkResources(resources), dfsp, time.Now())
}

func sdkResources(resources []Resource) (files []sdk.Resource) {
	for _, r := range resources {
		files = append(files, sdk.Resource{Name: r.Name, Content: r.Content})
	}
	return files
}
