// Package template shows handlers to people who model processes: as an element template of Camunda Modeler, and as a
// page of documentation. Both are made from the handler's input and output types, so that they cannot lie.
//
// This package is not part of the supported API, and may change in any release.
package template

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/schema"
)

// element is an element template, as published for Camunda 8 (npm @camunda/zeebe-element-templates-json-schema).
type element struct {
	Name        string     `json:"name"`
	ID          string     `json:"id"`
	Description string     `json:"description,omitempty"`
	Version     int        `json:"version"`
	AppliesTo   []string   `json:"appliesTo"`
	ElementType valueOf    `json:"elementType"`
	Groups      []group    `json:"groups"`
	Properties  []property `json:"properties"`
}

type valueOf struct {
	Value string `json:"value"`
}

type group struct {
	ID    string `json:"id"`
	Label string `json:"label"`
}

type property struct {
	ID          string       `json:"id,omitempty"`
	Label       string       `json:"label,omitempty"`
	Description string       `json:"description,omitempty"`
	Group       string       `json:"group,omitempty"`
	Type        string       `json:"type"`
	Value       any          `json:"value,omitempty"`
	Choices     []choice     `json:"choices,omitempty"`
	Feel        string       `json:"feel,omitempty"`
	Optional    bool         `json:"optional,omitempty"`
	Binding     binding      `json:"binding"`
	Constraints *constraints `json:"constraints,omitempty"`
}

type choice struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

type binding struct {
	Type     string `json:"type"`
	Name     string `json:"name,omitempty"`
	Key      string `json:"key,omitempty"`
	Property string `json:"property,omitempty"`
}

type constraints struct {
	NotEmpty  bool     `json:"notEmpty,omitempty"`
	MinLength int      `json:"minLength,omitempty"`
	MaxLength int      `json:"maxLength,omitempty"`
	Pattern   *pattern `json:"pattern,omitempty"`
}

type pattern struct {
	Value   string `json:"value"`
	Message string `json:"message"`
}

// Element is the element template of a handler, JSON for Camunda Modeler: a field per input variable (of nested ones
// too), and the headers that shape the answer, errors and retries.
func Element(h sdk.Handler) ([]byte, error) {
	return write(h.Type(), h.Description(), h.Input(), headers())
}

// ElementOfSchema is the element template of a job type whose worker is not written with the Go SDK, and so reads no task headers.
func ElementOfSchema(jobType string, input *schema.Schema) ([]byte, error) {
	isHeader := func(p property) bool { return p.Binding.Type == "zeebe:taskHeader" }
	return write(jobType, sdk.Description{}, input, slices.DeleteFunc(headers(), isHeader))
}

func write(jobType string, d sdk.Description, input *schema.Schema, further []property) ([]byte, error) {
	e := element{
		Name: cmp.Or(d.Title, jobType), ID: "payhub:" + jobType, Description: d.Text, Version: max(d.Version, 1),
		AppliesTo: []string{"bpmn:Task"}, ElementType: valueOf{"bpmn:ServiceTask"},
		Groups: []group{{"input", "Input"}, {"output", "Output mapping"}, {"error", "Error handling"}, {"retries", "Retries"}},
		Properties: []property{{
			Type: "Hidden", Value: jobType, Binding: binding{Type: "zeebe:taskDefinition", Property: "type"},
		}},
	}
	e.Properties = append(e.Properties, inputs(input, "", "", true)...)
	e.Properties = append(e.Properties, further...)
	var b bytes.Buffer
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	err := encoder.Encode(e)
	return b.Bytes(), err
}

func title(h sdk.Handler) string { return cmp.Or(h.Description().Title, h.Type()) }

// inputs are the properties of an object's fields; required is false below an object that may be absent.
func inputs(s *schema.Schema, prefix, label string, required bool) (out []property) {
	for _, f := range s.Properties {
		name, words := prefix+f.Name, strings.TrimSpace(label+" "+cmp.Or(f.Schema.Title, wordsOf(f.Name)))
		if f.Schema.Type == "object" && len(f.Schema.Properties) > 0 {
			out = append(out, inputs(f.Schema, name+".", words+":", required && f.Required)...)
			continue
		}
		out = append(out, input(f.Schema, name, words, required && f.Required))
	}
	return out
}

// input is the property of one variable.
func input(s *schema.Schema, name, label string, required bool) property {
	p := property{
		ID: name, Label: label, Description: s.Description, Group: "input", Optional: !required,
		Binding: binding{Type: "zeebe:input", Name: name}, Type: "String", Feel: "optional",
	}
	if s.Secret {
		p.Description = strings.TrimSpace(p.Description + " May refer to a secret: {{secrets.NAME}}.")
	}
	if s.Default != "" {
		p.Value = s.Default
	}
	switch {
	case s.Type == "string" && len(s.Enum) > 0:
		p.Type, p.Feel = "Dropdown", ""
		for _, v := range s.Enum {
			p.Choices = append(p.Choices, choice{v, v})
		}
	case s.Type == "string":
		p.Constraints = textConstraints(s)
	case s.Type == "boolean":
		p.Type, p.Feel = "Boolean", "static"
		if s.Default != "" {
			p.Value = s.Default == "true"
		}
	case s.Type == "integer" || s.Type == "number":
		p.Type, p.Feel = "Number", "static"
		if s.Default != "" {
			p.Value = json.Number(s.Default)
		}
	default: // a list, a map, anything: only an expression can make it
		p.Type, p.Feel = "Text", "required"
		if s.Default != "" {
			p.Value = "=" + s.Default
		}
	}
	if required {
		if p.Constraints == nil {
			p.Constraints = &constraints{}
		}
		p.Constraints.NotEmpty = true
	} else {
		p.Constraints = nil // an optional property may have none
	}
	return p
}

