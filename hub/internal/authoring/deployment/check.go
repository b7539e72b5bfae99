// Package deployment checks models against the tenants' bindings, and bindings against what is deployed.
package deployment

import (
	"bytes"
	"context"
	"log/slog"
	"path"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/authoring/decisionlint"
	"github.com/payhub/payhub/hub/internal/authoring/lint"
	"github.com/payhub/payhub/hub/internal/authoring/modelfiles"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/deployed"
)

// Gate checks the deployments of every client: the command line, the console and Zeebe's.
type Gate struct {
	Models *deployed.Models
	// Tenants returns the latest bindings. It is nil on a node without tenants.
	Tenants func() (*tenant.Directory, error)
	// Startup returns the models that the node deploys at its start.
	Startup func() ([]sdk.Resource, error)
	Log     *slog.Logger
}

// Check rejects a deployment that the engine would accept, although one of its rules is proven wrong.
func (g Gate) Check(ctx context.Context, resources []record.DeploymentResource) error {
	builtIn, err := modelfiles.BuiltIn(true)
	if err != nil {
		return err
	}
	var own []sdk.Resource
	for _, r := range resources {
		if err := g.checkBound(r.ResourceName, r.Resource); err != nil {
			return err
		}
		if !hasContent(builtIn, r.Resource) {
			own = append(own, sdk.Resource{Name: r.ResourceName, Content: r.Resource})
		}
	}
	// A model that is already deployed passes, or a stricter lint would stop a rollback, and a client that deploys at each start.
	return lint.CheckDeployment(own, func(r sdk.Resource, faults []string) bool {
		isOld, err := g.Models.IsDeployed(ctx, deployed.Resource{Name: r.Name, Content: r.Content})
		if err != nil {
			g.Log.Warn("a faulty model counts as new, because the operations store cannot be read", "resource", r.Name, "error", err)
		}
		if !isOld && !g.isOfStartup(r.Content) {
			return false
		}
		g.Log.Warn("a model is deployed although lint proves a rule wrong", "resource", r.Name, "faults", faults)
		return true
	})
}

// checkBound rejects a decision or a process that would fail as the hook or route which a tenant binds it to.
func (g Gate) checkBound(name string, content []byte) error {
	if g.Tenants == nil {
		return nil
	}
	check := checkHookProcesses
	if strings.EqualFold(path.Ext(name), ".dmn") {
		check = decisionlint.CheckDeployment
	}
	tenants, err := g.Tenants()
	if err != nil {
		g.Log.Warn("a model is deployed unchecked, because the tenants' bindings cannot be read", "resource", name, "error", err)
		return nil
	}
	err = check(tenants, name, content)
	if err != nil && g.isOfStartup(content) { // A rejection would stop the node, and with it the payments of every tenant.
		g.Log.Error("a faulty model is deployed, and the payments that reach its fault may fail or go unscreened", "cause", err)
		return nil
	}
	return err
}

func (g Gate) isOfStartup(content []byte) bool {
	models, err := g.Startup()
	return err == nil && hasContent(models, content)
}

func hasContent(models []sdk.Resource, content []byte) bool {
	return slices.ContainsFunc(models, func(r sdk.Resource) bool { return bytes.Equal(r.Content, content) })
}
