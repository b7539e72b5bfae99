package chores

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/install"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// Commands builds `payhub cluster restart`, `upgrade` and `restore`.
func Commands(a *kit.App) []*cobra.Command {
	return []*cobra.Command{restartCommand(a), upgradeCommand(a), restoreCommand(a)}
}

// siteFlags are the flags of all chores.
type siteFlags struct {
	runner
	hosts      hosts
	kubernetes kubernetes
	// addresses has the management address by node id, for a cluster without an installation.
	addresses map[string]string
}

func (f *siteFlags) add(c *cobra.Command, verbs string) {
	flags := c.Flags()
	flags.BoolVar(&f.dryRun, "dry-run", false, "print the plan and change nothing")
	flags.DurationVar(&f.timeout, "timeout", 10*time.Minute, "how long to wait for a node")
	flags.StringVar(&f.hosts.given, "command", "", "shell command that controls node $NODE on $HOST, and then returns; $VERB is "+verbs)
}

func (f *siteFlags) addChart(c *cobra.Command) {
	c.Flags().StringVar(&f.kubernetes.chart, "chart", "", "path of the chart of this version, for helm")
}

// open reads the installation that args may name, and returns the way to its nodes.
func (f *siteFlags) open(c *cobra.Command, a *kit.App, args []string) (remote, error) {
	site, err := f.readSite(args)
	if err == nil {
		err = f.checkFlags(c, a, site.Target == install.Helm)
	}
	if err != nil {
		return remote{}, kit.Usage(kit.CommandName(c), err.Error(), kit.HelpHint(c))
	}
	f.out = a.Out
	f.hosts.shell, f.hosts.site = shell{a.Raw, site.Dir}, site
	if site.Target != install.Helm {
		return remote{app: a, known: slices.Sorted(maps.Keys(site.Nodes)), connect: f.hosts.connect}, nil
	}
	k := &f.kubernetes
	k.shell, k.namespace = f.hosts.shell, site.Namespace
	for _, path := range []*string{&k.chart, &k.values} { // Helm runs in the installation's folder.
		if absolute, err := filepath.Abs(*path); err == nil && *path != "" && exists(absolute) {
			*path = absolute
		}
	}
	known, err := k.readNodes(c.Context())
	return remote{app: a, known: known, connect: k.connect}, failure(c, err)
}

func (f *siteFlags) isHelm() bool { return f.hosts.site.Target == install.Helm }

func (f *siteFlags) readSite(args []string) (site install.Site, err error) {
	if (len(args) == 0) == (len(f.addresses) == 0) {
		return site, errors.New("name either the folder of payhub init, or --nodes")
	}
	if len(args) == 0 {
		site.Nodes = map[int32]install.Machine{}
		for node, address := range f.addresses {
			id, err := strconv.ParseInt(node, 10, 32)
			host, _, splitErr := net.SplitHostPort(kit.BareAddress(address))
			if err != nil || splitErr != nil {
				return site, fmt.Errorf("--nodes has %s=%s, which is not ID=HOST:PORT", node, address)
			}
			site.Nodes[int32(id)] = install.Machine{Host: host, Management: address}
		}
		return site, nil
	}
	dir, err := filepath.Abs(args[0])
	if err != nil {
		return site, err
	}
	folder, err := install.Open(dir)
	if err != nil {
		return site, err
	}
	return folder.Site()
}

// checkFlags rejects a flag that would have no effect.
func (f *siteFlags) checkFlags(c *cobra.Command, a *kit.App, isHelm bool) error {
	foreign := []string{"chart", "values"}
	if isHelm {
		foreign = []string{"command", "install", "distribute", "members", "zones"}
	} else if len(f.addresses) > 0 {
		foreign = append(foreign, "distribute")
	}
	for _, name := range foreign {
		if c.Flags().Changed(name) {
			return fmt.Errorf("--%s does not apply to the way these nodes are installed", name)
		}
	}
	switch {
	case isHelm && c.Flags().Lookup("chart") != nil && f.kubernetes.chart == "":
		return errors.New("--chart is missing")
	case a.Output != "text":
		return errors.New("its progress is printed only as text")
	case len(f.addresses) == 0 && !a.Files.UsesTLS():
		return errors.New("no credentials are loaded: source a file of the installation's folder users")
	}
	return nil
}

// failure keeps no inner hint, because every problem has the same way on.
func failure(c *cobra.Command, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(c.Context().Err(), context.Canceled):
		return kit.Failed(kit.CommandName(c), "interrupted", "run the command again to continue")
	}
	return kit.Failed(kit.CommandName(c), reason(err), "fix the cause, and run the command again")
}
