package core_test

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/coretest"
	"github.com/payhub/payhub/engine/record"
)

func modelText(t *testing.T, name string) string {
	return read(t, filepath.Join(testdata, "models", name))
}

// deployAll deploys pairs of a name and a text.
func (c *cluster) deployAll(files ...string) *record.Deployment {
	c.Helper()
	d := &record.Deployment{TenantID: record.DefaultTenant}
	for file := range slices.Chunk(files, 2) {
		d.Resources = append(d.Resources, record.DeploymentResource{ResourceName: file[0], Resource: []byte(file[1])})
	}
	return c.must(1, -1, record.DeploymentCreate, d).Value.(*record.Deployment)
}

func TestDecisionsAndFormsGetANewVersionWhenTheyChange(t *testing.T) {
	c := newCluster(t, 1)
	fees, form, bound := modelText(t, "fees.dmn"), modelText(t, "review.form"), modelText(t, "decision_bound.bpmn")
	for i, step := range []struct {
		files []string
		want  []int32 // of the DMN resource, its first decision and the form
	}{
		{[]string{"a.dmn", fees, "a.form", form}, []int32{1, 1, 1}},
		{[]string{"a.dmn", fees, "a.form", form}, []int32{1, 1, 1}},
		{[]string{"a.dmn", fees + " ", "a.form", form}, []int32{2, 2, 1}},
		{[]string{"b.dmn", strings.Replace(fees, `id="fees"`, `id="other"`, 1), "a.form", form + " "}, []int32{1, 3, 2}},
		{[]string{"a.dmn", fees + " ", "a.form", form + " "}, []int32{3, 4, 2}}, // takes its decisions back
		{[]string{"a.dmn", fees + " ", "a.form", form + " ", "a.bpmn", bound}, []int32{4, 5, 3}},
		{[]string{"a.dmn", fees + " ", "a.form", form + " ", "a.bpmn", bound}, []int32{4, 5, 3}},
	} {
		d := c.deployAll(step.files...)
		got := []int32{d.DecisionRequirementsMetadata[0].DecisionRequirementsVersion, d.DecisionsMetadata[0].Version, d.FormMetadata[0].Version}
		if !slices.Equal(got, step.want) {
			t.Errorf("deployment %d: versions %v, want %v", i+1, got, step.want)
		}
	}
}

func TestEveryPartitionKnowsDecisionsAndForms(t *testing.T) {
	c := newCluster(t, 2, "fees.dmn", "service_task.bpmn", "review.form")
	c.deployAll("fees.dmn", modelText(t, "fees_2.dmn"), "a.bpmn", modelText(t, "decision_bound.bpmn"))
	c.add()
	c.must(1, -1, record.RoutingUpdate, &record.Routing{Partitions: 3})
	for partition := int32(1); partition <= 3; partition++ {
		if got, want := c.member(partition).core.Definitions(), c.member(1).core.Definitions(); !slices.Equal(got, want) || len(got) != 5 {
			t.Errorf("partition %d knows %v, partition 1 %v", partition, got, want)
		}
		variables, _ := document(`{"amount":5}`)
		answer := c.must(partition, -1, record.DecisionEvaluationEvaluate, &record.DecisionEvaluation{
			DecisionID: "fee", Variables: variables, TenantID: record.DefaultTenant,
		})
		if v := answer.Value.(*record.DecisionEvaluation); v.DecisionOutput != "20" || v.DecisionVersion != 2 || v.EvaluatedDecisions[0].DecisionVersion != 2 {
			t.Errorf("partition %d: %+v", partition, v)
		}
	}
}

func TestBindingsChooseTheVersionOfAForm(t *testing.T) {
	for binding, version := range map[string]int{`bindingType="deployment"`: 0, `bindingType="versionTag" versionTag="b"`: 1, ``: 2} {
		c := newCluster(t, 1)
		process := strings.Replace(modelText(t, "user_task_form.bpmn"), `formId="review"`, `formId="review" `+binding, 1)
		forms := []*record.Deployment{
			c.deployAll("a.bpmn", process, "a.form", `{"id":"review"}`),
			c.deployAll("a.form", `{"id":"review","versionTag":"b"}`),
			c.deployAll("a.form", `{"id":"review","versionTag":"c"}`),
		}
		c.create(1, "user_task_form", "{}")
		created := c.records[slices.IndexFunc(c.records, func(r coretest.Record) bool { return r.Event("JOB") })]
		got := created.Value["customHeaders"].(map[string]any)["io.camunda.zeebe:formKey"]
		if want := strconv.FormatInt(forms[version].FormMetadata[0].FormKey, 10); got != want {
			t.Errorf("%s: form %v, want %s", binding, got, want)
		}
	}
}
