package amslint

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
)

func job(id, jobType string) string {
	return fmt.Sprintf(`<serviceTask id=%q><extensionElements><z:taskDefinition type=%q/></extensionElements></serviceTask>`, id, jobType)
}

func call(id string) string {
	return `<callActivity id="call"><extensionElements><z:calledElement processId="` + id + `"/></extensionElements></callActivity>`
}

// file returns a process with one path through some elements.
func file(id, path string, elements ...string) sdk.Resource {
	text := `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0" ` +
		`targetNamespace="t"><process id="` + id + `" isExecutable="true"><startEvent id="start"/>` + strings.Join(elements, "")
	for ids := strings.Fields(path); len(ids) > 1; ids = ids[1:] {
		text += fmt.Sprintf(`<sequenceFlow id="%s_%s" sourceRef="%[1]s" targetRef="%[2]s"/>`, ids[0], ids[1])
	}
	return sdk.Resource{Name: id + ".bpmn", Content: []byte(text + `</process></definitions>`)}
}

func TestOnlyAFlowWithoutMoneyTasksHasNoLegs(t *testing.T) {
	credit, transfer := job("credit", "ams.credit"), job("transfer", "payhub.payment.transfer")
	creditor := file("child", "start credit", credit)
	for name, c := range map[string]struct {
		files []sdk.Resource
		want  string // empty for no warning
	}{
		"only ams.* jobs":                   {[]sdk.Resource{creditor}, "process child: it has no legs"},
		"beside another flow":               {[]sdk.Resource{file("p", "start transfer", transfer), creditor}, "process child: it has no legs"},
		"with a money task":                 {[]sdk.Resource{file("p", "start transfer credit", transfer, credit)}, ""},
		"calls a built-in flow":             {[]sdk.Resource{file("p", "start call credit", call("payment-payout"), credit)}, ""},
		"called by a flow with money tasks": {[]sdk.Resource{file("p", "start transfer call", transfer, call("child")), creditor}, ""},
		"calls money tasks in another file": {
			[]sdk.Resource{file("p", "start call credit", call("child"), credit), file("child", "start transfer", transfer)}, "",
		},
	} {
		got := slices.Concat(Warnings(c.files)...)
		if len(got) != min(len(c.want), 1) || !strings.Contains(strings.Join(got, ""), c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
