//go:build integration || slow

package payments_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func startTaskHub(t *testing.T, models ...string) taskHub {
	h := taskHub{dev.Start(t, ""), t}
	for i, model := range models {
		models[i] = filepath.Join(dev.Root(), "engine", "testdata", "models", model)
	}
	h.run(append([]string{"deploy"}, models...)...)
	return h
}

// expect sends "METHOD /path" to /v2 and checks the status and parts of the body.
func (h taskHub) expect(request, body string, status int, parts ...string) dev.Answer {
	h.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	a := h.Ask(method, "/v2"+path, body, "Content-Type: application/json")
	if a.Status != status || slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(a.Body, part) }) {
		h.t.Errorf("%s %s: got %d %s, want %d with %q", request, body, a.Status, a.Body, status, parts)
	}
	return a
}

// tasks returns the keys of the tasks that match a filter.
func (h taskHub) tasks(filter string) (keys []string) {
	h.t.Helper()
	var found struct {
		Items []struct{ UserTaskKey string }
	}
	h.expect("POST /user-tasks/search", `{"filter":`+filter+`}`, http.StatusOK).JSON(h.t, &found)
	for _, task := range found.Items {
		keys = append(keys, task.UserTaskKey)
	}
	return keys
}

// await returns the key of the first task that matches a filter, once there is one.
func (h taskHub) await(filter string) string {
	h.t.Helper()
	testkit.Eventually(h.t, "a task with "+filter, func() bool { return len(h.tasks(filter)) > 0 })
	return h.tasks(filter)[0]
}

func TestUserTasksOverREST(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startTaskHub(t, "native_full.bpmn")
		h.run("instance", "create", "native_full", "--vars", `{"who":"ann","users":["x"],"due":"2030-02-01T10:00:00+02:00","p":0,"ref":"r7","in":9}`)
		task := "/user-tasks/" + h.await(`{"assignee":"ann","state":"CREATED"}`)
		h.expect("GET "+task, "", 200, `"candidateGroups":["a","b"]`, `"dueDate":"2030-02-01T08:00:00.000Z"`, `"externalFormReference":"r7"`, `"customHeaders":{"h":"1"}`)
		h.expect("GET "+task+"/form", "", 204)
		h.expect("POST "+task+"/variables/search", `{"filter":{"name":{"$in":["in","p"]}}}`, 200, `"name":"in","value":"1"`, `"totalItems":2`)
		for filter, want := range map[string]int{
			`{"candidateGroup":"b"}`: 1, `{"candidateGroup":"x"}`: 0, `{"candidateUser":{"$in":["x","y"]}}`: 1, `{"candidateGroup":{"$neq":"a"}}`: 0,
			`{"candidateUser":{"$exists":false}}`: 0, `{"priority":{"$lt":5}}`: 1, `{"dueDate":{"$gt":"2030-02-01T09:00:00Z"}}`: 0,
		} {
			if got := h.tasks(filter); len(got) != want {
				t.Errorf("%s finds %v, want %d", filter, got, want)
			}
		}

		h.expect("POST "+task+"/assignment", `{"assignee":"bob","allowOverride":false}`, 409, "it has already been assigned")
		h.expect("POST "+task+"/assignment", `{}`, 400, "No assignee")
		h.expect("PATCH "+task, `{}`, 400, "No update data")
		h.expect("PATCH "+task, `{"changeset":{"priority":101}}`, 400, "[0,100]")
		h.expect("PATCH "+task, `{"changeset":{"dueDate":"tomorrow"}}`, 400, "due date 'tomorrow'")
		h.expect("POST "+task+"/completion", `{"variables":[1]}`, 400, "not a JSON object")
		h.expect("DELETE "+task+"/assignee", "", 204)
		h.expect("PATCH "+task, `{"changeset":{"priority":90,"dueDate":"","candidateGroups":[],"followUpDate":null}}`, 204)
		h.await(`{"priority":90,"assignee":{"$exists":false},"dueDate":{"$exists":false},"candidateGroup":{"$exists":false},"followUpDate":{"$exists":true}}`)
		h.expect("POST "+task+"/completion", `{"variables":{"r":1}}`, 204)
		h.expect("POST "+task+"/completion", "", 404, "no such user task")
		h.await(`{"state":"COMPLETED","completionDate":{"$exists":true}}`)
	})
}

func TestUserTasksOnTheCommandLine(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startTaskHub(t, "native_form.bpmn", "native_review.form")
		h.run("instance", "create", "native_form", "--vars", `{"amount":5,"password":"hunter2"}`)
		key := h.await(`{"assignee":"007"}`)
		h.expect("GET /user-tasks/"+key+"/form", "", 200, `"formId":"native_review"`, `\"components\"`)
		h.run("task", "unassign", key)
		h.run("task", "assign", key, "amina", "--claim")
		h.await(`{"assignee":"amina"}`)
		if out := h.run("task", "list", "--assignee", "amina"); !strings.Contains(out, key) {
			t.Errorf("list: %s", out)
		}
		var shown struct{ Variables struct{ Amount int } }
		if out := h.run("task", "show", key, "-o", "json"); json.Unmarshal([]byte(out), &shown) != nil || shown.Variables.Amount != 5 ||
			strings.Contains(out, "hunter2") {
			t.Errorf("show: %s", out)
		}
		h.run("task", "complete", key, "--vars", `{"approved":true}`)
		h.await(`{"state":"COMPLETED"}`)
		if out := h.run("task", "list"); strings.Contains(out, key) {
			t.Errorf("a completed task is listed: %s", out)
		}
	})
}

func TestTaskListenersDenyAndCorrectOverREST(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startTaskHub(t, "task_listeners.bpmn")
		h.run("instance", "create", "task_listeners", "--vars", `{"key":"k"}`)
		key := h.await(`{"state":"CREATED"}`)
		listen := func(jobType, result string, parts ...string) {
			var activated struct{ Jobs []struct{ JobKey string } }
			h.expect("POST /jobs/activation", fmt.Sprintf(`{"type":%q,"timeout":60000,"maxJobsToActivate":1}`, jobType), 200, parts...).JSON(t, &activated)
			h.expect("POST /jobs/"+activated.Jobs[0].JobKey+"/completion", `{"result":`+result+`}`, 204)
		}
		assign := func(status int, parts ...string) <-chan dev.Answer {
			done := make(chan dev.Answer)
			go func() {
				done <- h.expect("POST /user-tasks/"+key+"/assignment", `{"assignee":"ann"}`, status, parts...)
			}()
			return done
		}

		denied := assign(409, "denied by Task Listener. Reason to deny: 'on leave'")
		h.await(`{"state":"ASSIGNING","assignee":{"$exists":false}}`)
		h.expect("POST /jobs/search", `{"filter":{"kind":"TASK_LISTENER"}}`, 200, `"listenerEventType":"ASSIGNING"`)
		listen("a1", `{"type":"userTask","denied":true,"deniedReason":"on leave"}`, `"kind":"TASK_LISTENER","listenerEventType":"ASSIGNING"`,
			`"userTask":{"userTaskKey":"`+key+`","action":"assign","assignee":"ann","candidateGroups":["a","b"],"candidateUsers":[],"changedAttributes":["assignee"]`)
		<-denied

		corrected := assign(204)
		listen("a1", `{"corrections":{"assignee":"bob","priority":0,"candidateGroups":[]}}`)
		listen("a2", `null`, `"assignee":"bob","candidateGroups":[]`, `"priority":0}`)
		<-corrected
		h.await(`{"state":"CREATED","assignee":"bob","priority":0}`)
	})
}
