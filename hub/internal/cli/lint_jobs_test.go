package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/authoring/lint"
	"github.com/payhub/payhub/hub/internal/cli/develop"
)

// collectionWith runs a job, and waits for M-PESA's result under a key.
func collectionWith(jobType, key string) develop.Resource {
	return develop.Resource{Name: "c.bpmn", Content: []byte(`<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
		xmlns:z="http://camunda.org/schema/zeebe/1.0" targetNamespace="t"><message id="m" name="transaction-request"><extensionElements>
		<z:subscription correlationKey="` + key + `"/></extensionElements></message><process id="wallet-green" isExecutable="true">
		<startEvent id="s"/><sequenceFlow id="a" sourceRef="s" targetRef="job"/>
		<serviceTask id="job"><extensionElements><z:taskDefinition type="` + jobType + `"/></extensionElements></serviceTask>
		<sequenceFlow id="b" sourceRef="job" targetRef="wait"/><receiveTask id="wait" messageRef="m"/></process></definitions>`)}
}

func TestLintWarnsOfABuiltInMessageWithAnotherKey(t *testing.T) {
	for key, warns := range map[string]bool{"=transactionId": false, "= transactionId": false, "=correlationId": true, "=quoteId": true} {
		file := lintOne(collectionWith("init-transfer", key), "")
		got := strings.Join(file.Warnings, "\n")
		if file.Error != "" || strings.Contains(got, "publishes it with the key transactionId") != warns {
			t.Errorf("%s: %s %s", key, file.Error, got)
		}
	}
}

func TestLintWarnsOfAJobThatIsNotDeclared(t *testing.T) {
	const bound, prompt = `flows: {collection: "{scheme}-{dfspid}"}`, "{type: prompt, step: collect, done: [paid=true]}"
	for _, c := range []struct {
		jobType, tenant string
		warns           bool
	}{
		{"prompt", bound, true},
		{"prompt", bound + ", jobs: [" + prompt + "]", false},
		{"prompt", bound + ", jobs: [" + prompt + ", {type: prompt, step: collect, done: [receipt]}]", false},
		{"prompt", "flows: {collection: other}", false},
		{"quote-green", bound, false},
		{"initiateTransfer", bound, false},
		{"initiateTransfer", bound + ", paymentHubEE: {enabled: true}", true},
		{"init-transfer", bound + ", paymentHubEE: {enabled: true}", false},
	} {
		settings := filepath.Join(t.TempDir(), "payhub.yaml")
		if err := os.WriteFile(settings, []byte("hub: {tenants: [{id: green, "+c.tenant+"}]}"), 0o600); err != nil {
			t.Fatal(err)
		}
		files := []lint.File{lintOne(collectionWith(c.jobType, "=transactionId"), "green")}
		err := develop.CheckSettings(files, settings)
		got := strings.Join(lint.Warnings(files), "\n")
		if err != nil || strings.Contains(got, "is not declared in the jobs of green") != c.warns {
			t.Errorf("%s with %s: %q, %v", c.jobType, c.tenant, got, err)
		}
	}
}
