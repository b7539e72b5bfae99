package process

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/dmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// readDecisions adds a DMN resource and its decisions to a deployment. A resource keeps its version if it is unchanged and still
// has the latest version of each of its decisions.
func readDecisions(s *step.Step, d *record.Deployment, r record.DeploymentResource) error {
	model, err := dmn.Parse(r.ResourceName, r.Resource, dmn.Options{})
	if err != nil {
		return err
	}
	if err := checkDecisionIDs(d, model, r.ResourceName); err != nil {
		return err
	}
	checksum := sha256.Sum256(r.Resource)
	graph := record.DecisionRequirements{
		DecisionRequirementsID: model.ID, DecisionRequirementsName: model.Name, Namespace: model.Namespace,
		ResourceName: r.ResourceName, Checksum: checksum[:], Resource: r.Resource, TenantID: d.TenantID,
	}
	if before := s.View.FindDecisionRequirements(d.TenantID, model.ID, nil); before != nil {
		graph.DecisionRequirementsVersion, graph.DecisionRequirementsKey, graph.DeploymentKey = before.DecisionRequirementsVersion,
			before.DecisionRequirementsKey, before.DeploymentKey
		graph.IsDuplicate = before.ResourceName == r.ResourceName && bytes.Equal(before.Checksum, graph.Checksum)
	}
	for _, m := range model.Decisions {
		var decision record.Decision
		if before := s.View.FindDecision(d.TenantID, m.ID, nil); before != nil {
			decision = *before
		}
		graph.IsDuplicate = graph.IsDuplicate && decision.DecisionRequirementsKey == graph.DecisionRequirementsKey
		decision.DecisionID, decision.DecisionName, decision.VersionTag = m.ID, m.Name, m.VersionTag
		decision.DecisionRequirementsID, decision.TenantID, decision.IsDuplicate = model.ID, d.TenantID, true
		d.DecisionsMetadata = append(d.DecisionsMetadata, decision)
	}
	d.DecisionRequirementsMetadata = append(d.DecisionRequirementsMetadata, graph)
	return nil
}

// checkDecisionIDs fails if an id of the model is already in the deployment.
func checkDecisionIDs(d *record.Deployment, model *dmn.Model, resource string) error {
	resources := map[string]string{}
	for _, graph := range d.DecisionRequirementsMetadata {
		resources[graph.DecisionRequirementsID] = graph.ResourceName
	}
	if first, twice := resources[model.ID]; twice {
		return &duplicateIDError{"decision requirements", model.ID, first, resource}
	}
	for _, other := range d.DecisionsMetadata {
		if slices.ContainsFunc(model.Decisions, func(m dmn.Decision) bool { return m.ID == other.DecisionID }) {
			return &duplicateIDError{"decision", other.DecisionID, resources[other.DecisionRequirementsID], resource}
		}
	}
	return nil
}

// readForm adds a form to a deployment.
func readForm(s *step.Step, d *record.Deployment, r record.DeploymentResource) error {
	read, err := bpmn.ReadForm(r.ResourceName, r.Resource)
	if err != nil {
		return err
	}
	for _, other := range d.FormMetadata {
		if other.FormID == read.ID {
			return &duplicateIDError{"form", read.ID, other.ResourceName, r.ResourceName}
		}
	}
	checksum := sha256.Sum256(r.Resource)
	form := record.Form{
		FormID: read.ID, VersionTag: read.VersionTag, ResourceName: r.ResourceName, Checksum: checksum[:], Resource: r.Resource, TenantID: d.TenantID,
	}
	if before := s.View.FindForm(d.TenantID, read.ID, nil); before != nil {
		form.Version, form.FormKey, form.DeploymentKey = before.Version, before.FormKey, before.DeploymentKey
		form.IsDuplicate = before.ResourceName == r.ResourceName && bytes.Equal(before.Checksum, form.Checksum)
	}
	d.FormMetadata = append(d.FormMetadata, form)
	return nil
}

