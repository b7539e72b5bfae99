package cli

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/recovery"
	"github.com/payhub/payhub/hub/ops"
)

const rewindName = "operations rewind"

type operationsRewind struct {
	store, tail, backups string
	backup               int64
}

func operationsRewindCommand(a *app) *cobra.Command {
	var r operationsRewind
	c := &cobra.Command{
		Use: "rewind", Short: "take the operations store of a stopped cluster back to a backup", Args: noArguments,
		Long: "rewind undoes what the store has got since a backup, so that the restored cluster can keep it. It first copies that tail into\n" +
			"another store, for operations.previousStore. It reads no audit stream. If it is interrupted, repeat it with the same flags.",
		Example: "  payhub operations rewind --from /mnt/backups --backup 7 --store payhub-data/operations.db --tail tail.db",
		RunE:    func(c *cobra.Command, _ []string) error { return r.run(c.Context(), a) },
	}
	c.Flags().StringVar(&r.store, "store", "", "the cluster's store: the path of a SQLite file, or postgres://…")
	c.Flags().StringVar(&r.tail, "tail", "", "a new file or an empty schema, which gets what happened after the backup")
	c.Flags().StringVar(&r.backups, "from", "", "the backup store that has --backup")
	c.Flags().Int64Var(&r.backup, "backup", 0, "number of the backup")
	return c
}

func (r *operationsRewind) run(ctx context.Context, a *app) error {
	if r.store == "" || r.tail == "" || r.backups == "" || r.backup < 1 {
		return usage(rewindName, "--store, --tail, --from and --backup are needed", "see docs/guides/operate/backup.md")
	}
	ends, err := backupEnds(ctx, a, rewindName, r.backups, r.backup)
	if err != nil {
		return err
	}
	store, err := recovery.OpenStore(ctx, r.store)
	if err != nil {
		return failed(rewindName, "--store: "+err.Error(), "")
	}
	defer store.Close()
	tail, err := ops.Open(ctx, r.tail)
	if err != nil {
		return failed(rewindName, "--tail: "+err.Error(), "")
	}
	defer tail.Close()
	switch err := ops.Rewind(ctx, store, tail, r.backup, ends); {
	case errors.Is(err, ops.ErrNoSavepoint):
		return failed(rewindName, err.Error(), "use payhub operations rebuild; see docs/guides/operate/backup.md")
	case err != nil:
		return failed(rewindName, err.Error(), "")
	}
	return a.print(map[string]int64{"backupId": r.backup}, func(w io.Writer) {
		fmt.Fprintf(w, "the store is back at backup %d; start the nodes with operations.previousStore set to the tail\n", r.backup)
	})
}
