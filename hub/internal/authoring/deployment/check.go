package deployment

import (
	"bytes"
	"context"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/authoring/lint"
	"github.com/payhub/payhub/hub/internal/records/deployed"
)

// checkDeployment rejects a deployment that the engine would accept, although one of its rules is proven wrong. It applies to every
// client: the command line, the console and Zeebe's.
func checkDeployment(n *node, models *deployed.Models) func(context.Context, []record.DeploymentResource) error {
	checkBound := checkBoundModels(n)
	return func(ctx context.Context, resources []record.DeploymentResource) error {
		builtIn, err := readyFlows(true)
		if err != nil {
			return err
		}
		var own []sdk.Resource
		for _, r := range resources {
			if err := checkBound(r.ResourceName, r.Resource); err != nil {
				return err
			}
			if !slices.ContainsFunc(builtIn, func(flow sdk.Resource) bool { return bytes.Equal(flow.Content, r.Resource) }) {
				own = append(own, sdk.Resource{Name: r.ResourceName, Content: r.Resource})
			}
		}
		// A model that is already deployed passes, or a stricter lint would stop a rollback, and a client that deploys at each start.
		return lint.CheckDeployment(own, func(r sdk.Resource, faults []string) bool {
			isOld, err := models.IsDeployed(ctx, deployed.Resource{Name: r.Name, Content: r.Content})
			if err != nil {
				n.log.Warn("a faulty model counts as new, because the operations store cannot be read", "resource", r.Name, "error", err)
			}
			if !isOld && !isStartupFlow(n, r.Content) {
				return false
			}
			n.log.Warn("a model is deployed although lint proves a rule wrong", "resource", r.Name, "faults", faults)
			return true
		})
	}
}
