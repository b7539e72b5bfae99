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

// reference is a process, decision or form that an element uses.
type reference struct {
	kind, extension string
	id              *feel.Expression
	binding         Binding
}

// reference is zero for an element that uses none.
func (e *Element) reference() reference {
	switch {
	case e.Called != nil:
		return reference{"process", "calledElement", e.Called.ProcessID, e.Called.Binding}
	case e.Decision != nil:
		return reference{"decision", "calledDecision", e.Decision.ID, e.Decision.Binding}
	case e.Form != nil:
		return reference{"form", "formDefinition", e.Form.ID, e.Form.Binding}
	}
	return reference{}
}

// BoundToDeployment reports whether the element uses a process, decision, form or linked resource of its own deployment.
func (e *Element) BoundToDeployment() bool {
	return e.reference().binding == BindingDeployment ||
		e.Task != nil && slices.ContainsFunc(e.Task.Links, func(l LinkedResource) bool { return l.Binding == BindingDeployment })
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
	deployed := map[string][]string{"process": d.Processes, "decision": d.Decisions, "form": d.Forms}
	var findings []Finding
	for _, p := range r.Processes {
		for _, e := range p.Elements {
			ref := e.reference()
			if ref.binding != BindingDeployment || !ref.id.IsStatic() || e.Called != nil && d.AnyProcess {
				continue
			}
			if id := ref.id.Text(); !slices.Contains(deployed[ref.kind], id) {
				findings = append(findings, Finding{
					Element: e.ID + " > extensionElements > " + ref.extension,
					Text:    "Expected to find " + ref.kind + " with id '" + id + "' in current deployment, but not found.",
				})
			}
		}
	}
	if findings == nil {
		return nil
	}
	return &bindingError{r.Name, findings}
}
