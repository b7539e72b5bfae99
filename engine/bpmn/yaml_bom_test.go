package bpmn

import "testing"

func TestAWorkflowWithAByteOrderMark(t *testing.T) {
	if _, err := Read("n.yaml", []byte("\ufeffname: n\ntasks:\n- {id: a, type: t}\n")); err != nil {
		t.Error(err)
	}
}
