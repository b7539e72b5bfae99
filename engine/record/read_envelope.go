package record

import (
	"encoding/json"
	"fmt"
	"slices"
)

// ReadEnvelope reads a record that AppendEnvelope or encoding/json wrote, and the partition that it is of. What exports leave out,
// such as the keys of variables within a document, stays empty.
func ReadEnvelope(text []byte) (r Record, partition int32, err error) {
	var e struct {
		PartitionID          int32           `json:"partitionId"`
		Value                json.RawMessage `json:"value"`
		Key                  int64           `json:"key"`
		Position             int64           `json:"position"`
		Timestamp            int64           `json:"timestamp"`
		ValueType            string          `json:"valueType"`
		Intent               string          `json:"intent"`
		RecordType           string          `json:"recordType"`
		RejectionType        string          `json:"rejectionType"`
		RejectionReason      string          `json:"rejectionReason"`
		SourceRecordPosition int64           `json:"sourceRecordPosition"`
		OperationReference   int64           `json:"operationReference"`
	}
	if err := json.Unmarshal(text, &e); err != nil {
		return r, 0, fmt.Errorf("no exported record: %w", err)
	}
	kind := slices.IndexFunc(valueKinds[:], func(k valueKind) bool { return k.name == e.ValueType })
	if kind < 0 {
		return r, 0, fmt.Errorf("exported record %d: there is no value type %q", e.Position, e.ValueType)
	}
	r = Record{
		Position: e.Position, SourcePosition: e.SourceRecordPosition, Key: e.Key, Timestamp: e.Timestamp, OperationReference: uint64(max(0, e.OperationReference)),
		ValueType: valueKinds[kind].valueType, RejectionReason: e.RejectionReason, Value: valueKinds[kind].make(),
	}
	var known bool
	if r.Intent, known = r.ValueType.IntentNamed(e.Intent); !known {
		return r, 0, fmt.Errorf("exported record %d: %s has no intent %q", e.Position, e.ValueType, e.Intent)
	}
	for r.Type.String() != e.RecordType {
		if r.Type++; r.Type > CommandRejection {
			return r, 0, fmt.Errorf("exported record %d: there is no record type %q", e.Position, e.RecordType)
		}
	}
	r.RejectionType = RejectionType(max(0, slices.Index(rejectionNames[:], e.RejectionType)))
	if err := json.Unmarshal(e.Value, r.Value); err != nil {
		return r, 0, fmt.Errorf("exported record %d: its value is not a valid %s: %w", e.Position, e.ValueType, err)
	}
	return r, e.PartitionID, nil
}

// UnmarshalJSON reads a JSON object of variables.
func (d *Document) UnmarshalJSON(text []byte) (err error) {
	if string(text) == "null" {
		return nil
	}
	*d, err = ParseDocument(text)
	return err
}

// UnmarshalJSON reads what MarshalJSON writes: the value is JSON text in a string.
func (v *Variable) UnmarshalJSON(text []byte) error {
	type plain Variable
	with := struct {
		*plain
		Value string `json:"value"`
	}{plain: (*plain)(v)}
	err := json.Unmarshal(text, &with)
	v.Value = json.RawMessage(with.Value)
	return err
}

// UnmarshalJSON reads what MarshalJSON writes.
func (v *VariableDocument) UnmarshalJSON(text []byte) error {
	type plain VariableDocument
	with := struct {
		*plain
		UpdateSemantics string `json:"updateSemantics"`
	}{plain: (*plain)(v)}
	err := json.Unmarshal(text, &with)
	v.Local = with.UpdateSemantics == "LOCAL"
	return err
}
