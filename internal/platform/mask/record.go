package mask

import "bytes"

// An exported record is its value between two fixed parts, which record.AppendEnvelope writes.
var (
	recordStart = []byte(`{"partitionId":`)
	valueStart  = []byte(`,"value":`)
	valueEnd    = []byte(`,"key":`)
	noRejection = []byte(`,"rejectionReason":"",`)
)

// envelopeFields are the fields of those parts.
var envelopeFields = []string{
	"partitionId", "value", "key", "position", "timestamp", "valueType", "intent", "recordType", "rejectionType", "rejectionReason", "sourceRecordPosition",
	"brokerVersion", "recordVersion", "authorizations", "authorized_tenants", "operationReference", "batchOperationReference",
}

// hidesEnvelope reports whether the configuration names one of the envelope's fields.
func (m *Masker) hidesEnvelope() bool {
	for _, name := range envelopeFields {
		if m.judge([]byte(name)) == hide {
			return true
		}
	}
	return false
}

// Record gives the same result as JSON, but reads only the value of an exported record. The envelope is more than half of most
// records, and has no caller's text unless it is that of a rejection.
func (m *Masker) Record(text []byte) []byte {
	at := bytes.Index(text, valueStart)
	if m.inEnvelope || at < 0 || !bytes.HasPrefix(text, recordStart) {
		return m.JSON(text)
	}
	p := pass{masker: m, in: text, at: at + len(valueStart), depth: 1}
	if !p.value(patterns) || !bytes.HasPrefix(text[p.at:], valueEnd) || !bytes.Contains(text[p.at:], noRejection) {
		return m.JSON(text)
	}
	return p.result()
}
