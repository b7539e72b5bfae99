package instances

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

// TaskCommand builds `payhub task`.
func TaskCommand(a *kit.App) *cobra.Command {
	return kit.Group("task", "list, assign and complete user tasks",
		"  payhub task list --group reviewers\n  payhub task complete 2251799813685260 --vars '{\"approved\": true}'",
		taskListCommand(a), taskShowCommand(a), taskAssignCommand(a), taskUnassignCommand(a), taskCompleteCommand(a))
}

// shownTask is a user task of the REST API, as the task commands print it.
type shownTask struct {
	Key             int64                      `json:"userTaskKey,string"`
	Name            string                     `json:"name,omitempty"`
	State           string                     `json:"state"`
	Assignee        string                     `json:"assignee,omitempty"`
	CandidateGroups []string                   `json:"candidateGroups"`
	CandidateUsers  []string                   `json:"candidateUsers"`
	Priority        int32                      `json:"priority"`
	CreationDate    string                     `json:"creationDate"`
	DueDate         string                     `json:"dueDate,omitempty"`
	FormKey         string                     `json:"formKey,omitempty"`
	ExternalForm    string                     `json:"externalFormReference,omitempty"`
	ElementID       string                     `json:"elementId"`
	ProcessID       string                     `json:"processDefinitionId"`
	InstanceKey     string                     `json:"processInstanceKey"`
	Variables       map[string]json.RawMessage `json:"variables,omitempty"`
}

// searchV2 reads one page of a search of the REST API. next is the cursor of the following page; empty after the last.
func searchV2[T any](
	ctx context.Context, a *kit.App, what, path string, filter map[string]any, limit int, after string,
) (items []T, next string, err error) {
	var found struct {
		Items []T
		Page  struct {
			TotalItems int
			EndCursor  string
		}
	}
	body := map[string]any{"filter": filter, "page": map[string]any{"limit": limit, "after": after}}
	err = a.CallHTTP(ctx, what, kit.HTTPCall{Method: http.MethodPost, Path: "/v2" + path + "/search", Body: body}, &found)
	if len(found.Items) == limit && found.Page.TotalItems > limit {
		next = found.Page.EndCursor
	}
	return found.Items, next, err
}

func taskListCommand(a *kit.App) *cobra.Command {
	filters := []struct{ flag, field, usage string }{
		{"assignee", "assignee", "assigned user"},
		{"group", "candidateGroup", "candidate group"},
		{"user", "candidateUser", "candidate user"},
		{"process", "processDefinitionId", "id of the flow"},
		{"instance", "processInstanceKey", "process instance key"},
		{"state", "state", "CREATED, COMPLETED, CANCELED or a transition such as COMPLETING (default: not ended)"},
	}
	var limit int
	var after string
	c := &cobra.Command{
		Use: "list", Short: "list user tasks, oldest first", Example: "  payhub task list --group reviewers", Args: kit.NoArguments,
		RunE: func(c *cobra.Command, _ []string) error {
			filter := map[string]any{"state": map[string]any{"$notIn": []string{"COMPLETED", "CANCELED"}}}
			for _, f := range filters {
				if value, _ := c.Flags().GetString(f.flag); value != "" {
					filter[f.field] = value
				}
			}
			if state, given := filter["state"].(string); given {
				filter["state"] = strings.ToUpper(state)
			}
			tasks, next, err := searchV2[shownTask](c.Context(), a, "task list", "/user-tasks", filter, limit, after)
			if err != nil {
				return err
			}
			return a.Print(ops.List[shownTask]{Items: tasks, Next: next}, func(w io.Writer) {
				var rows [][]string
				for _, t := range tasks {
					rows = append(rows, []string{fmt.Sprint(t.Key), cmp.Or(t.Name, t.ElementID), t.State, t.Assignee, fmt.Sprint(t.Priority), t.DueDate, t.InstanceKey})
				}
				kit.Table(w, []string{"TASK", "NAME", "STATE", "ASSIGNEE", "PRIORITY", "DUE", "INSTANCE"}, rows)
				if next != "" {
					fmt.Fprintf(w, "more: --after %s\n", next)
				}
			})
		},
	}
	c.Flags().IntVar(&limit, "limit", 50, "maximum number of rows, up to 1000")
	c.Flags().StringVar(&after, "after", "", "cursor of the next page (next in JSON)")
	for _, f := range filters {
		c.Flags().String(f.flag, "", f.usage)
	}
	return a.Watchable(c)
}

