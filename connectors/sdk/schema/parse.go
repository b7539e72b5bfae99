package schema

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
)

// Parse reads a schema that MarshalJSON wrote, so that it can be compared with today's. It knows the words that this
// package writes and no others: a schema with more would be taken for a looser one, and is refused.
func Parse(text []byte) (*Schema, error) {
	s, err := parse(text)
	if err != nil {
		return nil, fmt.Errorf("schema: %w", err)
	}
	definitions := map[string]*Schema{}
	for _, d := range s.Definitions {
		definitions[d.Name] = d.Schema
	}
	if err := s.link(definitions); err != nil {
		return nil, fmt.Errorf("schema: %w", err)
	}
	return s, nil
}

// words are a schema as it is written.
type words struct {
	Dialect     string          `json:"$schema"`
	Ref         string          `json:"$ref"`
	Title       string          `json:"title"`
	Description string          `json:"description"`
	Type        json.RawMessage `json:"type"`
	Properties  json.RawMessage `json:"properties"`
	Required    []string        `json:"required"`
	Additional  json.RawMessage `json:"additionalProperties"`
	Items       json.RawMessage `json:"items"`
	Default     json.RawMessage `json:"default"`
	WriteOnly   bool            `json:"writeOnly"`
	Definitions json.RawMessage `json:"$defs"`
	limitWords
}

type limitWords struct {
	Enum      []json.RawMessage `json:"enum"`
	Pattern   string            `json:"pattern"`
	Format    string            `json:"format"`
	Minimum   json.Number       `json:"minimum"`
	Maximum   json.Number       `json:"maximum"`
	MinLength json.Number       `json:"minLength"`
	MaxLength json.Number       `json:"maxLength"`
	MinItems  json.Number       `json:"minItems"`
	MaxItems  json.Number       `json:"maxItems"`
}

func parse(text []byte) (*Schema, error) {
	var w words
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&w); err != nil {
		return nil, err
	}
	s := &Schema{Dialect: w.Dialect, Title: w.Title, Description: w.Description, Secret: w.WriteOnly, Default: plain(w.Default)}
	s.Ref = strings.TrimPrefix(w.Ref, "#/$defs/")
	if err := s.parseType(w.Type); err != nil {
		return nil, err
	}
	var err error
	if s.Properties, err = parseFields(w.Properties, w.Required); err != nil {
		return nil, err
	}
	if s.Definitions, err = parseFields(w.Definitions, nil); err != nil {
		return nil, err
	}
	for _, inner := range []struct {
		text json.RawMessage
		to   **Schema
	}{{w.Additional, &s.Additional}, {w.Items, &s.Items}} {
		if len(inner.text) > 0 {
			if *inner.to, err = parse(inner.text); err != nil {
				return nil, err
			}
		}
	}
	return s, s.parseLimits(w.limitWords)
}

// parseType reads "string", or ["string", "null"].
func (s *Schema) parseType(text json.RawMessage) error {
	if len(text) == 0 {
		return nil
	}
	if text[0] == '"' {
		return json.Unmarshal(text, &s.Type)
	}
	var both []string
	if err := json.Unmarshal(text, &both); err != nil || len(both) != 2 || both[1] != "null" {
		return fmt.Errorf("type %s is not supported", text)
	}
	s.Type, s.Nullable = both[0], true
	return nil
}

func (s *Schema) parseLimits(w limitWords) (err error) {
	for _, e := range w.Enum {
		if string(e) != "null" {
			s.Enum = append(s.Enum, plain(e))
		}
	}
	s.Pattern, s.Format = w.Pattern, w.Format
	s.Min, s.Max = firstOf(w.Minimum, w.MinLength, w.MinItems), firstOf(w.Maximum, w.MaxLength, w.MaxItems)
	if s.Pattern != "" {
		_, err = regexp.Compile(s.Pattern)
	}
	return err
}

// parseFields reads an object of schemas in its order.
func parseFields(text json.RawMessage, required []string) ([]Field, error) {
	if len(text) == 0 {
		return nil, nil
	}
	must := map[string]bool{}
	for _, name := range required {
		must[name] = true
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	if t, err := decoder.Token(); err != nil || t != json.Delim('{') {
		return nil, fmt.Errorf("%.20s… is not an object of schemas", text)
	}
	out := []Field{}
	for decoder.More() {
		name, err := decoder.Token()
		if err != nil {
			return nil, err
		}
		var inner json.RawMessage
		if err := decoder.Decode(&inner); err != nil {
			return nil, err
		}
		s, err := parse(inner)
		if err != nil {
			return nil, fmt.Errorf("%v: %w", name, err)
		}
		out = append(out, Field{Name: fmt.Sprint(name), Required: must[fmt.Sprint(name)], Schema: s})
	}
	return out, nil
}

// link finds what references stand for.
func (s *Schema) link(definitions map[string]*Schema) error {
	if s.Ref != "" {
		if s.refers = definitions[s.Ref]; s.refers == nil {
			return fmt.Errorf("$ref to %s, which is not in $defs", s.Ref)
		}
		if s.refers.Ref != "" {
			return fmt.Errorf("$defs/%s is a $ref itself", s.Ref)
		}
	}
	for _, list := range [][]Field{s.Properties, s.Definitions} {
		for _, f := range list {
			if err := f.Schema.link(definitions); err != nil {
				return err
			}
		}
	}
	for _, inner := range []*Schema{s.Items, s.Additional} {
		if inner != nil {
			if err := inner.link(definitions); err != nil {
				return err
			}
		}
	}
	return nil
}

// plain is a JSON value as a tag has it: a text without quotation marks.
func plain(text json.RawMessage) string {
	var s string
	if json.Unmarshal(text, &s) == nil && s != "" {
		return s
	}
	return string(text)
}

func firstOf(numbers ...json.Number) string {
	for _, n := range numbers {
		if n != "" {
			return n.String()
		}
	}
	return ""
}
