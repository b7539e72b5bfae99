package bpmn

import (
	"slices"

	"github.com/payhub/payhub/engine/feel"
)

// checkBinding applies the rules of the attributes bindingType and versionTag.
func checkBinding(m *model, n *node) {
	binding, found := n.attr("bindingType")
	tag := n.value("versionTag")
	switch {
	case found && binding != "deployment" && binding != "latest" && binding != "versionTag":
		m.fail(n, "Attribute 'bindingType' must be one of: deployment, latest, versionTag")
	case binding == "versionTag" && tag == "":
		m.fail(n, "Attribute 'versionTag' must be present and not empty if 'bindingType' is 'versionTag'")
	case binding != "versionTag" && tag != "":
		m.fail(n, "Attribute 'versionTag' may only be used if 'bindingType' is 'versionTag'")
	}
}

func bindingOf(n *node) Binding {
	switch n.value("bindingType") {
	case "deployment":
		return BindingDeployment
	case "versionTag":
		return BindingVersionTag
	}
	return BindingLatest
}

// The kinds of a [Dependency].
const (
	KindProcess  = "process"
	KindDecision = "decision"
	KindForm     = "form"
	KindResource = "resource"
)

// Dependency is a process, decision, form or linked resource that an element uses.
type Dependency struct {
	Kind string
	// ID is empty if an expression gives it.
	ID         string
	Binding    Binding
	VersionTag string
}

// Dependencies lists what an element uses.
func (e *Element) Dependencies() (all []Dependency) {
	add := func(kind string, id *feel.Expression, binding Binding, tag string) {
		d := Dependency{Kind: kind, Binding: binding, VersionTag: tag}
		if id.IsStatic() {
			d.ID = id.Text()
		}
		all = append(all, d)
	}
	switch {
	case e.Called != nil:
		add(KindProcess, e.Called.ProcessID, e.Called.Binding, e.Called.VersionTag)
	case e.Decision != nil:
		add(KindDecision, e.Decision.ID, e.Decision.Binding, e.Decision.VersionTag)
	case e.Form != nil:
		add(KindForm, e.Form.ID, e.Form.Binding, e.Form.VersionTag)
	case e.Task != nil:
		for _, link := range e.Task.Links {
			all = append(all, Dependency{KindResource, link.ID, link.Binding, link.VersionTag})
		}
	}
	return all
}

// BoundToDeployment reports whether the element uses a process, decision, form or linked resource of its own deployment.
func (e *Element) BoundToDeployment() bool {
	return slices.ContainsFunc(e.Dependencies(), func(d Dependency) bool { return d.Binding == BindingDeployment })
}

// DeployedIDs are the ids in a deployment.
type DeployedIDs struct {
	Processes, Decisions, Forms []string
	// AnyProcess counts every process as deployed.
	AnyProcess bool
}

// Missing checks that every reference with the binding "deployment" finds its id; nil if so. Ids that are expressions are left to
// the running instance.
func (d DeployedIDs) Missing(r *Resource) error {
	deployed := map[string][]string{KindProcess: d.Processes, KindDecision: d.Decisions, KindForm: d.Forms}
	extensions := map[string]string{KindProcess: "calledElement", KindDecision: "calledDecision", KindForm: "formDefinition"}
	var findings []Finding
	for _, p := range r.Processes {
		for _, e := range p.Elements {
			for _, used := range e.Dependencies() {
				unchecked := used.ID == "" || used.Kind == KindResource || used.Kind == KindProcess && d.AnyProcess
				if used.Binding != BindingDeployment || unchecked || slices.Contains(deployed[used.Kind], used.ID) {
					continue
				}
				findings = append(findings, Finding{
					Element: e.ID + " > extensionElements > " + extensions[used.Kind],
					Text:    "Expected to find " + used.Kind + " with id '" + used.ID + "' in current deployment, but not found.",
				})
			}
		}
	}
	if findings == nil {
		return nil
	}
	return &bindingError{r.Name, findings}
}
