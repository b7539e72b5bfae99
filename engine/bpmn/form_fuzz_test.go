package bpmn

import (
	"strings"
	"testing"
)

func FuzzReadForm(f *testing.F) {
	for _, seed := range []string{`{"id":"review","versionTag":"a","components":[]}`, "\ufeff{\"id\":\"a\"}", `{"id":" "}`, `{"id":7}`, `[]`, `null`, `{`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, resource []byte) {
		switch form, err := ReadForm("a.form", resource); {
		case err == nil && strings.TrimSpace(form.ID) == "":
			t.Error("a form without an id was accepted")
		case err != nil && !strings.HasPrefix(err.Error(), "'a.form': "):
			t.Errorf("the error does not name the resource: %v", err)
		}
	})
}
