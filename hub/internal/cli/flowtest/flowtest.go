// Package flowtest reads what `payhub flow test` needs from a folder: scenario files, the settings that they name, and models.
package flowtest

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/authoring/modelfiles"
	"github.com/payhub/payhub/hub/internal/authoring/scenario"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/server"
)

// Folder has scenario files and the models beside them.
type Folder struct {
	Files  []*scenario.File
	Models []sdk.Resource

	settings map[string]*config.Loaded // by absolute path
}

// Read reads the scenario files and models below a folder, or one scenario file and the models below its folder.
func Read(path string) (*Folder, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	dir, names := filepath.Dir(path), []string{filepath.Base(path)}
	if info.IsDir() {
		dir = path
		if names, err = find(os.DirFS(dir), scenario.IsFile); err != nil {
			return nil, err
		}
	}
	if len(names) == 0 {
		return nil, errors.New(path + " has no *.test.yaml file")
	}
	f := &Folder{}
	for _, name := range names {
		content, err := os.ReadFile(filepath.Join(dir, name))
		if err == nil {
			err = f.Add(filepath.Join(dir, name), content)
		}
		if err != nil {
			return nil, err
		}
	}
	f.Models, err = modelfiles.ReadTree(os.DirFS(dir), func(name string) bool {
		absolute, _ := filepath.Abs(filepath.Join(dir, name))
		return modelfiles.IsModel(name) && !slices.Contains(names, name) && f.settings[absolute] == nil
	})
	return f, err
}

// Beside returns what [Read] needs to test the models at some paths: each folder that has scenario files, and the scenario files in the
// folder of each single model.
func Beside(paths []string) (suites []string, err error) {
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil {
			return nil, err
		}
		if info.IsDir() {
			names, err := find(os.DirFS(path), scenario.IsFile)
			if err != nil {
				return nil, err
			}
			if len(names) > 0 {
				suites = append(suites, path)
			}
			continue
		}
		entries, err := os.ReadDir(filepath.Dir(path))
		if err != nil {
			return nil, err
		}
		for _, entry := range entries {
			if scenario.IsFile(entry.Name()) && !entry.IsDir() {
				suites = append(suites, filepath.Join(filepath.Dir(path), entry.Name()))
			}
		}
	}
	slices.Sort(suites)
	return slices.Compact(suites), nil
}

// find returns the paths of the files that [modelfiles.ReadTree] would read.
func find(files fs.FS, wanted func(name string) bool) (names []string, err error) {
	_, err = modelfiles.ReadTree(files, func(name string) bool {
		if wanted(name) {
			names = append(names, name)
		}
		return false
	})
	return names, err
}

// Add adds a scenario file. The paths of its settings are relative to its own.
func (f *Folder) Add(path string, content []byte) error {
	file, err := scenario.Parse(filepath.Base(path), content)
	if err != nil {
		return err
	}
	f.Files = append(f.Files, file)
	return file.LoadSettings(func(name string) (*config.Loaded, error) { return f.load(filepath.Dir(path), name) })
}

func (f *Folder) load(dir, name string) (_ *config.Loaded, err error) {
	if name == Init {
		return initSettings()
	}
	if !filepath.IsAbs(name) {
		if name, err = filepath.Abs(filepath.Join(dir, name)); err != nil {
			return nil, err
		}
	}
	if known := f.settings[name]; known != nil {
		return known, nil
	}
	loaded, err := LoadSettings(name)
	if err != nil {
		return nil, err
	}
	if f.settings == nil {
		f.settings = map[string]*config.Loaded{}
	}
	f.settings[name] = loaded
	return loaded, nil
}

// LoadSettings ignores the environment, so that a case has the same result on every machine.
func LoadSettings(path string) (*config.Loaded, error) {
	return config.Load(config.Sources{File: path, Validate: server.ValidateTenants})
}

// Run runs every case with the binary's flows and the folder's models, and reports the coverage of the latter.
func (f *Folder) Run(ctx context.Context) (*scenario.Report, error) {
	models, err := server.Flows(true)
	if err != nil {
		return nil, err
	}
	return scenario.Run(ctx, server.WireScenario, modelfiles.Replace(models, f.Models), modelfiles.ProcessIDs(f.Models...), f.Files)
}
