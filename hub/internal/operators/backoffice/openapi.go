package backoffice

import (
	_ "embed" // the description of the API
	"net/http"
	"strings"
	"sync"

	"github.com/goccy/go-yaml"
)

//go:embed openapi.yaml
var description []byte

// descriptionJSON is the same in JSON, for readers without a YAML parser, such as the page of /docs.
var descriptionJSON = sync.OnceValues(func() ([]byte, error) { return yaml.YAMLToJSON(description) })

// openAPI serves GET /api/v1/openapi.yaml and /api/v1/openapi.json, the description of these endpoints.
func (a *API) openAPI(w http.ResponseWriter, r *http.Request) {
	kind, text := "application/yaml", description
	if strings.HasSuffix(r.URL.Path, ".json") {
		var err error
		if kind, text, err = a.asJSON(); err != nil {
			a.answer(w, r, nil, err) // a test reads it
			return
		}
	}
	w.Header().Set("Content-Type", kind)
	_, _ = w.Write(text) // a caller that has gone needs no answer
}

func (a *API) asJSON() (string, []byte, error) {
	text, err := descriptionJSON()
	return "application/json", text, err
}
