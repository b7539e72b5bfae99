package deployed

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/internal/ops"
)

// Resource is a file of a deployment.
type Resource struct {
	Name    string
	Content []byte
}

// maxChangeBytes keeps an action, which has the changes among its variables, readable and small.
const maxChangeBytes = 48 << 10

// Changes describes a deployment for its approver, one line for each difference from the latest deployed version. It says so where it
// cannot compare, and where it leaves lines out.
func (m *Models) Changes(ctx context.Context, resources []Resource) []string {
	all, err := m.notRolledBack(ctx, resources) // first, so that the limit never cuts them off
	if err != nil {
		all = []string{fmt.Sprintf("the dependencies are NOT COMPARED (%v)", err)}
	}
	for _, r := range resources {
		lines, err := m.changesOf(ctx, r)
		if err != nil {
			lines = []string{fmt.Sprintf("%s: NOT COMPARED (%v); review the file that has its checksum", r.Name, err)}
		}
		all = append(all, lines...)
	}
	size := 0
	for i, line := range all {
		size += len(line)
		if size > maxChangeBytes {
			return append(all[:i], fmt.Sprintf("%d MORE LINES ARE NOT SHOWN; review the files that have these checksums", len(all)-i))
		}
	}
	return all
}

func (m *Models) changesOf(ctx context.Context, r Resource) (lines []string, err error) {
	if m.store == nil {
		return nil, errors.New("this node has no operations store")
	}
	next, err := parse(r.Content)
	if err != nil {
		return nil, errors.New("it is not BPMN or DMN XML")
	}
	if len(next.processes) == 0 {
		return m.decisionChanges(ctx, r.Name, next)
	}
	for _, id := range next.processes {
		versions, err := m.definitions(ctx, id)
		if err != nil {
			return nil, err
		}
		var latest ops.Definition
		if len(versions) > 0 {
			if latest, err = m.store.Definition(ctx, versions[len(versions)-1].Key); err != nil {
				return nil, err
			}
		}
		if warning := GrantWarning(r, id, versions); warning != "" {
			lines = append(lines, r.Name+": "+warning)
		}
		changes, err := compare(r.Name+": process "+id, latest.Version, latest.XML, next, id)
		if err != nil {
			return nil, err
		}
		lines = append(lines, changes...)
	}
	return lines, nil
}

func (m *Models) decisionChanges(ctx context.Context, name string, next *document) ([]string, error) {
	finder := ops.NewFinder(m.store)
	byID := ops.Terms{All: []ops.Term{{Field: "decisionRequirementsId", Operator: ops.Equal, Values: []any{next.id}}}}
	found, err := finder.DecisionRequirements(ctx, byID, ops.Page{Limit: 1}) // the newest comes first
	if err != nil {
		return nil, err
	}
	var latest ops.DecisionRequirements
	if len(found.Items) > 0 {
		latest = found.Items[0]
		if latest.XML, err = finder.DecisionXML(ctx, latest.Key); err != nil {
			return nil, err
		}
	}
	replaced, err := replacedDecisions(ctx, finder, name, next)
	if err != nil {
		return nil, err
	}
	lines, err := compare(name+": decisions "+next.id, latest.Version, latest.XML, next, "")
	return append(replaced, lines...), err
}

// replacedDecisions names the decisions whose latest version is from another file, because a hook calls a decision by its own id.
func replacedDecisions(ctx context.Context, finder ops.Finder, name string, next *document) (lines []string, err error) {
	for _, e := range next.elements {
		if e.kind != "decision" {
			continue
		}
		byID := ops.Terms{All: []ops.Term{{Field: "decisionDefinitionId", Operator: ops.Equal, Values: []any{e.id}}}}
		found, err := finder.Decisions(ctx, byID, ops.Page{Limit: 1}) // the newest comes first
		if err != nil {
			return nil, err
		}
		if len(found.Items) > 0 && found.Items[0].RequirementsID != next.id {
			latest := found.Items[0]
			lines = append(lines, fmt.Sprintf("%s: decision %s REPLACES version %d, which is part of the decisions %s",
				name, e.id, latest.Version, latest.RequirementsID))
		}
	}
	return lines, nil
}

// compare lists the differences under a heading. Version 0 means that nothing is deployed.
func compare(heading string, version int32, deployed string, next *document, process string) ([]string, error) {
	if version == 0 {
		return append([]string{heading + " is new"}, diff(&document{}, next, process)...), nil
	}
	last, err := parse([]byte(deployed))
	if err != nil {
		return nil, fmt.Errorf("version %d is not XML", version)
	}
	lines := diff(last, next, process)
	if len(lines) == 0 {
		return []string{fmt.Sprintf("%s equals version %d, apart from its diagram", heading, version)}, nil
	}
	return append([]string{fmt.Sprintf("%s changes version %d", heading, version)}, lines...), nil
}
