package exporters

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/payhub/payhub/engine/export"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/eventtopics"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/platform/failure"
)

// ExporterEntry has the keys that all entries of exporters share. The rest belong to the kind.
type ExporterEntry struct {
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
func (e *ExporterEntry) Settings() map[string]any {
	if e.Kind != "kafka" || !e.Payments {
		return e.Rest
	}
	all := map[string]any{"payments": true}
	maps.Copy(all, e.Rest)
	return all
}

// pheeValueTypes are what Payment Hub EE's own exporter sends by default. Its importer drops batches with a TIMER record.
var pheeValueTypes = []string{"DEPLOYMENT", "ERROR", "INCIDENT", "JOB", "PROCESS_INSTANCE", "VARIABLE", "VARIABLE_DOCUMENT"}

// configuredExporter is a validated entry of exporters.
type configuredExporter struct {
	id       string
	accept   func(*record.Record) bool
	masks    bool // personal data is masked
	payments bool
	updates  bool
	required bool // it is never given up
	sink     func() audit.Sink
	folder   string // of the kind file
	// eventTopics is set for the kind kafka-events, which has no accept and no sink.
	eventTopics *eventtopics.Settings
}

// readExporters validates the entries of exporters. It starts nothing.
func readExporters(ctx context.Context, c *config.Loaded) (list []configuredExporter, err error) {
	seen := map[string]bool{opsstore.ID: true, logarchive.ID: c.Backup.ArchivesLog()}
	for i, settings := range c.Exporters {
		one, err := readExporter(ctx, c, settings)
		if err == nil && seen[one.id] {
			err = fmt.Errorf("the id %s is in use: give each exporter an id of its own", one.id)
		}
		if err != nil {
			return nil, failure.Usage("configuration", fmt.Sprintf("exporters: entry %d (%v): %s", i+1, settings["kind"], err),
				"see docs/guides/integrate/audit.md")
		}
		seen[one.id] = true
		list = append(list, one)
	}
	return list, nil
}

// ReadExporterEntry decodes an entry of exporters, with its secrets resolved.
func ReadExporterEntry(ctx context.Context, c *config.Loaded, settings map[string]any) (entry ExporterEntry, err error) {
	if settings, err = resolveSecrets(ctx, c, settings); err == nil {
		err = config.Object(settings, &entry)
	}
	entry.ID = cmp.Or(entry.ID, entry.Kind)
	return entry, err
}

func readExporter(ctx context.Context, c *config.Loaded, settings map[string]any) (one configuredExporter, err error) {
	entry, err := ReadExporterEntry(ctx, c, settings)
	if err != nil {
		return one, err
	}
	return configureExporter(c, entry)
}

func configureExporter(c *config.Loaded, entry ExporterEntry) (one configuredExporter, err error) {
	one.id, one.required, one.payments = entry.ID, entry.Required, entry.Payments
	if one.masks = c.Mask.Mode == "on"; entry.Mask != nil {
		one.masks = *entry.Mask
	}
	if entry.Kind == eventtopics.Kind {
		one.eventTopics, err = readEventTopics(c, entry)
		return one, err
	}
	kind, ok := sinkKinds[entry.Kind]
	if !ok {
		kinds := strings.Join(append(sinkKinds.names(), eventtopics.Kind), ", ")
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
func requireMaskStated(c *config.Loaded, entry ExporterEntry, consumer string) error {
	if entry.Mask != nil || c.Mask.Mode != "on" {
		return nil
	}
	return fmt.Errorf("%s would get pseudonyms for parties, reasons and most variables. Add mask: false to the exporter %s, "+
		"which puts personal data in its topic, or mask: true to accept the pseudonyms", consumer, entry.ID)
}

// NewAuditExporter returns an exporter that feeds a sink with the stream of an entry. It may be given all records of the log.
func NewAuditExporter(c *config.Loaded, entry ExporterEntry, sink audit.Sink, key ed25519.PrivateKey) (*audit.Exporter, error) {
	one, err := configureExporter(c, entry)
	if err != nil {
		return nil, err
	}
	return one.auditExporter(c.Mask, sink, key)
}

func (one configuredExporter) auditExporter(masking config.Mask, sink audit.Sink, key ed25519.PrivateKey) (*audit.Exporter, error) {
	options := audit.Options{Key: key, Version: gatewayVersion, Payments: one.payments, Updates: one.updates, Keep: one.accept}
	if one.masks {
		masker, err := auditMasker(masking, key.Seed())
		if err != nil {
			return nil, err
		}
		options.Mask = masker.Record
	}
	return audit.New(sink, options), nil
}

// configuredExporters returns the engine's exporters for the entries. It opens the audit key, so the data folder must be locked.
func configuredExporters(n *node, keys *auditKeys, store *ops.Store, list []configuredExporter) ([]enginenode.Exporter, error) {
	if err := keys.open(n, len(list) > 0 || n.Backup.ArchivesLog()); err != nil {
		return nil, failure.New("start", "audit.key: "+err.Error(), "")
	}
	if _, err := auditMasker(n.Mask, nil); err != nil {
		return nil, failure.AtStart(err)
	}
	var exporters []enginenode.Exporter
	for _, one := range list {
		if one.eventTopics != nil {
			exporters = append(exporters, eventTopicsExporter(n, keys, store, one))
			continue
		}
		build := func(key ed25519.PrivateKey) (*audit.Exporter, error) {
			return one.auditExporter(n.Mask, one.watchedSink(n), key)
		}
		exporters = append(exporters, enginenode.Exporter{
			ID: one.id, Accept: func(r *record.Record) bool { return one.accept(r) || one.payments && entry.IsRecord(r) }, Required: one.required,
			New: func() export.Exporter { return &keyedExporter{keys: keys, build: build} },
		})
	}
	return exporters, nil
}
