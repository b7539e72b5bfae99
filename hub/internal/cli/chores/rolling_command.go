package chores

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

const rollingHelp = "It needs an administrator, and the folder of payhub init or --nodes. It takes a backup, and stops a node only\n" +
	"while all others are healthy. It stops at the first problem. If it fails or is killed, run it again."

func restartCommand(a *kit.App) *cobra.Command {
	return rollingCommand(a, &siteFlags{}, program{}, &cobra.Command{
		Use: "restart [DIR]", Short: "restart all nodes, one at a time",
		Long: "restart restarts every node, and begins with the one that has run longest.\n" + rollingHelp,
		Example: "  payhub cluster restart . --distribute\n" +
			"  payhub cluster restart --nodes 0=a:9600,1=b:9600,2=c:9600 --command 'ssh $HOST sudo service payhub $VERB'",
	})
}

func upgradeCommand(a *kit.App) *cobra.Command {
	f := &siteFlags{}
	c := rollingCommand(a, f, program{a.Version, dataformat.Known().Newest}, &cobra.Command{
		Use: "upgrade [DIR]", Short: "bring all nodes to the version of this program, one at a time",
		Long:    "upgrade restarts each node that runs another version than this program. It does not raise the data format.\n" + rollingHelp,
		Example: "  payhub cluster upgrade . --install 'ssh $HOST sudo apt install -y payhub'\n  payhub cluster upgrade . --chart ./payhub",
	})
	f.addChart(c)
	return c
}

func rollingCommand(a *kit.App, f *siteFlags, target program, c *cobra.Command) *cobra.Command {
	r, risks := &rolling{target: target}, []string{riskNoBackup, riskDowntime, riskWarnings}
	c.Args = kit.Arguments(0, 1, "the folder of payhub init")
	c.RunE = func(c *cobra.Command, args []string) error {
		for _, risk := range r.accepted {
			if !slices.Contains(risks, risk) {
				return kit.Usage(kit.CommandName(c), fmt.Sprintf("--accept has %q", risk), "it accepts "+strings.Join(risks, ", "))
			}
		}
		nodes, err := f.open(c, a, args)
		if err != nil {
			return err
		}
		r.runner, r.cluster, r.known = f.runner, nodes, nodes.known
		switch {
		case !f.isHelm():
			r.hosts = f.hosts
		case r.isUpgrade():
			r.rollOut = f.kubernetes.upgrade
		default:
			r.rollOut = f.kubernetes.restart
		}
		return failure(c, r.run(c.Context()))
	}
	f.add(c, verbRestart)
	flags := c.Flags()
	flags.StringToStringVar(&f.addresses, "nodes", nil, "in place of DIR: the management address of each node, as ID=HOST:PORT")
	flags.StringVar(&f.hosts.installer, "install", "", "shell command that installs the program for node $NODE on $HOST, before its restart")
	flags.BoolVar(&f.hosts.distributes, "distribute", false, "replace each machine's payhub.yaml with that in DIR, unless it was edited there")
	flags.StringSliceVar(&r.accepted, "accept", nil, "go on despite these: "+strings.Join(risks, ", "))
	return c
}
