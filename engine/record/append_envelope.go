package record

import (
	"encoding/base64"
	"reflect"
	"strconv"
	"strings"
)

// AppendEnvelope appends a record as exporters write it: what encoding/json makes of its Envelope, with the members of
// constant, and without the escapes for HTML, which Zeebe does not write. The record is one that exports have: see Expand.
func AppendEnvelope(dst []byte, r *Record, partition int32, version string) []byte {
	kind, intent, rejection := kindOf(r.ValueType), "UNKNOWN", "NULL_VAL"
	if int(r.Intent) < len(kind.intents) {
		intent = kind.intents[r.Intent]
	}
	if r.IsRejection() {
		rejection = r.RejectionType.String()
	}
	reference := int64(-1)
	if r.OperationReference != 0 {
		reference = int64(r.OperationReference)
	}
	dst = strconv.AppendInt(append(dst, `{"partitionId":`...), int64(partition), 10)
	dst = appendStruct(append(dst, `,"value":`...), kindForms[r.ValueType], reflect.ValueOf(r.Value).Elem())
	if v, ok := r.Value.(extended); ok {
		dst = append(v.appendMembers(dst[:len(dst)-1]), '}')
	}
	if more := constantsOf(r); more != "" {
		dst = append(append(dst[:len(dst)-1], more...), '}')
	}
	dst = strconv.AppendInt(append(dst, `,"key":`...), r.Key, 10)
	dst = strconv.AppendInt(append(dst, `,"position":`...), r.Position, 10)
	dst = strconv.AppendInt(append(dst, `,"timestamp":`...), r.Timestamp, 10)
	dst = append(append(dst, `,"valueType":"`...), kind.name...)
	dst = append(append(dst, `","intent":"`...), intent...)
	dst = append(append(dst, `","recordType":"`...), r.Type.String()...)
	dst = append(append(dst, `","rejectionType":"`...), rejection...)
	dst = appendText(append(dst, `","rejectionReason":`...), r.RejectionReason)
	dst = strconv.AppendInt(append(dst, `,"sourceRecordPosition":`...), r.SourcePosition, 10)
	dst = appendText(append(dst, `,"brokerVersion":`...), version)
	dst = append(dst, `,"recordVersion":1,"authorizations":{"authorized_tenants":["<default>"]},"operationReference":`...)
	return append(strconv.AppendInt(dst, reference, 10), `,"batchOperationReference":-1}`...)
}

// constant are members that Zeebe's values have and payhub's do not need: what they say is always so here. Zeebe's
// elementInstancePath, processDefinitionPath, callingElementPath and a job's result are left out.
var constant = map[ValueType]string{
	ProcessValue:                 `,"duplicate":false`,
	ProcessInstanceCreationValue: `,"startInstructions":[],"runtimeInstructions":[]`,
	JobValue:                     `,"jobKind":"BPMN_ELEMENT","jobListenerEventType":"UNSPECIFIED"` + jobConstant,
}

const jobConstant = `,"changedAttributes":[],"jobToUserTaskMigration":false`

func constantsOf(r *Record) string {
	if job, ok := r.Value.(*Job); ok && job.Kind != "" {
		return jobConstant
	}
	return constant[r.ValueType]
}

// extended is a value whose JSON has members that its struct has not.
type extended interface {
	// appendMembers appends them, each behind a comma.
	appendMembers(dst []byte) []byte
}

// form says how a field is written.
type form struct {
	name      string // with the comma before it and the colon behind it
	index     int
	omitEmpty bool
	kind      formKind
	element   []form // of a list of structs
}

type formKind uint8

const (
	formText formKind = iota
	formInt
	formUint
	formBool
	formBlob
	formDocument
	formTexts
	formInts
	formStructs
)

// kindForms are the fields of each value type's struct that have a place in its JSON.
var kindForms = func() map[ValueType][]form {
	forms := make(map[ValueType][]form, len(valueKinds))
	for i := range valueKinds {
		forms[valueKinds[i].valueType] = formsOf(reflect.TypeOf(valueKinds[i].make()).Elem())
	}
	return forms
}()

// formsOf reads the json tags of a struct.
func formsOf(t reflect.Type) (forms []form) {
	for i := range t.NumField() {
		name, options, _ := strings.Cut(t.Field(i).Tag.Get("json"), ",")
		if name == "-" {
			continue
		}
		f := form{name: `,"` + name + `":`, index: i, omitEmpty: options == "omitempty"}
		switch of := t.Field(i).Type; {
		case of == reflect.TypeFor[Document]():
			f.kind = formDocument
		case of.Kind() == reflect.String:
			f.kind = formText
		case of.Kind() == reflect.Bool:
			f.kind = formBool
		case of.Kind() == reflect.Int32 || of.Kind() == reflect.Int64:
			f.kind = formInt
		case of.Kind() == reflect.Uint64:
			f.kind = formUint
		case of == reflect.TypeFor[[]byte]():
			f.kind = formBlob
		case of == reflect.TypeFor[[]string]():
			f.kind = formTexts
		case of == reflect.TypeFor[[]int64]():
			f.kind = formInts
		default: // a type that is none of these panics here, at the start of every program and test
			f.kind, f.element = formStructs, formsOf(of.Elem())
		}
		forms = append(forms, f)
	}
	return forms
}

// appendStruct appends a struct as an object.
func appendStruct(dst []byte, forms []form, v reflect.Value) []byte {
	start := len(dst)
	for i := range forms {
		f := &forms[i]
		field := v.Field(f.index)
		if f.omitEmpty && (field.IsZero() || f.kind != formBool && field.Len() == 0) { // No number has the option.
			continue
		}
		dst = f.append(append(dst, f.name...), field)
	}
	if len(dst) == start {
		return append(dst, '{', '}')
	}
	dst[start] = '{' // in place of the first comma
	return append(dst, '}')
}

func (f *form) append(dst []byte, v reflect.Value) []byte {
	switch f.kind {
	case formText:
		return appendText(dst, v.String())
	case formInt:
		return strconv.AppendInt(dst, v.Int(), 10)
	case formUint:
		return strconv.AppendUint(dst, v.Uint(), 10)
	case formBool:
		return strconv.AppendBool(dst, v.Bool())
	case formDocument:
		return appendMembersOf(dst, v.Bytes())
	}
	switch {
	case !v.IsNil():
	case f.kind == formTexts:
		return append(dst, "[]"...)
	default:
		return append(dst, "null"...)
	}
	if f.kind == formBlob {
		return append(base64.StdEncoding.AppendEncode(append(dst, '"'), v.Bytes()), '"')
	}
	dst = append(dst, '[')
	for i := range v.Len() {
		if i > 0 {
			dst = append(dst, ',')
		}
		switch one := v.Index(i); f.kind {
		case formTexts:
			dst = appendText(dst, one.String())
		case formInts:
			dst = strconv.AppendInt(dst, one.Int(), 10)
		default:
			dst = appendStruct(dst, f.element, one)
		}
	}
	return append(dst, ']')
}

// appendMembersOf appends a document as an object.
func appendMembersOf(dst []byte, d Document) []byte {
	dst = append(dst, '{')
	for b, first := d.body(), true; len(b) > 0; first = false {
		e, rest, ok := nextEntry(b)
		if !ok {
			break
		}
		if !first {
			dst = append(dst, ',')
		}
		dst = append(append(appendText(dst, e.Name), ':'), e.Value...)
		b = rest
	}
	return append(dst, '}')
}
