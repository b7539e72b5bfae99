package backups

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/audit/verify"
	"github.com/payhub/payhub/exporter/file"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/auditkey"
	"github.com/payhub/payhub/hub/internal/durability/exporters"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/hub/internal/durability/reexport"
	"github.com/payhub/payhub/hub/internal/server"
	"github.com/payhub/payhub/internal/platform/signingkey"
	"github.com/spf13/cobra"
)

// exportSuffix gives an export a chain of its own, which cannot be passed off as the exporter's.
const exportSuffix = "-export"

// exportPaymentsSuffix names the topic of an export's payment events.
const exportPaymentsSuffix = "-payments"

// auditExport is one run of audit export.
type auditExport struct {
	archiveSource
	since, until         time.Time
	dir, headsFile, work string

	loaded *config.Loaded
	entry  exporters.Entry
	key    ed25519.PrivateKey
}

// exportedPartition is the output for one partition.
type exportedPartition struct {
	Partition int32 `json:"partition"`
	Records   int64 `json:"records"`
	// Since and Until are the times of the first and the last log entry, in ms since the epoch.
	Since int64 `json:"since"`
	Until int64 `json:"until"`
}

func auditExportCommand(a *kit.App) *cobra.Command {
	x := auditExport{archiveSource: archiveSource{auditSource: auditSource{a: a, what: "audit export"}}}
	c := &cobra.Command{
		Use: "export", Short: "export a period again from the log's archive, into a new topic or folder", Args: kit.NoArguments,
		Long: "export writes a new stream with the filter, format and masking of a configured exporter, and signs it with the audit key.\n" +
			"The cluster may be running. --from defaults to backup.store.",
		Example: "  payhub audit export --config payhub.yaml --identity backup-key.txt --topic history --heads heads.json\n" +
			"  payhub audit export --config payhub.yaml --identity backup-key.txt --dir march --since 2026-03-01 --until 2026-04-01",
		RunE: func(c *cobra.Command, _ []string) error { return x.run(c) },
	}
	x.addFlags(c)
	x.addConfigFlags(c)
	f := c.Flags()
	f.TimeVar(&x.since, "since", time.Time{}, timeFormats, "start of the period; default: the start of the archive")
	f.TimeVar(&x.until, "until", time.Time{}, timeFormats, "end of the period, which is excluded; default: the end of the archive")
	f.StringVar(&x.topic, "topic", "", "new topic on the exporter's brokers; payment events go to TOPIC-payments")
	f.StringVar(&x.dir, "dir", "", "new folder")
	f.StringVar(&x.headsFile, "heads", "", "file to write for audit verify --heads, which then detects a missing end")
	f.StringVar(&x.work, "work", "", "folder with room for the payments' journals; default: the temporary folder")
	c.MarkFlagsOneRequired("topic", "dir")
	c.MarkFlagsMutuallyExclusive("topic", "dir")
	return c
}

func (x *auditExport) run(c *cobra.Command) error {
	ctx := c.Context()
	if !x.until.IsZero() && !x.until.After(x.since) {
		return kit.Usage(x.what, "--until must be after --since", "")
	}
	if err := checkNewFile(x.headsFile); err != nil {
		return kit.Usage(x.what, "--heads: "+err.Error(), "name a new file in an existing folder")
	}
	if err := x.readConfiguration(c); err != nil {
		return err
	}
	sinks, err := x.target(ctx)
	if err != nil {
		return kit.Failed(x.what, err.Error(), "")
	}
	if err := x.openArchive(c); err != nil {
		return err
	}
	archive, err := reexport.Open(ctx, x.backups, x.work)
	if err != nil {
		return kit.Usage(x.what, "--work: "+err.Error(), "")
	}
	defer archive.Close()
	archive.Log = slog.New(slog.NewTextHandler(x.a.Err, &slog.HandlerOptions{Level: slog.LevelWarn}))
	spans, err := x.scan(ctx, archive)
	if err != nil {
		return backupFailure(x.what, err)
	}
	result, err := x.export(ctx, archive, spans, sinks)
	if err != nil {
		return kit.Failed(x.what, err.Error(), "fix the cause, and export into another topic or folder")
	}
	return x.a.Print(result, func(w io.Writer) {
		var rows [][]string
		for _, p := range result {
			rows = append(rows, []string{
				fmt.Sprint(p.Partition), fmt.Sprint(p.Records), logarchive.FormatTime(p.Since), logarchive.FormatTime(p.Until),
			})
		}
		kit.Table(w, []string{"PARTITION", "RECORDS", "FROM", "TO"}, rows)
	})
}

// checkNewFile fails if a file exists or has no folder. The path may be empty.
func checkNewFile(path string) error {
	if path == "" {
		return nil
	}
	if _, err := os.Stat(path); err == nil {
		return fmt.Errorf("%s exists already", path)
	}
	_, err := os.Stat(filepath.Dir(path))
	return err
}

func (x *auditExport) readConfiguration(c *cobra.Command) (err error) {
	if x.loaded, x.entry, err = x.configuredEntry(c); err != nil {
		return err
	}
	x.from, x.loaded.Engine.Data = cmp.Or(x.from, x.loaded.Backup.Store), cmp.Or(x.data, x.loaded.Engine.Data)
	if x.key, err = signingkey.Read(auditkey.File(&x.loaded.Config)); err != nil {
		return kit.Usage(x.what, "the audit key cannot be read: "+err.Error(), "run it on a node, or name a copy of the key in audit.key")
	}
	return nil
}

