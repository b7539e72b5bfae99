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

// Record masks a record or an event for an export. Unlike JSON, it hides every string whose field is not listed as readable.
//
// Of a record it reads only the value. The envelope is more than half of most records, and has no caller's text unless it is that of a
// rejection.
func (m *Masker) Record(text []byte) []byte {
	at := bytes.Index(text, valueStart)
	if m.inEnvelope || at < 0 || !bytes.HasPrefix(text, recordStart) {
		return m.wholeExport(text)
	}
	p := pass{masker: m, in: text, at: at + len(valueStart), depth: 1, isExport: true}
	if !p.value(unlisted) || !bytes.HasPrefix(text[p.at:], valueEnd) || !bytes.Contains(text[p.at:], noRejection) {
		return m.wholeExport(text)
	}
	return p.result()
}

func (m *Masker) wholeExport(text []byte) []byte {
	p := pass{masker: m, in: text, isExport: true}
	return p.whole()
}
