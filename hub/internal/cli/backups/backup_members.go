package backups

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/cluster/placement"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
)

// printMembers prints the value for --members of backup restore. A restore also uses it to check the keys and stores first.
func (r *backupReplay) printMembers(c *cobra.Command) error {
	if err := r.checkStores(c.Context()); err != nil {
		return err
	}
	if err := r.openArchive(c); err != nil {
		return err
	}
	base, err := logarchive.ChooseBase(c.Context(), r.backups, r.heads, r.base)
	if err != nil {
		return kit.Failed(replayName, err.Error(), "payhub backup list --from STORE prints the backups")
	}
	replay := logarchive.Replay{Store: r.backups, Heads: r.heads, Base: base, WithoutHeads: r.withoutHeads}
	members, err := replay.Members(c.Context())
	if err != nil {
		return backupFailure(replayName, err)
	}
	var ids []int32
	var texts []string
	for _, m := range members {
		ids, texts = append(ids, m.Node), append(texts, fmt.Sprint(m.Node))
	}
	return r.a.Print(map[string]any{"members": ids}, func(w io.Writer) { fmt.Fprintln(w, strings.Join(texts, ",")) })
}

// shapeByMembers gives a target with members the size that they imply. The replication factor and the zones are the backup's unless a
// flag names others, because the nodes' settings do not follow payhub cluster scale.
func shapeByMembers(c *cobra.Command, t *backup.Target, cluster backup.Cluster) error {
	t.Members = slices.Compact(slices.Sorted(slices.Values(t.Members)))
	t.Size = len(t.Members)
	old, err := placement.Decode(cluster.Configuration, dataformat.Known())
	if err != nil {
		return fmt.Errorf("the configuration in backup %d: %w", cluster.ID, err)
	}
	if !c.Flags().Changed("replication-factor") {
		t.Factor = min(old.ReplicationFactor, t.Size)
	}
	hasZones := slices.ContainsFunc(old.Members, func(m placement.Member) bool { return m.Zone != "" })
	if !hasZones || c.Flags().Changed("zones") {
		return nil
	}
	for _, id := range t.Members {
		member, found := old.Member(id)
		if !found {
			return fmt.Errorf("backup %d has no zone for node %d: name those of all members with --zones", cluster.ID, id)
		}
		t.Zones = append(t.Zones, member.Zone)
	}
	return nil
}
