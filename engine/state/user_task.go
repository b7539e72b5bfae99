package state

import "github.com/payhub/payhub/engine/record"

// UserTask is a native user task that has not ended.
type UserTask struct {
	// Task has the attributes as of the last finished transition.
	Task record.UserTask
	// State is UserTaskCreated, or the event that began the current transition.
	State record.Intent
	// Pending is the task as the current transition would leave it.
	Pending record.UserTask
	// InitialAssignee is the model's assignee, to whom the task is assigned once it is created.
	InitialAssignee string
}

// Fields implements the row codec.
func (u *UserTask) Fields(c *record.Codec) {
	u.Task.Fields(c)
	c.Byte((*uint8)(&u.State))
	if u.State != record.UserTaskCreated {
		u.Pending.Fields(c)
		c.String(&u.InitialAssignee)
	}
}

// UserTask finds a user task by its key; nil if there is none.
func (v *View) UserTask(key int64) *UserTask {
	u, _ := loadOf[UserTask](v, tableUserTask, key)
	return u
}

// PutUserTask writes a user task.
func (t *Tables) PutUserTask(u *UserTask) {
	t.overlay.put(t.key(tableUserTask).num(u.Task.UserTaskKey), t.overlay.encode(u))
}

// DeleteUserTask removes a user task.
func (t *Tables) DeleteUserTask(key int64) { t.overlay.remove(t.key(tableUserTask).num(key)) }
