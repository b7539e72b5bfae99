package backups

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/audit/verify"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/cli/nodes"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
)

// OperationsCommand builds `payhub operations`.
func OperationsCommand(a *kit.App) *cobra.Command {
	return kit.Group("operations", "manage the operations store behind lists and the console",
		"  payhub operations rebuild /var/lib/payhub/audit --store operations.db", operationsRebuildCommand(a), operationsRewindCommand(a))
}

// operationsRebuild fills a new operations store from the audit stream.
type operationsRebuild struct {
	auditSource
	store string
	// resume accepts a store that has the beginning of the stream.
	resume bool
	// backups and backup name the backup that the store is to match.
	backups string
	backup  int64
	// archive is the backup store whose archive is read in place of a stream.
	archive, identity string
}

func operationsRebuildCommand(a *kit.App) *cobra.Command {
	r := operationsRebuild{auditSource: auditSource{a: a, what: "operations rebuild"}}
	c := &cobra.Command{
		Use: "rebuild [PLACE…] --store ADDRESS", Short: "rebuild the operations store from the log's archive or an audit stream",
		Example: "  payhub operations rebuild /var/lib/payhub/audit --store operations.db\n" +
			"  payhub operations rebuild --config payhub.yaml --exporter kafka --store 'postgres://payhub@db/payhub?search_path=lists'",
		RunE: r.run,
	}
	r.addFlags(c)
	c.Flags().StringVar(&r.store, "store", a.Env("PAYHUB_OPERATIONS_STORE"),
		"the new store, as in operations.store: the path of a SQLite file, or postgres://… (PAYHUB_OPERATIONS_STORE)")
	c.Flags().Int64Var(&r.backup, "backup", 0, "leave out the records after this backup, for a cluster that is restored from it")
	c.Flags().StringVar(&r.backups, "from", "", "the backup store that has --backup")
	c.Flags().BoolVar(&r.resume, "resume", false, "continue an earlier copy of the store, and replay only the records that it lacks")
	c.Flags().StringVar(&r.archive, "archive", "", "read the log's archive in this backup store, and no stream")
	c.Flags().StringVar(&r.identity, "identity", "", "age identity file with the private key, for an encrypted archive")
	c.MarkFlagsRequiredTogether("backup", "from")
	return c
}

func (r *operationsRebuild) run(c *cobra.Command, places []string) error {
	if r.store == "" {
		return kit.Usage(r.what, "--store is missing", "name a new file or database; docs/guides/operate/backup.md explains how to switch to it")
	}
	if r.archive != "" {
		return r.fromArchive(c, places)
	}
	reader, keys, err := r.open(c, places)
	if err != nil {
		return err
	}
	store, err := ops.Open(c.Context(), r.store)
	if err != nil {
		return kit.Failed(r.what, err.Error(), "")
	}
	report, err := r.fill(c.Context(), reader, verify.Options{Keys: keys, Exporter: r.exporter}, store)
	if err = errors.Join(err, store.Close()); err != nil {
		return err
	}
	if err := r.a.Print(report, func(w io.Writer) { printReport(w, report) }); err != nil {
		return err
	}
	switch {
	case len(report.Streams) == 0:
		return kit.Failed(r.what, "there is no record of an audit stream", "check the source")
	case !report.Complete:
		return kit.Failed(r.what, "the store was rebuilt, but the stream is incomplete: lists lack the missing records",
			"docs/guides/integrate/audit.md explains each result")
	}
	return nil
}

// fill writes the records that count into the store, and tells what the stream is like.
func (r *operationsRebuild) fill(ctx context.Context, reader auditReader, options verify.Options, store *ops.Store) (*verify.Report, error) {
	ends, err := backupEnds(ctx, r.a, r.what, r.backups, r.backup)
	if err != nil {
		return nil, err
	}
	seams, err := r.checkStore(ctx, store, ends)
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	f := refill{ctx: ctx, store: store, ends: ends, waiting: map[place][]byte{}, exporters: map[int32]*opsstore.Exporter{}}
	if r.resume {
		f.seams, reader = seams, seams.tail(reader)
	}
	options.Counts = func(partition int32, link audit.Link) {
		if err := f.write(place{partition, link}); err != nil {
			stop(err) // the first one is kept
		}
	}
	verifier := verify.New(options)
	err = r.read(ctx, reader, func(item *verify.Item) {
		if item.Broken == "" {
			f.waiting[place{item.Partition, item.Link}] = slices.Clone(item.JSON)
		}
		verifier.Add(item)
	})
	if err != nil && context.Cause(ctx) == nil {
		return nil, err
	}
	report := verifier.Report() // which decides about the last records
	if err := errors.Join(f.flush(), f.seams.checkAllMet()); err != nil {
		stop(err)
	}
	if err := context.Cause(ctx); err != nil {
		return nil, kit.Failed(r.what, err.Error(), "start again with an empty store, or with another copy")
	}
	if !r.resume && slices.ContainsFunc(report.Streams, func(s verify.Stream) bool { return s.From > 1 }) {
		r.a.Warn("the stream's beginning was deleted, so the store lacks earlier payments and flows; use --resume with a copy of the store")
	}
	return &report, nil
}

