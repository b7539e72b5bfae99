package backups

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"os"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func (b *backupClient) listCommand() *cobra.Command {
	var from string
	c := &cobra.Command{
		Use: "list", Short: "list backups with their states", Args: kit.NoArguments,
		Example: "  payhub backup list\n  payhub backup list --from /backups   # without a cluster",
		RunE: func(c *cobra.Command, _ []string) error {
			list := []backup.Status{}
			var err error
			if from != "" {
				list, err = b.listStore(c.Context(), from)
			} else {
				err = b.call(c.Context(), "backup list", http.MethodGet, "", nil, &list)
			}
			if err != nil {
				return err
			}
			return b.App.Print(list, backupsText(list))
		},
	}
	c.Flags().StringVar(&from, "from", "", "read this store instead of querying a cluster: a folder, or s3://bucket/prefix?endpoint=…&region=…")
	return c
}

// listStore reads a store without a cluster.
func (b *backupClient) listStore(ctx context.Context, from string) (list []backup.Status, err error) {
	store, err := b.openStore("backup list", from)
	if err != nil {
		return nil, err
	}
	ids, err := backup.IDs(ctx, store)
	for _, id := range ids {
		s, err := backup.ReadStatus(ctx, store, id, backup.Working{})
		if err != nil {
			return nil, kit.Failed("backup list", err.Error(), "")
		}
		list = append(list, s)
	}
	if err != nil {
		return nil, kit.Failed("backup list", err.Error(), "")
	}
	return list, nil
}

// openStore opens the store that a command names.
func (b *backupClient) openStore(what, from string) (backup.Store, error) {
	store, err := backup.Open(from, func(name string) string { return b.App.Env(name) })
	if err != nil {
		return nil, kit.Usage(what, err.Error(), "")
	}
	return store, nil
}

// openStoreWith opens a store with the private keys in a file, if one is named.
func (b *backupClient) openStoreWith(what, from, identityFile string) (backup.Store, error) {
	store, err := b.openStore(what, from)
	if err != nil || identityFile == "" {
		return store, err
	}
	text, err := os.ReadFile(identityFile)
	if err == nil {
		store, err = backup.WithIdentities(store, bytes.NewReader(text))
	}
	if err != nil {
		return nil, kit.Usage(what, "--identity: "+err.Error(), "")
	}
	return store, nil
}

// backupFailure adds the cure for a missing or wrong key.
func backupFailure(what string, err error) error {
	if errors.Is(err, backup.ErrEncrypted) || errors.Is(err, backup.ErrWrongKey) {
		return kit.Failed(what, err.Error(), "pass --identity with the private key of one of the backup.recipients at the time of the backup")
	}
	return kit.Failed(what, err.Error(), "")
}
