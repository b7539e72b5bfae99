package server

import (
	"context"
	"errors"
	"os"
	"reflect"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/authoring/deployment"
	"github.com/payhub/payhub/hub/internal/authoring/modelfiles"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/durability/restore"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/platform/retry"
	"github.com/payhub/payhub/internal/platform/transient"
)

// Flows returns the models of the binary and of more sources. payments reports whether the hub has tenants.
func Flows(payments bool, more ...modelfiles.Source) ([]sdk.Resource, error) {
	return modelfiles.Layered(payments, slices.Concat(flowSources, more)...)
}

// startupFlows returns what a hub deploys: the flows of the binary, then those of `dev --flows`.
func startupFlows(n *node) ([]sdk.Resource, error) {
	var more []modelfiles.Source
	if dir := flowsDir(n); dir != "" {
		more = append(more, modelfiles.In(os.DirFS(dir)))
	}
	return Flows(len(n.Hub.Tenants) > 0, more...)
}

// flowDeployer deploys the flows of a hub node.
type flowDeployer struct {
	process
	client *sdk.Client
	store  *ops.Store // may be nil
}

// start deploys the startupFlows. If the engine rejects new work, because a disk is full or there is no quorum, the node starts
// anyway and retries in the background, so that payments can at least be read.
func (d flowDeployer) start(ctx context.Context) error {
	n := d.node
	if dir := flowsDir(n); dir != "" {
		seen, err := modelfiles.ReadTree(os.DirFS(dir), modelfiles.IsModel)
		if err != nil {
			return failure.Usage("dev", "--flows "+dir+": "+failure.Innermost(err).Error(), "name a folder; payhub flow export writes one")
		}
		defer d.watch(seen)
	}
	resources, err := startupFlows(n)
	if err != nil || len(resources) == 0 {
		return err
	}
	switch err = d.deploy(ctx, resources); {
	case err == nil:
		return nil
	case errors.Is(err, sdk.ErrNotSupported):
		return failure.New("start", "hub.gateway is a Zeebe, and the role hub needs payhub's own engine",
			"on Zeebe, run only the role connectors")
	case !transient.Is(err):
		return failure.New("start", "the flows cannot be deployed: "+err.Error(), "")
	}
	n.log.Warn("the ready flows are not deployed; retrying every second", "cause", err)
	n.background(func(ctx context.Context) {
		for retry.Sleep(ctx, time.Second) {
			if err := d.deploy(ctx, resources); err == nil {
				n.log.Info("the ready flows are deployed")
				return
			}
		}
	})
	return nil
}

// deploy deploys models together.
func (d flowDeployer) deploy(ctx context.Context, models []sdk.Resource) error {
	stores := restore.Stores{Engine: d.client, States: d.cluster.exporterStates, HasArchive: d.Backup.ArchivesLog(), Operations: d.store}
	if err := stores.AwaitOwn(ctx); err != nil {
		return err
	}
	models, err := modelfiles.KeepUsersVersions(ctx, d.client, d.log, models)
	if err != nil || len(models) == 0 {
		return err
	}
	_, err = d.client.Deploy(ctx, models...)
	return err
}

// deployAll deploys the startupFlows again.
func (d flowDeployer) deployAll(ctx context.Context) error {
	models, err := startupFlows(d.node)
	if err != nil {
		return err
	}
	return d.deploy(ctx, models)
}

// flowsDir returns the folder of `dev --flows`, or "".
func flowsDir(n *node) string {
	if !n.dev {
		return ""
	}
	return n.options.Dev.FlowsDir
}

// flowsPoll is how often `dev --flows` reads its folder. Polling also works with editors that save by renaming, and on mounted volumes.
const flowsPoll = 300 * time.Millisecond

// watch redeploys whenever the models in the folder of `dev --flows` differ from seen. An invalid save is logged, and the last
// deployed version stays in use.
func (d flowDeployer) watch(seen []sdk.Resource) {
	n := d.node
	dir := flowsDir(n)
	n.poll(flowsPoll, func(ctx context.Context) {
		models, err := modelfiles.ReadTree(os.DirFS(dir), modelfiles.IsModel)
		if err != nil || reflect.DeepEqual(models, seen) { // a file may be missing in the middle of a save
			return
		}
		err = d.deployAll(ctx)
		switch {
		case err == nil:
			n.log.Info("flows redeployed", "dir", dir, "processes", modelfiles.ProcessIDs(models...))
		case transient.Is(err):
			return
		case ctx.Err() == nil:
			n.log.Error("flows not redeployed; the previous versions stay in use", "dir", dir, "cause", err)
		}
		seen = models
	})
}

// checkDeployment returns the check of each deployment at this node's gateway.
func checkDeployment(n *node, models *deployed.Models) func(context.Context, []record.DeploymentResource) error {
	gate := deployment.Gate{Models: models, Log: n.log, Startup: func() ([]sdk.Resource, error) { return startupFlows(n) }}
	if len(n.Hub.Tenants) > 0 {
		gate.Tenants = func() (*tenant.Directory, error) { return currentTenants(n.generations.node()) }
	}
	return gate.Check
}
