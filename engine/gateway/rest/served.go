package rest

import "slices"

// served is an operation that is there. The path is that under /v2, with names in braces.
type served struct {
	method, path string
	do           operation
}

// served lists all of them; docs/compatibility/zeebe.md shows the same list.
func (a *api) served() []served {
	return slices.Concat([]served{
		{"GET", "/topology", a.getTopology},
		{"GET", "/status", a.getStatus},
		{"GET", "/license", a.getLicense},
		{"POST", "/deployments", a.createDeployment},
		{"POST", "/process-instances", a.createProcessInstance},
		{"POST", "/process-instances/{processInstanceKey}/cancellation", a.cancelProcessInstance},
		{"POST", "/process-instances/{processInstanceKey}/modification", a.modifyProcessInstance},
		{"POST", "/process-instances/{processInstanceKey}/migration", a.migrateProcessInstance},
		{"POST", "/resources/{resourceKey}/deletion", a.deleteResource},
		{"PUT", "/clock", a.pinClock},
		{"POST", "/clock/reset", a.resetClock},
		{"POST", "/jobs/activation", a.activateJobs},
		{"POST", "/jobs/{jobKey}/completion", a.completeJob},
		{"POST", "/jobs/{jobKey}/failure", a.failJob},
		{"POST", "/jobs/{jobKey}/error", a.throwJobError},
		{"PATCH", "/jobs/{jobKey}", a.updateJob},
		{"POST", "/messages/publication", a.publishMessage},
		{"POST", "/messages/correlation", a.correlateMessage},
		{"POST", "/element-instances/ad-hoc-activities/{adHocSubProcessInstanceKey}/activation", a.activateAdHocActivities},
		{"POST", "/signals/broadcast", a.broadcastSignal},
		{"POST", "/conditionals/evaluation", a.evaluateConditional},
		{"POST", "/decision-definitions/evaluation", a.evaluateDecision},
		{"POST", "/incidents/{incidentKey}/resolution", a.resolveIncident},
		{"PUT", "/element-instances/{elementInstanceKey}/variables", a.setVariables},
		{"POST", "/user-tasks/{userTaskKey}/assignment", a.assignUserTask},
		{"DELETE", "/user-tasks/{userTaskKey}/assignee", a.unassignUserTask},
		{"PATCH", "/user-tasks/{userTaskKey}", a.updateUserTask},
		{"POST", "/user-tasks/{userTaskKey}/completion", a.completeUserTask},
	}, a.queries(), a.decisionQueries(), a.batchOperations())
}
