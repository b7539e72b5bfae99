// Package typed writes records of the audit stream in a form that has a schema, Protobuf or Avro, and reads them again. Both have
// the fields of recordpb.Record. It starts from the record's JSON, because that is what masking leaves; nothing of it is lost.
package typed

import "github.com/payhub/payhub/engine/record"

// Append appends a record in one of the two forms. json is the record as record.AppendEnvelope writes it, perhaps masked.
type Append func(dst []byte, valueType record.ValueType, json []byte) []byte

// AppendProtobuf is an Append: a recordpb.Record.
func AppendProtobuf(dst []byte, valueType record.ValueType, json []byte) []byte {
	return appendRecord(dst, valueType, json, false)
}

// AppendAvro is an Append: a record of AvroSchema, without anything in front of it.
func AppendAvro(dst []byte, valueType record.ValueType, json []byte) []byte {
	return appendRecord(dst, valueType, json, true)
}

// appendRecord appends a record. One that does not fit into the fields is given whole, as JSON.
func appendRecord(dst []byte, valueType record.ValueType, json []byte, avro bool) []byte {
	var texts [mostFields][]byte
	value, typed := valueFields[valueType]
	if !typed {
		value = noField
	}
	start := len(dst)
	if whole.split(json, texts[:], value) {
		var fits bool
		if dst, fits = whole.append(dst, texts[:], avro); fits {
			return dst
		}
	}
	if typed {
		texts[value] = nil
	}
	texts[recordJSON] = json
	dst, _ = whole.append(dst[:start], texts[:], avro) // of the other fields, those that fit
	return dst
}

// append appends a message whose fields have these JSON texts; false if one of them does not fit.
func (m *message) append(dst []byte, texts [][]byte, avro bool) (_ []byte, fits bool) {
	if avro {
		return m.avro(dst, texts)
	}
	return m.protobuf(dst, texts)
}
