//go:build slow

package production

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/payments/dev"
)

const (
	// clusterRoot is the first of the user ids that the cluster's namespace maps. No account of a usual machine has them.
	clusterRoot = 2_000_000
	// clusterPrograms names the cache of kubernetes/unpack-programs. Change it with that script's packages.
	clusterPrograms = "payhub-test/kubernetes/1.34.3"
)

// enterCluster creates the namespaces. Their first process ends with its standard input, and takes all others with it.
const enterCluster = `
mount --no-mtab --bind "$WORK" /mnt
mount --no-mtab --bind -o ro "$PROGRAMS" /mnt/tools
cd /
exec setpriv --reuid "$ROOT" --regid "$ROOT" --clear-groups unshare --user --net --mount --pid --uts --ipc --cgroup \
	--fork --kill-child --mount-proc /mnt/tools/debian/usr/bin/catatonit -- cat`

// clusterEnvironment replaces the test's own, so that no proxy, credential or kubeconfig of this machine is used.
const clusterEnvironment = `HOME=/mnt KUBECONFIG=/mnt/kubernetes/super-admin.conf CHART=/mnt/chart
PATH=/mnt/bin:/mnt/tools/conda/bin:/mnt/tools/debian/usr/bin:/mnt/tools/debian/usr/sbin:%[1]s:/usr/sbin:/usr/bin:/sbin:/bin
LD_LIBRARY_PATH=%[2]s XTABLES_LIBDIR=%[2]s/xtables`

// startKubernetes returns a site whose commands run in /mnt/hub, beside a cluster of four machines that reaches nothing outside.
// /mnt is the parent of the site's folder.
func startKubernetes(t *testing.T) *site {
	if _, err := exec.LookPath("micromamba"); err != nil || os.Getuid() != 0 {
		t.Skip("Kubernetes needs micromamba for its programs, and root for its namespaces")
	}
	cache, err := os.UserCacheDir()
	must(t, err)
	work, programs := t.TempDir(), filepath.Join(cache, clusterPrograms)
	s := &site{t: t, dir: work + "/hub", bin: work + "/bin"}
	must(t, os.Mkdir(s.dir, 0o755))
	s.sh("", fmt.Sprintf("mkdir ../tools; cp -r '%s/test/production/kubernetes' ../bin; unpack-programs '%s'", dev.Root(), programs))
	s.sh("", fmt.Sprintf("chown -R %d:%[1]d ..; chmod 755 ..", clusterRoot))
	libraries := strings.TrimSpace(s.sh("", "cd '"+programs+"'; dirname debian/usr/lib/*/xtables"))
	postgres := strings.TrimSpace(s.sh("", "ls -dv /usr/lib/postgresql/*/bin | tail -n 1"))

	holder := exec.Command("unshare", "--mount", "sh", "-euc", enterCluster)
	holder.Env = []string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "WORK=" + work, "PROGRAMS=" + programs, fmt.Sprint("ROOT=", clusterRoot)}
	holder.Stderr = os.Stderr
	lifeline, err := holder.StdinPipe()
	must(t, err)
	must(t, holder.Start())
	t.Cleanup(func() {
		must(t, lifeline.Close())
		must(t, holder.Wait())
	})
	first := mapUsers(t, holder.Process.Pid)
	s.enter = strings.Fields("nsenter --user --net --mount --pid --uts --ipc --cgroup --target " + first + " env -i --chdir /mnt/hub " +
		fmt.Sprintf(clusterEnvironment, postgres, "/mnt/tools/"+libraries))
	t.Cleanup(s.describeFailure)
	timed(t, "Kubernetes starts", func() { s.sh("", "start") })
	if routes := s.sh("", "ip route show default; ip -6 route show default"); routes != "" {
		t.Fatalf("the cluster has a route to the outside: %s", routes)
	}
	return s
}

// mapUsers gives the new user namespace its ids, and returns the id of the first process in it.
func mapUsers(t *testing.T, holder int) (first string) {
	testkit.Eventually(t, "the namespaces have their first process", func() bool {
		children, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", holder)) // A holder that has failed prints why.
		first = strings.TrimSpace(string(children))
		name, _ := os.ReadFile("/proc/" + first + "/comm") // It may be an earlier child, which has ended.
		return string(name) == "catatonit\n"
	})
	for _, file := range []string{"uid_map", "gid_map"} {
		must(t, os.WriteFile("/proc/"+first+"/"+file, fmt.Appendf(nil, "0 %d 65536", clusterRoot), 0))
	}
	return first
}

func (s *site) describeFailure() {
	if !s.t.Failed() {
		return
	}
	out, err := s.try("", `set +e; tail -n 3 /mnt/logs/* | cut -c -300
kubectl get nodes,pods,pvc --all-namespaces --output wide
kubectl get events --all-namespaces --field-selector type=Warning | tail -n 15
kubectl --namespace payments logs --selector app.kubernetes.io/instance=payhub --all-containers --prefix --tail 15`)
	s.t.Log(out, err)
}
