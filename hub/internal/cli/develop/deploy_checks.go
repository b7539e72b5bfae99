package develop

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/authoring/lint"
	"github.com/payhub/payhub/hub/internal/cli/flowtest"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// checkDeployment rejects the files that the engine would accept, although lint or a scenario beside them proves a rule wrong.
func checkDeployment(ctx context.Context, warnings io.Writer, paths []string, files []sdk.Resource) error {
	if err := lint.CheckDeployment(files, nil); err != nil { // the gateway checks that too, but only after an approval
		return kit.Failed("deploy", err.Error(), "correct the model, and check it with payhub lint")
	}
	suites, err := flowtest.Beside(paths)
	if err != nil {
		return kit.Failed("deploy", "nothing was deployed, because its scenarios cannot be listed: "+err.Error(), "")
	}
	for _, suite := range suites {
		if err := runScenarios(ctx, warnings, suite, files); err != nil {
			return kit.Failed("deploy", "nothing was deployed: "+err.Error(), "see payhub flow test "+suite)
		}
	}
	return nil
}

// runScenarios runs a folder or a scenario file. Its cases may need the models that the deployment takes from other folders.
func runScenarios(ctx context.Context, warnings io.Writer, path string, files []sdk.Resource) error {
	folder, err := flowtest.Read(path)
	if err != nil {
		return err
	}
	for _, f := range files {
		if !slices.ContainsFunc(folder.Models, func(m sdk.Resource) bool { return m.Name == f.Name }) {
			folder.Models = append(folder.Models, f)
		}
	}
	report, err := folder.Run(ctx)
	if err != nil {
		return err
	}
	for _, warning := range report.Warnings {
		fmt.Fprintln(warnings, "warning:", warning)
	}
	for _, c := range report.Cases {
		if len(c.Problems) == 0 {
			continue
		}
		problem := c.Problems[0]
		if c.DefaultFlow != "" {
			problem += " (the case names no flow, so it ran " + c.DefaultFlow + ")"
		}
		return fmt.Errorf("%d of %d cases fail, first %s: %s: %s", report.Failed(), len(report.Cases), c.File, c.Name, problem)
	}
	return nil
}
