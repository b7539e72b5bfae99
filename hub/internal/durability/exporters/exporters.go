// Package exporters validates the setting exporters, and makes the engine's exporters from it: those of the audit stream, of the event
// topics and of the operations store.
package exporters

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/eventtopics"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/platform/failure"
)

// Kind decodes the settings of an entry, and returns the maker of its sinks.
type Kind func(settings map[string]any) (func() audit.Sink, error)

// KindOf makes a kind that rejects the keys which C lacks.
func KindOf[C any](sinks func(C) (func() audit.Sink, error)) Kind {
	return func(settings map[string]any) (func() audit.Sink, error) {
		var typed C
		if err := config.Object(settings, &typed); err != nil {
			return nil, err
		}
		return sinks(typed)
	}
}

// Catalog has what a binary can export to.
type Catalog struct {
	Kinds map[string]Kind
	// ZeebeVersion is what the records name as their broker's version.
	ZeebeVersion string
}

// Entry has the keys that all entries of exporters share. The rest belong to the kind.
type Entry struct {
	Kind   string       `koanf:"kind"`
	ID     string       `koanf:"id"`
	Filter audit.Filter `koanf:"filter"`
	Mask   *bool        `koanf:"mask"`
	// Payments adds an event for each change of a payment's state.
	Payments bool `koanf:"payments"`
	// PaymentUpdates adds an event for each other change of a payment.
	PaymentUpdates bool `koanf:"paymentUpdates"`
	// Required makes a node with a full disk reject payments instead of giving this exporter up.
	Required bool           `koanf:"required"`
	Rest     map[string]any `koanf:",remain"`
}

// Settings are those of the entry's kind. Kafka has a topic for payment events, so it must know of them.
func (e *Entry) Settings() map[string]any {
	if e.Kind != "kafka" || !e.Payments {
		return e.Rest
	}
	all := map[string]any{"payments": true}
	maps.Copy(all, e.Rest)
	return all
}

// pheeValueTypes are what Payment Hub EE's own exporter sends by default. Its importer drops batches with a TIMER record.
var pheeValueTypes = []string{"DEPLOYMENT", "ERROR", "INCIDENT", "JOB", "PROCESS_INSTANCE", "VARIABLE", "VARIABLE_DOCUMENT"}

// Configured is a validated entry of exporters.
type Configured struct {
	ID       string
	accept   func(*record.Record) bool
	masks    bool // personal data is masked
	payments bool
	updates  bool
	required bool // it is never given up
	sink     func() audit.Sink
	version  string
	folder   string // of the kind file
	// eventTopics is set for the kind kafka-events, which has no accept and no sink.
	eventTopics *eventtopics.Settings
}

// Read validates the entries of exporters. It starts nothing.
func (k Catalog) Read(ctx context.Context, c *config.Loaded) (list []Configured, err error) {
	seen := map[string]bool{opsstore.ID: true, logarchive.ID: c.Backup.ArchivesLog()}
	for i, settings := range c.Exporters {
		one, err := k.read(ctx, c, settings)
		if err == nil && seen[one.ID] {
			err = fmt.Errorf("the id %s is in use: give each exporter an id of its own", one.ID)
		}
		if err != nil {
			return nil, failure.Usage("configuration", fmt.Sprintf("exporters: entry %d (%v): %s", i+1, settings["kind"], err),
				"see docs/guides/integrate/audit.md")
		}
		seen[one.ID] = true
		list = append(list, one)
	}
	return list, nil
}

// ReadEntry decodes an entry of exporters, with its secrets resolved.
func ReadEntry(ctx context.Context, c *config.Loaded, settings map[string]any) (entry Entry, err error) {
	if settings, err = c.ResolveSecrets(ctx, settings); err == nil {
		err = config.Object(settings, &entry)
	}
	entry.ID = cmp.Or(entry.ID, entry.Kind)
	return entry, err
}

