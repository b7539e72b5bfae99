package backups

import (
	"context"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func (b *backupClient) createCommand() *cobra.Command {
	var id int64
	var wait bool
	c := &cobra.Command{
		Use: "create", Short: "take an online backup of all partitions and wait for it", Args: kit.NoArguments,
		Example: "  payhub backup create\n  payhub backup create --backup 7 --wait=false",
		RunE: func(c *cobra.Command, _ []string) error {
			if !c.Flags().Changed("backup") {
				id = time.Now().UnixMilli()
			}
			return b.create(c.Context(), id, wait)
		},
	}
	c.Flags().Int64Var(&id, "backup", 0, "backup id, higher than all earlier ones; default: the Unix time in ms")
	c.Flags().BoolVar(&wait, "wait", true, "wait until it has ended")
	return c
}

func (b *backupClient) create(ctx context.Context, id int64, wait bool) error {
	const what = "backup create"
	if err := b.call(ctx, what, http.MethodPost, "", map[string]int64{"backupId": id}, nil); err != nil {
		return err
	}
	s, err := b.status(ctx, what, id)
	for wait && err == nil && s.State == backup.InProgress {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pollBackup):
			s, err = b.status(ctx, what, id)
		}
	}
	if err != nil {
		return err
	}
	if err := b.App.Print(s, backupText(s)); err != nil {
		return err
	}
	if s.State != backup.Completed && s.State != backup.InProgress {
		return kit.Failed(what, "the backup is "+string(s.State)+": "+s.FailureReason, "choose another one")
	}
	return nil
}
