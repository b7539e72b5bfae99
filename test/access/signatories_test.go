//go:build integration || slow

package access

import (
	"net/http"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestOneUserAProgramAndATakeoverCannotGiveBothSignatures(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		credentials := map[string]string{
			"ann":  h.idp.Token("ann", "approver", "operator", "signatories"),
			"bob":  h.idp.Token("bob", "approver", "signatories"),
			"olga": h.idp.Token("olga", "operator"),
			"app":  h.idp.Token("app", "worker", "deployer", "signatories"),
		}
		var resources []sdk.Resource
		for _, name := range []string{"two-signatories.bpmn", "signature.form"} {
			content, err := os.ReadFile("../../examples/two-signatories/" + name)
			h.must(err)
			resources = append(resources, sdk.Resource{Name: name, Content: content})
		}
		_, err := h.dial(sdk.WithToken(credentials["app"])).Deploy(t.Context(), resources...)
		h.must(err)
		send := func(user, request, body string) response {
			return h.send(http.DefaultClient, h.HTTP, request, body, "Authorization", "Bearer "+credentials[user])
		}
		h.want(http.StatusOK, send("app", "POST /v2/process-instances", `{"processDefinitionId":"two-signatories"}`))
		open := func(element string) string {
			var task []string
			testkit.Eventually(t, "the task is listed", func() bool {
				found := h.as("viewer", "POST /v2/user-tasks/search", `{"filter":{"elementId":"`+element+`"}}`)
				task = regexp.MustCompile(`"userTaskKey":"(\d+)"`).FindStringSubmatch(found.body)
				return task != nil
			})
			return "/v2/user-tasks/" + task[1]
		}
		const approval = `{"variables":{"approved":true}}`
		h.want(http.StatusNoContent, send("ann", "POST "+open("first")+"/completion", approval))
		second := open("second")
		out, code := h.command([]string{"PAYHUB_TOKEN=" + credentials["ann"]}, "task", "complete", path.Base(second))
		if code != 1 || !strings.Contains(out, "needs a different user") {
			t.Errorf("task complete exits with %d: %s", code, out)
		}
		complete, assign := "POST "+second+"/completion", "POST "+second+"/assignment"
		for _, c := range []struct{ user, request, body, rejection string }{
			{"ann", complete, approval, "user 'ann' has already completed a task of 'signatures', and this one needs a different user"},
			{"ann", assign, `{"assignee":"ann"}`, "needs a different user"},
			{"app", complete, approval, "only a signed-in user"},
			{"olga", assign, `{"assignee":"olga"}`, ""},
			{"olga", complete, approval, "not an assignee or a candidate in its diagram"},
			{"olga", "DELETE " + second + "/assignee", "", ""},
			{"olga", "PATCH " + second, `{"changeset":{"candidateUsers":["olga"],"candidateGroups":["operator"]}}`, ""},
			{"olga", complete, approval, "not an assignee or a candidate in its diagram"},
			{"olga", assign, `{"assignee":"bob"}`, ""},
			{"bob", complete, approval, ""},
		} {
			want := http.StatusForbidden
			if c.rejection == "" {
				want = http.StatusNoContent
			}
			if got := send(c.user, c.request, c.body); got.status != want || !strings.Contains(got.field("detail"), c.rejection) {
				t.Errorf("%s by %s: %d %s, want %d %q", c.request, c.user, got.status, got.body, want, c.rejection)
			}
		}
	})
}
