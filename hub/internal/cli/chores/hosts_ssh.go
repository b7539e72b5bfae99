package chores

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// asRoot runs a script on a node's machine. It goes through standard input, so that no key is on a command line.
func (h hosts) asRoot(ctx context.Context, id int32, out io.Writer, script string) error {
	sudo := "sudo"
	for _, variable := range h.Environ { // It is empty if ssh logs in as root.
		if value, found := strings.CutPrefix(variable, "SUDO="); found {
			sudo = value
		}
	}
	c := h.command(ctx, "ssh", h.site.Nodes[id].Host, sudo+" sh -eu")
	// The shell reads the whole group before it runs any of it, so a connection that breaks runs no half of a script.
	c.Stdin = strings.NewReader("{\n" + script + "\n} </dev/null\n")
	if err := runInto(out, c); err != nil {
		return fmt.Errorf("on %s: %w", h.site.Nodes[id].Host, err)
	}
	return nil
}

// asNode is the start of a script's line that runs payhub as the service does.
const asNode = "cd /; set -a; . /etc/payhub/secrets.env; runuser -u payhub -- payhub "

// send returns the line of a script that writes a file of the installation to a path.
func (h hosts) send(name, to string) (string, error) {
	content, err := os.ReadFile(filepath.Join(h.dir, name))
	return fmt.Sprintf("base64 -d >%s <<'END_OF_FILE'\n%s\nEND_OF_FILE", to, base64.StdEncoding.EncodeToString(content)), err
}

// refuseEdits is the part of a script that stops if the new settings would overwrite an edit. payhub.yaml.sent is the machine's copy of
// what it last got from the installation. Without that copy, any difference may be an edit.
const refuseEdits = `cd /etc/payhub
if ! cmp -s payhub.yaml payhub.yaml.sent && ! diff -U0 payhub.yaml payhub.yaml.new >&2; then
	echo "payhub.yaml may have been edited on this machine, and would lose the lines with a minus. Copy those that you need into the" >&2
	echo "node's folder. If the files still differ, run this there as root: cp -p /etc/payhub/payhub.yaml /etc/payhub/payhub.yaml.sent" >&2
	exit 1
fi`

// checkOnMachine validates a node's settings with the program that is installed there. New settings replace the old ones only then.
func (h hosts) checkOnMachine(ctx context.Context, id int32) error {
	if !h.distributes {
		return h.asRoot(ctx, id, io.Discard, asNode+"config show --config "+nodeSettings)
	}
	const staged = nodeSettings + ".new"
	write, err := h.send(folderOf(id)+"/payhub.yaml", staged)
	if err != nil {
		return err
	}
	return h.asRoot(ctx, id, io.Discard, strings.Join([]string{
		"umask 027", "trap 'rm -f " + staged + "' EXIT", write, "chgrp payhub " + staged, refuseEdits,
		asNode + "config show --config " + staged, "mv " + staged + " " + nodeSettings, "cp -p " + nodeSettings + " " + nodeSettings + ".sent",
	}, "\n"))
}

// backupOnMachine keeps the keys in the machine's memory, and only while the step runs.
func (h hosts) backupOnMachine(ctx context.Context, id int32, out io.Writer, args []string) error {
	script := []string{
		"umask 077", "keys=$(mktemp -d /run/payhub-restore.XXXXXX)", "trap 'rm -r $keys' EXIT", "trap 'exit 1' HUP INT PIPE TERM",
	}
	for _, name := range []string{identityFile, publicKeyFile} {
		write, err := h.send(name, "$keys/"+filepath.Base(name))
		if err != nil {
			return err
		}
		script = append(script, write)
	}
	return h.asRoot(ctx, id, out, strings.Join(append(script,
		"chown -R payhub $keys", "install -d -m 0750 -o payhub -g payhub "+quote(h.site.Nodes[id].Data),
		asNode+quote(args...)+" --identity $keys/backup-key.txt --public-key $keys/audit.pub --config "+nodeSettings,
	), "\n"))
}