func (k Catalog) read(ctx context.Context, c *config.Loaded, settings map[string]any) (one Configured, err error) {
	entry, err := ReadEntry(ctx, c, settings)
	if err != nil {
		return one, err
	}
	return k.configure(c, entry)
}

func (k Catalog) configure(c *config.Loaded, entry Entry) (one Configured, err error) {
	one.ID, one.required, one.payments, one.version = entry.ID, entry.Required, entry.Payments, k.ZeebeVersion
	if one.masks = c.Mask.Mode == "on"; entry.Mask != nil {
		one.masks = *entry.Mask
	}
	if entry.Kind == eventtopics.Kind {
		one.eventTopics, err = readEventTopics(c, entry)
		return one, err
	}
	kind, ok := k.Kinds[entry.Kind]
	if !ok {
		kinds := strings.Join(append(slices.Sorted(maps.Keys(k.Kinds)), eventtopics.Kind), ", ")
		return one, fmt.Errorf("this version has no exporter of the kind %q (it has: %s)", entry.Kind, kinds)
	}
	if entry.Kind == "kafka" && entry.Rest["profile"] == "phee" {
		if err := requireMaskStated(c, entry, "Payment Hub EE's importer"); err != nil {
			return one, err
		}
		if len(entry.Filter.Include) == 0 {
			entry.Filter.Include = pheeValueTypes
		}
	}
	if one.accept, err = entry.Filter.Accept(); err != nil {
		return one, err
	}
	if kinds := entry.Filter.Records; len(kinds) == 1 && strings.EqualFold(kinds[0], "none") && !entry.Payments {
		return one, errors.New("filter.records is none, which leaves nothing to export: set payments: true")
	}
	if one.updates = entry.PaymentUpdates; one.updates && !entry.Payments {
		return one, errors.New("paymentUpdates needs payments: true")
	}
	if one.folder, err = exporterFolder(entry); err != nil {
		return one, err
	}
	one.sink, err = kind(entry.Settings())
	return one, err
}

// requireMaskStated rejects an entry that masks only by default, although its consumer takes pseudonyms for the real values.
// Neither choice is safe for every site.
func requireMaskStated(c *config.Loaded, entry Entry, consumer string) error {
	if entry.Mask != nil || c.Mask.Mode != "on" {
		return nil
	}
	return fmt.Errorf("%s would get pseudonyms for parties, reasons and most variables. Add mask: false to the exporter %s, "+
		"which puts personal data in its topic, or mask: true to accept the pseudonyms", consumer, entry.ID)
}

// NewAudit returns an exporter that feeds a sink with the stream of an entry. It may be given all records of the log.
func (k Catalog) NewAudit(c *config.Loaded, entry Entry, sink audit.Sink, key ed25519.PrivateKey) (*audit.Exporter, error) {
	one, err := k.configure(c, entry)
	if err != nil {
		return nil, err
	}
	return one.auditExporter(c.Mask, sink, key)
}

func (one Configured) auditExporter(masking config.Mask, sink audit.Sink, key ed25519.PrivateKey) (*audit.Exporter, error) {
	options := audit.Options{Key: key, Version: one.version, Payments: one.payments, Updates: one.updates, Keep: one.accept}
	if one.masks {
		masker, err := auditMasker(masking, key.Seed())
		if err != nil {
			return nil, err
		}
		options.Mask = masker.Record
	}
	return audit.New(sink, options), nil
}

// Audits reports whether an exporter writes the access records, which are messages.
func (one Configured) Audits() bool {
	published := record.Record{
		Type: record.Event, ValueType: record.MessageValue, Intent: record.MessagePublished, Value: record.NewValue(record.MessageValue),
	}
	return one.accept != nil && one.accept(&published)
}

// Rebuilds reports whether an exporter writes, in clear, all that the operations store needs.
func (one Configured) Rebuilds() bool {
	return one.accept != nil && !one.masks && checkStoreFilter(one.accept) == nil && hasJournals(one.accept)
}

// HasSink is false for the kind kafka-events, which does not export the log's records.
func (one Configured) HasSink() bool { return one.eventTopics == nil }
