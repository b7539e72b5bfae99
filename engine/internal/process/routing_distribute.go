package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// routingDistribute mails the oldest deployment whose definitions' keys are not below the
// command's key to a new partition, and goes on with the next one: one at a time, so that many
// deployments are spread over many decisions.
func routingDistribute(s *step.Step, command *record.Record) {
	v := command.Value.(*record.Routing)
	if s.Partition() != coordinator || v.Partitions == coordinator || v.Partitions > s.Partitions() {
		return
	}
	if mail := oldestDeployment(s.View, command.Key); mail != nil {
		distribute(s, v.Partitions, mail)
		s.FollowUp(mail.DeploymentKey+1, record.RoutingDistribute, v) // a deployment gets its key after its definitions
	}
}

// oldestDeployment rebuilds the oldest deployment whose definitions' keys are not below from; nil if there is none.
func oldestDeployment(view *state.View, from int64) (mail *record.Deployment) {
	// belongs starts over when a table has an older deployment than the tables before it.
	belongs := func(deployment int64, tenant string) bool {
		if mail == nil || deployment < mail.DeploymentKey {
			mail = &record.Deployment{DeploymentKey: deployment, TenantID: tenant}
		}
		return deployment == mail.DeploymentKey
	}
	view.Definitions(from, func(p *record.Process) bool {
		if !belongs(p.DeploymentKey, p.TenantID) {
			return false
		}
		mail.ProcessesMetadata = append(mail.ProcessesMetadata, record.ProcessMetadata{
			BpmnProcessID: p.BpmnProcessID, Version: p.Version, ProcessDefinitionKey: p.ProcessDefinitionKey,
			ResourceName: p.ResourceName, Checksum: p.Checksum, TenantID: p.TenantID, IsDuplicate: p.OfFirstRelease, MayBeStrict: p.MayBeStrict,
		})
		if !has(mail.Resources, &mail.ProcessesMetadata[len(mail.ProcessesMetadata)-1]) {
			mail.Resources = append(mail.Resources, record.DeploymentResource{ResourceName: p.ResourceName, Resource: p.Resource})
		}
		return true
	})
	view.EachDecisionRequirements(from, func(r *record.DecisionRequirements) bool {
		if !belongs(r.DeploymentKey, r.TenantID) {
			return false
		}
		mail.DecisionRequirementsMetadata = append(mail.DecisionRequirementsMetadata, *r)
		return true
	})
	view.EachDecision(from, func(r *record.Decision) bool {
		if !belongs(r.DeploymentKey, r.TenantID) {
			return false
		}
		mail.DecisionsMetadata = append(mail.DecisionsMetadata, *r)
		return true
	})
	view.EachForm(from, func(r *record.Form) bool {
		if !belongs(r.DeploymentKey, r.TenantID) {
			return false
		}
		mail.FormMetadata = append(mail.FormMetadata, *r)
		return true
	})
	view.EachResource(from, func(r *record.Resource) bool {
		if !belongs(r.DeploymentKey, r.TenantID) {
			return false
		}
		mail.ResourceMetadata = append(mail.ResourceMetadata, *r)
		return true
	})
	return mail
}
