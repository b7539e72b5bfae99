package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/payhub/payhub/engine/record"
)

// defaultCaller orders a case's payments and responds to its questions, unless the case names another.
const defaultCaller = "scenario"

// userSpec is a signed-in user who may work on user tasks.
type userSpec struct {
	Groups []string `yaml:"groups"`
}

// validateUser checks the keys by and forbidden of a response.
func (s setup) validateUser(r response) error {
	_, isKnown := s.Users[r.By]
	switch {
	case r.concernsUser() && r.Complete == nil:
		return errors.New("by and forbidden go only with complete")
	case r.By != "" && !isKnown:
		return fmt.Errorf("by names %s, who is not among the users", r.By)
	}
	return nil
}

func (r response) concernsUser() bool { return r.By != "" || r.Forbidden != "" }

// completeTask completes a user task as the response's user, or else as a program.
func (r *run) completeTask(w *work, with response) error {
	variables, err := document(with.Complete)
	if err != nil {
		return err
	}
	_, err = r.engine.send(w.key, record.UserTaskComplete, &record.UserTask{
		Variables: variables, TenantID: record.DefaultTenant,
		Request: record.TaskRequest{User: with.By}, UserGroups: r.Setup.Users[with.By].Groups, Actor: record.Actor{Name: with.By},
	})
	return with.checkCompletion(w.element, err)
}

// checkCompletion compares the rejection of a completion, or nil, with what the response expects.
func (r response) checkCompletion(element string, rejection error) error {
	switch {
	case r.Forbidden == "":
		return rejection
	case rejection == nil:
		return fmt.Errorf("%s has completed the task %s, want a rejection with %q", cmp.Or(r.By, "a program"), element, r.Forbidden)
	case !strings.Contains(rejection.Error(), r.Forbidden):
		return fmt.Errorf("the task %s has rejected its completion with %q, want %q", element, rejection, r.Forbidden)
	}
	return nil
}
