package develop

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk/schema"
	"github.com/payhub/payhub/connectors/sdk/template"
)

// describe writes the element templates of a project into a folder. A Go connector does that for its arguments, and the other SDKs
// print a line for each job type because of the variable.
func (p *project) describe(ctx context.Context, dir string) error {
	dir, err := filepath.Abs(dir)
	if err := cmp.Or(err, os.MkdirAll(dir, 0o755)); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	command := exec.CommandContext(ctx, p.Command[0], slices.Concat(p.Command[1:], []string{"describe", dir})...)
	// An older SDK starts to work instead, and must not reach a gateway.
	command.Env = append(os.Environ(), "CONNECTOR_DESCRIBE=1", "ZEEBE_ADDRESS=127.0.0.1:0", "ZEEBE_GRPC_ADDRESS=")
	var log bytes.Buffer
	command.Dir, command.Stderr = p.dir, &log
	out, err := command.Output()
	if err != nil {
		return fmt.Errorf("the connector has not described itself, so its SDK may be too old: %w\n%.2000s", err, log.String())
	}
	for line := range bytes.Lines(out) {
		if !bytes.HasPrefix(line, []byte(`{"jobType"`)) { // The connector may print a log too.
			continue
		}
		if err := writeTemplate(line, dir); err != nil {
			return err
		}
	}
	return nil
}

func writeTemplate(description []byte, dir string) error {
	var described struct {
		JobType string
		Input   jsonSchema
	}
	if err := json.Unmarshal(description, &described); err != nil {
		return fmt.Errorf("the connector's description is invalid: %w", err)
	}
	text, err := template.ElementOfSchema(described.JobType, described.Input.convert(described.Input.Definitions, 0))
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, filepath.Base(described.JobType)+".json"), text, 0o644)
}

// jsonSchema has what a form needs of the schemas of Pydantic, Zod and the Java SDK. The connector still validates the rest.
type jsonSchema struct {
	Ref         string                `json:"$ref"`
	Definitions map[string]jsonSchema `json:"$defs"`
	Type        any
	Description string
	AnyOf       []jsonSchema
	Enum        []any
	Properties  map[string]jsonSchema
	Required    []string
}

// maxSchemaDepth ends the fields of a type that contains itself.
const maxSchemaDepth = 8

func (s jsonSchema) convert(definitions map[string]jsonSchema, depth int) *schema.Schema {
	if depth > maxSchemaDepth {
		return &schema.Schema{}
	}
	if other, refers := s.standsFor(definitions); refers {
		converted := other.convert(definitions, depth+1)
		converted.Description = cmp.Or(s.Description, converted.Description)
		return converted
	}
	converted := &schema.Schema{Description: s.Description}
	converted.Type, _ = s.Type.(string) // Several types need an expression.
	for _, value := range s.Enum {
		converted.Enum = append(converted.Enum, fmt.Sprint(value))
	}
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		field := schema.Field{Name: name, Required: slices.Contains(s.Required, name), Schema: s.Properties[name].convert(definitions, depth+1)}
		converted.Properties = append(converted.Properties, field)
	}
	return converted
}

// standsFor resolves a reference, an optional value, and a decimal, which may be a number or a string.
func (s jsonSchema) standsFor(definitions map[string]jsonSchema) (other jsonSchema, found bool) {
	if s.Ref != "" {
		return definitions[strings.TrimPrefix(s.Ref, "#/$defs/")], true
	}
	choices := slices.DeleteFunc(slices.Clone(s.AnyOf), func(choice jsonSchema) bool { return choice.Type == "null" })
	if len(choices) == 1 {
		return choices[0], true
	}
	if i := slices.IndexFunc(choices, func(choice jsonSchema) bool { return choice.Type == "string" }); i >= 0 {
		return choices[i], true
	}
	return other, false
}
