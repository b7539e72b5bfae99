//go:build integration || slow

package payments_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// deployText deploys a resource through the command line.
func (h taskHub) deployText(name, text string) {
	h.t.Helper()
	file := filepath.Join(h.t.TempDir(), name)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		h.t.Fatal(err)
	}
	h.run("deploy", file)
}

func (h taskHub) deployProcess(elements string) {
	h.t.Helper()
	h.deployText("p.bpmn", `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0">
		<process id="p" isExecutable="true">`+elements+`</process></definitions>`)
}

func TestTaskCompleteChecksTheRequiredFieldsOfTheForm(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := taskHub{dev.Start(t, ""), t}
		h.deployText("f.form", `{"id": "f", "components": [
			{"key": "branch", "validate": {"required": true}},
			{"key": "reason", "validate": {"required": true}, "conditional": {"hide": "=approved"}},
			{"type": "group", "path": "id", "components": [{"type": "checkbox", "key": "seen", "validate": {"required": true}}]}]}`)
		h.deployProcess(`<startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="t"/>
			<userTask id="t"><extensionElements><z:userTask/><z:formDefinition formId="f"/></extensionElements></userTask>`)
		for _, c := range []struct{ flag, missing string }{
			{`--vars={}`, "reason, id.seen"},
			{`--vars={"approved": true, "branch": "", "id": {"seen": false}}`, "branch, id.seen"},
			{`--vars={"approved": true, "id": {"seen": true}}`, ""},
			{`--ignore-form`, ""},
		} {
			var created struct{ ProcessInstanceKey string }
			h.expect("POST /process-instances", `{"processDefinitionId": "p", "variables": {"branch": "A"}}`, http.StatusOK).JSON(t, &created)
			task := h.await(`{"state": "CREATED", "processInstanceKey": "` + created.ProcessInstanceKey + `"}`)
			r := dev.Run(t, nil, "task", "complete", task, c.flag, "--address", h.Addresses.GRPC, "--http-address", h.Addresses.HTTP)
			if (r.Code == 0) != (c.missing == "") || !strings.Contains(r.Err, c.missing) {
				t.Errorf("%s: got %+v, want %q to be missing", c.flag, r, c.missing)
			}
		}
	})
}

// The incident of a start event is the only one that has no process instance.
func TestAnOperatorResolvesTheIncidentOfATimerStartEvent(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := taskHub{dev.Start(t, ""), t}
		payday := time.Now().Add(5 * time.Second).UTC().Format(time.RFC3339)
		h.deployProcess(`<startEvent id="s"><timerEventDefinition>
			<timeCycle>=cycle(date and time("` + payday + `") - now())</timeCycle></timerEventDefinition></startEvent>`)
		time.Sleep(10 * time.Second)
		var found struct {
			Items []struct{ IncidentKey string }
		}
		h.expect("POST /incidents/search", `{}`, http.StatusOK, "The timer cycle 's' is suspended").JSON(t, &found)
		if len(found.Items) != 1 {
			t.Fatalf("got the incidents %v, want one", found.Items)
		}
		h.run("incident", "resolve", found.Items[0].IncidentKey, "--reason", "try again")
		time.Sleep(5 * time.Second)
		h.expect("POST /incidents/search", `{}`, http.StatusOK, `"RESOLVED"`, `"ACTIVE"`)
		h.expect("POST /process-instances/search", `{"filter": {"processDefinitionId": "p"}}`, http.StatusOK, `"totalItems":1,`)
	})
}
