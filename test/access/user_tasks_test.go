//go:build integration || slow

package access

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestAssignmentOfAUserTaskAppliesToUsers(t *testing.T) {
	review := regexp.MustCompile(`(?s)<serviceTask.*</serviceTask>`).ReplaceAllString(model, `<userTask id="t"><extensionElements><zeebe:userTask/>
<zeebe:assignmentDefinition assignee="=assignee" candidateUsers="=users" candidateGroups="=groups"/></extensionElements></userTask>`)
	const (
		complete = "POST /completion {}"
		unassign = "DELETE /assignee "
		update   = `PATCH  {"changeset":{"candidateUsers":["bob"]}}`
	)
	assign := func(to string) string { return `POST /assignment {"assignee":"` + to + `"}` }
	claim := func(to string) string { return `POST /assignment {"assignee":"` + to + `","allowOverride":false}` }
	type call struct {
		user, request string
		want          int
	}
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		tokens := map[string]string{}
		for user, role := range map[string]string{"ann": "approver", "bob": "approver", "olga": "operator", "app": "worker"} {
			tokens[user] = h.idp.Token(user, role)
		}
		tokens["rita"] = h.idp.Token("rita", "approver", "reviewers")
		program := h.dial(sdk.WithToken(h.idp.Token("app", "worker", "deployer")))
		_, err := program.Deploy(t.Context(), sdk.Resource{Name: "review.bpmn", Content: []byte(review)})
		h.must(err)
		for _, c := range []struct {
			assignee, users, groups string
			calls                   []call
		}{
			{"ann", "bob", "", []call{
				{"bob", complete, 403},
				{"bob", update, 403},
				{"bob", unassign, 403},
				{"bob", assign("bob"), 403},
				{"bob", claim("bob"), 409},
				{"olga", complete, 403},
				{"ann", assign("bob"), 403},
				{"ann", complete, 204},
			}},
			{"ann", "", "", []call{{"olga", assign("olga"), 204}, {"ann", complete, 403}, {"olga", complete, 204}}},
			{"ann", "", "", []call{{"app", complete, 204}}},
			{"", "ann", "", []call{
				{"bob", complete, 403},
				{"bob", claim("bob"), 403},
				{"bob", claim("ann"), 403},
				{"bob", update, 403},
				{"ann", claim("ann"), 204},
				{"ann", unassign, 204},
				{"olga", update, 204},
				{"ann", complete, 403},
				{"bob", complete, 204},
			}},
			{"", "ann", "reviewers", []call{{"bob", complete, 403}, {"ann", complete, 204}}},
			{"", "ann", "reviewers", []call{{"rita", complete, 204}}},
			{"", "", "reviewers", []call{
				{"bob", complete, 403},
				{"bob", claim("bob"), 403},
				{"bob", `PATCH  {"changeset":{"candidateGroups":["approver"]}}`, 403},
				{"olga", complete, 403},
				{"rita", claim("rita"), 204},
				{"rita", unassign, 204},
				{"olga", `PATCH  {"changeset":{"candidateGroups":["auditors"]}}`, 204},
				{"rita", complete, 403},
				{"app", complete, 204},
			}},
			{"", "", "", []call{{"bob", complete, 204}}},
		} {
			instance := h.want(http.StatusOK, h.send(http.DefaultClient, h.HTTP, "POST /v2/process-instances", fmt.Sprintf(
				`{"processDefinitionId":"letter","variables":{"assignee":%q,"users":%q,"groups":%q}}`, c.assignee, strings.Fields(c.users), strings.Fields(c.groups)),
				"Authorization", "Bearer "+tokens["app"])).field("processInstanceKey")
			var task []string
			testkit.Eventually(t, "the task is listed", func() bool {
				found := h.as("viewer", "POST /v2/user-tasks/search", `{"filter":{"processInstanceKey":"`+instance+`"}}`)
				task = regexp.MustCompile(`"userTaskKey":"(\d+)"`).FindStringSubmatch(found.body)
				return task != nil
			})
			for _, x := range c.calls {
				parts := strings.SplitN(x.request, " ", 3)
				got := h.send(http.DefaultClient, h.HTTP, parts[0]+" /v2/user-tasks/"+task[1]+parts[1], parts[2], "Authorization", "Bearer "+tokens[x.user])
				if got.status != x.want {
					t.Errorf("assignee %q, users %q, groups %q: %s by %s: %d, want %d: %s", c.assignee, c.users, c.groups, x.request, x.user, got.status, x.want, got.body)
				}
			}
		}
	})
}
