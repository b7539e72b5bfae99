package typed_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/kafka/internal/typed"
	"github.com/payhub/payhub/exporter/kafka/recordpb"
	"github.com/twmb/avro"
	"google.golang.org/protobuf/reflect/protoreflect"
)

var keep = flag.String("keep", "", "keep today's schemas and records in this folder of testdata, for all later versions to read")

// sample is a record as a version wrote it.
type sample struct {
	JSON     json.RawMessage `json:"json"`
	Protobuf []byte          `json:"protobuf"`
	Avro     []byte          `json:"avro"`
}

// TestEarlierVersionsAreUnderstood: each folder of testdata is a schema that payhub had, with records of it. Such a folder is never
// changed. After a change of record.proto that was released, keep another one:
// go test ./exporter/kafka/internal/typed -run Earlier -keep N.
func TestEarlierVersionsAreUnderstood(t *testing.T) {
	if *keep != "" {
		keepVersion(t, filepath.Join("testdata", *keep))
	}
	versions, err := filepath.Glob("testdata/*/schema.avsc")
	if err != nil || len(versions) == 0 {
		t.Fatalf("there is none, %v", err)
	}
	for _, file := range versions {
		folder := filepath.Dir(file)
		earlier := avro.MustParse(string(read(t, file)))
		if err := avro.CheckCompatibility(earlier, schema); err != nil {
			t.Errorf("%s: today's schema does not read its records: %v", folder, err)
		}
		if err := avro.CheckCompatibility(schema, earlier); err != nil {
			t.Errorf("%s: its consumers do not read today's records: %v", folder, err)
		}
		today := fieldsOf((&recordpb.Record{}).ProtoReflect().Descriptor().ParentFile())
		for field := range strings.Lines(string(read(t, filepath.Join(folder, "fields.txt")))) {
			if !slices.Contains(today, strings.TrimSpace(field)) {
				t.Errorf("%s: a field of record.proto was changed or removed: %s", folder, field)
			}
		}
		resolved, err := avro.Resolve(earlier, schema)
		if err != nil {
			t.Fatal(err)
		}
		for line := range bytes.Lines(read(t, filepath.Join(folder, "records.jsonl"))) {
			var s sample
			if err := json.Unmarshal(line, &s); err != nil {
				t.Fatal(err)
			}
			fromProtobuf, err1 := typed.ReadProtobuf(s.Protobuf)
			fromAvro, err2 := typed.ReadAvro(earlier, s.Avro)
			byToday, err3 := typed.ReadAvro(resolved, s.Avro)
			for i, got := range [][]byte{fromProtobuf, fromAvro, byToday} {
				if err := []error{err1, err2, err3}[i]; err != nil {
					t.Fatal(err)
				}
				if !contains(parsed(t, got), parsed(t, s.JSON)) {
					t.Errorf("%s: %s is read as %s", folder, s.JSON, got)
				}
			}
		}
	}
}

// contains tells whether all members of an object are in another, which may have more.
func contains(all, some map[string]any) bool {
	for name, value := range some {
		inner, isObject := value.(map[string]any)
		if outer, ok := all[name].(map[string]any); isObject && ok && contains(outer, inner) {
			continue
		}
		if !reflect.DeepEqual(all[name], value) {
			return false
		}
	}
	return true
}

// fieldsOf lists the fields of a file with what may never change.
func fieldsOf(file protoreflect.FileDescriptor) (fields []string) {
	for i := range file.Messages().Len() {
		m := file.Messages().Get(i)
		for i := range m.Fields().Len() {
			f, of := m.Fields().Get(i), ""
			if f.Message() != nil {
				of = string(f.Message().Name())
			}
			fields = append(fields, strings.TrimSpace(fmt.Sprintln(m.Name(), f.Name(), f.Number(), f.Cardinality(), f.Kind(), of)))
		}
	}
	return fields
}

// keepVersion writes the schemas, and one record of each value type that a real Zeebe wrote.
func keepVersion(t *testing.T, folder string) {
	t.Helper()
	seen, records := map[record.ValueType]bool{}, &bytes.Buffer{}
	for line := range bytes.Lines(read(t, "../../../audit/testdata/zeebe-8.8.jsonl")) {
		r, partition, err := record.ReadEnvelope(line)
		if err != nil {
			t.Fatal(err)
		}
		if seen[r.ValueType] {
			continue
		}
		seen[r.ValueType] = true
		s := sample{JSON: record.AppendEnvelope(nil, &r, partition, "8.8.0")}
		s.Protobuf, s.Avro = typed.AppendProtobuf(nil, r.ValueType, s.JSON), typed.AppendAvro(nil, r.ValueType, s.JSON)
		if err := json.NewEncoder(records).Encode(s); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		t.Fatal(err)
	}
	fields := strings.Join(fieldsOf((&recordpb.Record{}).ProtoReflect().Descriptor().ParentFile()), "\n") + "\n"
	for name, text := range map[string]string{"schema.avsc": typed.AvroSchema(), "fields.txt": fields, "records.jsonl": records.String()} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func read(t *testing.T, file string) []byte {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return text
}
