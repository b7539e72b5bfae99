package chores

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/payhub/payhub/hub/internal/cli/install"
)

// What a node's supervisor does. A given command gets it as $VERB.
const (
	verbStart   = "start"
	verbStop    = "stop"
	verbRestart = "restart"
)

const (
	nodeSettings = "/etc/payhub/payhub.yaml"
	// containerKeys is where a container has the keys of a restore.
	containerKeys = "/run/payhub-restore"
)

// hosts acts on the nodes of any target but Helm. Without an installation, the site has no target, and only the given commands run.
type hosts struct {
	shell
	site install.Site
	// given and installer are the scripts of --command and --install. Each may be empty.
	given, installer string
	distributes      bool
}

func folderOf(id int32) string { return fmt.Sprint("node-", id) }

func (h hosts) connect(_ context.Context, id int32, l listener) (address string, release func(), err error) {
	if l == apiListener {
		return h.site.Nodes[id].HTTP, func() {}, nil
	}
	return h.site.Nodes[id].Management, func() {}, nil
}

// script runs the text of a flag for one node.
func (h hosts) script(ctx context.Context, flag, text, verb string, id int32) error {
	c := h.command(ctx, "sh", "-ec", text)
	c.Env = append(c.Env, fmt.Sprint("NODE=", id), "HOST="+h.site.Nodes[id].Host, "VERB="+verb)
	if err := c.Run(); err != nil {
		return fmt.Errorf("%s has failed: %w", flag, err)
	}
	return nil
}

func (h hosts) control(ctx context.Context, verb string, id int32) error {
	switch {
	case h.given != "":
		return h.script(ctx, "--command", h.given, verb, id)
	case h.site.Target == install.Systemd:
		return h.asRoot(ctx, id, h.Err, "systemctl "+verb+" payhub")
	case h.site.Target == install.Compose && verb == verbStop:
		return run(h.command(ctx, "docker", "compose", "stop", folderOf(id)))
	case h.site.Target == install.Compose: // A new container has the image that compose.yaml names now.
		return run(h.command(ctx, "docker", "compose", "up", "--detach", "--no-deps", "--force-recreate", folderOf(id)))
	}
	_, err := fmt.Fprintf(h.Err, "      No supervisor or --command is known, so %s node %d yourself.\n", verb, id)
	return err
}

func (h hosts) prepare(ctx context.Context, id int32) error {
	if h.installer != "" {
		if err := h.script(ctx, "--install", h.installer, "install", id); err != nil {
			return err
		}
	}
	var err error
	switch h.site.Target {
	case install.Local:
		err = runInto(io.Discard, h.local(ctx, id, "config", "show"))
	case install.Compose:
		err = runInto(io.Discard, h.inContainer(ctx, id, nil, "config", "show"))
	case install.Systemd:
		err = h.checkOnMachine(ctx, id)
	}
	if err != nil {
		return fmt.Errorf("the check of its settings has failed: %w", err)
	}
	return nil
}

func (h hosts) backup(ctx context.Context, id int32, out io.Writer, args ...string) error {
	args = slices.Concat([]string{"backup"}, args)
	if h.site.Target == install.Systemd {
		return h.backupOnMachine(ctx, id, out, args)
	}
	withKeys := func(folder string) []string {
		return slices.Concat(args, []string{"--identity", path.Join(folder, identityFile), "--public-key", path.Join(folder, publicKeyFile)})
	}
	if h.site.Target == install.Local {
		if err := os.MkdirAll(h.site.Nodes[id].Data, 0o700); err != nil {
			return err
		}
		return runInto(out, h.local(ctx, id, withKeys(h.dir)...))
	}
	if err := h.prepareContainer(ctx, id); err != nil {
		return err
	}
	var mounts []string
	for _, name := range []string{identityFile, publicKeyFile} {
		mounts = append(mounts, "--volume", filepath.Join(h.dir, name)+":"+path.Join(containerKeys, name)+":ro")
	}
	return runInto(out, h.inContainer(ctx, id, mounts, withKeys(containerKeys)...))
}

// local returns payhub with a node's secrets and settings, as start.sh runs it.
func (h hosts) local(ctx context.Context, id int32, args ...string) *exec.Cmd {
	folder := filepath.Join(h.dir, folderOf(id))
	script := "set -a; . " + quote(folder+"/secrets.env") + "; exec payhub " + quote(args...) + " --config " + quote(folder+"/payhub.yaml")
	return h.command(ctx, "sh", "-ec", script)
}

func (h hosts) inContainer(ctx context.Context, id int32, options []string, args ...string) *exec.Cmd {
	compose := []string{"compose", "run", "--rm", "--no-deps", "-T"}
	return h.command(ctx, "docker", slices.Concat(compose, options, []string{folderOf(id)}, args, []string{"--config", nodeSettings})...)
}

// prepareContainer starts the database, and gives a lost data folder to the installation's owner. Docker would create it for root.
func (h hosts) prepareContainer(ctx context.Context, id int32) error {
	installation, err := os.Stat(h.dir)
	if err != nil {
		return err
	}
	data, owner := filepath.Join(h.dir, "data", folderOf(id)), installation.Sys().(*syscall.Stat_t)
	if !exists(data) {
		if err := os.MkdirAll(data, 0o700); err != nil {
			return err
		}
		if err := os.Chown(data, int(owner.Uid), -1); err != nil {
			return err
		}
	}
	if !h.site.OwnDatabase {
		return nil
	}
	return run(h.command(ctx, "docker", "compose", "up", "--detach", "--wait", "postgres"))
}
