package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/goccy/go-yaml"
)

func TestTheComposedConfigurationIsAccepted(t *testing.T) {
	if r := payhub(nil, "config", "show", "--config", "../../../deploy/compose/payhub.yaml"); r.code != 0 {
		t.Error(r.err)
	}
	files, err := filepath.Glob("../../../deploy/compose/*")
	if err != nil || len(files) == 0 {
		t.Fatal("there are no files to compose", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		var content map[string]any
		if err != nil || yaml.Unmarshal(text, &content) != nil || len(content) == 0 {
			t.Errorf("%s is no YAML: %v", file, err)
		}
	}
}
