package exporters

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/hub/internal/config"
)

func catalogOf[C any](kind string, sinks func(C) (func() audit.Sink, error)) Catalog {
	return Catalog{Kinds: map[string]Kind{kind: KindOf(sinks)}}
}

// tried is a kind of exporter that keeps what it was given.
type tried struct {
	Where    string `koanf:"where"`
	Password string `koanf:"password"`
}

func TestEntriesOfExportersAreReadStrictly(t *testing.T) {
	var got tried
	catalog := catalogOf("tried", func(s tried) (func() audit.Sink, error) {
		got = s
		return func() audit.Sink { return nil }, nil
	})
	read := func(exporters string) ([]Configured, error) {
		loaded, err := config.Load(config.Sources{Environ: []string{"PAYHUB_EXPORTERS=" + exporters}})
		if err != nil {
			t.Fatal(err)
		}
		return catalog.Read(t.Context(), loaded)
	}
	t.Setenv("PAYHUB_SECRET_TRIED", "s3cret")
	list, err := read(`[{kind: tried, where: there, password: "{{secrets.TRIED}}"}, {kind: tried, id: other, required: true, filter: {records: [command]}}]`)
	if err != nil || len(list) != 2 || list[0].ID != "tried" || list[1].ID != "other" || list[0].required || !list[1].required {
		t.Errorf("read %+v, %v", list, err)
	}
	if _, err := read(`[{kind: tried, where: there, password: "{{secrets.TRIED}}"}]`); err != nil || got != (tried{"there", "s3cret"}) {
		t.Errorf("the settings are %+v, %v", got, err)
	}
	for exporters, want := range map[string]string{
		`[{kind: tried}, {kind: tried}]`:                         "exporters: entry 2 (tried): the id tried is in use",
		`[{kind: tried, id: operations-store}]`:                  "the id operations-store is in use",
		`[{kind: tried, filter: {records: [none]}}]`:             "set payments: true",
		`[{kind: trie}]`:                                         `no exporter of the kind "trie"`,
		`[{kind: tried, wheer: x}]`:                              "unknown key wheer (the nearest is where)",
		`[{kind: tried, filter: {exclude: [JOBS]}}]`:             `filter.exclude has "JOBS"`,
		`[{kind: tried, filter: {excluded: [JOBS]}}]`:            "unknown key filter.excluded (the nearest is filter.exclude)",
		`[{kind: tried, where: "{{secrets.PAYHUB_NOT_THERE}}"}]`: "where: ",
	} {
		if _, err := read(exporters); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: the error is %v, want in it: %s", exporters, err, want)
		}
	}
}

func TestTheStoreIsFilledFromKafkaOnlyWithAllThatItNeeds(t *testing.T) {
	for _, c := range []struct{ exporters, want string }{
		{`[]`, "exporters has no Kafka exporter"},
		{`[{kind: kafka, brokers: ['localhost:1']}]`, "leaves out events of JOB_BATCH"},
		{`[{kind: kafka, brokers: ['localhost:1'], filter: {records: [command], include: [usual, job_batch]}}]`, "leaves out events of JOB"},
		{`[{kind: file, dir: x}, {kind: kafka, brokers: ['localhost:1'], mask: false, filter: {include: [usual, job_batch]}}]`, ""},
		{`[{kind: kafka, brokers: ['localhost:1'], mask: false, filter: {include: [usual, job_batch, journal]}}]`, ""},
	} {
		loaded, err := config.Load(config.Sources{Environ: []string{"PAYHUB_EXPORTERS=" + c.exporters}})
		if err != nil {
			t.Fatal(err)
		}
		var warned bool
		settings, err := StoreSource(t.Context(), loaded, func(string) { warned = true })
		if c.want == "" && warned == strings.Contains(c.exporters, "journal") {
			t.Errorf("%s: a warning about the journal: %v", c.exporters, warned)
		}
		if c.want == "" && (err != nil || len(settings.Brokers) != 1) || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: %+v %v, want %q", c.exporters, settings, err, c.want)
		}
	}
}

func TestThePheeProfileLeavesTimersOut(t *testing.T) {
	one, err := catalogOf("kafka", kafka.Sinks).read(t.Context(), &config.Loaded{},
		map[string]any{"kind": "kafka", "profile": "phee", "brokers": []any{"127.0.0.1:9092"}})
	if err != nil {
		t.Fatal(err)
	}
	for valueType, want := range map[record.ValueType]bool{record.TimerValue: false, record.JobValue: true, record.VariablesValue: true} {
		if got := one.accept(&record.Record{Type: record.Event, ValueType: valueType}); got != want {
			t.Errorf("%s is exported: %v", valueType, got)
		}
	}
}