type duplicateIDError struct{ kind, id, first, second string }

// Error is Zeebe's text.
func (e *duplicateIDError) Error() string {
	return fmt.Sprintf("Expected the %s ids to be unique within a deployment but found a duplicated id '%s' in the resources '%s' and '%s'.",
		e.kind, e.id, e.first, e.second)
}

// numberResources gives the next version and a new key to each DMN resource, decision and form that is no duplicate, and then the
// deployment its key. Until now they have those of their latest version. The operations store finds a deployment by its consecutive keys.
func numberResources(s *step.Step, d *record.Deployment) {
	var deploymentKeys []*int64
	renew := func(version *int32, key, deploymentKey *int64) {
		*version, *key, deploymentKeys = *version+1, s.NextKey(), append(deploymentKeys, deploymentKey)
	}
	for i := range d.DecisionRequirementsMetadata {
		graph := &d.DecisionRequirementsMetadata[i]
		if graph.IsDuplicate {
			continue
		}
		renew(&graph.DecisionRequirementsVersion, &graph.DecisionRequirementsKey, &graph.DeploymentKey)
		for j := range d.DecisionsMetadata {
			if decision := &d.DecisionsMetadata[j]; decision.DecisionRequirementsID == graph.DecisionRequirementsID {
				decision.IsDuplicate, decision.DecisionRequirementsKey = false, graph.DecisionRequirementsKey
				renew(&decision.Version, &decision.DecisionKey, &decision.DeploymentKey)
			}
		}
	}
	for i := range d.FormMetadata {
		if form := &d.FormMetadata[i]; !form.IsDuplicate {
			renew(&form.Version, &form.FormKey, &form.DeploymentKey)
		}
	}
	for i := range d.ResourceMetadata {
		if r := &d.ResourceMetadata[i]; !r.IsDuplicate {
			renew(&r.Version, &r.ResourceKey, &r.DeploymentKey)
		}
	}
	d.DeploymentKey = s.NextKey()
	for _, key := range deploymentKeys {
		*key = d.DeploymentKey
	}
}

// bringResources records the DMN resources, decisions and forms of a deployment that the partition does not know yet. It returns a
// deployment of just those.
func bringResources(s *step.Step, d *record.Deployment) *record.Deployment {
	added := &record.Deployment{DeploymentKey: d.DeploymentKey, TenantID: d.TenantID}
	for _, graph := range d.DecisionRequirementsMetadata {
		if !s.View.KnowsDefinition(graph.DecisionRequirementsKey) {
			s.Emit(graph.DecisionRequirementsKey, record.DecisionRequirementsCreated, &graph)
			added.DecisionRequirementsMetadata = append(added.DecisionRequirementsMetadata, graph)
		}
	}
	for _, decision := range d.DecisionsMetadata {
		if !s.View.KnowsDefinition(decision.DecisionKey) {
			s.Emit(decision.DecisionKey, record.DecisionCreated, &decision)
			added.DecisionsMetadata = append(added.DecisionsMetadata, decision)
		}
	}
	for _, form := range d.FormMetadata {
		if !s.View.KnowsDefinition(form.FormKey) {
			s.Emit(form.FormKey, record.FormCreated, &form)
			added.FormMetadata = append(added.FormMetadata, form)
		}
	}
	for _, r := range d.ResourceMetadata {
		if !s.View.KnowsDefinition(r.ResourceKey) {
			s.Emit(r.ResourceKey, record.ResourceCreated, &r)
			added.ResourceMetadata = append(added.ResourceMetadata, r)
		}
	}
	return added
}

// dropContents leaves only the metadata of a deployment's DMN resources and forms.
func dropContents(d *record.Deployment) {
	for i := range d.DecisionRequirementsMetadata {
		d.DecisionRequirementsMetadata[i].Resource = nil
	}
	for i := range d.FormMetadata {
		d.FormMetadata[i].Resource = nil
	}
	for i := range d.ResourceMetadata {
		d.ResourceMetadata[i].Content = ""
	}
}
