package modelfiles

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/authoring/scenario"
	"github.com/payhub/payhub/hub/internal/durability/restore"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/platform/retry"
	"github.com/payhub/payhub/internal/platform/transient"
)

// readModels returns the model files of a tree.
func readModels(files fs.FS) ([]sdk.Resource, error) { return ReadTree(files, IsModel) }

// ReadTree returns the wanted files of a tree. Hidden files and folders are left out: editors keep their locks and backups there.
func ReadTree(files fs.FS, wanted func(name string) bool) (models []sdk.Resource, err error) {
	err = fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		hidden := name != "." && strings.HasPrefix(path.Base(name), ".")
		if err == nil && hidden && entry.IsDir() {
			return fs.SkipDir
		}
		if err != nil || hidden || entry.IsDir() || !wanted(name) {
			return err
		}
		content, err := fs.ReadFile(files, name)
		models = append(models, sdk.Resource{Name: path.Base(name), Content: content})
		return err
	})
	return models, err
}

// Flows is a source of models. payments reports whether the hub has tenants.
type Flows func(payments bool) ([]sdk.Resource, error)

// FlowsIn is the source of the model files of a tree.
func FlowsIn(files fs.FS) Flows {
	return func(bool) ([]sdk.Resource, error) { return readModels(files) }
}

// readyFlows are the built-in flows, which only a hub with tenants needs.
func readyFlows(payments bool) (all []sdk.Resource, _ error) {
	if !payments {
		return nil, nil
	}
	for _, f := range slices.Concat(flows.Catalogue(), flows.WithLegs()) {
		all = append(all, sdk.Resource{Name: flows.BuiltInFolder + f.File, Content: f.BPMN()})
	}
	return all, nil
}

// startupFlows returns what a hub deploys: the flows of the binary, then those of `dev --flows`.
func startupFlows(n *node) ([]sdk.Resource, error) {
	var more []Flows
	if dir := flowsDir(n); dir != "" {
		more = append(more, FlowsIn(os.DirFS(dir)))
	}
	return LayeredFlows(len(n.Hub.Tenants) > 0, more...)
}

// LayeredFlows returns the models of the binary and of more sources. A later source replaces the files of an earlier one that define
// the same process. Deploying both would make the replaced flow the latest version for a moment at each start.
func LayeredFlows(payments bool, more ...Flows) (all []sdk.Resource, err error) {
	for _, source := range slices.Concat(flowSources, more) {
		models, err := source(payments)
		if err != nil {
			return nil, fmt.Errorf("read the flows: %w", err)
		}
		all = ReplaceModels(all, models)
	}
	return all, nil
}

// ReplaceModels adds models to all, in place of the files that define the same processes.
func ReplaceModels(all, models []sdk.Resource) []sdk.Resource {
	if len(all) == 0 || len(models) == 0 { // saves parsing the ready flows at each start
		return append(all, models...)
	}
	replaced := ProcessIDs(models...)
	return append(slices.DeleteFunc(all, func(r sdk.Resource) bool {
		return slices.ContainsFunc(ProcessIDs(r), func(id string) bool { return slices.Contains(replaced, id) })
	}), models...)
}

// ProcessIDs returns the processes that files define. The deployment reports an invalid file.
func ProcessIDs(files ...sdk.Resource) (ids []string) {
	for _, f := range files {
		if model, err := bpmn.Read(f.Name, f.Content); err == nil {
			for _, p := range model.Processes {
				ids = append(ids, p.ID)
			}
		}
	}
	return ids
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
		seen, err := readModels(os.DirFS(dir))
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
	models, err := d.keepUsersVersions(ctx, models)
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
		models, err := readModels(os.DirFS(dir))
		if err != nil || reflect.DeepEqual(models, seen) { // a file may be missing in the middle of a save
			return
		}
		err = d.deployAll(ctx)
		switch {
		case err == nil:
			n.log.Info("flows redeployed", "dir", dir, "processes", ProcessIDs(models...))
		case transient.Is(err):
			return
		case ctx.Err() == nil:
			n.log.Error("flows not redeployed; the previous versions stay in use", "dir", dir, "cause", err)
		}
		seen = models
	})
}

// IsModel reports whether a file can be deployed, by its name.
func IsModel(file string) bool {
	switch strings.ToLower(filepath.Ext(file)) {
	case ".bpmn", ".dmn", ".form", ".rpa", ".yaml", ".yml":
		return !scenario.IsFile(file)
	}
	return false
}
