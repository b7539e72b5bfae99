package rest

import (
	"bytes"
	"cmp"
	_ "embed" // the OpenAPI file
	"encoding/json/v2"
	"errors"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/goccy/go-yaml"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"
	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"github.com/payhub/payhub/internal/platform/jsonlimit"
)

//go:embed openapi.yaml
var openAPI []byte

var openAPIJSON = sync.OnceValue(func() []byte { return must(yaml.YAMLToJSON(openAPI)) })

// schemas are those of the OpenAPI file, by name.
var schemas = sync.OnceValue(func() map[string]*jsonschema.Schema {
	const location = "urn:payhub:v1"
	document := must(jsonschema.UnmarshalJSON(bytes.NewReader(openAPIJSON()))).(map[string]any)
	compiler := jsonschema.NewCompiler()
	compiler.AssertFormat()
	if err := compiler.AddResource(location, document); err != nil {
		panic(err)
	}
	all := map[string]*jsonschema.Schema{}
	for name := range document["components"].(map[string]any)["schemas"].(map[string]any) {
		all[name] = compiler.MustCompile(location + "#/components/schemas/" + name)
	}
	return all
})

// must is for the embedded file, which a test reads, and for values that were read from JSON.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func serveYAML(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/yaml")
	_, _ = w.Write(openAPI) // fails only if the caller is gone
}

func serveJSON(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(openAPIJSON())
}

// bodyLimits fit the largest request, which is a batch of 10,000 payments with 17 values each.
var bodyLimits = jsonlimit.Limits{Depth: 16, Items: 10_000, Members: 1_000, Values: 200_000}

// Decode validates the body against a schema of the OpenAPI file, and decodes it. An empty body is an empty object, and a
// member that is null is absent.
func (r *Request) Decode(schema string, into any) error {
	body := bytes.TrimPrefix(r.Content, []byte("\ufeff"))
	if len(body) == 0 {
		body = []byte("{}")
	}
	if exceeded := bodyLimits.Check(body); exceeded != nil {
		return Invalid(cmp.Or(exceeded.Field, "body"), "%s", exceeded.Reason)
	}
	var value any
	if err := json.Unmarshal(body, &value); err != nil { // it also rejects duplicate names and invalid UTF-8
		return Errorf(InvalidRequest, "the body is not valid JSON: %v", err)
	}
	if dropNulls(value) {
		body = must(json.Marshal(value))
	}
	if err := Check("body", schema, value); err != nil {
		return err
	}
	err := json.Unmarshal(body, into, json.RejectUnknownMembers(true))
	if wrong, ok := errors.AsType[*json.SemanticError](err); ok {
		return Invalid(strings.Join(slices.Collect(wrong.JSONPointer.Tokens()), "."), "cannot be read: %v", wrong.Err)
	}
	return err
}

// dropNulls removes the members that are null from the objects in a value, and reports whether there were any.
func dropNulls(value any) (dropped bool) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			dropped = dropNulls(item) || dropped
		}
	case map[string]any:
		for name, member := range value {
			if member == nil {
				delete(value, name)
			}
			dropped = dropNulls(member) || member == nil || dropped
		}
	}
	return dropped
}

// Check validates a named JSON value against a schema of the OpenAPI file.
func Check(name, schema string, value any) error {
	all := firstItemErrors(schemas()[schema], value)
	if len(all) < maxFieldErrors {
		all = validate(schemas()[schema], value, name)
	}
	if len(all) == 0 {
		return nil
	}
	slices.SortStableFunc(all, func(a, b FieldError) int { return cmp.Compare(a.Field, b.Field) })
	return InvalidFields(all)
}

// firstItemErrors validates the items of an object's arrays one by one, until it has as many errors as a response lists. The validator
// has no such limit, and would build the errors of every row.
func firstItemErrors(schema *jsonschema.Schema, value any) (all []FieldError) {
	object, _ := value.(map[string]any)
	for name, property := range schema.Properties {
		if property.Items2020 == nil {
			continue
		}
		items, _ := object[name].([]any)
		for i := 0; i < len(items) && len(all) < maxFieldErrors; i++ {
			all = append(all, validate(property.Items2020, items[i], "", name, strconv.Itoa(i))...)
		}
	}
	return all
}

// validate returns the errors of a value that lies at a path of the document named root.
func validate(schema *jsonschema.Schema, value any, root string, at ...string) []FieldError {
	if invalid, ok := errors.AsType[*jsonschema.ValidationError](schema.Validate(value)); ok {
		return fieldErrors(invalid, root, at)
	}
	return nil
}

// patternHints say in words what the patterns of some schemas want.
var patternHints = map[string]string{
	"Amount":   `must be a decimal number above zero, such as "10.50"`,
	"Currency": "must be three capital letters, such as USD",
	"Text":     "must be one line of text",
}

var english = message.NewPrinter(language.English)

func fieldErrors(e *jsonschema.ValidationError, root string, at []string) (all []FieldError) {
	add := func(detail string, member ...string) {
		field := cmp.Or(strings.Join(slices.Concat(at, e.InstanceLocation, member), "."), root)
		all = append(all, FieldError{Field: field, Detail: field + " " + detail})
	}
	switch k := e.ErrorKind.(type) {
	case *kind.Schema, *kind.Group, *kind.Reference, *kind.AllOf:
		for _, cause := range e.Causes {
			if _, ofKey := cause.ErrorKind.(*kind.PropertyNames); ofKey { // the library goes on to overwrite this error's location
				cause.InstanceLocation = e.InstanceLocation
			}
			all = append(all, fieldErrors(cause, root, at)...)
		}
	case *kind.Required:
		for _, name := range k.Missing {
			add("is required", name)
		}
	case *kind.AdditionalProperties:
		for _, name := range k.Properties {
			add("is not a field of this request", name)
		}
	case *kind.PropertyNames:
		add(fmt.Sprintf("has the key %.64q, which is too long or has other characters than visible ASCII", k.Property))
	case *kind.Type:
		add("must be a JSON " + strings.Join(k.Want, " or "))
	case *kind.MinLength:
		add(fmt.Sprintf("is too short: its least length is %d", k.Want))
	case *kind.MaxLength:
		add(fmt.Sprintf("must have at most %d characters", k.Want))
	case *kind.Pattern:
		add(cmp.Or(patternHints[path.Base(e.SchemaURL)], "must match "+k.Want))
	default:
		add("is invalid: " + k.LocalizedString(english))
	}
	return all
}
