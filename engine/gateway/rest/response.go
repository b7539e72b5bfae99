package rest

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
)

// constants are the members that Camunda's schemas require, and that have the same value in every response of payhub. Most are null,
// because payhub lacks the feature or does not store the value with that entity.
var constants = map[reflect.Type]string{
	reflect.TypeFor[activatedJob](): noRootOrBusinessID + `,"physicalTenantId":"default","priority":0,"jobLeaseToken":null`,
	reflect.TypeFor[Job](): noRootOrBusinessID + `,"priority":0,"creationTime":null,"lastUpdateTime":null,"endTime":null,` +
		`"errorCode":null,"isDenied":null,"deniedReason":null`,
	reflect.TypeFor[MessageSubscription](): noRootOrBusinessID + `,"messageSubscriptionType":"PROCESS_EVENT","toolName":null,` +
		`"toolProperties":{},"inboundConnectorType":null,"processDefinitionName":null,"processDefinitionVersion":null`,
	reflect.TypeFor[BatchOperation]():     `"actorType":null,"actorId":null`,
	reflect.TypeFor[BatchOperationItem](): noRoot,
	reflect.TypeFor[BrokerPartition]():    `"state":"unknown"`,
	reflect.TypeFor[conditionalResult]():  `"conditionalEvaluationKey":"-1","tenantId":"<default>"`,
	reflect.TypeFor[CorrelatedMessage]():  noRootOrBusinessID,
	reflect.TypeFor[DecisionInstance]():   noRootOrBusinessID,
	reflect.TypeFor[DecisionOutput]():     noRule,
	reflect.TypeFor[deletedResource]():    `"batchOperation":null`,
	reflect.TypeFor[deployed]():           `"resource":null`,
	reflect.TypeFor[ElementInstance]():    noRoot,
	reflect.TypeFor[evaluatedOutput]():    noRule,
	reflect.TypeFor[Incident]():           noRoot,
	reflect.TypeFor[ProcessInstance]():    noRoot + `,"suspendedDate":null`,
	reflect.TypeFor[SequenceFlow]():       noRoot,
	reflect.TypeFor[UserTask]():           noRootOrBusinessID,
	reflect.TypeFor[Variable]():           noRoot,
}

const (
	noRoot             = `"rootProcessInstanceKey":null`
	noRootOrBusinessID = noRoot + `,"businessId":null`
	noRule             = `"ruleId":null,"ruleIndex":null` // the enclosing rule has both
)

// marshal encodes a response for the caller.
func (c *call) marshal(response any) ([]byte, error) {
	var e encoder
	e.standard = json.NewEncoder(&e.text)
	e.standard.SetEscapeHTML(false)
	if c.fromCamunda88Client() {
		e.plain(camunda88Response(response))
	} else {
		e.value(reflect.ValueOf(response))
	}
	return e.text.Bytes(), e.err
}

// encoder writes JSON in which no field is absent, as Camunda's schemas require since 8.9. It differs from encoding/json in two ways:
// a zero field with the option omitempty is null, and a struct ends with its constants. It does not look for structs in maps.
// Fields keep their order, on which masking depends.
type encoder struct {
	text     bytes.Buffer
	standard *json.Encoder // writes to text
	err      error
}

func (e *encoder) value(v reflect.Value) {
	switch {
	case v.Kind() == reflect.Pointer && !v.IsNil():
		e.value(v.Elem())
	case v.Kind() == reflect.Struct:
		e.text.WriteByte('{')
		e.members(v)
		e.trim(",")
		e.text.WriteByte('}')
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
		e.text.WriteByte('[')
		for i := range v.Len() {
			e.value(v.Index(i))
			e.text.WriteByte(',')
		}
		e.trim(",")
		e.text.WriteByte(']')
	default:
		e.plain(v.Interface())
	}
}

// members writes the tagged fields and the constants of a struct, each followed by a comma.
func (e *encoder) members(object reflect.Value) {
	for i := range object.NumField() {
		field, v := object.Type().Field(i), object.Field(i)
		if field.Anonymous {
			e.members(v)
			continue
		}
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "" || name == "-" {
			continue
		}
		e.text.WriteString(`"` + name + `":`)
		switch {
		case strings.Contains(options, "omitempty") && v.IsZero():
			e.text.WriteString("null")
		case strings.Contains(options, "string"):
			e.text.WriteByte('"')
			e.plain(v.Int())
			e.text.WriteByte('"')
		default:
			e.value(v)
		}
		e.text.WriteByte(',')
	}
	if members, ok := constants[object.Type()]; ok {
		e.text.WriteString(members + ",")
	}
}

// plain writes a value as encoding/json does.
func (e *encoder) plain(value any) {
	if e.err == nil {
		e.err = e.standard.Encode(value)
	}
	e.trim("\n")
}

func (e *encoder) trim(suffix string) {
	e.text.Truncate(len(bytes.TrimSuffix(e.text.Bytes(), []byte(suffix))))
}
