package element

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// userTask waits for a user to complete a native task or, without zeebe:userTask, has a worker do a job.
type userTask struct{ serviceTask }

func (t userTask) activate(x *Execution) *Failure {
	if x.Element.UserTask == nil {
		return t.serviceTask.activate(x)
	}
	if failure := x.mapInputs(); failure != nil {
		return failure
	}
	task, failure := x.evalNativeTask()
	if failure != nil {
		return failure
	}
	if failure := x.subscribe(); failure != nil {
		return failure
	}
	task.UserTaskKey, task.CreationTimestamp = x.NextKey(), x.Now()
	x.locate(task)
	x.beginTransition(record.UserTaskCreating, task)
	x.activated()
	return nil
}

// terminate cancels the task. The instance terminates when the canceling listeners are done.
func (t userTask) terminate(x *Execution) {
	if x.instance().UserTaskKey == 0 {
		t.serviceTask.terminate(x)
		return
	}
	x.unsubscribe()
	task := x.userTask()
	x.rejectRequest(task, "Expected to finish the transition of user task with key '%d', but the task was canceled", task.Task.UserTaskKey)
	x.beginTransition(record.UserTaskCanceling, &task.Task)
}

// userTask reads the native task of the instance.
func (x *Execution) userTask() *state.UserTask {
	task := x.View.UserTask(x.instance().UserTaskKey)
	x.locate(&task.Task)
	x.locate(&task.Pending)
	return task
}

// locate sets the element and process of a task from its element instance, which a migration may have moved.
func (x *Execution) locate(task *record.UserTask) {
	task.ElementID, task.ElementInstanceKey, task.BpmnProcessID = x.Element.ID, x.Key, x.Value.BpmnProcessID
	task.ProcessDefinitionVersion, task.ProcessDefinitionKey = x.Value.Version, x.Value.ProcessDefinitionKey
	task.ProcessInstanceKey, task.TenantID = x.Value.ProcessInstanceKey, x.Value.TenantID
}
