package flows

import (
	"embed"
	"strings"
)

//go:embed payment/*.test.yaml
var scenarioFiles embed.FS

// Scenarios is the flow's scenario file for `payhub flow test`; nil if it has none.
func (f Flow) Scenarios() []byte {
	content, _ := scenarioFiles.ReadFile(strings.TrimSuffix(f.File, ".bpmn") + ".test.yaml")
	return content
}
