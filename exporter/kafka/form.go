package kafka

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/exporter/kafka/internal/typed"
	"github.com/payhub/payhub/exporter/kafka/recordpb"
	"github.com/twmb/franz-go/pkg/sr"
)

// The words of Settings.Format.
const (
	formatJSON     = "json"
	formatProtobuf = "protobuf"
	formatAvro     = "avro"
)

// form writes and reads the values of messages. The sinks of all partitions share one.
type form struct {
	append   typed.Append // nil: JSON
	schema   sr.Schema
	registry *registry // nil: there is none
}

func (s *Settings) form() (f *form, err error) {
	f = &form{}
	switch s.Format {
	case formatProtobuf:
		f.append, f.schema = typed.AppendProtobuf, sr.Schema{Type: sr.TypeProtobuf, Schema: recordpb.Proto}
	case formatAvro:
		f.append, f.schema = typed.AppendAvro, sr.Schema{Type: sr.TypeAvro, Schema: typed.AvroSchema()}
		if s.Registry == nil {
			return nil, errors.New("format avro needs registry.url: consumers get the schema there")
		}
	}
	if s.Registry != nil {
		f.registry, err = newRegistry(*s.Registry, s.Timeout)
	}
	return f, err
}

// fronts gives what stands in front of the values in each topic: with a registry, the schema's id.
func (f *form) fronts(ctx context.Context, topics []string) (map[string][]byte, error) {
	if f.append == nil || f.registry == nil {
		return nil, nil
	}
	fronts := map[string][]byte{}
	for _, topic := range topics {
		id, err := f.registry.id(ctx, topic, f.schema)
		if err != nil {
			return nil, err
		}
		var message []int
		if f.schema.Type == sr.TypeProtobuf {
			message = []int{0} // the first one in record.proto
		}
		if fronts[topic], err = wire.AppendEncode(nil, id, message); err != nil {
			return nil, err
		}
	}
	return fronts, nil
}

// wire is how the id of a schema is written.
var wire sr.ConfluentHeader

// read gives the JSON of a value. It looks at the value and not at the settings, as they may have changed since.
func (f *form) read(ctx context.Context, value []byte) ([]byte, error) {
	if len(value) == 0 || value[0] == '{' || value[0] == '"' {
		return value, nil
	}
	if value[0] != 0 {
		return typed.ReadProtobuf(value)
	}
	if f.registry == nil {
		return nil, fmt.Errorf("%w: a record names its schema there, and no registry is set (fix: name the exporter of a configuration that has registry.url)", errRegistry)
	}
	id, text, err := wire.DecodeID(value)
	if err != nil {
		return nil, err
	}
	schema, err := f.registry.avro(ctx, id)
	if err != nil {
		return nil, err
	}
	if schema != nil {
		return typed.ReadAvro(schema, text)
	}
	if _, text, err = wire.DecodeIndex(text, 1); err != nil {
		return nil, err
	}
	return typed.ReadProtobuf(text)
}
