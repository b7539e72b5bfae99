package retired

import (
	"context"
	"crypto/sha256"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/hub/internal/authoring/phee/amslint"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/upgrade"
)

// DiagnoseFlows warns of each user's flow whose latest version moves money with ams.* jobs.
func DiagnoseFlows(ctx context.Context, store *ops.Store) (findings []doctor.Finding) {
	if store == nil {
		return nil
	}
	report := func(level, problem, fix string) {
		findings = append(findings, doctor.Finding{Check: "flows-without-legs", Level: level, Problem: problem + ".", Fix: fix})
	}
	latest, err := latestDefinitions(ctx, store)
	if err != nil {
		report(doctor.Error, "This could not be checked: "+err.Error(), "Fix the cause, and check again.")
	}
	var files []sdk.Resource
	seen := map[string]bool{} // The processes of one file share its text.
	for _, d := range latest {
		sum := sha256.Sum256([]byte(d.XML))
		version := &enginepb.LatestProcess{BpmnProcessId: d.ProcessID, ResourceName: d.ResourceName, Checksum: sum[:]}
		if seen[d.XML] || upgrade.IsBuiltIn(version) {
			continue
		}
		seen[d.XML] = true
		files = append(files, sdk.Resource{Name: d.ResourceName, Content: []byte(d.XML)})
	}
	for _, warning := range slices.Concat(amslint.Warnings(files)...) {
		report(doctor.Warning, "The deployed "+warning, "Deploy a version with money tasks, or delete the process.")
	}
	return findings
}

// latestDefinitions reads the latest version of each process, with its text.
func latestDefinitions(ctx context.Context, store *ops.Store) (latest []ops.Definition, _ error) {
	for page := (ops.Page{Limit: 1000}); ; {
		found, err := store.Definitions(ctx, ops.DefinitionFilter{Latest: true}, page)
		if err != nil {
			return nil, err
		}
		for _, item := range found.Items {
			definition, err := store.Definition(ctx, item.Key)
			if err != nil {
				return nil, err
			}
			latest = append(latest, definition)
		}
		if page.After = found.Next; page.After == "" {
			return latest, nil
		}
	}
}

// DiagnoseProviders names the rail that replaces each of the tenant keys gsma and mpesa.
func DiagnoseProviders(tenants []tenant.Tenant) (findings []doctor.Finding) {
	for _, t := range tenants {
		for _, provider := range []struct{ key, url string }{{"gsma", t.GSMA.URL}, {"mpesa", t.MPESA.URL}} {
			if provider.url == "" {
				continue
			}
			findings = append(findings, doctor.Finding{
				Check: "flows-without-legs", Level: doctor.Warning,
				Problem: "Tenant " + t.ID + " has the key " + provider.key + ", whose payments have no legs.",
				Fix:     "Replace it with a rail of the kind " + provider.key + ", unless flows of Payment Hub EE need it.",
			})
		}
	}
	return findings
}
