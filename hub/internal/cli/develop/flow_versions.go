package develop

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	models "github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/internal/ops"
)

func flowVersionsCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use: "versions [ID]", Short: "list the versions of a flow with the outcomes of their payments, or the latest version of each flow",
		Args:    kit.Arguments(0, 1, "at most one flow id"),
		Example: "  payhub flow versions\n  payhub flow versions my-payment",
		RunE: func(c *cobra.Command, args []string) error {
			definitions, err := deployedVersions(c.Context(), a, "flow versions", strings.Join(args, ""))
			if err != nil {
				return err
			}
			compared := comparedVersions
			if len(args) == 0 {
				compared = 0
			}
			versions := withOutcomes(c.Context(), a, definitions, compared)
			return a.Print(versions, func(w io.Writer) {
				var rows [][]string
				for _, d := range versions {
					at := time.UnixMilli(d.DeployedAt).UTC().Format(time.RFC3339)
					rows = append(rows, []string{d.ProcessID, fmt.Sprint(d.Version), d.VersionTag, at, fmt.Sprint(d.Active), fmt.Sprint(d.Key)})
				}
				kit.Table(w, []string{"FLOW", "VERSION", "TAG", "DEPLOYED", "RUNNING", "KEY"}, rows)
				printOutcomes(w, versions)
			})
		},
	}
}

// deployedVersions lists the versions of a process, newest first. Without an id it lists the latest version of each process.
func deployedVersions(ctx context.Context, a *kit.App, what, id string) ([]ops.Definition, error) {
	query := url.Values{"limit": {"1000"}, "latest": {"true"}}
	if id != "" {
		query = url.Values{"limit": {"1000"}, "processDefinitionId": {id}}
	}
	all := []ops.Definition{}
	for {
		var page ops.List[ops.Definition]
		if err := a.CallHTTP(ctx, what, kit.HTTPCall{Method: http.MethodGet, Path: "/api/v1/definitions?" + query.Encode()}, &page); err != nil {
			return nil, err
		}
		all = append(all, page.Items...)
		if page.Next == "" {
			break
		}
		query.Set("after", page.Next)
	}
	if id != "" && len(all) == 0 {
		return nil, kit.Failed(what, fmt.Sprintf("the flow %q is not deployed", id), "payhub flow versions lists the flows")
	}
	return all, nil
}

func flowRollbackCommand(a *kit.App) *cobra.Command {
	const what = "flow rollback"
	var to string
	c := &cobra.Command{
		Use: "rollback ID", Short: "deploy an earlier version of a flow as its latest", Args: kit.Arguments(1, 1, "one flow id"),
		Long: "rollback deploys an earlier version again, with all that it binds to its deployment, so new instances run it. It names\n" +
			"each other dependency that has changed since. Running instances and pinned bindings keep their version. It needs the\n" +
			"roles viewer and deployer, and an approval where a deployment does.",
		Example: "  payhub flow rollback my-payment\n  payhub flow rollback my-payment --to 3",
		RunE: func(c *cobra.Command, args []string) error {
			versions, err := deployedVersions(c.Context(), a, what, args[0])
			if err != nil {
				return err
			}
			target, err := rollbackTarget(versions, to)
			if err != nil {
				return kit.Failed(what, err.Error(), "see payhub flow versions "+args[0])
			}
			return rollBack(c.Context(), a, what, target)
		},
	}
	c.Flags().StringVar(&to, "to", "", "version number or version tag; default: the version before the latest")
	return c
}

// rollBack deploys what the hub plans for the rollback to a version.
func rollBack(ctx context.Context, a *kit.App, what string, target ops.Definition) error {
	var plan models.Rollback
	call := kit.HTTPCall{Method: http.MethodGet, Path: fmt.Sprintf("/api/v1/definitions/%d/rollback", target.Key)}
	if err := a.CallHTTP(ctx, what, call, &plan); err != nil {
		return err
	}
	for _, v := range plan.Restores {
		fmt.Fprintf(a.Err, "deploying version %d of the %s %s again\n", v.Version, v.Kind, v.ID)
	}
	for _, warning := range plan.Warnings {
		a.Warn(warning)
	}
	var resources []Resource
	for _, f := range plan.Files {
		resources = append(resources, Resource{f.Name, []byte(f.Text)})
	}
	return a.WithGateway(ctx, what, func(ctx context.Context, g kit.GatewayClient) error {
		return deployResources(ctx, a, g, resources, "")
	})
}

// rollbackTarget chooses among versions that are listed newest first. A tag means the first version that has it, as in a binding.
func rollbackTarget(versions []ops.Definition, to string) (ops.Definition, error) {
	if to == "" && len(versions) < 2 {
		return ops.Definition{}, fmt.Errorf("version %d is the only one", versions[0].Version)
	}
	if to == "" {
		return versions[1], nil
	}
	_, notNumber := strconv.Atoi(to)
	for _, d := range slices.Backward(versions) {
		if notNumber == nil && fmt.Sprint(d.Version) == to || notNumber != nil && d.VersionTag == to {
			return d, nil
		}
	}
	return ops.Definition{}, fmt.Errorf("no version is or is tagged %q", to)
}
