package flows_test

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

// A called flow sees only what it is handed: a tenant's limit that is left out on the way is replaced by the default, and nothing says so.
func TestLimitsReachTheFlowsThatAreCalled(t *testing.T) {
	limits := []string{contract.VarConsentTime}
	for field := range reflect.TypeFor[contract.Times]().Fields() {
		if name, _, is := strings.Cut(field.Tag.Get("json"), ","); is {
			limits = append(limits, name)
		}
	}
	var (
		call    = regexp.MustCompile(`(?s)processId="([^"]+)" propagateAllParentVariables="false".*?</bpmn:callActivity>`)
		notRead = regexp.MustCompile(`(?s)<bpmn:documentation>.*?</bpmn:documentation>|target="\w+"`)
	)
	models := map[string]string{}
	for _, m := range slices.Concat(withRetired(t), allModels(t)) {
		models[m.flow.ProcessID] = m.text
	}
	needed := 0
	for caller, model := range models {
		for _, activity := range call.FindAllStringSubmatch(model, -1) {
			called := notRead.ReplaceAllString(models[activity[1]], "")
			for _, limit := range limits {
				if !strings.Contains(called, limit) {
					continue
				}
				if needed++; !strings.Contains(activity[0], `target="`+limit+`"`) {
					t.Errorf("%s reads %s, and %s does not hand it over", activity[1], limit, caller)
				}
			}
		}
	}
	if needed == 0 {
		t.Error("no called flow was found that has a limit")
	}
}
