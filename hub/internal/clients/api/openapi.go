package api

import (
	_ "embed" // the description of the API
	"net/http"
	"sync"

	"github.com/goccy/go-yaml"
)

//go:embed openapi.yaml
var description []byte

// descriptionJSON is the same in JSON, for readers without a YAML parser, such as the page of /docs.
var descriptionJSON = sync.OnceValues(func() ([]byte, error) { return yaml.YAMLToJSON(description) })

// openAPI serves GET /openapi.yaml, the description of these endpoints.
func (a *API) openAPI(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/yaml")
	_, _ = w.Write(description) // a caller that has gone needs no answer
}

// openAPIJSON serves GET /openapi.json.
func (a *API) openAPIJSON(w http.ResponseWriter, _ *http.Request) {
	text, err := descriptionJSON()
	if err != nil {
		http.Error(w, "openapi.yaml cannot be shown as JSON", http.StatusInternalServerError) // a test reads it
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(text)
}
