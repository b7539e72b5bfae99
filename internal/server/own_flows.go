package server

import (
	"context"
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
	"github.com/payhub/payhub/internal/scenario"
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

// startupFlows returns what a hub deploys: the built-in flows if it has tenants, then those of a custom binary, then those of
// `dev --flows`. A later source replaces the files of an earlier one that define the same process. Deploying both would make the
// replaced flow the latest version for a moment at each start.
func (n *node) startupFlows() ([]sdk.Resource, error) {
	sources := slices.Clone(RegisteredFlows)
	if n.flowsDir != "" {
		sources = append(sources, os.DirFS(n.flowsDir))
	}
	return LayeredFlows(len(n.Hub.Tenants) > 0, sources)
}

// LayeredFlows returns the models of all sources. A later source replaces the processes of an earlier one.
func LayeredFlows(builtIn bool, sources []fs.FS) (all []sdk.Resource, err error) {
	if builtIn {
		for _, f := range flows.Catalogue() {
			// Some flows share a base name. Under those names the first release left most flows on partition 1 alone. A new name
			// makes a new version, which is distributed.
			all = append(all, sdk.Resource{Name: f.File, Content: f.BPMN()})
		}
	}
	for _, source := range sources {
		models, err := readModels(source)
		if err != nil {
			return nil, fmt.Errorf("read the flows: %w", err)
		}
		all = ReplaceModels(all, models)
	}
	return all, nil
}

// ReplaceModels adds models to all, in place of the files that define the same processes.
func ReplaceModels(all, models []sdk.Resource) []sdk.Resource {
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

// flowsPoll is how often `dev --flows` reads its folder. Polling also works with editors that save by renaming, and on mounted volumes.
const flowsPoll = 300 * time.Millisecond

// watchFlows redeploys whenever the models in the folder of `dev --flows` differ from seen. An invalid save is logged, and the last
// deployed version stays in use.
func (n *node) watchFlows(ctx context.Context, client *sdk.Client, seen []sdk.Resource) {
	n.poll(ctx, "watch of "+n.flowsDir, flowsPoll, func(ctx context.Context) {
		models, err := readModels(os.DirFS(n.flowsDir))
		if err != nil || reflect.DeepEqual(models, seen) { // a file may be missing in the middle of a save
			return
		}
		all, err := n.startupFlows()
		if err == nil {
			_, err = client.Deploy(ctx, all...)
		}
		switch {
		case err == nil:
			n.log.Info("flows redeployed", "dir", n.flowsDir, "processes", ProcessIDs(models...))
		case temporary(err):
			return
		case ctx.Err() == nil:
			n.log.Error("flows not redeployed; the previous versions stay in use", "dir", n.flowsDir, "cause", err)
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
