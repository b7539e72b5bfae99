package develop

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/authoring/lint"
	"github.com/payhub/payhub/hub/internal/cli/flowtest"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// checkDeployment rejects the files that the engine would accept, although lint or a scenario beside them proves a rule wrong.
func checkDeployment(ctx context.Context, warnings io.Writer, paths []string, files []lint.File) error {
	var faults []string
	for _, f := range files {
		for _, fault := range f.Faults {
			faults = append(faults, f.File+": "+fault)
		}
	}
	if len(faults) > 0 {
		return kit.Failed("deploy", "nothing was deployed: "+strings.Join(faults, "; "), "correct the model, and check it with payhub lint")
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
func runScenarios(ctx context.Context, warnings io.Writer, path string, files []lint.File) error {
	folder, err := flowtest.Read(path)
	if err != nil {
		return err
	}
	for _, f := range files {
		if !slices.ContainsFunc(folder.Models, func(m sdk.Resource) bool { return m.Name == f.File }) {
			folder.Models = append(folder.Models, sdk.Resource{Name: f.File, Content: f.Content})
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
		if len(c.Problems) > 0 {
			return fmt.Errorf("%d of %d cases fail, first %s: %s: %s", report.Failed(), len(report.Cases), c.File, c.Name, c.Problems[0])
		}
	}
	return nil
}
