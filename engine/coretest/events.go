package coretest

import (
	"fmt"
	"strconv"
)

// Broadcast broadcasts a signal.
type Broadcast struct{ Name, Variables string }

func (*Broadcast) verb() string { return "broadcast" }

func readBroadcast(a *arguments, variables string) Command {
	return &Broadcast{Name: a.next("a signal name"), Variables: variables}
}

func (c *Broadcast) format() string { return line("broadcast", c.Variables, strconv.Quote(c.Name)) }

func (m *Model) signal(r *Record) {
	m.entry("messages", fmt.Sprint("signal ", r.Key), fmt.Sprintf("signal %q%s", r.Text("signalName"), m.given(r))).add("%s", intent(r))
}

func (m *Model) signalSubscription(r *Record) {
	at := "process " + r.Text("bpmnProcessId")
	if key := r.Int("catchEventInstanceKey"); key > 0 {
		at = m.name(key)
	}
	w := m.wait(r)
	w.Signal, w.Target, w.Open = r.Text("signalName"), r.Text("catchEventId"), r.Intent != "DELETED"
	m.entry("messages", r.Key, fmt.Sprintf("%s at %s awaits signal %q", w.Target, at, w.Signal)).add("%s", intent(r))
}

func (m *Model) escalation(r *Record) {
	m.entry("messages", r.Key, fmt.Sprintf("escalation %q from %s in %s", r.Text("escalationCode"), r.Text("throwElementId"),
		m.name(r.Int("processInstanceKey")))).add("%s%s", intent(r), when(r.Text("catchElementId") != "", " to %s", r.Text("catchElementId")))
}

func (m *Model) compensationSubscription(r *Record) {
	e := m.entry("messages", r.Key, fmt.Sprintf("compensation of %s in %s%s", m.name(r.Int("compensableActivityInstanceKey")),
		m.name(r.Int("compensableActivityScopeKey")), when(r.Text("compensationHandlerId") != "", " by %s", r.Text("compensationHandlerId"))))
	e.add("%s%s", intent(r), when(r.Intent == "TRIGGERED", " by %s", m.name(r.Int("throwEventInstanceKey"))))
}
