package process

import (
	"bytes"
	"crypto/sha256"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// readLinkable adds a resource that tasks can link to a deployment.
func readLinkable(s *step.Step, d *record.Deployment, r record.DeploymentResource) error {
	id, tag, err := bpmn.ReadLinkable(r.ResourceName, r.Resource)
	if err != nil {
		return err
	}
	for _, other := range d.ResourceMetadata {
		if other.ResourceID == id {
			return &duplicateIDError{"resource", id, other.ResourceName, r.ResourceName}
		}
	}
	checksum := sha256.Sum256(r.Resource)
	resource := record.Resource{
		ResourceID: id, VersionTag: tag, ResourceName: r.ResourceName, Checksum: checksum[:], Content: string(r.Resource), TenantID: d.TenantID,
	}
	if before := s.View.FindResource(d.TenantID, id, nil); before != nil {
		resource.Version, resource.ResourceKey, resource.DeploymentKey = before.Version, before.ResourceKey, before.DeploymentKey
		resource.IsDuplicate = before.ResourceName == r.ResourceName && bytes.Equal(before.Checksum, resource.Checksum)
	}
	d.ResourceMetadata = append(d.ResourceMetadata, resource)
	return nil
}
