package typed

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/payhub/payhub/exporter/kafka/recordpb"
	"github.com/twmb/avro"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// ReadProtobuf gives the JSON of a record that AppendProtobuf wrote. Its members come in another order.
func ReadProtobuf(text []byte) ([]byte, error) {
	var r recordpb.Record
	if err := proto.Unmarshal(text, &r); err != nil {
		return nil, fmt.Errorf("no record in Protobuf: %w", err)
	}
	return recordOf(members(r.ProtoReflect()))
}

// ReadAvro is ReadProtobuf for AppendAvro. The schema is the one that the record was written with.
func ReadAvro(schema *avro.Schema, text []byte) ([]byte, error) {
	var r any
	if _, err := schema.Decode(text, &r); err != nil {
		return nil, fmt.Errorf("no record in Avro: %w", err)
	}
	members, ok := r.(map[string]any)
	if !ok {
		return nil, errors.New("no record in Avro: the schema is of something else")
	}
	return recordOf(members)
}

// members gives the fields of a message by name, as Avro's decoder does. Those of a oneof are there if they are set.
func members(m protoreflect.Message) map[string]any {
	all := map[string]any{}
	for i := range m.Descriptor().Fields().Len() {
		f := m.Descriptor().Fields().Get(i)
		switch value := m.Get(f); {
		case f.IsList():
			list := make([]any, value.List().Len())
			for i := range list {
				list[i] = plain(value.List().Get(i))
			}
			all[f.JSONName()] = list
		case !f.HasPresence() || m.Has(f):
			all[f.JSONName()] = plain(value)
		}
	}
	return all
}

func plain(value protoreflect.Value) any {
	switch value := value.Interface().(type) {
	case protoreflect.Message:
		return members(value)
	case []byte:
		return append([]byte{}, value...) // nil would be null
	default:
		return value
	}
}

// recordOf writes the record that has these fields.
func recordOf(fields map[string]any) ([]byte, error) {
	if whole, _ := fields["recordJson"].(string); whole != "" {
		return []byte(whole), nil
	}
	valueType, _ := fields["valueType"].(string)
	name := valueField(valueType)
	value, ok := fields[name].(map[string]any)
	if !ok {
		return nil, fmt.Errorf("no record: there is no value of the type %q", valueType)
	}
	delete(fields, name)
	fields["value"] = value
	asJSON(fields)
	var out bytes.Buffer
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	err := e.Encode(fields)
	return bytes.TrimSuffix(out.Bytes(), []byte{'\n'}), err
}

// asJSON gives fields the names and values of their members in JSON.
func asJSON(fields map[string]any) {
	for name, value := range fields {
		if member, ok := strings.CutSuffix(name, suffix); ok {
			delete(fields, name)
			if text, _ := value.(string); text != "" {
				fields[member] = json.RawMessage(text)
			}
			continue
		}
		switch value := value.(type) {
		case nil:
			delete(fields, name)
		case map[string]any:
			asJSON(value)
		case []any:
			for _, item := range value {
				if item, ok := item.(map[string]any); ok {
					asJSON(item)
				}
			}
		}
	}
}
