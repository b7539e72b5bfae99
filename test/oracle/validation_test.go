//go:build slow

package oracle

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/coretest"
)

// TestRecordValidation deploys the models of engine/bpmn/testdata/validation.txt whose verdict is "?" and records Zeebe's.
func TestRecordValidation(t *testing.T) {
	if !*updateFlag {
		t.Skip("only with -update: it records Zeebe's verdict on new models")
	}
	recordValidation(t, <-startPool(t, 1))
}

func recordValidation(t *testing.T, b *Backend) {
	const head = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" ` +
		`id="definitions" targetNamespace="http://bpmn.io/schema/bpmn">`
	path := filepath.Join(root, "engine", "bpmn", "testdata", "validation.txt")
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	cases := strings.SplitAfter(string(content), "\n=== ")
	for i, text := range cases {
		before, after, open := strings.Cut(text, "\n--- ?\n")
		if !open {
			continue
		}
		_, model, _ := strings.Cut(before, "\n")
		answer, err := b.Send(coretest.Request{Command: &coretest.Deploy{}, Resources: []coretest.Resource{
			{Name: "model.bpmn", Content: []byte(head + "\n" + model + "\n</definitions>\n")},
		}})
		if err != nil {
			t.Errorf("%s: %v", before, err)
			continue
		}
		verdict := "OK"
		if answer.Rejection != "" {
			verdict = strings.TrimPrefix(answer.Reason, "Expected to deploy new resources, but encountered the following errors:")
		}
		cases[i] = before + "\n--- " + strings.TrimSpace(verdict) + "\n" + after
	}
	write(t, path, strings.Join(cases, ""))
}
