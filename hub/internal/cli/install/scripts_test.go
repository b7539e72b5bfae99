package install

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

// test/production runs the scripts of the other targets against real nodes.
func TestTheScriptsForContainers(t *testing.T) {
	const forward = `case $3 in get) echo 2 ;; *) echo "Forwarding from 127.0.0.1:1${4#payhub-} -> 9600"; exec sleep 600 ;; esac; exit`
	for _, c := range []struct {
		target, command, want string
		mocks                 map[string]string
		fails                 bool
	}{
		{
			target: Compose, command: "restore.sh --accept-loss",
			want: `^docker compose run .*:/run/payhub-restore/audit.pub:ro .* node-0 backup replay .*--accept-loss --config /etc/payhub/\S+\n` +
				`(docker compose run .* node-\d backup restore .*--cluster-size 3 .*\n){3}$`,
		},
		{
			target: Compose, command: "restore.sh", mocks: map[string]string{"docker": "echo failed; exit 1"},
			want: `^failed\n$`, fails: true,
		},
		{target: Compose, command: "restore.sh --dry-run", want: `^This script replaces .*\n$`, fails: true},
		{
			target: Helm, command: "restore.sh --backup 7",
			want: `create secret .*\nhelm .*restore.enabled=true .*replayFlags={--backup,7}\nhelm .*values.yaml\n.* delete secret`,
		},
		{
			target: Helm, command: "restore.sh", mocks: map[string]string{"helm": "echo failed; exit 1"},
			want: `create secret .*\nfailed\n.* delete secret`, fails: true,
		},
		{
			target: Helm, command: "verify-audit.sh", mocks: map[string]string{"kubectl": forward},
			want: `^payhub audit verify .* --fetch \S+ --management-address 127.0.0.1:10 --management-address 127.0.0.1:11\n$`,
		},
	} {
		o := optionsFor(t, c.target)
		o.Owner = fmt.Sprint(os.Getuid(), ":", os.Getgid())
		words := strings.Fields(c.command)
		out, err := written(t, o).run(t, c.mocks, words[0], words[1:]...)
		if (err != nil) != c.fails || !regexp.MustCompile(c.want).MatchString(out) {
			t.Errorf("%s of %s: %v\n%s", c.command, c.target, err, out)
		}
	}
}
