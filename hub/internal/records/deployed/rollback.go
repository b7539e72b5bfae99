package deployed

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/ops"
)

// Rollback is the deployment that makes an earlier version of a process its latest.
type Rollback struct {
	// Files have the process, and all that it binds with bindingType="deployment", directly or not.
	Files []TextFile `json:"files"`
	// Restores has the versions in those files.
	Restores []ops.ModelVersion `json:"restores"`
	// Warnings name what the rollback does not undo.
	Warnings []string `json:"warnings"`
}

// TextFile is a [Resource] in JSON.
type TextFile struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

// ErrIncomplete means that the deployment of a process lacks something that the process binds to it.
var ErrIncomplete = errors.New("this version cannot be rolled back to as a whole")

// Rollback plans the rollback to a process definition. It returns [ops.ErrNotFound] for any other key.
func (m *Models) Rollback(ctx context.Context, definition int64) (Rollback, error) {
	h, err := m.history(ctx)
	if err != nil {
		return Rollback{}, err
	}
	target := h.byKey[definition]
	if target.Kind != bpmn.KindProcess {
		return Rollback{}, ops.ErrNotFound
	}
	files, err := h.boundFiles(ctx, target)
	if err != nil {
		return Rollback{}, err
	}
	r, deploys := Rollback{Restores: []ops.ModelVersion{}, Warnings: []string{}}, tagsIn(files)
	for _, f := range files {
		r.Files = append(r.Files, TextFile{f.Name, string(f.Content)})
		warnings, err := m.processWarnings(ctx, f)
		if err != nil {
			return Rollback{}, err
		}
		r.Warnings = append(r.Warnings, warnings...)
	}
	for _, v := range h.byDeployment[target.Deployment] {
		if _, restored := deploys[idOf(v)]; restored {
			r.Restores = append(r.Restores, v)
		}
	}
	ignored, err := h.wouldBeIgnored(ctx, files)
	if err != nil {
		return Rollback{}, err
	}
	if ignored { // another name counts as a change
		last := &r.Files[len(r.Files)-1]
		suffix := path.Ext(last.Name)
		last.Name = strings.TrimSuffix(last.Name, suffix) + ".rollback" + suffix
	}
	changed, err := h.changedSince(ctx, target, files, deploys)
	r.Warnings = append(r.Warnings, changed...)
	return r, err
}

// wouldBeIgnored reports whether some files all equal their latest versions, although those are not of one deployment. The engine would
// add no version, so the latest process would stay bound to other files.
func (h *history) wouldBeIgnored(ctx context.Context, files []*file) (bool, error) {
	deployments := map[int64]bool{}
	for _, f := range files {
		for _, p := range f.parts {
			latest, err := h.resolve(ctx, bpmn.Dependency{Kind: p.kind, ID: p.id}, 0, now)
			if err != nil || latest.Key == 0 {
				return false, err
			}
			if current, err := h.file(ctx, latest); err != nil || current.text != f.text {
				return false, err
			}
			deployments[latest.Deployment] = true
		}
	}
	return len(deployments) > 1, nil
}

// processWarnings names the processes of a file whose new version needs a further step.
func (m *Models) processWarnings(ctx context.Context, f *file) (warnings []string, err error) {
	for _, p := range f.parts {
		if p.kind != bpmn.KindProcess {
			continue
		}
		if _, builtIn := flows.Find(p.id); builtIn {
			warnings = append(warnings, "each hub deploys its built-in flow "+p.id+" again when it starts; "+
				"pin the tenants' bindings to keep this version")
		}
		versions, err := m.definitions(ctx, p.id)
		if err != nil {
			return nil, err
		}
		if warning := GrantWarning(f.Resource, p.id, versions); warning != "" {
			warnings = append(warnings, warning)
		}
	}
	return warnings, nil
}

// boundFiles returns the file of a process, and those that any process in them binds to its deployment.
func (h *history) boundFiles(ctx context.Context, target ops.ModelVersion) (files []*file, err error) {
	covered := map[modelID]bool{}
	for open := []ops.ModelVersion{target}; len(open) > 0; open = open[1:] {
		if covered[idOf(open[0])] {
			continue
		}
		f, err := h.file(ctx, open[0])
		if err != nil {
			return nil, err
		}
		files = append(files, f)
		for _, p := range f.parts {
			bound, err := h.boundVersions(ctx, p, target)
			if err != nil {
				return nil, err
			}
			covered[p.modelID], open = true, append(open, bound...)
		}
	}
	return files, nil
}

// boundVersions returns what one process binds to the deployment of the target.
func (h *history) boundVersions(ctx context.Context, p part, target ops.ModelVersion) (bound []ops.ModelVersion, err error) {
	for _, d := range h.candidates(p.uses, target.Deployment) {
		if d.Binding != bpmn.BindingDeployment {
			continue
		}
		v, err := h.resolve(ctx, d, target.Deployment, justAfter(target))
		if err != nil {
			return nil, err
		}
		if v.Key == 0 {
			return nil, fmt.Errorf("%w: %s binds the %s %s, which the operations store does not list in its deployment",
				ErrIncomplete, p.id, d.Kind, d.ID)
		}
		bound = append(bound, v)
	}
	return bound, nil
}

// tagsIn returns the version tag, which may be empty, of all that some files have.
func tagsIn(files []*file) map[modelID]string {
	tags := map[modelID]string{}
	for _, f := range files {
		for _, p := range f.parts {
			tags[p.modelID] = p.tag
		}
	}
	return tags
}

// notRolledBack has the lines of [history.changedSince] for a deployment that repeats earlier versions. A deployment does not name
// the version that it goes back to, so every version with the same files counts.
func (m *Models) notRolledBack(ctx context.Context, resources []Resource) (lines []string, err error) {
	if m.store == nil { // each file has a line about that
		return nil, nil
	}
	var files []*file
	var repeated []int64
	given := map[string]bool{}
	for _, r := range resources {
		f := readFile(r, bpmn.Read)
		files, given[f.text] = append(files, f), true
		for _, p := range f.parts {
			if p.kind != bpmn.KindProcess {
				continue
			}
			keys, err := m.store.DefinitionsWithModel(ctx, p.id, f.text)
			if err != nil {
				return nil, err
			}
			repeated = append(repeated, keys...)
		}
	}
	if len(repeated) == 0 {
		return nil, nil
	}
	h, err := m.history(ctx)
	if err != nil {
		return nil, err
	}
	deploys := tagsIn(files)
	for _, key := range repeated {
		target := h.byKey[key]
		if !slices.ContainsFunc(h.byID[idOf(target)], func(v ops.ModelVersion) bool { return v.Key > key && now(v) }) {
			continue // it is the latest
		}
		bound, err := h.boundFiles(ctx, target)
		if errors.Is(err, ErrIncomplete) || slices.ContainsFunc(bound, func(f *file) bool { return !given[f.text] }) {
			continue
		}
		changed, failure := h.changedSince(ctx, target, bound, deploys)
		if err = errors.Join(err, failure); err != nil {
			return nil, err
		}
		lines = append(lines, changed...)
	}
	slices.Sort(lines)
	return slices.Compact(lines), nil
}
