package coretest

import (
	"fmt"
	"strings"
)

// Delete deletes a version of a process, or the latest DMN resource, form or linked resource with a file name.
type Delete struct {
	Resource string
	Version  int32 // 0: the latest
}

// Migrate migrates a process instance to the latest version of a process.
type Migrate struct {
	Instance, Process string
	Mappings          [][2]string // source and target element id
}

// Start creates an instance with start and runtime instructions.
type Start struct {
	Process   string
	At, Until []string // elements to start at, and elements after which the instance is terminated
	Variables string
}

func (*Delete) verb() string  { return "delete" }
func (*Migrate) verb() string { return "migrate" }
func (*Start) verb() string   { return "start" }

func readDelete(a *arguments, _ string) Command {
	return &Delete{Resource: a.next("a process id or file name"), Version: a.number(a.option("version", "0"))}
}

func readMigrate(a *arguments, _ string) Command {
	m := &Migrate{Instance: a.next("an instance"), Process: a.must("to")}
	for len(a.words) > 0 {
		source, target, ok := strings.Cut(a.next("a mapping"), "=")
		if !ok {
			a.fail("not SOURCE=TARGET: %q", source)
		}
		m.Mappings = append(m.Mappings, [2]string{source, target})
	}
	return m
}

func readStart(a *arguments, variables string) Command {
	s := &Start{Process: a.next("a process id"), Variables: variables}
	for a.flag("at") {
		s.At = append(s.At, a.next("an element"))
	}
	for a.flag("until") {
		s.Until = append(s.Until, a.next("an element"))
	}
	return s
}

// String formats the step.
func (c *Delete) String() string {
	return line("delete", "", word(c.Resource), when(c.Version != 0, "version %d", c.Version))
}

// String formats the step.
func (c *Migrate) String() string {
	parts := []string{word(c.Instance), "to", word(c.Process)}
	for _, m := range c.Mappings {
		parts = append(parts, word(m[0]+"="+m[1]))
	}
	return line("migrate", "", parts...)
}

// String formats the step.
func (c *Start) String() string {
	parts := []string{word(c.Process)}
	for _, id := range c.At {
		parts = append(parts, "at", word(id))
	}
	for _, id := range c.Until {
		parts = append(parts, "until", word(id))
	}
	return line("start", c.Variables, parts...)
}

// migration resolves a Migrate: Key is the instance, and Keys has the target definition under its process id.
func (r *Runner) migration(c *Migrate) (request Request, err error) {
	target, err := r.resourceKey(c.Process, 0)
	if err != nil {
		return request, err
	}
	request = Request{Command: c, Keys: map[string]int64{c.Process: target}}
	request.Key, err = r.Model.InstanceKey(c.Instance)
	return request, err
}

// resourceKey finds a resource that the scenario has deployed, even if it was deleted since.
func (r *Runner) resourceKey(name string, version int32) (key int64, err error) {
	if name == "unknown" {
		return unknownKey, nil
	}
	records, err := r.Backend.Records(0)
	for i := range records {
		switch x := &records[i]; {
		case x.Intent != "CREATED":
		case x.Event("PROCESS") && x.Text("bpmnProcessId") == name && (version == 0 || x.Int("version") == int64(r.Model.EngineVersion(name, version))),
			(x.Event("DECISION_REQUIREMENTS") || x.Event("FORM") || x.Event("RESOURCE")) && x.Text("resourceName") == name:
			key = x.Key
		}
	}
	if err == nil && key == 0 {
		err = fmt.Errorf("%s was not deployed", name)
	}
	return key, err
}
