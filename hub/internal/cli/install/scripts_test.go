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
	const onePod = `[ "$3 $4" != "get pods" ] || { echo pod/job; exit; }`
	members := func(ids string) string { return "case $* in *--print-members*) echo " + ids + "; exit ;; esac" }
	for _, c := range []struct {
		target, command, want string
		mocks                 map[string]string
		fails                 bool
	}{
		{
			target: Compose, command: "restore.sh --accept-loss", mocks: map[string]string{"docker": members("0,2")},
			want: `^docker compose run .*:/run/payhub-restore/audit.pub:ro .* node-0 backup replay .*--accept-loss .*--config /etc/payhub/\S+\n` +
				`(docker compose run .* node-[02] backup restore --dry-run .*\n){2}` +
				`(docker compose run .* node-[02] backup restore .*--members 0,2 .*--public-key .*\n){2}Start node-0 node-2,.*\n$`,
		},
		{
			target: Compose, command: "restore.sh", mocks: map[string]string{"docker": `case $* in *" node-0 "*) exit 1 ;; esac;` + members("1,2")},
			want: `^docker compose run .* node-1 backup replay `,
		},
		{
			target: Compose, command: "restore.sh", mocks: map[string]string{"docker": members("0,2,3")},
			want: `^The cluster had the nodes 0,2,3, and the folder node-3 is missing.*\n$`, fails: true,
		},
		{
			target: Compose, command: "restore.sh",
			mocks: map[string]string{"docker": `case $* in *" node-2 "*--dry-run*) exit 1 ;; esac;` + members("0,2")},
			want:  `backup replay .*\n(.* --dry-run .*\n)?$`, fails: true,
		},
		{
			target: Compose, command: "restore.sh", mocks: map[string]string{"docker": "exit 1"},
			want: `^No node could read the backups.*\n$`, fails: true,
		},
		{target: Compose, command: "restore.sh --from copy", want: `^The nodes restore from their backup.store.*\n$`, fails: true},
		{target: Compose, command: "restore.sh --dry-run", want: `^This script replaces .*\n$`, fails: true},
		{
			target: Helm, command: "restore.sh --backup 7",
			mocks: map[string]string{"kubectl": onePod, "helm": `case $3 in get) echo "replicas: 5"; exit ;; esac; cat "${10}"`},
			want: `create secret .*\n.*\nreplicas: 5\nhelm .*restore.enabled=true .*replayFlags={--backup,7}\n.* logs pod/job .*\n` +
				`.* delete jobs .*\n.* delete secret .*\nreplicas: 5\nhelm .*restore.enabled=false --wait`,
		},
		{
			target: Helm, command: "restore.sh", mocks: map[string]string{"kubectl": onePod, "helm": `[ $3 = get ] || { echo failed; exit 1; }`},
			want: `create secret .*\n.*\nfailed\n.* logs .*\n.* delete jobs .*\n.* delete secret.*\n$`, fails: true,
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
