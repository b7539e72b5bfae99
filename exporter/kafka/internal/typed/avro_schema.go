package typed

import (
	"encoding/json"
	"strings"

	"github.com/payhub/payhub/exporter/kafka/recordpb"
)

// AvroSchema is the schema of what AppendAvro writes. Each field has a default, so that records with and without it can be read
// by schemas with and without it.
func AvroSchema() string { return avroSchema }

var avroSchema = func() string {
	of := whole.avroType(map[*message]bool{}).(avroRecord)
	of.Namespace = string((&recordpb.Record{}).ProtoReflect().Descriptor().ParentFile().Package())
	of.Doc = "A record of payhub's audit stream; docs/guides/integrate/audit.md says what it means. " +
		"The value is in the field that valueType names. " +
		"A field whose name ends in Json holds JSON text. recordJson is the whole record, where there is no such field or it does not fit."
	var text strings.Builder
	out := json.NewEncoder(&text)
	out.SetIndent("", " ")
	_ = out.Encode(of) // texts and lists: there is nothing to fail
	return text.String()
}()

type avroRecord struct {
	Type      string      `json:"type"`
	Name      string      `json:"name"`
	Namespace string      `json:"namespace,omitempty"`
	Doc       string      `json:"doc,omitempty"`
	Fields    []avroField `json:"fields"`
}

type avroField struct {
	Name    string `json:"name"`
	Type    any    `json:"type"`
	Default any    `json:"default"`
}

type avroArray struct {
	Type  string `json:"type"`
	Items any    `json:"items"`
}

// avroType gives the message's type: the first time whole, then its name.
func (m *message) avroType(known map[*message]bool) any {
	if known[m] {
		return m.name
	}
	known[m] = true
	r := avroRecord{Type: "record", Name: m.name}
	for i := range m.fields {
		f := &m.fields[i]
		one := avroField{Name: f.name}
		switch {
		case f.kind == kindMessage:
			one.Type = f.message.avroType(known)
		case f.kind == kindNumber && f.bits == 32:
			one.Type, one.Default = "int", 0
		case f.kind == kindNumber:
			one.Type, one.Default = "long", 0
		case f.kind == kindBool:
			one.Type, one.Default = "boolean", false
		case f.kind == kindBytes:
			one.Type, one.Default = "bytes", ""
		default:
			one.Type, one.Default = "string", ""
		}
		if f.list {
			one.Type, one.Default = avroArray{"array", one.Type}, []any{}
		} else if f.kind == kindMessage {
			one.Type = []any{"null", one.Type}
		}
		r.Fields = append(r.Fields, one)
	}
	return r
}
