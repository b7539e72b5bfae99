package deployed

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/dmn"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/xmltext"
)

// modelID names a process, decision, form or linked resource in all its versions.
type modelID struct{ kind, id string }

// part is a process, decision, form or linked resource in its file.
type part struct {
	modelID
	tag  string
	uses []bpmn.Dependency
}

// file is a deployed file, or one that is about to be.
type file struct {
	Resource
	// text is the content as the store keeps it.
	text  string
	parts []part
}

// readFile returns a file without parts if it is invalid. The engine rejects such a file in its own words.
func readFile(r Resource, readBPMN func(string, []byte) (*bpmn.Resource, error)) *file {
	text, _, _ := xmltext.ToUTF8(r.Content)
	f := &file{Resource: r, text: string(text)}
	switch strings.ToLower(path.Ext(r.Name)) {
	case ".dmn":
		if model, err := dmn.Parse(r.Name, r.Content, dmn.Options{}); err == nil {
			for _, d := range model.Decisions {
				f.parts = append(f.parts, part{modelID: modelID{bpmn.KindDecision, d.ID}, tag: d.VersionTag})
			}
		}
	case ".form":
		if form, err := bpmn.ReadForm(r.Name, r.Content); err == nil {
			f.parts = []part{{modelID: modelID{bpmn.KindForm, form.ID}, tag: form.VersionTag}}
		}
	case ".rpa":
		if id, tag, err := bpmn.ReadLinkable(r.Name, r.Content); err == nil {
			f.parts = []part{{modelID: modelID{bpmn.KindResource, id}, tag: tag}}
		}
	default:
		if model, err := readBPMN(r.Name, r.Content); err == nil {
			for _, p := range model.Processes {
				f.parts = append(f.parts, part{modelID{bpmn.KindProcess, p.ID}, p.VersionTag, dependenciesOf(p)})
			}
		}
	}
	return f
}

func dependenciesOf(p *bpmn.Process) (all []bpmn.Dependency) {
	for _, e := range p.Elements {
		all = append(all, e.Dependencies()...)
	}
	return all
}

// part returns the part that a version stands for.
func (f *file) part(v ops.ModelVersion) part {
	if i := slices.IndexFunc(f.parts, func(p part) bool { return p.modelID == idOf(v) }); i >= 0 {
		return f.parts[i]
	}
	return part{}
}

func idOf(v ops.ModelVersion) modelID { return modelID{v.Kind, v.ID} }

// history has every version that was ever deployed. It reads their files on demand.
type history struct {
	store        *ops.Store
	byKey        map[int64]ops.ModelVersion
	byID         map[modelID][]ops.ModelVersion // oldest first
	byDeployment map[int64][]ops.ModelVersion
	files        map[int64]*file // by the key of a version
}

func (m *Models) history(ctx context.Context) (*history, error) {
	versions, err := m.store.ModelVersions(ctx)
	h := &history{
		store: m.store, byKey: map[int64]ops.ModelVersion{}, byID: map[modelID][]ops.ModelVersion{},
		byDeployment: map[int64][]ops.ModelVersion{}, files: map[int64]*file{},
	}
	for _, v := range versions {
		h.byKey[v.Key] = v
		h.byID[idOf(v)] = append(h.byID[idOf(v)], v)
		h.byDeployment[v.Deployment] = append(h.byDeployment[v.Deployment], v)
	}
	return h, err
}

func (h *history) file(ctx context.Context, v ops.ModelVersion) (*file, error) {
	if h.files[v.Key] == nil {
		name, content, err := h.store.ModelFile(ctx, v)
		if err != nil {
			return nil, fmt.Errorf("read version %d of the %s %s: %w", v.Version, v.Kind, v.ID, err)
		}
		h.files[v.Key] = readFile(Resource{name, []byte(content)}, bpmn.Load)
	}
	return h.files[v.Key], nil
}

// candidates replaces each dependency that an expression chooses from a deployment by all that it can choose.
func (h *history) candidates(uses []bpmn.Dependency, deployment int64) (all []bpmn.Dependency) {
	for _, d := range uses {
		if d.ID != "" || d.Binding != bpmn.BindingDeployment {
			all = append(all, d)
			continue
		}
		for _, v := range h.byDeployment[deployment] {
			if v.Kind == d.Kind {
				all = append(all, bpmn.Dependency{Kind: v.Kind, ID: v.ID, Binding: d.Binding})
			}
		}
	}
	return all
}

// moment reports whether a version exists at some time.
type moment func(ops.ModelVersion) bool

func now(v ops.ModelVersion) bool { return v.DeletedAt == 0 }

// justAfter is the moment at which a process was deployed.
func justAfter(process ops.ModelVersion) moment {
	return func(v ops.ModelVersion) bool {
		return v.Deployment <= process.Deployment && (v.DeletedAt == 0 || v.DeletedAt >= process.DeployedAt)
	}
}

// resolve returns the version that the engine chooses for a dependency of a process in some deployment. Its key is 0 if there is none.
func (h *history) resolve(ctx context.Context, d bpmn.Dependency, deployment int64, exists moment) (ops.ModelVersion, error) {
	for _, v := range slices.Backward(h.byID[modelID{d.Kind, d.ID}]) {
		if !exists(v) || d.Binding == bpmn.BindingDeployment && v.Deployment != deployment {
			continue
		}
		if d.Binding != bpmn.BindingVersionTag {
			return v, nil
		}
		if f, err := h.file(ctx, v); err != nil || f.part(v).tag == d.VersionTag {
			return v, err
		}
	}
	return ops.ModelVersion{}, nil
}

// IsDeployed reports whether the store has a version of a process with this very model.
func (m *Models) IsDeployed(ctx context.Context, r Resource) (bool, error) {
	f := readFile(r, bpmn.Read)
	if m.store == nil || len(f.parts) == 0 {
		return false, nil
	}
	keys, err := m.store.DefinitionsWithModel(ctx, f.parts[0].id, f.text)
	return len(keys) > 0, err
}