// target returns the sinks of the topic or the folder, which must have no records: two chains in one place do not verify.
func (x *auditExport) target(ctx context.Context) (func() audit.Sink, error) {
	if x.dir != "" {
		found, err := os.ReadDir(x.dir)
		if len(found) > 0 {
			return nil, fmt.Errorf("%s is not empty", x.dir)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		return file.New(file.Settings{Dir: x.dir})
	}
	settings, err := exportTopicSettings(x.entry, x.topic)
	if err != nil {
		return nil, err
	}
	if used, err := hasRecords(ctx, settings); err != nil {
		return nil, err
	} else if used {
		return nil, fmt.Errorf("the topic %s or %s has records already", settings.Topic, settings.PaymentsTopic)
	}
	return kafka.Sinks(settings)
}

// exportTopicSettings returns the settings of a Kafka exporter, with the topics of an export in place of its own.
func exportTopicSettings(entry exporters.Entry, topic string) (s kafka.Settings, err error) {
	if entry.Kind != "kafka" {
		return s, fmt.Errorf("--topic needs an exporter of the kind kafka, and %s is of the kind %s", entry.ID, entry.Kind)
	}
	if err := config.Object(entry.Settings(), &s); err != nil {
		return s, err
	}
	live, err := kafka.NewReader(s)
	if err != nil {
		return s, err
	}
	s.Topic, s.PaymentsTopic, s.Topics, s.Delivery = topic, topic+exportPaymentsSuffix, nil, ""
	if slices.Contains(live.Topics, s.Topic) || slices.Contains(live.Topics, s.PaymentsTopic) {
		return s, fmt.Errorf("--topic must name a topic of its own: the exporter %s writes to %s or %s", entry.ID, s.Topic, s.PaymentsTopic)
	}
	return s, nil
}

func hasRecords(ctx context.Context, s kafka.Settings) (bool, error) {
	ctx, end := context.WithCancel(ctx)
	defer end() // closes the connections
	existing, err := s.Inspect(ctx)
	if err != nil || len(existing) == 0 {
		return false, err
	}
	sources, err := s.Sources(ctx, verify.Reading{})
	if err != nil {
		return false, err
	}
	for _, source := range sources {
		if _, err := source.Next(ctx); !errors.Is(err, io.EOF) {
			return err == nil, err
		}
	}
	return false, nil
}

// scan returns the partitions that have entries in the period.
func (x *auditExport) scan(ctx context.Context, archive *reexport.Archive) (spans []reexport.Span, err error) {
	for _, partition := range x.heads.Partitions() {
		head := x.heads[partition]
		archive.Progress = x.progress("verifying the archive", partition, 0, head.End.Position)
		span, err := archive.Scan(ctx, head, reexport.Period{Since: millisOf(x.since), Until: millisOf(x.until)})
		if err != nil {
			return nil, err
		}
		if until := head.CompleteUntil(); millisOf(x.until) > until {
			return nil, fmt.Errorf("the archive of partition %d ends at %s, before --until", partition, logarchive.FormatTime(until))
		}
		if span.First.Index > 0 {
			spans = append(spans, span)
		}
	}
	if len(spans) == 0 {
		return nil, errors.New("the archive has no record in that period")
	}
	return spans, nil
}

func (x *auditExport) export(
	ctx context.Context, archive *reexport.Archive, spans []reexport.Span, sinks func() audit.Sink,
) (result []exportedPartition, err error) {
	var heads []actuator.Acknowledged
	for _, span := range spans {
		exporter, err := server.Exporters.NewAudit(x.loaded, x.entry, sinks(), x.key)
		if err != nil {
			return nil, err
		}
		end := actuator.Acknowledged{ExporterID: x.entry.ID + exportSuffix, PartitionID: span.Head.Partition, Position: span.Last.Position}
		archive.Progress = x.progress("exporting", end.PartitionID, span.First.Position-1, end.Position)
		if end.Metadata, err = archive.Export(ctx, span, end.ExporterID, exporter); err != nil {
			return nil, err
		}
		head, err := audit.ReadHead(end.Metadata)
		if err != nil {
			return nil, err
		}
		heads = append(heads, end)
		result = append(result, exportedPartition{end.PartitionID, head.Sequence, span.First.Time, span.Last.Time})
	}
	if x.headsFile == "" {
		return result, nil
	}
	text, err := json.Marshal(heads)
	if err != nil {
		return nil, err
	}
	return result, os.WriteFile(x.headsFile, text, 0o600)
}

// progress returns a function that prints a line for each tenth of the way between two positions.
func (x *auditExport) progress(doing string, partition int32, after, last int64) func(logarchive.Mark) {
	var shown int64
	return func(at logarchive.Mark) {
		if tenths := 10 * (at.Position - after) / max(1, last-after); tenths > shown {
			shown = tenths
			fmt.Fprintf(x.a.Err, "partition %d: %s, %d%% (%s)\n", partition, doing, 10*tenths, logarchive.FormatTime(at.Time))
		}
	}
}
