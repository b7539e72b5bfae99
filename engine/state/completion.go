package state

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/payhub/payhub/engine/record"
)

// Completion says which user has completed a user task.
type Completion struct {
	// Of is the id of the task's element or, in [Actors.Distinct], its group.
	Of string
	By record.Actor
}

func (c *Completion) fields(codec *record.Codec) {
	codec.String(&c.Of)
	c.By.Fields(codec)
}

// Actors are the users who have completed tasks of a process instance.
type Actors struct {
	// Latest has an entry for each element whose latest completion was a user's.
	Latest []Completion
	// Distinct is set in a root instance, and also covers the instances that it has called.
	Distinct []Completion
}

func actorsOf(instance *ElementInstance) Actors {
	if instance.Actors == nil {
		return Actors{}
	}
	return *instance.Actors
}

func (a *Actors) fields(c *record.Codec) {
	record.List(c, &a.Latest, (*Completion).fields)
	record.List(c, &a.Distinct, (*Completion).fields)
}

// CompletedBy returns the name of the user who has last completed a user task of a process instance; "" if no user has.
func (v *View) CompletedBy(processInstance int64, elementID string) string {
	for _, c := range actorsOf(v.ElementInstance(processInstance)).Latest {
		if c.Of == elementID {
			return c.By.Name
		}
	}
	return ""
}

// HasCompletedDistinct reports whether a user has completed another task of a task's group.
func (v *View) HasCompletedDistinct(task *record.UserTask, user record.Actor) bool {
	return slices.ContainsFunc(actorsOf(v.Root(task.ProcessInstanceKey)).Distinct, func(c Completion) bool {
		return c.Of == task.Distinct.Group && c.By.IsSame(user)
	})
}

// NoteCompletion stores who has completed a task. A program's completion removes the user of an earlier round.
func (t *Tables) NoteCompletion(task *record.UserTask) {
	instance := t.ElementInstance(task.ProcessInstanceKey)
	if task.Actor.Name == "" && instance.Actors == nil {
		return
	}
	actors := actorsOf(instance)
	actors.Latest = slices.DeleteFunc(slices.Clone(actors.Latest), func(c Completion) bool { return c.Of == task.ElementID })
	if task.Actor.Name != "" {
		actors.Latest = append(actors.Latest, Completion{Of: task.ElementID, By: task.Actor})
	}
	instance.Actors = &actors
	t.PutElementInstance(instance)
	if task.Distinct.Group == "" {
		return
	}
	root := t.Root(task.ProcessInstanceKey)
	ofRoot := actorsOf(root)
	ofRoot.Distinct = append(slices.Clip(ofRoot.Distinct), Completion{Of: task.Distinct.Group, By: task.Actor})
	root.Actors = &ofRoot
	t.PutElementInstance(root)
}

// ReportedActor returns the member actor of the latest report about a step; "" if there is none. element is as in a STEP entry.
func (v *View) ReportedActor(processInstance int64, element string) (name string) {
	owner := v.JournalOwner(v.Root(processInstance).Key)
	if owner == 0 {
		return ""
	}
	wanted := record.AppendJSONString(nil, element)
	for n := v.JournalHead(owner).Length; n > 1; n-- {
		report := v.JournalEntry(owner, n)
		if report.Kind != record.JournalReport {
			continue
		}
		of, _ := v.JournalEntry(owner, report.Ref).Variables.Get("element")
		if bytes.Equal(of.Value, wanted) {
			actor, _ := report.Variables.Get("actor")
			_ = json.Unmarshal(actor.Value, &name) // Most reports name no actor.
			return name
		}
	}
	return ""
}
