package backoffice

import (
	"errors"
	"io"
	"net/http"

	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/internal/ops"
)

// DefinitionDetail is a process definition with what happens at its elements. Its model is at …/xml.
type DefinitionDetail struct {
	ops.Definition
	Elements []ops.ElementCount `json:"elements"`
	// Outcomes is nil unless the request asks for it.
	Outcomes *ops.Outcomes `json:"outcomes,omitempty"`
}

// listDefinitions serves GET /api/v1/definitions.
func (a *instanceAPI) listDefinitions(r *request) (any, error) {
	q, err := r.parameters("processDefinitionId", "latest")
	if err != nil {
		return nil, err
	}
	latest, err := q.flag("latest")
	if err != nil {
		return nil, err
	}
	return a.store.Definitions(r.Context(), ops.DefinitionFilter{ProcessID: q.Get("processDefinitionId"), Latest: latest}, q.page)
}

// showDefinition serves GET /api/v1/definitions/{key}.
func (a *instanceAPI) showDefinition(r *request) (any, error) {
	q, err := r.query("outcomes")
	if err != nil {
		return nil, err
	}
	withOutcomes, err := q.flag("outcomes")
	if err != nil {
		return nil, err
	}
	key, err := r.key("key", "a process definition")
	if err != nil {
		return nil, err
	}
	var d DefinitionDetail
	if d.Definition, err = a.store.Definition(r.Context(), key); err != nil {
		return nil, err
	}
	d.XML = ""
	if withOutcomes {
		outcomes, err := a.store.OutcomesOf(r.Context(), key)
		if err != nil {
			return nil, err
		}
		d.Outcomes = &outcomes
	}
	d.Elements, err = a.store.ElementCounts(r.Context(), key)
	return d, err
}

// definitionXML serves GET /api/v1/definitions/{key}/xml: the model as it was deployed. It is somebody else's text, so a
// browser must not take it for a page.
func (a *instanceAPI) definitionXML(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	key, err := r.key("key", "a process definition")
	if err != nil {
		return nil, err
	}
	d, err := a.store.Definition(r.Context(), key)
	if err != nil {
		return nil, err
	}
	return document{"application/xml; charset=utf-8", func(w io.Writer) error {
		_, err := io.WriteString(w, d.XML)
		return err
	}}, nil
}

// planRollback serves GET /api/v1/definitions/{key}/rollback.
func (a *instanceAPI) planRollback(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	key, err := r.key("key", "a process definition")
	if err != nil {
		return nil, err
	}
	plan, err := deployed.New(a.store).Rollback(r.Context(), key)
	if errors.Is(err, deployed.ErrIncomplete) {
		return nil, refuse(http.StatusConflict, "deploy the earlier files with payhub deploy", "%v", err)
	}
	return plan, err
}

// document is an answer that is not JSON.
type document struct {
	kind  string
	write func(io.Writer) error
}

// send writes the document. What goes wrong on the way cuts the answer off: half of a document must not pass for all of it.
func (d document) send(w http.ResponseWriter) error {
	h := w.Header()
	h.Set("Content-Type", d.kind)
	h.Set("Content-Security-Policy", "default-src 'none'; sandbox")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Control", "no-store")
	return d.write(w)
}
