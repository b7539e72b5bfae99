package server

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"maps"
	"strings"

	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/engine/export"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/elasticsearch"
	"github.com/payhub/payhub/exporter/file"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/exporter/opsstore"
	"github.com/payhub/payhub/internal/config"
	"github.com/payhub/payhub/internal/payment"
)

// sinkKind reads the settings of one entry of exporters. It gives what makes the sink of a partition each time this
// node takes up its leadership; an error names the setting that is wrong.
type sinkKind func(settings map[string]any) (func() audit.Sink, error)

// sinkKinds are the kinds of exporters that there are, by the name in the configuration.
var sinkKinds = registry[sinkKind]{
	"elasticsearch": sinksOf(func(s elasticsearch.Settings) (func() audit.Sink, error) { return s.Sinks(gatewayVersion) }),
	"file":          sinksOf(file.New),
	"kafka":         sinksOf(kafka.Sinks),
}

// sinksOf makes a kind out of the function that makes its sinks from settings with koanf tags.
func sinksOf[S any](sinks func(S) (func() audit.Sink, error)) sinkKind {
	return func(settings map[string]any) (func() audit.Sink, error) { return withSettings(settings, sinks) }
}

// ExporterEntry is what all entries of exporters have in common; the rest is the kind's.
type ExporterEntry struct {
	Kind   string       `koanf:"kind"`
	ID     string       `koanf:"id"`
	Filter audit.Filter `koanf:"filter"`
	Mask   *bool        `koanf:"mask"`
	// Payments adds an event for each change of a payment's state.
	Payments bool `koanf:"payments"`
	// Required says that payments are refused rather than that this exporter is given up.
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

// outsideExporter is an entry of exporters that was read and found right.
type outsideExporter struct {
	id       string
	accept   func(*record.Record) bool
	masks    bool // personal data is hidden
	payments bool
	required bool // it is never given up
	sink     func() audit.Sink
}

// readExporters reads the entries of exporters, before anything is started.
func (n *node) readExporters(ctx context.Context) (list []outsideExporter, err error) {
	seen := map[string]bool{opsstore.ID: true}
	for i, settings := range n.Exporters {
		one, err := n.readExporter(ctx, settings)
		if err == nil && seen[one.id] {
			err = fmt.Errorf("the id %s is in use: give each exporter an id of its own", one.id)
		}
		if err != nil {
			return nil, usage("configuration", fmt.Sprintf("exporters: entry %d (%v): %s", i+1, settings["kind"], err), "see docs/reference/exporters.md")
		}
		seen[one.id] = true
		list = append(list, one)
	}
	return list, nil
}

func (n *node) readExporter(ctx context.Context, settings map[string]any) (one outsideExporter, err error) {
	resolved, err := withSecrets(ctx, n.secrets(), settings)
	if err != nil {
		return one, err
	}
	var entry ExporterEntry
	if err := config.Object(resolved.(map[string]any), &entry); err != nil {
		return one, err
	}
	kind, ok := sinkKinds[entry.Kind]
	if !ok {
		return one, fmt.Errorf("this version has no exporter of the kind %q (it has: %s)", entry.Kind, strings.Join(sinkKinds.names(), ", "))
	}
	if one.id = entry.ID; one.id == "" {
		one.id = entry.Kind
	}
	if entry.Kind == "kafka" && entry.Rest["profile"] == "phee" && len(entry.Filter.Include) == 0 {
		entry.Filter.Include = pheeValueTypes
	}
	if one.accept, err = entry.Filter.Accept(); err != nil {
		return one, err
	}
	if one.masks = n.Mask.Mode == "on"; entry.Mask != nil {
		one.masks = *entry.Mask
	}
	one.required, one.payments = entry.Required, entry.Payments
	one.sink, err = kind(entry.Settings())
	return one, err
}

// withSecrets copies settings with the secrets in place of their references, {{secrets.NAME}}.
func withSecrets(ctx context.Context, from secret.Provider, v any) (any, error) {
	switch v := v.(type) {
	case string:
		return secret.Resolve(ctx, from, v, nil)
	case []any:
		list := make([]any, len(v))
		for i, item := range v {
			var err error
			if list[i], err = withSecrets(ctx, from, item); err != nil {
				return nil, err
			}
		}
		return list, nil
	case map[string]any:
		object := make(map[string]any, len(v))
		for name, item := range v {
			var err error
			if object[name], err = withSecrets(ctx, from, item); err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
		}
		return object, nil
	}
	return v, nil
}

// makeExporters makes the engine's exporters of the entries. It opens the audit key, so the data folder must be this
// process's own.
func (n *node) makeExporters(list []outsideExporter) ([]enginenode.Exporter, error) {
	if err := n.openAuditKey(len(list) > 0); err != nil {
		return nil, failed("start", "audit.key: "+err.Error(), "")
	}
	if _, err := n.auditMasker(nil); err != nil {
		return nil, failed("start", err.Error(), "")
	}
	var exporters []enginenode.Exporter
	for _, one := range list {
		build := func(key ed25519.PrivateKey) (*audit.Exporter, error) {
			options := audit.Options{Key: key, Version: gatewayVersion, Payments: one.payments, Keep: one.accept}
			if one.masks {
				masker, err := n.auditMasker(key.Seed())
				if err != nil {
					return nil, err
				}
				options.Mask = masker.JSON
			}
			return audit.New(one.sink(), options), nil
		}
		exporters = append(exporters, enginenode.Exporter{
			ID: one.id, Accept: func(r *record.Record) bool { return one.accept(r) || one.payments && payment.IsEntry(r) }, Required: one.required,
			New: func() export.Exporter { return &keyedExporter{ring: n.backups.auditKey, build: build} },
		})
	}
	return exporters, nil
}
