// Package modelfiles reads the models that a hub deploys at its start or a test runs, and lays their sources over each other.
package modelfiles

import (
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/authoring/scenario"
)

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

// Source returns models. payments reports whether the hub has tenants.
type Source func(payments bool) ([]sdk.Resource, error)

// In is the source of the model files of a tree.
func In(files fs.FS) Source {
	return func(bool) ([]sdk.Resource, error) { return ReadTree(files, IsModel) }
}

// BuiltIn is the source of the built-in flows, which only a hub with tenants needs.
func BuiltIn(payments bool) (all []sdk.Resource, _ error) {
	if !payments {
		return nil, nil
	}
	for _, f := range flows.All() {
		all = append(all, sdk.Resource{Name: flows.BuiltInFolder + f.File, Content: f.BPMN()})
	}
	return all, nil
}

// Layered returns the models of some sources. A later source replaces the files of an earlier one that define
// the same process. Deploying both would make the replaced flow the latest version for a moment at each start.
func Layered(payments bool, sources ...Source) (all []sdk.Resource, err error) {
	for _, source := range sources {
		models, err := source(payments)
		if err != nil {
			return nil, fmt.Errorf("read the flows: %w", err)
		}
		all = Replace(all, models)
	}
	return all, nil
}

// Replace adds models to all, in place of the files that define the same processes.
func Replace(all, models []sdk.Resource) []sdk.Resource {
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

// IsModel reports whether a file can be deployed, by its name.
func IsModel(file string) bool {
	switch strings.ToLower(filepath.Ext(file)) {
	case ".bpmn", ".dmn", ".form", ".rpa", ".yaml", ".yml":
		return !scenario.IsFile(file)
	}
	return false
}
