package core_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/coretest"
)

// TestPublicSamplesGetZeebesVerdict deploys each of a set of public models, decisions and forms alone.
func TestPublicSamplesGetZeebesVerdict(t *testing.T) {
	folder := filepath.Join(corpus, "..", "camunda-models")
	index, err := os.ReadFile(filepath.Join(folder, "index.tsv"))
	if err != nil {
		t.Skipf("the samples are not part of the repository: %v", err)
	}
	rows := strings.Split(strings.TrimSpace(string(index)), "\n")[1:]
	for _, row := range rows {
		columns := strings.Split(row, "\t")
		name, verdict, b := columns[0], columns[1], &backend{}
		if err := b.Reset(); err != nil {
			t.Fatal(err)
		}
		resource := coretest.Resource{Name: name, Content: []byte(read(t, filepath.Join(folder, name)))}
		answer, err := b.Send(coretest.Request{Command: &coretest.Deploy{}, Resources: []coretest.Resource{resource}})
		if err != nil || (answer.Rejection == "") != (verdict == "deploys") {
			t.Errorf("Zeebe %s %s; got %+v, %v", verdict, name, answer, err)
		}
	}
	t.Logf("%d files", len(rows))
}
