package moneytask

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/bpmn"
)

// startWith is a start whose request also has some fields, each with the literal cashback.
func startWith(fields ...string) string {
	mapping := ""
	for _, name := range append(fields, "name", "amount") {
		mapping += `<z:input source="cashback" target="request.` + name + `"/>`
	}
	return job("task", "payhub.payment.start", "<z:ioMapping>"+mapping+"</z:ioMapping>")
}

func TestLintKnowsWhereAGrantOrAFactMayStand(t *testing.T) {
	balance, tally := job("task", "payhub.payment.balance"), job("task", "payhub.payment.tally", input("request"))
	flow := func(task string) *bpmn.Process {
		return process(t, "p", "start checks transfer task", catchAll, checks, step("transfer"), task)
	}
	hook := func(task string) *bpmn.Process { return process(t, "p", "start task", catchAll, task) }
	caller := process(t, "caller", "start call", call("p"))
	for i, c := range []struct {
		processes []*bpmn.Process
		want      string
	}{
		{[]*bpmn.Process{flow(startWith("grant"))}, ""},
		{[]*bpmn.Process{flow(balance)}, ""},
		{[]*bpmn.Process{hook(startWith("payee.partyIdType"))}, ""},
		{[]*bpmn.Process{process(t, "p", "start call task", catchAll, call("elsewhere"), tally)}, ""},
		{[]*bpmn.Process{flow(startWith())}, "request.grant or request.payee"},
		{[]*bpmn.Process{flow(startWith("grant", "payee.fspId"))}, "remove either"},
		{[]*bpmn.Process{hook(startWith("grant"))}, ""},
		{[]*bpmn.Process{hook(tally)}, ""},
		{[]*bpmn.Process{flow(balance), caller}, "in a called process"},
	} {
		got := Lint(c.processes)[c.processes[0]]
		if len(got) != min(len(c.want), 1) || !strings.Contains(strings.Join(got, ""), c.want) {
			t.Errorf("case %d: got %q, want %q", i, got, c.want)
		}
	}
}
