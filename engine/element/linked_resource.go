package element

import (
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
)

// withLinkedResources adds the header that has the keys of the task's linked resources.
func (x *Execution) withLinkedResources(headers record.Document) (record.Document, *Failure) {
	type resolved struct {
		Key  int64  `json:"resourceKey,string"`
		Type string `json:"resourceType"`
		Name string `json:"linkName"`
	}
	var all []resolved
	for _, link := range x.Element.Task.Links {
		resource := x.View.FindResource(x.Value.TenantID, link.ID, func(r *record.Resource) bool {
			return x.binds(link.Binding, link.VersionTag, r.VersionTag, r.DeploymentKey)
		})
		if resource == nil {
			return nil, &Failure{Type: record.ErrorTypeResourceNotFound, Message: x.notLinked(link)}
		}
		all = append(all, resolved{resource.ResourceKey, link.Type, link.Name})
	}
	text, _ := json.Marshal(all) // numbers and strings always marshal
	b := builderWith(headers)
	b.Set("linkedResources", 0, record.AppendJSONString(nil, string(text)))
	return b.Document(), nil
}

// notLinked is Zeebe's message for a resource that is not deployed.
func (x *Execution) notLinked(link bpmn.LinkedResource) string {
	switch link.Binding {
	case bpmn.BindingVersionTag:
		return fmt.Sprintf("Expected to link a resource with id '%s' and version tag '%s', but no such resource found. "+
			"To resolve the incident, deploy a resource with the given id and version tag.\n", link.ID, link.VersionTag)
	case bpmn.BindingDeployment:
		return fmt.Sprintf("Expected to link a resource with id '%s' and binding type 'deployment', but no such resource found in the "+
			"deployment with key %d which contained the current process. To resolve this incident, migrate the process instance to a "+
			"process definition that is deployed together with the intended resource to use.", link.ID, x.Definition.DeploymentKey)
	}
	return fmt.Sprintf("Expected to link a resource with id '%s', but no resource with this id is found, at least a resource with this id "+
		"should be available. To resolve the Incident please deploy a resource with the same id.\n", link.ID)
}
