package kafka

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/IBM/sarama"
	"github.com/payhub/payhub/exporter/audit"
)

// The headers of each record; see docs/guides/integrate/audit.md.
const (
	HeaderPartition = "payhub-partition"
	HeaderPosition  = "payhub-position"
	HeaderSequence  = "payhub-sequence"
	HeaderHash      = "payhub-hash"
	HeaderSeal      = "payhub-seal"    // on some
	HeaderOmitted   = "payhub-omitted" // on a record that was too big
)

// CloudEvents' Kafka binding recognizes an event in the structured mode by this header.
const headerContentType, cloudEventType = "content-type", "application/cloudevents+json; charset=UTF-8"

var headerKeys = [...][]byte{[]byte(HeaderPartition), []byte(HeaderPosition), []byte(HeaderSequence), []byte(HeaderHash)}

// message is an item on its way, with the memory that its record needs.
type message struct {
	record  sarama.Record
	item    *audit.Item
	headers [len(headerKeys) + 3]sarama.RecordHeader
	list    [len(headerKeys) + 3]*sarama.RecordHeader
	text    [160]byte
}

// write makes the record of an item.
func (m *message) write(item *audit.Item, key string) {
	m.item, m.record = item, sarama.Record{Value: item.Text()}
	text := appendKey(m.text[:0], key, item)
	m.record.Key = text[:len(text):len(text)]
	for i, name := range headerKeys {
		start := len(text)
		switch i {
		case 0:
			text = strconv.AppendInt(text, int64(item.Stream.Partition), 10)
		case 1:
			text = strconv.AppendInt(text, item.Position, 10)
		case 2:
			text = strconv.AppendInt(text, item.Link.Sequence, 10)
		case 3:
			text = base64.RawURLEncoding.AppendEncode(text, item.Link.Hash[:])
		}
		m.header(i, name, text[start:len(text):len(text)])
	}
	if item.ValueType == audit.PaymentEvent {
		m.header(len(m.record.Headers), []byte(headerContentType), []byte(cloudEventType))
	}
	if item.Seal != nil {
		m.header(len(m.record.Headers), []byte(HeaderSeal), item.Seal.JSON())
	}
}

// header sets the next header.
func (m *message) header(i int, name, value []byte) {
	m.headers[i] = sarama.RecordHeader{Key: name, Value: value}
	m.list[i] = &m.headers[i]
	m.record.Headers = m.list[:i+1]
}

// appendKey appends a record's key. Records of no process instance are keyed by payhub's partition, so that they stay
// in order too.
func appendKey(dst []byte, key string, item *audit.Item) []byte {
	switch {
	case item.PaymentID != "":
		return append(dst, item.PaymentID...)
	case key == byCommunity:
		return fmt.Appendf(dst, `{"partitionId":%d,"position":%d}`, item.Stream.Partition, item.Position)
	case key == byPosition:
		return fmt.Appendf(dst, "%d-%d", item.Stream.Partition, item.Position)
	case item.InstanceKey == 0:
		return strconv.AppendInt(dst, int64(item.Stream.Partition), 10)
	}
	return strconv.AppendInt(dst, item.InstanceKey, 10)
}

// size is about how much the record takes, uncompressed; it is never too little.
func (m *message) size() int {
	size := 64 + len(m.record.Key) + len(m.record.Value)
	for _, h := range m.record.Headers {
		size += 8 + len(h.Key) + len(h.Value)
	}
	return size
}

// shorten leaves out what makes the record too big for its topic; false if that was done already.
func (m *message) shorten() (*audit.Omitted, bool) {
	last := len(m.record.Headers)
	if string(m.record.Headers[last-1].Key) == HeaderOmitted {
		return nil, false
	}
	text, omitted, err := m.item.Shorten()
	if err != nil {
		return nil, false
	}
	what, err := json.Marshal(omitted)
	if err != nil {
		return nil, false
	}
	m.record.Value = text
	m.header(last, []byte(HeaderOmitted), what)
	return omitted, true
}