// checkStore fails unless a store is empty or may be continued, and returns where it ends.
func (r *operationsRebuild) checkStore(ctx context.Context, store *ops.Store, ends map[int32]int64) (seams, error) {
	partitions, err := store.Partitions(ctx)
	switch {
	case err != nil:
		return nil, kit.Failed(r.what, err.Error(), "")
	case len(partitions) > 0 && !r.resume:
		return nil, kit.Failed(r.what, "there are records in this store already", "name a new file or an empty schema, or add --resume")
	}
	seams, err := seamsOf(partitions, ends)
	if err != nil {
		return nil, kit.Failed(r.what, err.Error(), "use a copy of the store from before the backup, or a later backup")
	}
	return seams, nil
}

// backupEnds returns the last position of each partition in --backup, or nil without that flag.
func backupEnds(ctx context.Context, a *kit.App, what, backups string, id int64) (map[int32]int64, error) {
	if backups == "" {
		return nil, nil
	}
	store, err := (&backupClient{ManagementClient: nodes.ManagementClient{App: a}}).openStore(what, backups)
	if err != nil {
		return nil, err
	}
	cluster, err := backup.ReadCluster(ctx, store, id)
	if err != nil {
		return nil, kit.Failed(what, fmt.Sprintf("backup %d in %s: %v", id, store, err), "payhub backup list --from STORE prints the backups")
	}
	ends := map[int32]int64{}
	for partition := int32(1); partition <= cluster.Partitions; partition++ {
		manifest, err := backup.ReadManifest(ctx, store, &cluster, partition)
		if err != nil {
			return nil, kit.Failed(what, fmt.Sprintf("backup %d, partition %d: %v", id, partition, err), "name a COMPLETED backup")
		}
		ends[partition] = manifest.Position
	}
	return ends, nil
}

// The most records, and bytes of them, that are written at once.
const (
	refillRecords = 5_000
	refillBytes   = 8 << 20
)

// refill writes records into an operations store as the verifier decides that they count: after a restart or a restore there may be several
// in one place of the stream.
type refill struct {
	ctx       context.Context // of the command
	store     *ops.Store
	ends      map[int32]int64  // the last position that is wanted of each partition; nil for all
	waiting   map[place][]byte // records of which that is not decided
	exporters map[int32]*opsstore.Exporter
	seams     seams // nil without --resume
	unsaved   int
	bytes     int // of the unsaved records
}

// place is where a record stands in the audit streams.
type place struct {
	partition int32
	link      audit.Link
}

// write takes a record that counts.
func (f *refill) write(at place) error {
	text, here := f.waiting[at]
	if !here || f.ctx.Err() != nil {
		return f.ctx.Err()
	}
	delete(f.waiting, at)
	r, _, err := opsstore.ReadRecord(text)
	if err != nil {
		return fmt.Errorf("partition %d, sequence %d: %w", at.partition, at.link.Sequence, err)
	}
	if err := f.seams.check(at, &r); err != nil {
		return err
	}
	if !opsstore.Uses(&r) {
		return nil
	}
	return f.export(at.partition, &r, len(text))
}

// export writes a record of some size, unless it is past the end.
func (f *refill) export(partition int32, r *record.Record, size int) error {
	if f.ends != nil && r.Position > f.ends[partition] {
		return nil
	}
	e := f.exporters[partition]
	if e == nil {
		e = opsstore.New(f.store)
		if err := errors.Join(e.Configure(export.Context{ID: opsstore.ID, Partition: partition}), e.Open(f.ctx)); err != nil {
			return err
		}
		f.exporters[partition] = e
	}
	if err := e.Export(f.ctx, r); err != nil {
		return err
	}
	f.unsaved++
	f.bytes += size
	if f.unsaved < refillRecords && f.bytes < refillBytes {
		return nil
	}
	return f.flush()
}

// flush has everything written that was taken.
func (f *refill) flush() (err error) {
	for _, e := range f.exporters {
		_, failed := e.Flush(f.ctx)
		err = errors.Join(err, failed)
	}
	f.unsaved, f.bytes = 0, 0
	return err
}
