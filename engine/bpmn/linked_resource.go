package bpmn

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
)

// LinkedResource is a zeebe:linkedResource of a service task. The job's header linkedResources has the key of its bound version.
type LinkedResource struct {
	ID, Type, Name string
	Binding        Binding
	VersionTag     string
}

// ReadLinkable reads the id and the version tag of an .rpa resource.
func ReadLinkable(resourceName string, resource []byte) (id, versionTag string, _ error) {
	var head struct{ ID, VersionTag string }
	if err := json.Unmarshal(bytes.TrimPrefix(resource, []byte("\ufeff")), &head); err != nil {
		return "", "", fmt.Errorf("'%s': expected a JSON object with a string as its id: %w", resourceName, err)
	}
	if strings.TrimSpace(head.ID) == "" {
		return "", "", fmt.Errorf("'%s': Expected the resource id to be present, but none given", resourceName)
	}
	return head.ID, head.VersionTag, nil
}

func checkLinkedResources(m *model, n *node) {
	for _, link := range n.childrenNamed(zeebeNamespace, "linkedResource") {
		m.notEmpty(link, "resourceId", "resourceType")
	}
}

// linkedResources are those of a service task. Zeebe ignores them on other elements.
func linkedResources(n *node) (all []LinkedResource) {
	links := n.extension("linkedResources")
	if links == nil || n.name != "serviceTask" {
		return nil
	}
	for _, l := range links.childrenNamed(zeebeNamespace, "linkedResource") {
		all = append(all, LinkedResource{l.value("resourceId"), l.value("resourceType"), l.value("linkName"), bindingOf(l), l.value("versionTag")})
	}
	return all
}
