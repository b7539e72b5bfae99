package cli

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/cli/develop"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
)

// chain is a model whose tasks have these job types, in a row.
func chain(jobTypes ...string) develop.Resource {
	var b strings.Builder
	b.WriteString(`<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0" targetNamespace="t">` +
		`<process id="p" isExecutable="true"><startEvent id="e0"/>`)
	for i, jobType := range jobTypes {
		fmt.Fprintf(&b, `<sequenceFlow id="f%d" sourceRef="e%[1]d" targetRef="e%d"/><serviceTask id="e%[2]d"><extensionElements>`+
			`<z:taskDefinition type=%q/></extensionElements></serviceTask>`, i, i+1, jobType)
	}
	return develop.Resource{Name: "chain.bpmn", Content: []byte(b.String() + `</process></definitions>`)}
}

func TestLintWarnsOfAnEndWithAHoldOpen(t *testing.T) {
	for _, f := range flows.Supporting() {
		if got := lintOne(develop.Resource{Name: f.File, Content: f.BPMN()}, ""); got.Error != "" || len(got.Warnings) > 0 {
			t.Errorf("%s: %+v", f.File, got)
		}
	}
	local := retiredflows.BPMN(retiredflows.LocalTransfer)
	rerouted := func(flow, to string) develop.Resource {
		before, after, _ := strings.Cut(string(local), `<bpmn:sequenceFlow id="`+flow+`"`)
		return develop.Resource{
			Name: "edited.bpmn",
			Content: []byte(before + `<bpmn:sequenceFlow id="` + flow + `"` +
				strings.Replace(after, `targetRef="`+to+`"`, `targetRef="refused"`, 1)),
		}
	}
	for name, c := range map[string]struct {
		model develop.Resource
		end   string
	}{
		"booked":                     {chain("ams.hold", "ams.credit", "ams.book"), ""},
		"booked or released":         {develop.Resource{Name: "own.bpmn", Content: local}, ""},
		"never booked":               {chain("ams.hold", "ams.credit"), "e2"},
		"a rejected credit ends":     {rerouted("credited_to_release_hold", "release_hold"), "refused"},
		"an unknown hold ends":       {rerouted("held_to_resolve_hold", "resolve_hold"), "refused"},
		"the timeout of a hold ends": {rerouted("hold_late_to_resolve_hold", "resolve_hold"), "refused"},
	} {
		got := lintOne(c.model, "")
		if got.Error != "" || len(got.Warnings) != min(len(c.end), 1) || c.end != "" && !strings.Contains(got.Warnings[0], "element "+c.end+": the hold") {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestLintMatchesAJobTypeOfATenantExactly(t *testing.T) {
	for _, c := range []struct {
		jobType, dfsp string
		warnings      int
	}{{"quote-car-insurance", "", 1}, {"quote-car-insurance", "greenbank", 1}, {"quote-greenbank", "greenbank", 0}, {"quote-DFSPID", "", 0}} {
		if got := lintOne(chain(c.jobType), c.dfsp); len(got.Warnings) != c.warnings {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

func TestLintStopsWhenInterrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	var errs strings.Builder
	code := Run(ctx, []string{"lint", "../../../flows/payment"}, nil, io.Discard, &errs)
	if code == 0 || !strings.Contains(errs.String(), "interrupted") {
		t.Errorf("exit code %d: %s", code, errs.String())
	}
}

func BenchmarkLint500Tasks(b *testing.B) {
	jobTypes := []string{"ams.hold"}
	for i := range 499 {
		jobTypes = append(jobTypes, fmt.Sprint("task-", i))
	}
	model := chain(jobTypes...)
	for b.Loop() {
		if got := lintOne(model, ""); len(got.Warnings) != 500 {
			b.Fatalf("%d warnings: %s", len(got.Warnings), got.Error)
		}
	}
}
