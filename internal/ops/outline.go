package ops

import (
	"cmp"
	"context"
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"sync"
)

// outline has the parts of a BPMN model that records do not carry.
type outline struct {
	names     map[string]string // by the id of an element or process
	startForm string            // the id of the form that a start event of the process links
}

// mostOutlines is the size of the cache of outlines. A full cache is emptied.
const mostOutlines = 2000

// outlineCache keeps outlines by definition key. A definition never changes.
type outlineCache struct {
	mu    sync.Mutex
	byKey map[int64]*outline
}

// outline reads the model of a definition. It is empty if the definition has not reached the store yet.
func (s *Store) outline(ctx context.Context, definition int64) (*outline, error) {
	cache := &s.outlines
	cache.mu.Lock()
	o := cache.byKey[definition]
	cache.mu.Unlock()
	if o != nil {
		return o, nil
	}
	var process, model string
	err := s.one(ctx, "SELECT process_id, xml FROM definitions WHERE key = ?", []any{definition}, func(r row) error {
		return r.Scan(&process, &model)
	})
	if errors.Is(err, ErrNotFound) {
		return &outline{}, nil
	}
	if err != nil {
		return nil, err
	}
	o = readOutline(model, process)
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if cache.byKey == nil || len(cache.byKey) >= mostOutlines {
		cache.byKey = map[int64]*outline{}
	}
	cache.byKey[definition] = o
	return o, nil
}

// ElementNames returns the names of a model's elements by their ids. The result must not be changed.
func (s *Store) ElementNames(ctx context.Context, definition int64) (map[string]string, error) {
	o, err := s.outline(ctx, definition)
	if err != nil {
		return nil, err
	}
	return o.names, nil
}

// readOutline reads one process of a model. A YAML workflow has no names or forms, so its outline is empty.
func readOutline(model, process string) *outline {
	o := &outline{names: map[string]string{}}
	d := xml.NewDecoder(strings.NewReader(model))
	d.CharsetReader = func(_ string, stored io.Reader) (io.Reader, error) { return stored, nil } // the store holds UTF-8
	var path []xml.StartElement
	for {
		token, err := d.Token()
		if err != nil {
			return o
		}
		switch token := token.(type) {
		case xml.EndElement:
			path = path[:len(path)-1]
		case xml.StartElement:
			path = append(path, token)
			if len(path) > 1 && attribute(path[1], "id") == process {
				o.add(path[1:])
			}
		}
	}
}

// add notes the last XML element of a path that begins at the process.
func (o *outline) add(path []xml.StartElement) {
	e := path[len(path)-1]
	id, name := attribute(e, "id"), attribute(e, "name")
	if id != "" && name != "" {
		o.names[id] = name
	}
	if len(path) == 4 && path[1].Name.Local == "startEvent" && e.Name.Local == "formDefinition" {
		o.startForm = cmp.Or(o.startForm, attribute(e, "formId"))
	}
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Space == "" && a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// Models reads from the deployed models what records do not carry.
type Models struct{ store *Store }

// NewModels reads the models of a store.
func NewModels(store *Store) Models { return Models{store} }

// Name returns the name of an element or of the process in the model of a definition, or "" if it has none.
func (m Models) Name(ctx context.Context, definition int64, id string) (string, error) {
	o, err := m.store.outline(ctx, definition)
	if err != nil {
		return "", err
	}
	return o.names[id], nil
}

// StartFormID returns the id of the form that a start event of a definition links, or "" if there is none.
func (m Models) StartFormID(ctx context.Context, definition int64) (string, error) {
	o, err := m.store.outline(ctx, definition)
	if err != nil {
		return "", err
	}
	return o.startForm, nil
}
