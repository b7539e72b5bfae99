package coretest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// WriteRandom writes a model like Generate's to NAME.bpmn in a folder, with the resources that it links to, and returns the steps that
// deploy them. The second step deploys newer versions of those resources, so that a wrong binding shows.
func WriteRandom(folder, name string, pick Choice) ([]*Step, error) {
	model := generate(pick, true)
	files := [2][]Resource{{{Name: name + ".bpmn", Content: []byte(model)}}}
	if strings.Contains(model, `"called"`) {
		files[1] = []Resource{{Name: "called-second.bpmn", Content: []byte(secondCalled)}}
	}
	var steps []*Step
	for i, tag := range []string{"first", "second"} {
		for _, linked := range []struct{ usedBy, name, content string }{
			{"decisionId", "fee-%s.dmn", fmt.Sprintf(decisions, tag, i+1)},
			{"formId", "review-%s.form", fmt.Sprintf(`{"id":"review","versionTag":%q,"type":"default","components":[]}`+"\n", tag)},
			{"resourceId", "robot-%s.rpa", fmt.Sprintf(`{"id":"robot","versionTag":%q,"script":"log"}`+"\n", tag)},
		} {
			if strings.Contains(model, linked.usedBy) {
				files[i] = append(files[i], Resource{Name: fmt.Sprintf(linked.name, tag), Content: []byte(linked.content)})
			}
		}
		deploy := &Deploy{}
		for _, r := range files[i] {
			if err := writeAtomically(filepath.Join(folder, r.Name), name, r.Content); err != nil {
				return nil, err
			}
			deploy.Files = append(deploy.Files, r.Name)
		}
		if deploy.Files != nil {
			steps = append(steps, &Step{Command: deploy})
		}
	}
	return steps, nil
}

// writeAtomically replaces a file that other seeds may be reading.
func writeAtomically(path, seed string, content []byte) error {
	if err := os.WriteFile(path+"."+seed, content, 0o600); err != nil {
		return err
	}
	return os.Rename(path+"."+seed, path)
}

const secondCalled = definitionsTag + `  <bpmn:process id="called" isExecutable="true"><bpmn:startEvent id="second"/></bpmn:process>
</bpmn:definitions>
`

// decisions has a version tag and a factor to fill in. The table violates its hit policy if a is 3.
const decisions = `<?xml version="1.0" encoding="UTF-8"?>
<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" id="fees" name="Fees" namespace="http://payhub.example/random">
  <decision id="rate" name="Rate">
    <extensionElements><zeebe:versionTag value="%[1]s"/></extensionElements>
    <decisionTable id="rates" hitPolicy="UNIQUE">
      <input id="a_in" label="A"><inputExpression id="a_expression" typeRef="number"><text>a</text></inputExpression></input>
      <output id="rate_out" label="Rate" name="rate" typeRef="number"/>
      <rule id="low"><inputEntry id="low_in"><text>[2..3]</text></inputEntry><outputEntry id="low_out"><text>%[2]d</text></outputEntry></rule>
      <rule id="high"><inputEntry id="high_in"><text>&gt;= 3</text></inputEntry><outputEntry id="high_out"><text>%[2]d0</text></outputEntry></rule>
    </decisionTable>
  </decision>
  <decision id="fee" name="Fee">
    <extensionElements><zeebe:versionTag value="%[1]s"/></extensionElements>
    <variable id="fee_variable" name="fee"/>
    <informationRequirement id="fee_needs_rate"><requiredDecision href="#rate"/></informationRequirement>
    <literalExpression id="fee_expression"><text>rate * 5</text></literalExpression>
  </decision>
</definitions>
`
