package deployed

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/internal/ops"
)

// changedSince names each dependency, direct or not, that will differ from the one which a process had when it was deployed. files are
// the [history.boundFiles] of that process, and deploys has the tags of all that is about to be deployed.
func (h *history) changedSince(ctx context.Context, target ops.ModelVersion, files []*file, deploys map[modelID]string) ([]string, error) {
	c := &comparison{history: h, then: justAfter(target), deploys: deploys, seen: map[[2]int64]bool{}}
	for _, f := range files {
		for _, p := range f.parts {
			for _, d := range p.uses {
				switch {
				case d.Binding == bpmn.BindingDeployment: // it is among the files
				case d.ID == "":
					c.add("a %s that %s chooses by an expression is NOT ROLLED BACK, and may have changed", d.Kind, p.id)
				default:
					if err := c.compare(ctx, d, target, target); err != nil {
						return nil, err
					}
				}
			}
		}
	}
	slices.Sort(c.lines)
	return slices.Compact(c.lines), nil
}

// comparison follows the dependencies of a process as they were, and as they will be.
type comparison struct {
	*history
	then    moment
	deploys map[modelID]string
	seen    map[[2]int64]bool // the keys of the versions that were compared
	lines   []string
}

func (c *comparison) add(format string, args ...any) {
	c.lines = append(c.lines, fmt.Sprintf(format, args...))
}

// compare compares one dependency of two versions of a process.
func (c *comparison) compare(ctx context.Context, d bpmn.Dependency, oldCaller, newCaller ops.ModelVersion) error {
	tag, isDeployed := c.deploys[modelID{d.Kind, d.ID}]
	if isDeployed && (d.Binding == bpmn.BindingLatest || d.Binding == bpmn.BindingVersionTag && d.VersionTag == tag) {
		return nil
	}
	was, errThen := c.resolve(ctx, d, oldCaller.Deployment, c.then)
	is, errNow := c.resolve(ctx, d, newCaller.Deployment, now)
	pair := [2]int64{was.Key, is.Key}
	if err := errors.Join(errThen, errNow); err != nil || c.seen[pair] {
		return err
	}
	c.seen[pair] = true
	switch {
	case was.Key == 0 && is.Key == 0:
	case was.Key == 0:
		c.add("the %s %s is NOT ROLLED BACK: version %d stays in force, and was deployed later", d.Kind, d.ID, is.Version)
	case is.Key == 0:
		c.add("the %s %s is NOT ROLLED BACK: version %d is deleted, and none is in force", d.Kind, d.ID, was.Version)
	default:
		return c.compareVersions(ctx, was, is)
	}
	return nil
}

// compareVersions compares the files of two versions, and then the dependencies that both have.
func (c *comparison) compareVersions(ctx context.Context, was, is ops.ModelVersion) error {
	oldFile, errThen := c.file(ctx, was)
	newFile, errNow := c.file(ctx, is)
	if err := errors.Join(errThen, errNow); err != nil {
		return err
	}
	if oldFile.text != newFile.text {
		c.add("the %s %s is NOT ROLLED BACK: version %d stays in force, in place of version %d", is.Kind, is.ID, is.Version, was.Version)
	}
	used := map[bpmn.Dependency]bool{}
	for _, d := range c.candidates(oldFile.part(was).uses, was.Deployment) {
		used[d] = true
	}
	for _, d := range c.candidates(newFile.part(is).uses, is.Deployment) {
		if !used[d] {
			continue
		}
		if err := c.compare(ctx, d, was, is); err != nil {
			return err
		}
	}
	return nil
}
