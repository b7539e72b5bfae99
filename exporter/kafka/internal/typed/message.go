package typed

import (
	"strings"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/kafka/recordpb"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// message is a message of record.proto with what its fields are called in JSON.
type message struct {
	name   string
	fields []field
}

// field is a field of a message.
type field struct {
	name    string // in Avro
	member  string // in JSON
	number  protowire.Number
	kind    kind
	bits    int // of a number
	list    bool
	message *message // of kindMessage
}

type kind uint8

const (
	kindText kind = iota
	kindJSON      // the member's JSON, as a text
	kindBytes
	kindNumber
	kindBool
	kindMessage
)

// mostFields is the largest number of fields that a message may have.
const mostFields = 56

// noField stands for the place of a field that there is not.
const noField = -1

// suffix ends the names of fields that hold JSON text.
const suffix = "Json"

var (
	// whole is recordpb.Record.
	whole = messageOf((&recordpb.Record{}).ProtoReflect().Descriptor(), map[protoreflect.FullName]*message{})
	// recordJSON is the place of its field for a whole record.
	recordJSON = whole.find([]byte("record"), 0)
	// valueFields are the places of its fields for values.
	valueFields = func() map[record.ValueType]int {
		places := map[record.ValueType]int{}
		for _, t := range record.ValueTypes() {
			if at := whole.find([]byte(valueField(t.String())), 0); at >= 0 {
				places[t] = at
			}
		}
		return places
	}()
)

// valueField gives the name of the field that a value type has: processInstance for PROCESS_INSTANCE.
func valueField(valueType string) string {
	words := strings.Split(strings.ToLower(valueType), "_")
	for i, word := range words[1:] {
		if word != "" {
			words[i+1] = strings.ToUpper(word[:1]) + word[1:]
		}
	}
	return strings.Join(words, "")
}

// messageOf reads a descriptor. A message that was read before is the same.
func messageOf(d protoreflect.MessageDescriptor, known map[protoreflect.FullName]*message) *message {
	if m := known[d.FullName()]; m != nil {
		return m
	}
	m := &message{name: string(d.Name())}
	known[d.FullName()] = m
	for i := range d.Fields().Len() {
		of := d.Fields().Get(i)
		f := field{name: of.JSONName(), member: of.JSONName(), number: of.Number(), list: of.IsList()}
		switch of.Kind() {
		case protoreflect.StringKind:
			if member, ok := strings.CutSuffix(f.name, suffix); ok {
				f.kind, f.member = kindJSON, member
			}
		case protoreflect.BytesKind:
			f.kind = kindBytes
		case protoreflect.Sint32Kind:
			f.kind, f.bits = kindNumber, 32
		case protoreflect.Sint64Kind:
			f.kind, f.bits = kindNumber, 64
		case protoreflect.BoolKind:
			f.kind = kindBool
		case protoreflect.MessageKind:
			f.kind, f.message = kindMessage, messageOf(of.Message(), known)
		default: // at the start of every program and test
			panic("typed: " + string(of.FullName()) + " has a type that the audit stream has no use for")
		}
		m.fields = append(m.fields, f)
	}
	if len(m.fields) > mostFields {
		panic("typed: " + m.name + " has more fields than mostFields")
	}
	return m
}

// find gives the place of the field for a member; it is mostly the one that is expected. noField: there is none.
func (m *message) find(member []byte, expected int) int {
	if expected < len(m.fields) && m.fields[expected].member == string(member) {
		return expected
	}
	for i := range m.fields {
		if m.fields[i].member == string(member) {
			return i
		}
	}
	return noField
}
