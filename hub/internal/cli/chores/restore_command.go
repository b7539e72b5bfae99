package chores

import (
	"context"
	"strings"

	"github.com/google/uuid"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func restoreCommand(a *kit.App) *cobra.Command {
	f, r := &siteFlags{}, &restore{}
	data := dataRestore{restore: r, work: map[int32]string{}}
	hub := remoteHub{}
	replay := replayFlags()
	c := &cobra.Command{
		Use: "restore DIR", Short: "restore all nodes from the newest backup and the archive, then recover and reconcile",
		Long: "restore needs an operator, and the folder of payhub init with offline/backup-key.txt. It stops the nodes, replaces their data,\n" +
			"starts them, requests the recovery, waits for its approval, and reconciles. If it fails or is killed, run it again.",
		Example: "  payhub cluster restore . --reason 'the disks are lost'",
		Args:    kit.Arguments(1, 1, "the folder of payhub init"),
	}
	c.RunE = func(c *cobra.Command, args []string) (err error) {
		if strings.TrimSpace(hub.reason) == "" && !f.dryRun {
			return kit.Usage(kit.CommandName(c), "--reason is missing", "give a reason: it is kept with the recovery")
		}
		if hub.remote, err = f.open(c, a, args); err != nil {
			return err
		}
		hub.key = uuid.New()
		r.runner, r.hub, r.known, data.hosts = f.runner, hub, hub.known, f.hosts
		for id, machine := range f.hosts.site.Nodes {
			data.work[id] = machine.Data
		}
		replay.VisitAll(func(flag *pflag.Flag) {
			if flag.Changed {
				data.replayFlags = append(data.replayFlags, "--"+flag.Name+"="+flag.Value.String())
			}
		})
		r.planData = func(ctx context.Context, running []int32) ([]int32, []step, error) {
			if err := f.hosts.checkKeys(); err != nil {
				return nil, nil, err
			}
			if f.isHelm() {
				return r.known, f.kubernetes.planRestore(data.replayFlags), nil
			}
			return data.plan(ctx, running)
		}
		return failure(c, r.run(c.Context()))
	}
	f.add(c, verbStop+" or "+verbStart)
	f.addChart(c)
	flags := c.Flags()
	flags.StringVar(&hub.reason, "reason", "", "reason, recorded with the recovery")
	flags.BoolVar(&r.force, "force", false, "stop and restore a cluster that is at work, or that is already restored")
	flags.StringSliceVar(&r.tenants, "reconcile", nil, "the tenants to reconcile; default: all")
	flags.Int32SliceVar(&data.members, "members", nil, "ids of the new cluster's nodes; default: those of the old one")
	flags.StringSliceVar(&data.zones, "zones", nil, "zones of the members, in the order of their ids; default: those of the old cluster")
	flags.StringVar(&f.kubernetes.values, "values", "", "file of values that override those of the release, for helm")
	flags.AddFlagSet(replay)
	return c
}

// replayFlags are those of payhub backup replay that a restore passes on.
func replayFlags() *pflag.FlagSet {
	flags := pflag.NewFlagSet("replay", pflag.ContinueOnError)
	flags.Int64("backup", 0, "the backup to start from; default: the newest complete one")
	flags.Bool("accept-loss", false, "if the archive is damaged or incomplete, end at its last good time")
	flags.Bool("without-heads", false, "if a partition's signed heads are lost, trust its segments up to the last one")
	flags.String("store", "", "none, to leave the operations store as it is; default: operations.store")
	flags.String("tail", "", "gets what the recovery reads; default: the previous store")
	return flags
}