func textConstraints(s *schema.Schema) *constraints {
	c := &constraints{}
	c.MinLength, _ = strconv.Atoi(s.Min) // a limit that is no whole number limits no text
	c.MaxLength, _ = strconv.Atoi(s.Max)
	if s.Pattern != "" {
		c.Pattern = &pattern{s.Pattern, "must match " + s.Pattern}
	}
	return c
}

// wordsOf are the words of a name in camel case: "partyIdType" is "Party id type".
func wordsOf(name string) string {
	var b strings.Builder
	for i, r := range name {
		switch {
		case i == 0:
			b.WriteString(strings.ToUpper(string(r)))
		case r >= 'A' && r <= 'Z':
			b.WriteString(" " + strings.ToLower(string(r)))
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

// headers are the properties that every handler has: those that the SDK reads from the task's headers.
func headers() []property {
	header := func(key, label, description, group, kind, feel string) property {
		return property{
			ID: key, Label: label, Description: description, Group: group, Type: kind, Feel: feel, Optional: true,
			Binding: binding{Type: "zeebe:taskHeader", Key: key},
		}
	}
	return []property{
		header(sdk.HeaderResultVariable, "Result variable", "Name of the variable for the whole result", "output", "String", ""),
		header(sdk.HeaderResultExpression, "Result expression", "Context of variables computed from the result", "output", "Text", "required"),
		header(sdk.HeaderErrorExpression, "Error expression", "bpmnError(code, message) or jobError(message), or null", "error", "Text", "required"),
		{
			ID: "retries", Label: "Retries", Description: "How often the task may be tried", Group: "retries", Type: "String", Value: "3",
			Feel: "optional", Binding: binding{Type: "zeebe:taskDefinition", Property: "retries"},
		},
		header(sdk.HeaderRetryBackoff, "Retry backoff", "ISO-8601 duration between attempts; empty means exponential backoff", "retries", "String", ""),
	}
}

// Page is the documentation of a handler, in Markdown.
func Page(h sdk.Handler) []byte {
	var b bytes.Buffer
	d := h.Description()
	fmt.Fprintf(&b, "# %s\n\n", title(h))
	if d.Text != "" {
		fmt.Fprintf(&b, "%s\n\n", d.Text)
	}
	fmt.Fprintf(&b, "Job type: `%s`\n\n## Input\n\n", h.Type())
	table(&b, h.Input(), true)
	b.WriteString("## Output\n\n")
	table(&b, h.Output(), false)
	if h.IsMappedOnly() {
		b.WriteString("The task sets only the variables that `resultVariable` or `resultExpression` makes of these.")
	} else {
		b.WriteString("These become process variables unless `resultVariable` or `resultExpression` is set.")
	}
	b.WriteString("\n\n## Errors\n\n| Code | Meaning |\n|---|---|\n")
	fmt.Fprintf(&b, "| `%s` | validation failed; the variable `invalidInput` names the field |\n", sdk.CodeInvalidInput)
	for _, e := range d.Errors {
		fmt.Fprintf(&b, "| `%s` | %s |\n", e.Code, cell(e.Meaning))
	}
	b.WriteString("\n## Lost responses\n\n")
	if h.Resolves() {
		b.WriteString("The outcome is resolved before any retry, and a retry uses the same idempotency key.\n")
	} else {
		b.WriteString("The request is safe to repeat and is retried.\n")
	}
	return b.Bytes()
}

// table lists an object's fields, nested ones too. Only inputs have the column Required.
func table(b *bytes.Buffer, s *schema.Schema, input bool) {
	if len(s.Properties) == 0 {
		b.WriteString("None.\n\n")
		return
	}
	for _, row := range append([][]string{{"Field", "Type", "Required", "Meaning"}, {"---", "---", "---", "---"}}, rowsOf(s, "", true)...) {
		if !input {
			row = slices.Delete(row, 2, 3)
		}
		fmt.Fprintf(b, "| %s |\n", strings.Join(row, " | "))
	}
	b.WriteString("\n")
}

func rowsOf(s *schema.Schema, prefix string, required bool) (rows [][]string) {
	for _, f := range s.Properties {
		must := required && (f.Required || f.RequiredByHandler)
		word := "no"
		if must {
			word = "yes"
		}
		rows = append(rows, []string{"`" + prefix + f.Name + "`", cell(typeOf(f.Schema)), word, cell(meaning(f.Schema))})
		rows = append(rows, rowsOf(f.Schema, prefix+f.Name+".", must)...)
		if f.Schema.Items != nil {
			rows = append(rows, rowsOf(f.Schema.Items, prefix+f.Name+"[].", must)...)
		}
	}
	return rows
}

func typeOf(s *schema.Schema) string {
	switch {
	case s.Ref != "":
		return s.Ref
	case s.Items != nil:
		return "list of " + typeOf(s.Items)
	case s.Type == "":
		return "any"
	case s.Format != "":
		return s.Format
	}
	return s.Type
}

// meaning is the doc and the limits of a field.
func meaning(s *schema.Schema) string {
	parts := []string{}
	for _, part := range []struct{ words, value string }{
		{"", s.Description}, {"one of ", strings.Join(s.Enum, ", ")}, {"matches ", s.Pattern}, {"at least ", s.Min}, {"at most ", s.Max}, {"default ", s.Default},
	} {
		if part.value != "" {
			parts = append(parts, part.words+part.value)
		}
	}
	if s.Secret {
		parts = append(parts, "may refer to a secret")
	}
	return strings.ReplaceAll(strings.Join(parts, "; "), ".; ", "; ")
}

func cell(text string) string {
	return strings.ReplaceAll(strings.ReplaceAll(text, "|", "\\|"), "\n", " ")
}
