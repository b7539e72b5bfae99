package coretest

import (
	"errors"
	"slices"
	"strings"
	"time"
)

// modify puts a token on an element that a process instance has passed, and mostly takes one away.
func (d *driver) modify() error {
	instances := d.runner.Model.Instances()
	active := filter(instances, func(e *ElementInstance) bool { return e.Active })
	if len(active) == 0 {
		return nil
	}
	instance := active[d.pick(len(active))]
	passed := filter(instances, func(e *ElementInstance) bool { return e.root == instance.root })
	element := passed[d.pick(len(passed))]
	m := &Modify{Instance: d.runner.Model.name(instance.root)}
	what := d.pick(8)
	if what > 0 && element.Type != "PROCESS" { // Zeebe would activate a process inside itself
		m.Activate = []Placement{{Element: element.current, Variables: d.variables(false)}}
	}
	if what < 6 || m.Activate == nil {
		m.Terminate = []string{instance.Name}
	}
	return d.do(m)
}

// start creates an instance at an element that the scenario has seen, or one that is terminated after it.
func (d *driver) start(e *ElementInstance) error {
	s := &Start{Process: "random", Variables: all}
	switch {
	case e.Type == "PROCESS":
	case d.pick(2) == 0:
		s.At = []string{e.current}
	default:
		s.Until = []string{e.current}
	}
	return d.do(s)
}

// migrate maps an instance of "random" to "moved". It leaves out some catch events, and rarely an element that is needed.
func (d *driver) migrate(root *ElementInstance) error {
	m := &Migrate{Instance: root.Name, Process: "moved"}
	seen := map[string]bool{}
	for _, e := range d.runner.Model.Instances() {
		seen[e.current] = true
	}
	for _, line := range d.runner.Model.Section("flows") {
		seen[strings.Fields(line)[0]] = true
	}
	for _, match := range movedID.FindAllStringSubmatch(d.runner.Model.moved, -1) {
		id := match[1] + match[2]
		kind, _, _ := strings.Cut(id, "_")
		odds := 100
		switch {
		case slices.Contains([]string{"boun", "star", "inte"}, kind) && !seen[id]:
			odds = 5
		case !seen[id] && !slices.Contains([]string{"para", "incl", "undo"}, kind):
			continue
		}
		if d.pick(odds) < odds-1 {
			m.Mappings = append(m.Mappings, [2]string{id, match[1] + "m" + match[2]})
		}
	}
	return d.do(m)
}

// CancelAll cancels the instances of a generated model, and runs the canceling listeners that their termination waits for.
func CancelAll(r *Runner) error {
	d := &driver{runner: r, pick: func(int) int { return 1 }} // with 1, an incident is repaired
	canceled := map[*ElementInstance]bool{}
	if err := d.awaitJobs(); err != nil {
		return err
	}
	for range 1000 {
		err := d.do(&Advance{By: time.Millisecond})
		root := find(r.Model.Instances(), func(e *ElementInstance) bool { // a buffered message may start one more
			return e.Type == "PROCESS" && e.Active && e.Process != "called" && !canceled[e]
		})
		switch jobs, incidents := r.Model.OpenJobs(), r.Model.OpenIncidents(); {
		case err != nil:
		case root != nil:
			canceled[root], err = true, d.do(&Cancel{Instance: root.Name})
		case len(incidents) > 0:
			err = d.incident(incidents[0])
		case len(jobs) > 0:
			err = d.do(&Complete{Job: jobs[0].Instance.Name})
		default:
			return nil
		}
		if err != nil {
			return err
		}
	}
	return errors.New("jobs or incidents remain after the cancellation")
}
