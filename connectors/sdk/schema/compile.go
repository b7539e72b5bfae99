package schema

import (
	"encoding/json"
	"errors"
	"net/mail"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// Validator checks values against a schema as it was when it was compiled. It is safe for concurrent use.
type Validator struct {
	schema   *Schema
	compiled *jsonschema.Schema
}

// Compile prepares the schema for many checks. It fails if a limit or a pattern is not valid in JSON Schema.
func (s *Schema) Compile() (*Validator, error) {
	compiler := jsonschema.NewCompiler()
	compiler.DefaultDraft(jsonschema.Draft2020)
	compiler.AssertFormat()
	for name, valid := range formats {
		compiler.RegisterFormat(&jsonschema.Format{Name: name, Validate: func(value any) error {
			if text, ok := value.(string); ok && !valid(text) {
				return errFormat
			}
			return nil
		}})
	}
	compiler.RegisterFormat(&jsonschema.Format{Name: digitsFormat, Validate: func(value any) error {
		if number, ok := value.(json.Number); ok && strings.ContainsAny(number.String(), ".eE") {
			return errFormat
		}
		return nil
	}})
	definitions := object{}
	document := s.document(false, definitions)
	document["$defs"] = definitions
	const location = "urn:payhub:schema"
	if err := compiler.AddResource(location, document); err != nil {
		return nil, err
	}
	compiled, err := compiler.Compile(location)
	if err != nil {
		return nil, err
	}
	return &Validator{s, compiled}, nil
}

type object = map[string]any

// digitsFormat rejects 1.0 and 1e3, which are integers in JSON Schema but not for encoding/json.
const digitsFormat = "digits"

// document returns the JSON Schema to validate with. Unlike the published one, it states what the package's documentation promises: a
// required field is never null, an optional one may always be, and only the listed formats are checked.
func (s *Schema) document(required bool, definitions object) object {
	d := object{}
	switch {
	case s.refers != nil:
		if definitions[s.Ref] == nil {
			definitions[s.Ref] = true // ends the recursion
			definitions[s.Ref] = s.refers.document(false, definitions)
		}
		d = object{"$ref": "#/$defs/" + url.PathEscape(escape(s.Ref))}
		if s.Nullable && !required {
			d = object{"if": object{"type": "null"}, "else": d}
		}
		return d
	case s.Type != "" && s.Nullable && !required:
		d["type"] = []any{s.Type, "null"}
	case s.Type != "":
		d["type"] = s.Type
	case required:
		d["not"] = object{"type": "null"}
	}
	properties, names := object{}, []any{}
	for _, f := range s.Properties {
		if _, twice := properties[f.Name]; f.Required && !twice {
			names = append(names, f.Name)
		}
		properties[f.Name] = f.Schema.document(f.Required, definitions)
	}
	d["properties"], d["required"] = properties, names
	if s.Additional != nil {
		d["additionalProperties"] = s.Additional.document(false, definitions)
	}
	if s.Items != nil {
		d["items"] = s.Items.document(false, definitions)
	}
	s.addLimits(d)
	return d
}

func (s *Schema) addLimits(d object) {
	if s.Pattern != "" {
		d["pattern"] = s.Pattern
	}
	if s.Type == "integer" {
		d["format"] = digitsFormat
	} else if formats[s.Format] != nil {
		d["format"] = s.Format
	}
	for prefix, limit := range map[string]string{"min": s.Min, "max": s.Max} {
		if _, err := strconv.ParseUint(limit, 10, 31); err == nil {
			d[prefix+"Length"], d[prefix+"Items"] = json.Number(limit), json.Number(limit)
		}
		if number, ok := bounded(json.Number(limit)); ok {
			d[prefix+"imum"] = number
		}
	}
	if len(s.Enum) == 0 {
		return
	}
	var values []any
	var quoted []string
	for _, value := range s.Enum {
		values, quoted = append(values, value), append(quoted, regexp.QuoteMeta(value))
		if number, ok := bounded(json.Number(value)); ok && s.Type != "string" {
			values = append(values, number)
		}
	}
	d["if"], d["then"] = object{"type": []any{"string", "number"}}, object{"enum": values}
	if s.IgnoreCase {
		d["then"] = object{"pattern": "(?i)^(?:" + strings.Join(quoted, "|") + ")$"}
	}
}

var errFormat = errors.New("wrong format")

var uuid = regexp.MustCompile(`^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$`)

// formats are those that are checked. They replace the validator's own, which also accept what Go's parsers reject, such as leap seconds.
var formats = map[string]func(string) bool{
	"date":      func(v string) bool { _, err := time.Parse(time.DateOnly, v); return err == nil },
	"date-time": func(v string) bool { _, err := time.Parse(time.RFC3339, v); return err == nil },
	"email":     func(v string) bool { a, err := mail.ParseAddress(v); return err == nil && a.Address == v },
	"uri":       func(v string) bool { u, err := url.Parse(v); return err == nil && u.IsAbs() },
	"uuid":      uuid.MatchString,
}
