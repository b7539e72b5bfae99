package element

import (
	"fmt"

	"github.com/payhub/payhub/engine/bpmn"
)

// binds reports whether a binding accepts a version of a decision or form that has this tag and deployment.
func (x *Execution) binds(binding bpmn.Binding, wantTag, tag string, deployment int64) bool {
	switch binding {
	case bpmn.BindingVersionTag:
		return tag == wantTag
	case bpmn.BindingDeployment:
		return deployment == x.Definition.DeploymentKey
	}
	return true
}

// notBound is the message of the incident when no version has the tag or is in the deployment.
func (x *Execution) notBound(verb, kind, id string, binding bpmn.Binding, tag string) string {
	if binding == bpmn.BindingVersionTag {
		return fmt.Sprintf("Expected to %s %s with id '%s' and version tag '%s', but no such %[2]s found. "+
			"To resolve this incident, deploy a %[2]s with the given id and version tag.", verb, kind, id, tag)
	}
	return fmt.Sprintf("Expected to %s %s with id '%s' with binding type 'deployment', but no such %[2]s found in the deployment "+
		"with key %[4]d which contained the current process.", verb, kind, id, x.Definition.DeploymentKey)
}