func taskShowCommand(a *kit.App) *cobra.Command {
	const what = "task show"
	return &cobra.Command{
		Use: "show KEY", Short: "show a user task and its variables", Example: "  payhub task show 2251799813685260",
		Args: kit.Arguments(1, 1, "one key"),
		RunE: func(c *cobra.Command, args []string) error {
			key, err := kit.ParseKey(what, args[0])
			if err != nil {
				return err
			}
			t, path := shownTask{Variables: map[string]json.RawMessage{}}, fmt.Sprint("/user-tasks/", key)
			if err := a.CallHTTP(c.Context(), what, kit.HTTPCall{Method: http.MethodGet, Path: "/v2" + path}, &t); err != nil {
				return err
			}
			variables, _, err := searchV2[struct{ Name, Value string }](c.Context(), a, what, path+"/variables", nil, 1000, "")
			if err != nil {
				return err
			}
			rows := [][]string{
				{"name", cmp.Or(t.Name, t.ElementID)},
				{"state", t.State},
				{"assignee", t.Assignee},
				{"candidate groups", strings.Join(t.CandidateGroups, ", ")},
				{"candidate users", strings.Join(t.CandidateUsers, ", ")},
				{"priority", fmt.Sprint(t.Priority)},
				{"created", t.CreationDate},
				{"due", t.DueDate},
				{"form", cmp.Or(t.FormKey, t.ExternalForm)},
				{"process", t.ProcessID},
				{"instance", t.InstanceKey},
			}
			for _, v := range variables {
				if t.Variables[v.Name] = json.RawMessage(v.Value); !json.Valid([]byte(v.Value)) { // masked
					t.Variables[v.Name], _ = json.Marshal(v.Value)
				}
				rows = append(rows, []string{"variable " + v.Name, v.Value})
			}
			return a.Print(t, func(w io.Writer) { kit.Table(w, []string{"TASK", args[0]}, rows) })
		},
	}
}

// taskAction makes a command that sends one request about a task; its first argument is the key.
func taskAction(a *kit.App, c *cobra.Command, method, path string, body func(args []string) (any, error)) *cobra.Command {
	what := "task " + c.Name()
	c.RunE = func(c *cobra.Command, args []string) error {
		key, err := kit.ParseKey(what, args[0])
		if err != nil {
			return err
		}
		call := kit.HTTPCall{Method: method, Path: fmt.Sprint("/v2/user-tasks/", key, path)}
		if call.Body, err = body(args); err != nil {
			return err
		}
		if err := a.CallHTTP(c.Context(), what, call, nil); err != nil {
			return err
		}
		return printDone(a, what, key)
	}
	return c
}

func taskAssignCommand(a *kit.App) *cobra.Command {
	c := &cobra.Command{
		Use: "assign KEY USER", Short: "assign a user task", Example: "  payhub task assign 2251799813685260 amina --claim",
		Args: kit.Arguments(2, 2, "a key and a user"),
	}
	claim := c.Flags().Bool("claim", false, "fail if another user has the task")
	return taskAction(a, c, http.MethodPost, "/assignment", func(args []string) (any, error) {
		return map[string]any{"assignee": args[1], "allowOverride": !*claim}, nil
	})
}

func taskUnassignCommand(a *kit.App) *cobra.Command {
	c := &cobra.Command{
		Use: "unassign KEY", Short: "remove the assignee of a user task", Example: "  payhub task unassign 2251799813685260",
		Args: kit.Arguments(1, 1, "one key"),
	}
	return taskAction(a, c, http.MethodDelete, "/assignee", func([]string) (any, error) { return nil, nil })
}

func taskCompleteCommand(a *kit.App) *cobra.Command {
	c := &cobra.Command{
		Use: "complete KEY", Short: "complete a user task", Args: kit.Arguments(1, 1, "one key"),
		Example: `  payhub task complete 2251799813685260 --vars '{"approved": true}'`,
	}
	vars := c.Flags().String("vars", "{}", "variables, a JSON object")
	action := c.Flags().String("action", "", "a name for the outcome, which listeners and the audit stream get (default complete)")
	ignoreForm := c.Flags().Bool("ignore-form", false, "complete the task even if a required field of its form has no value")
	return taskAction(a, c, http.MethodPost, "/completion", func(args []string) (any, error) {
		if !*ignoreForm {
			if err := checkTaskForm(c.Context(), a, args[0], *vars); err != nil {
				return nil, err
			}
		}
		return map[string]any{"variables": json.RawMessage(cmp.Or(*vars, "{}")), "action": *action}, kit.CheckVariables("task complete", *vars)
	})
}
