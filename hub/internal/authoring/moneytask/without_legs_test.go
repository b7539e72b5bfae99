package moneytask

import (
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
)

func TestOnlyAFlowWithoutMoneyTasksHasNoLegs(t *testing.T) {
	file := func(id, paths string, elements ...string) sdk.Resource {
		return sdk.Resource{Name: id + ".bpmn", Content: []byte(modelText(id, paths, elements...))}
	}
	credit, transfer := job("credit", "ams.credit"), step("transfer")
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
		got := slices.Concat(WithoutLegs(c.files)...)
		if len(got) != min(len(c.want), 1) || !strings.Contains(strings.Join(got, ""), c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
