package backups

import (
	"fmt"
	"os"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/config"
)

// withNodeSettings gives a step of the restore the flag --config, whose settings fill in the flags that were left out.
func (b *backupClient) withNodeSettings(c *cobra.Command) *cobra.Command {
	var file string
	flags := c.Flags()
	flags.StringVar(&file, "config", "", "a node's configuration file, for the stores, the data folder and the shape of the cluster")
	isRehearsal := func() bool { return flags.Changed("drill") || flags.Changed("to") }
	c.PreRunE = func(*cobra.Command, []string) error {
		if file != "" {
			loaded, err := b.App.LoadConfig(c, file, nil)
			if err != nil {
				return err
			}
			b.settings = loaded
			for name, value := range restoreFlags(&loaded.Config, isRehearsal()) {
				if flag := flags.Lookup(name); flag != nil && !flag.Changed {
					_ = flag.Value.Set(fmt.Sprint(value)) // Each value has the type of its flag.
				}
			}
		}
		b.warnOfRoot(flags.Lookup("from").Value.String())
		return nil
	}
	step := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if b.settings != nil && !isRehearsal() {
			unlock, err := b.lockSteps(c.Context(), b.settings.Engine.Data)
			if err != nil {
				return kit.Failed(kit.CommandName(c), err.Error(), "run this as the node's user")
			}
			defer unlock()
		}
		return step(c, args)
	}
	return c
}

// restoreFlags leaves the operations store out of a rehearsal, because the running cluster uses it.
func restoreFlags(c *config.Config, isRehearsal bool) map[string]any {
	values := map[string]any{
		"from": c.Backup.Store, "data": c.Engine.Data,
		"node-id": c.Engine.NodeID, "cluster-size": c.Engine.ClusterSize, "replication-factor": c.Engine.ReplicationFactor,
	}
	if isRehearsal {
		return values
	}
	values["store"], values["tail"] = c.Operations.Store, c.Operations.PreviousStore
	if c.Operations.Store == "sqlite" {
		values["store"] = c.StoreAddress()
	}
	return values
}

// warnOfRoot warns if root restores the backups of another user, whose nodes could not read the new files.
func (b *backupClient) warnOfRoot(store string) {
	info, err := os.Stat(store)
	if err != nil || os.Geteuid() != 0 {
		return
	}
	if owner := info.Sys().(*syscall.Stat_t).Uid; owner != 0 {
		b.App.Warn(fmt.Sprintf("%s belongs to uid %d, which cannot read what root writes: run this as that user", store, owner))
	}
}
