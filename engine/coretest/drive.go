package coretest

import (
	"fmt"
	"strings"
	"time"
)

// Drive starts instances of the process "random" of a generated model and sends random commands that fit what is open,
// and a few that do not, until nothing is open or the number of steps is used up. The steps taken are returned, so that
// another engine can take the same ones. The model must be deployed.
func Drive(r *Runner, pick Choice, steps int) ([]*Step, error) {
	d := &driver{runner: r, pick: pick}
	if err := d.do(&Create{Process: "random", Variables: d.variables(true)}); err != nil {
		return d.steps, err
	}
	for len(d.steps) < steps {
		options := d.options()
		if len(options) == 0 {
			break
		}
		if err := options[d.pick(len(options))](); err != nil {
			return d.steps, err
		}
	}
	return d.steps, nil
}

type driver struct {
	runner *Runner
	pick   Choice
	steps  []*Step
	timed  bool // a backoff or a short activation may be running
}

func (d *driver) one(of ...string) string { return d.pick.one(of...) }

func (d *driver) do(c Command) error {
	d.steps = append(d.steps, &Step{Command: c})
	if err := d.runner.Step(c); err != nil {
		return fmt.Errorf("%s: %w", FormatCommand(c), err)
	}
	return nil
}

// all are values of the variables with which every expression of a generated model works.
const all = `{"a":2,"b":true,"c":"x","key":"k","wait":"PT1H","again":false}`

// variables are some variables, or rarely none, of the process.
func (d *driver) variables(root bool) string {
	if root && d.pick(5) > 0 {
		return all
	}
	return []string{
		"", `{"a":1}`, `{"a":2,"b":false}`, `{"b":true,"c":"y"}`, `{"again":true}`, `{"again":false,"a":3}`, `{"own":{"x":[1,null]}}`,
	}[d.pick(7)]
}

// options are the commands that make sense now.
func (d *driver) options() []func() error {
	m := d.runner.Model
	var out []func() error
	for _, j := range m.OpenJobs() {
		out = append(out, func() error { return d.job(j) })
		if d.pick(2) == 0 {
			out = append(out, func() error { return d.complete(j) })
		}
	}
	for _, w := range m.OpenWaits() {
		out = append(out, func() error { return d.wait(w) })
	}
	if d.timed {
		out = append(out, d.awaitJobs)
	}
	for _, i := range m.OpenIncidents() {
		out = append(out, func() error { return d.incident(i) })
	}
	for _, e := range m.Instances() {
		switch {
		case !e.Active:
		case e.userTask != 0 && (e.taskIsOpen() || d.pick(8) == 7):
			out = append(out, func() error { return d.userTask(e) })
		case e.Type == "AD_HOC_SUB_PROCESS" && d.pick(4) == 3:
			out = append(out, func() error { return d.adHocActivation(e) })
		case e.current == "random" && m.moved != "" && d.pick(4) == 3:
			out = append(out, func() error { return d.migrate(e) })
		}
	}
	if len(out) > 0 && d.pick(3) == 0 {
		out = append(out, d.anything)
	}
	return out
}

func (d *driver) job(j *Job) error {
	name := j.Instance.Name
	switch d.pick(8) {
	case 0:
		return d.do(&Fail{Job: name, Retries: int32(d.pick(3)), Message: "failed"})
	case 1:
		d.timed = true
		return d.do(&Fail{Job: name, Retries: 1, Backoff: jobTime})
	case 2:
		if strings.HasSuffix(j.Instance.Type, "_EVENT") { // Zeebe fails with an internal error there
			break
		}
		return d.do(&Throw{Job: name, Code: append(errorCodes, "UNKNOWN")[d.pick(3)], Message: "thrown", Variables: d.variables(false)})
	case 3:
		return d.do(&UpdateRetries{Job: name, Retries: int32(1 + d.pick(3))})
	}
	return d.complete(j)
}

func (d *driver) complete(j *Job) error {
	switch j.kind {
	case "TASK_LISTENER":
		return d.listenerResult(j)
	case "AD_HOC_SUB_PROCESS":
		return d.adHocResult(j)
	}
	return d.do(&Complete{Job: j.Instance.Name, Variables: d.variables(false)})
}

func (d *driver) wait(w *Wait) error {
	if w.Signal != "" {
		return d.do(&Broadcast{Name: w.Signal, Variables: d.variables(false)})
	}
	if w.Message == "" {
		return d.advance(w.After.Round(3600e9) + 60e9)
	}
	p := &Publish{Name: w.Message, Key: w.Value, Variables: d.variables(false)}
	if d.pick(3) == 0 {
		p.TTL = 10 * 3600e9
	}
	return d.do(p)
}

// jobTime is the length of backoffs and short activations. They end in a step of their own, because Zeebe looks for due jobs and
// for due timers on separate schedules, which race.
const jobTime = 2 * time.Minute

func (d *driver) awaitJobs() error {
	d.timed = false
	return d.do(&Advance{By: jobTime + time.Minute})
}

func (d *driver) advance(by time.Duration) error {
	if d.timed {
		return d.awaitJobs()
	}
	return d.do(&Advance{By: by})
}

func (d *driver) incident(i *Incident) error {
	if d.pick(8) == 0 {
		return d.do(&Resolve{Instance: i.Instance.Name}) // without repair
	}
	if i.Job > 0 {
		if err := d.do(&UpdateRetries{Job: i.Instance.Name, Retries: 2}); err != nil {
			return err
		}
	}
	if err := d.set(i.Instance, false, all); err != nil {
		return err
	}
	return d.do(&Resolve{Instance: i.Instance.Name})
}

// set sets variables. At a native user task the response waits for listeners, which only a Task step tolerates.
func (d *driver) set(e *ElementInstance, local bool, variables string) error {
	if e.userTask != 0 {
		return d.do(&Task{Verb: "set", Target: e.Name, Value: `{"variables":` + variables + when(local, `,"updateSemantics":"LOCAL"`) + "}"})
	}
	return d.do(&SetVariables{Instance: e.Name, Local: local, Variables: variables})
}

// anything is a command that need not fit.
func (d *driver) anything() error {
	instances := d.runner.Model.Instances()
	some := instances[d.pick(len(instances))]
	switch d.pick(13) {
	case 0:
		return d.do(&Cancel{Instance: some.Name})
	case 5, 6, 7:
		return d.modify()
	case 8:
		return d.start(some)
	case 9:
		return d.do(&Publish{Name: "begin", Key: d.one("", "k"), Variables: all})
	case 10:
		return d.do(&Broadcast{Name: "begun", Variables: all})
	case 11:
		return d.do(&Evaluate{Decision: "fee", Variables: d.variables(false)})
	case 1:
		return d.do(&Create{Process: "random", Variables: d.variables(true)})
	case 2:
		return d.do(&Publish{Name: messageNames[d.pick(len(messageNames))], Key: "k", TTL: 10 * 3600e9, Variables: d.variables(false)})
	case 3:
		return d.set(some, d.pick(2) == 0, `{"a":2,"local":1}`)
	case 4:
		return d.advance(3660e9)
	}
	d.timed = true
	return d.do(&Activate{Type: "work", Max: 2, Timeout: jobTime, Worker: "other"})
}
