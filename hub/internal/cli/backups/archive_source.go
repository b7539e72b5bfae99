package backups

import (
	"bufio"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/cli/nodes"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/payment/entry"
)

// archiveSource is the log's archive as a command names it.
type archiveSource struct {
	auditSource
	from, identity string
	withoutHeads   bool

	backups backup.Store
	signers []ed25519.PublicKey
	heads   logarchive.Heads
}

func (s *archiveSource) addFlags(c *cobra.Command) {
	c.Flags().StringVar(&s.from, "from", "", "the backup store: a folder, or s3://bucket/prefix?endpoint=…&region=…")
	c.Flags().StringVar(&s.identity, "identity", "", "age identity file with the private key, if the backups are encrypted")
	c.Flags().StringArrayVar(&s.keys, "public-key", nil, "public keys that payhub audit key prints, or a file with them; may be repeated")
}

// openArchive reads the heads, and checks their signatures.
func (s *archiveSource) openArchive(c *cobra.Command) (err error) {
	if s.from == "" {
		return kit.Usage(s.what, "--from is missing", "name backup.store")
	}
	client := backupClient{ManagementClient: nodes.ManagementClient{App: s.a}}
	if s.backups, err = client.openStoreWith(s.what, s.from, s.identity); err != nil {
		return err
	}
	if s.signers, err = s.publicKeys(c); err != nil {
		return err
	}
	if s.heads, err = logarchive.ReadHeads(c.Context(), s.backups, s.signers); err != nil {
		return kit.Failed(s.what, err.Error(), "")
	}
	if len(s.heads) == 0 && !s.withoutHeads {
		return kit.Failed(s.what, s.backups.String()+" has no archive", "check the address; without backup.archive, restore a backup as it is; "+
			"if only archive/heads is lost, run backup replay --without-heads")
	}
	return nil
}

// fillStore gives an operations store the archive's records that it lacks, up to ends if that is not nil. known has, by partition, a
// position up to which the store is known to lack nothing. Each partition gets what can be read of it, and the error names every break.
func (s *archiveSource) fillStore(ctx context.Context, store *ops.Store, known, ends map[int32]int64) error {
	var breaks []error
	for _, partition := range s.heads.Partitions() {
		stored, err := store.Progress(ctx, partition)
		if err != nil {
			return err
		}
		err = s.fillPartition(ctx, store, partition, max(stored.Position, known[partition]), ends)
		if isBreak(err) {
			breaks = append(breaks, err)
		} else if err != nil {
			return err
		}
	}
	return errors.Join(breaks...)
}

func isBreak(err error) bool {
	broken := (*logarchive.BreakError)(nil)
	return errors.As(err, &broken)
}

func (s *archiveSource) fillPartition(ctx context.Context, store *ops.Store, partition int32, has int64, ends map[int32]int64) error {
	f := refill{ctx: ctx, store: store, ends: ends, exporters: map[int32]*opsstore.Exporter{}}
	if ends != nil && has >= ends[partition] {
		return nil
	}
	err := logarchive.Read(ctx, s.backups, s.heads[partition], logarchive.Mark{Position: has}, func(e logarchive.Entry) error {
		if e.Batch.FirstPosition > has+1 {
			reason := fmt.Sprintf("it begins at position %d, and the operations store ends at %d", e.Batch.FirstPosition, has)
			return &logarchive.BreakError{Partition: partition, Reason: reason}
		}
		has, f.bytes = e.Position, f.bytes+record.DecodedSize(e.Coded)
		for i := range e.Batch.Records {
			if r := &e.Batch.Records[i]; opsstore.UsesFromLog(r) {
				if err := f.export(partition, r, 0); err != nil {
					return err
				}
			}
		}
		if ends != nil && has >= ends[partition] {
			return logarchive.ErrStop
		}
		return nil
	})
	if err == nil || isBreak(err) {
		if err := f.flush(); err != nil {
			return err
		}
	}
	return err
}

// fromArchive is operations rebuild with --archive.
func (r *operationsRebuild) fromArchive(c *cobra.Command, places []string) error {
	if len(places) > 0 {
		return kit.Usage(r.what, "--archive takes no PLACE", "rebuild from the older stream first, and then add the archive with --resume")
	}
	ctx, source := c.Context(), archiveSource{auditSource: r.auditSource, from: r.archive, identity: r.identity}
	if err := source.openArchive(c); err != nil {
		return err
	}
	ends, err := backupEnds(ctx, r.a, r.what, r.backups, r.backup)
	if err != nil {
		return err
	}
	store, err := ops.Open(ctx, r.store)
	if err != nil {
		return kit.Failed(r.what, err.Error(), "")
	}
	defer store.Close()
	if _, err := r.checkStore(ctx, store, ends); err != nil {
		return err
	}
	if err := source.fillStore(ctx, store, nil, ends); isBreak(err) {
		return kit.Failed(r.what, err.Error(), "add --resume to a store that has the records up to there, from an older stream or its own backup")
	} else if err != nil {
		return backupFailure(r.what, err)
	}
	return r.a.Print(source.heads, func(w io.Writer) { fmt.Fprintln(w, "the store has every record that it needs of the archive") })
}

func (b *backupClient) journalsCommand() *cobra.Command {
	s := archiveSource{auditSource: auditSource{a: b.App, what: "backup journals"}}
	c := &cobra.Command{
		Use: "journals", Short: "print the journal entries of all payments from the log's archive, as JSON lines", Args: kit.NoArguments,
		Example: "  payhub backup journals --from /backups --identity backup-key.txt --public-key audit.pub | grep 2251799813685251",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := s.openArchive(c); err != nil {
				return err
			}
			out := bufio.NewWriter(b.App.Out)
			if err := errors.Join(s.printJournals(c.Context(), out), out.Flush()); err != nil {
				return backupFailure(s.what, err)
			}
			return nil
		},
	}
	s.addFlags(c)
	return c
}

func (s *archiveSource) printJournals(ctx context.Context, out io.Writer) (err error) {
	for _, partition := range s.heads.Partitions() {
		err = errors.Join(err, logarchive.Read(ctx, s.backups, s.heads[partition], logarchive.Mark{}, func(e logarchive.Entry) error {
			var lines []byte
			for i := range e.Batch.Records {
				if r := &e.Batch.Records[i]; entry.IsRecord(r) {
					lines = append(record.AppendEnvelope(lines, r, partition, ""), '\n')
				}
			}
			_, err := out.Write(lines)
			return err
		}))
	}
	return err
}
