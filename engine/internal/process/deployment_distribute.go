package process

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// deploymentDistribute takes a deployment that partition 1 has made, under the same keys. What is
// known already is passed over.
func deploymentDistribute(s *step.Step, command *record.Record) {
	v := command.Value.(*record.Deployment)
	created := bringResources(s, v)
	dropContents(created)
	for i := range v.ProcessesMetadata {
		metadata := &v.ProcessesMetadata[i]
		if s.View.KnowsDefinition(metadata.ProcessDefinitionKey) {
			continue
		}
		p, err := distributed(s, v, metadata)
		if err != nil {
			s.Reject(command, record.InvalidArgument, "Expected to accept deployment %d of partition %d, but %v", v.DeploymentKey, coordinator, err)
			return
		}
		p.metadata.IsDuplicate = false
		bring(s, &p, v.DeploymentKey)
		created.ProcessesMetadata = append(created.ProcessesMetadata, p.metadata)
	}
	if len(created.ProcessesMetadata) > 0 || created.HasDecisionsOrForms() {
		s.Emit(v.DeploymentKey, record.DeploymentCreated, created)
	}
	s.Send(coordinator, v.DeploymentKey, record.CommandDistributionAcknowledge, distribution(s.Partition()))
}

// distributed finds a process of a distributed deployment in its resource.
func distributed(s *step.Step, v *record.Deployment, metadata *record.ProcessMetadata) (incoming, error) {
	for _, r := range v.Resources {
		if r.ResourceName != metadata.ResourceName {
			continue
		}
		resource, err := s.View.Parser().Load(r.ResourceName, r.Resource)
		if err != nil {
			return incoming{}, err
		}
		for _, graph := range resource.Processes {
			if graph.ID == metadata.BpmnProcessID {
				return incoming{metadata: *metadata, graph: graph, resource: r.Resource, ofFirstRelease: metadata.IsDuplicate}, nil
			}
		}
	}
	return incoming{}, fmt.Errorf("process %s is not in its resource %s", metadata.BpmnProcessID, metadata.ResourceName)
}

// distributeToAll adds the new processes to a mail that has the new decisions and forms, and sends it to every other partition.
func distributeToAll(s *step.Step, mail *record.Deployment, processes []record.ProcessMetadata, resources []record.DeploymentResource) {
	others := s.Partitions()
	if others < 2 {
		return
	}
	for i := range processes {
		metadata := &processes[i]
		if metadata.IsDuplicate {
			continue
		}
		mail.ProcessesMetadata = append(mail.ProcessesMetadata, *metadata)
		for _, r := range resources {
			if holds(r, metadata) && !has(mail.Resources, metadata) {
				mail.Resources = append(mail.Resources, r)
			}
		}
	}
	if len(mail.ProcessesMetadata) == 0 && !mail.HasDecisionsOrForms() {
		return
	}
	s.Emit(mail.DeploymentKey, record.CommandDistributionStarted, distribution(s.Partition()))
	for p := int32(1); p <= others; p++ {
		if p != s.Partition() {
			distribute(s, p, mail)
		}
	}
}

// distribute mails a deployment to a partition.
func distribute(s *step.Step, partition int32, mail *record.Deployment) {
	s.Emit(mail.DeploymentKey, record.CommandDistributionDistributing, distribution(partition))
	s.Send(partition, mail.DeploymentKey, record.DeploymentDistribute, mail)
}

// distribution is what the records of a deployment's distribution say.
func distribution(partition int32) *record.CommandDistribution {
	return &record.CommandDistribution{PartitionID: partition, QueueID: "DEPLOYMENT", Of: record.DeploymentValue, To: record.DeploymentCreate}
}

// holds reports whether a resource is the one that defines a process. The resources of one deployment may share a name.
func holds(r record.DeploymentResource, process *record.ProcessMetadata) bool {
	if r.ResourceName != process.ResourceName {
		return false
	}
	checksum := sha256.Sum256(r.Resource)
	return bytes.Equal(checksum[:], process.Checksum)
}

func has(resources []record.DeploymentResource, process *record.ProcessMetadata) bool {
	return slices.ContainsFunc(resources, func(r record.DeploymentResource) bool { return holds(r, process) })
}
