package backups

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/exporter/audit/verify"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/operators/recovery"
	"github.com/payhub/payhub/internal/ops"
)

const rewindName = "operations rewind"

type operationsRewind struct {
	auditSource
	withoutStream, again bool
	store, tail, backups string
	backup               int64
}

func operationsRewindCommand(a *kit.App) *cobra.Command {
	r := operationsRewind{auditSource: auditSource{a: a, what: rewindName}}
	c := &cobra.Command{
		Use: "rewind [PLACE…]", Short: "take the operations store of a stopped cluster back to a backup",
		Example: "  payhub operations rewind /var/lib/payhub/audit --from /mnt/backups --backup 7 --store operations.db --tail tail.db",
		RunE:    r.run,
	}
	r.addFlags(c)
	c.Long += "\n\nThe store first gets the records that only the unmasked stream has. What followed the backup then moves to --tail,\n" +
		"which the recovery reads. If the command is interrupted, repeat it with the same flags."
	c.Flags().BoolVar(&r.withoutStream, "without-stream", false, "trust that the store was not behind when the cluster stopped")
	c.Flags().BoolVar(&r.again, "again", false, "confirm that you have the tail of an earlier restore whose recovery did not finish")
	c.Flags().StringVar(&r.store, "store", "", "the cluster's store: the path of a SQLite file, or postgres://…")
	c.Flags().StringVar(&r.tail, "tail", "", "an empty store for what followed the backup; default: the previous store of --store")
	c.Flags().StringVar(&r.backups, "from", "", "the backup store that has --backup")
	c.Flags().Int64Var(&r.backup, "backup", 0, "number of the backup")
	return c
}

func (r *operationsRewind) run(c *cobra.Command, places []string) error {
	ctx, a := c.Context(), r.a
	if r.store == "" || r.backups == "" || r.backup < 1 {
		return kit.Usage(rewindName, "--store, --from and --backup are needed", "see docs/guides/operate/backup.md")
	}
	r.tail = cmp.Or(r.tail, config.PreviousStoreOf(r.store))
	ends, err := backupEnds(ctx, a, rewindName, r.backups, r.backup)
	if err != nil {
		return err
	}
	store, err := recovery.OpenStore(ctx, r.store)
	if err != nil {
		return kit.Failed(rewindName, "--store: "+err.Error(), "")
	}
	defer store.Close()
	earlier, err := store.ReadRewindState(ctx)
	switch {
	case err != nil:
		return kit.Failed(rewindName, "--store: "+err.Error(), "")
	case earlier.Unrecovered && !r.again:
		return kit.Failed(rewindName, "no action has finished the recovery of the last restore, and a new tail lacks what the old cluster did",
			"repeat this with --again and a new --tail. Recover, move that tail to the place of the earlier one, and recover again")
	case !earlier.Begun && !earlier.Unrecovered && !r.withoutStream:
		if err := r.catchUp(c, places, store); err != nil {
			return err
		}
	}
	tail, err := ops.Open(ctx, r.tail)
	if err != nil {
		return kit.Failed(rewindName, "--tail: "+err.Error(), "")
	}
	defer tail.Close()
	switch err := store.Rewind(ctx, tail, r.backup, ends); {
	case errors.Is(err, ops.ErrNoSavepoint):
		return kit.Failed(rewindName, err.Error(), "use payhub operations rebuild; see docs/guides/operate/backup.md")
	case err != nil:
		return kit.Failed(rewindName, err.Error(), "")
	}
	return a.Print(map[string]int64{"backupId": r.backup}, func(w io.Writer) {
		fmt.Fprintf(w, "the store is back at backup %d; start the nodes, and run payhub backup recover\n", r.backup)
	})
}

// catchUp gives the store the end of the stream. A store that was behind lacks cancellations and refunds, which the recovery needs.
func (r *operationsRewind) catchUp(c *cobra.Command, places []string, store *ops.Store) error {
	reader, keys, err := r.open(c, places)
	if err != nil {
		return err
	}
	rebuild := operationsRebuild{auditSource: r.auditSource, resume: true}
	report, err := rebuild.fill(c.Context(), reader, verify.Options{Keys: keys, Exporter: r.exporter}, store)
	if err == nil && !report.Complete {
		return kit.Failed(rewindName, "the stream is incomplete, so the store may lack the cluster's last records",
			"name the folder of every node; if the rest is lost, repeat this with --without-stream")
	}
	return err
}
