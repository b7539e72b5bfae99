package backups

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/raftlog"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/restore"
	"github.com/spf13/cobra"
)

// checkRestore completes the target, and finds what would stop the restore or the node before the old state is set aside.
func (b *backupClient) checkRestore(c *cobra.Command, store backup.Store, r *restoring) (backup.Note, error) {
	cluster, err := backup.ReadCluster(c.Context(), store, r.id)
	if err != nil {
		return backup.Note{}, fmt.Errorf("backup %d in %s: %w", r.id, store, err)
	}
	if len(r.target.Members) > 0 {
		if err := shapeByMembers(c, &r.target, cluster); err != nil {
			return backup.Note{}, err
		}
	}
	note, _, err := r.target.Plan(cluster)
	if err != nil {
		return note, err
	}
	if err := r.target.Check(c.Context(), store, r.id); err != nil {
		return note, err
	}
	if err := raftlog.CheckUnused(r.target.Data); err != nil {
		return note, fmt.Errorf("%w (stop the node, and run this as its user)", err)
	}
	if b.settings == nil {
		return note, nil
	}
	err = checkStart(c.Context(), b.settings, note, *r)
	// Without --members, the operator may change the settings afterwards, as the output of earlier releases has asked for.
	if err != nil && len(r.target.Members) == 0 && !r.dryRun {
		b.App.Warn("the node will not start with the settings of --config: " + err.Error())
		return note, nil
	}
	return note, err
}

// checkStart returns why a node would reject the data folder that a restore makes.
func checkStart(ctx context.Context, settings *config.Loaded, note backup.Note, r restoring) error {
	e := settings.Engine
	err := note.CheckSettings(backup.NodeSettings{
		Data: r.target.Data, Zone: e.Zone, Node: e.NodeID, Size: e.ClusterSize, Factor: e.ReplicationFactor, Partitions: e.Partitions,
	})
	if r.oldData == "" {
		err = errors.Join(err, restore.CheckLedgers(ctx, settings))
	}
	return err
}
