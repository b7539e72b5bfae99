//go:build slow

package production

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// mountMachine runs a command with a machine's own folders, in a mount namespace of its own. All machines share /mnt.
const mountMachine = `
root=$(dirname "$0")
mount --no-mtab --bind "$(readlink -f "$root/../payhub")" "$root/run/bin/payhub"
for folder in var/lib run etc; do mount --no-mtab --rbind "$root/$folder" "/$folder"; done
mount --no-mtab --bind "$root/../mnt" /mnt
exec "$@"`

// mockService starts a node as payhub.service does: as its user, and with only those shared folders writable that the drop-in names.
const mockService = `
for folder in $(sed -n 's/^ReadWritePaths=//p' /etc/systemd/system/payhub.service.d/folders.conf); do
	mount --no-mtab --bind "$folder" "$folder"
done
mount --no-mtab -o remount,bind,ro /mnt
install -d -m 0750 -o payhub -g payhub /var/lib/payhub
cd /
umask 077
set -a
. /etc/payhub/secrets.env
exec setpriv --reuid payhub --regid payhub --clear-groups --pdeathsig keep payhub server --config /etc/payhub/payhub.yaml`

// makeMachines gives each host the files of a Debian machine with payhub's package, and the client a mock of ssh that reaches them.
// As on Debian, each host resolves its own name to 127.0.1.1.
func (s *hostedSite) makeMachines() {
	const shell = "#!/bin/sh -eu\n"
	write := func(file, content string) {
		must(s.t, os.MkdirAll(filepath.Dir(file), 0o755))
		must(s.t, os.WriteFile(file, []byte(content), 0o755))
	}
	write(s.bin+"/mnt/.keep", "")
	var enter []string
	ssh := shell + "host=$1\nshift\ncase $host in\n"
	for id := range clientHost + 1 {
		root := fmt.Sprint(s.bin, "/host-", id)
		for name, content := range map[string]string{
			"etc/hosts":         s.hostsFile(id),
			"etc/nsswitch.conf": "passwd: files\ngroup: files\nhosts: files\n",
			"etc/passwd":        "root:x:0:0::/:/bin/sh\npayhub:x:990:990::/var/lib/payhub:/usr/sbin/nologin\n",
			"etc/group":         "root:x:0:\npayhub:x:990:\n",
			"etc/pam.d/runuser": "auth sufficient pam_rootok.so\nsession required pam_permit.so\n",
			"var/lib/.keep":     "", "run/bin/payhub": "", "mount": shell + mountMachine,
			"run/bin/sudo": shell + `exec "$@"`, "run/bin/payhub-service": shell + mockService,
			"run/bin/systemctl": shell + fmt.Sprintf("case $1 in start | stop | restart) exec %s/supervise $1 %d ;; esac", s.bin, id),
		} {
			write(filepath.Join(root, name), content)
		}
		s.sh("", "cp -a /etc/alternatives /etc/ld.so.cache "+root+"/etc")
		enter = s.hosts.Enter(id, "unshare", "--mount", "--propagation", "private", root+"/mount")
		ssh += fmt.Sprintf("host-%d) exec %s env -i PATH=/run/bin:/usr/sbin:/usr/bin:/sbin:/bin sh -c \"$*\" ;;\n", id, strings.Join(enter, " "))
	}
	write(s.bin+"/ssh", ssh+"esac\nexit 255\n")
	s.enter = enter // The last host is the client's.
}

func (s *hostedSite) hostsFile(own int) string {
	text := fmt.Sprintf("127.0.0.1 localhost\n127.0.1.1 host-%d\n", own)
	for id := range s.nodes {
		if id != own {
			text += fmt.Sprintf("%s host-%d\n", s.hosts.Address(id), id)
		}
	}
	return text
}
