package core_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/coretest"
)

func TestPublicCamundaFilesGetZeebesVerdict(t *testing.T) {
	const folder = "../../../shared/corpora/camunda-models"
	index, err := os.ReadFile(filepath.Join(folder, "index.tsv"))
	if err != nil {
		t.Skipf("shared/corpora/camunda-models is missing: %v", err)
	}
	rows := strings.Split(strings.TrimSpace(string(index)), "\n")[1:]
	for _, row := range rows {
		fields := strings.Split(row, "\t")
		b := &backend{}
		if err := b.Reset(); err != nil {
			t.Fatal(err)
		}
		file := coretest.Resource{Name: fields[0], Content: []byte(read(t, filepath.Join(folder, fields[0])))}
		answer, err := b.Send(coretest.Request{Command: &coretest.Deploy{}, Resources: []coretest.Resource{file}})
		if err != nil || (answer.Rejection == "") != (fields[1] == "deploys") {
			t.Errorf("Zeebe %s %s; got %+v, %v", fields[1], file.Name, answer, err)
		}
	}
	t.Logf("%d files", len(rows))
}
