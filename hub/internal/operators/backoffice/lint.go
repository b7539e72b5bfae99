package backoffice

import (
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/authoring/lint"
)

// maxLintedFiles keeps a body of empty files from costing more than a deployment.
const maxLintedFiles = 1000

// lintModels serves POST /api/v1/lint.
func lintModels(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	var body struct {
		Files []struct {
			Name string `json:"name"`
			Text string `json:"text"`
		} `json:"files"`
	}
	if err := r.readUpTo(lint.MaxDeployment, &body); err != nil {
		return nil, err
	}
	if len(body.Files) == 0 || len(body.Files) > maxLintedFiles {
		return nil, wrong("files must have 1 to %d files", maxLintedFiles)
	}
	var resources []sdk.Resource
	for _, f := range body.Files {
		resources = append(resources, sdk.Resource{Name: f.Name, Content: []byte(f.Text)})
	}
	return map[string][]string{"warnings": lint.Warnings(lint.All(r.Context(), resources, "", time.Now()))}, r.Context().Err()
}
