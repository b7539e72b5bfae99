//go:build slow

package production

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/payments/dev"
)

const kubectl = "kubectl --namespace payments "

// helmSite follows the guide for Kubernetes.
type helmSite struct {
	*site
	// cents counts the payments, each of which is of 0.01.
	cents int
	// copies has the arguments of verify-audit.sh for the files of a removed node.
	copies string
}

// The last release is installed, and takes the first backup. The first restore therefore crosses the upgrade and all rotations.
func TestTheGuideForKubernetes(t *testing.T) {
	s := &helmSite{site: startKubernetes(t)}
	s.cli, s.choreFlags = "payhub", ""
	image := s.loadImages()
	timed(t, "the installation", s.installRelease)
	s.openAccounts()
	s.underTraffic("the upgrade", func() { s.upgrade(image) })
	s.underTraffic("a further node", func() { s.scale(4, 0) })
	s.underTraffic("its removal", func() {
		s.scale(3, 1)
		s.copies = "streams-copy/*"
	})
	s.underTraffic("a lost volume", s.replaceVolume)
	s.underTraffic("the rotations", s.rotate)
	s.underTraffic("a restore that fails its check", s.failRestore)
	timed(t, "a restore over the running nodes", s.restoreAll)
	s.underTraffic("payments after the restore", s.expectOneVerifier)
	s.backUp()

	s.sh("", kubectl+"scale statefulset payhub --replicas 0\n"+kubectl+"delete pvc {data,streams}-payhub-{0,1}")
	timed(t, "a restore with one machine's volumes", s.restoreAll)
	s.payCent()

	s.sh("", "kubectl delete namespace payments; kubectl create namespace payments")
	if _, err := s.try("", s.restoreCommand("")); err == nil || !strings.Contains(err.Error(), "a restore needs the Secret") {
		t.Fatalf("a restore without the Secrets: %v", err)
	}
	s.sh("", "./create-secrets.sh")
	timed(t, "a restore into a new namespace", s.restoreAll)
	s.refillStream()
}

func (s *helmSite) guide(heading string, count int) []string {
	return readCommands(s.t, "production", heading, count)
}

// loadImages gives the machines the last release and this checkout, and returns the latter's values. IMAGE_ARCHIVE names a built image,
// which must have the version of the test's binary.
func (s *helmSite) loadImages() (values string) {
	work, archive := filepath.Dir(s.dir), os.Getenv("IMAGE_ARCHIVE")
	const script = `
if [ -z "$ARCHIVE" ]; then
	make dist PGO=off DIST="$WORK/dist" VERSION="$("$CURRENT" version | awk 'NR == 1 { print $2 }')"
	ARCHIVE=$(echo "$WORK"/dist/*.oci.tar)
fi
install -m 644 "$ARCHIVE" "$WORK/image.tar"
install "$RELEASED" "$WORK/bin/payhub"
install "$CURRENT" "$WORK/payhub"
cp -r deploy/helm/payhub "$WORK/chart"
git archive "$RELEASE" deploy/helm | tar -x -C "$WORK"
chown -R --reference "$WORK" "$WORK"/{bin,chart,deploy,payhub}`
	build := exec.Command("bash", "-euo", "pipefail", "-c", script)
	build.Dir = dev.Root()
	build.Env = append(os.Environ(), "WORK="+work, "ARCHIVE="+archive, "RELEASE="+lastRelease,
		"RELEASED="+releasedBinary(s.t), "CURRENT="+dev.Binary(s.t))
	if out, err := build.CombinedOutput(); err != nil {
		s.t.Fatalf("build the image: %v\n%s", err, out)
	}
	s.sh("", "import-program localhost/payhub:released /mnt/bin/payhub; import-image /mnt/image.tar")
	index := s.sh("", "tar -xOf /mnt/image.tar index.json")
	tag := regexp.MustCompile(`localhost/payhub:([^"]+)`).FindStringSubmatch(index)[1]
	return fmt.Sprintf(`tag: "%s"\n  digest: "%s"`, tag, regexp.MustCompile(`sha256:\w+`).FindString(index))
}

// installRelease follows the guide, and then the README that payhub init has written.
func (s *helmSite) installRelease() {
	const variables = `echo secret >../s3-secret
IMAGE=localhost/payhub:released POSTGRES='postgres://payhub:secret@10.0.0.1/postgres?sslmode=disable'
BACKUPS='s3://backups/hub?endpoint=http://10.0.0.1:8333&region=us-east-1'
payhub() { command payhub "$@" --s3-key-id id --s3-secret-file s3-secret; }
cd ..
`
	s.sh("", variables+s.guide("Run on Kubernetes", 1)[0])
	// A machine has room for one node, and not for a second pod with the same request.
	s.sh("", `echo "resources: {requests: {cpu: $(($(nproc --all) * 600))m, memory: 512Mi}}" >>values.yaml`)
	start, connect, _ := strings.Cut(s.sh("", `sed -n 's/^    //p; /^Once the nodes/p' README.md`), "Once the nodes are ready:")
	s.sh("", "export PGPASSWORD=secret\n"+strings.Replace(start, "PATH_OF_THE_CHART", "/mnt/deploy/helm/payhub", 1))
	s.awaitPods()
	connect = strings.Replace(connect, "&\n", ">forward.log &\ntrap 'kill $!' EXIT\nuntil grep -q 9600 forward.log; do sleep 0.2; done\n", 1)
	s.until("", connect, "no findings")
}

func (s *helmSite) awaitPods() {
	s.t.Helper()
	s.sh("", kubectl+"rollout status statefulset/payhub --timeout 5m")
}

func (s *helmSite) upgrade(image string) {
	s.sh(admin, `mv /mnt/payhub /mnt/bin/payhub; sed -i 's/tag: "released"/`+image+`/' values.yaml`)
	s.sh(admin, s.guide("Upgrade on Kubernetes", 1)[0])
	guide := readUpgradeGuide(s.t)
	s.until(admin, guide.raise, "no findings")
	s.sh(admin, guide.update)
}

func (s *helmSite) scale(nodes, block int) {
	s.sh(admin, fmt.Sprintf("sed -i 's/^replicas: .*/replicas: %d/' values.yaml\n", nodes)+s.guide("Scale on Kubernetes", 3)[block])
	s.until(admin, "payhub topology", fmt.Sprintf("cluster of %d node", nodes))
}

func (s *helmSite) replaceVolume() {
	s.sh("", s.guide("Scale on Kubernetes", 3)[2])
	s.until("", kubectl+"get pod payhub-1", "1/1")
	s.until(admin, "payhub doctor --accept stream-files", "")
}

func (s *helmSite) rotate() {
	restart := s.guide("Rotate keys on Kubernetes", 1)[0]
	gossipKeys := func() []string {
		return slices.Compact(strings.Fields(s.until(admin, "payhub cluster gossip-keys | awk 'NR > 1 { print $2 }'", "")))
	}
	old := gossipKeys()
	s.sh(admin, readCommands(s.t, "security", "Certificates", 1)[0])
	s.sh(admin, readCommands(s.t, "security", "The audit key", 1)[0])
	for _, step := range []string{"add", "use", "drop"} {
		s.sh(admin, "payhub rotate gossip-key . --distribute --step "+step+"\n"+restart)
	}
	if keys := gossipKeys(); len(keys) != 1 || strings.Contains(keys[0], ",") || keys[0] == old[0] {
		s.t.Errorf("the gossip keys in force are %q, and were %q", keys, old)
	}
	served := "openssl s_client -connect payhub.payments.svc:8080 </dev/null 2>/dev/null | openssl x509 || true"
	s.until("", served, s.sh("", "openssl x509 -in secrets/gateway.crt"))
}

// failRestore names a backup that does not exist. No node may stop for that.
func (s *helmSite) failRestore() {
	const pods = kubectl + "get pods --output 'jsonpath={.items[*].metadata.uid}'"
	before := s.sh("", pods)
	if _, err := s.try("", s.restoreCommand("--backup 7")); err == nil || !strings.Contains(err.Error(), "backup 7") {
		s.t.Fatalf("a restore from a backup that does not exist: %v", err)
	}
	if after := s.sh("", pods); after != before {
		s.t.Fatalf("the pods were %s, and are %s", before, after)
	}
}

func (s *helmSite) restoreCommand(flags string) string {
	return s.withFlags(readProcedure(s.t).lead, `--chart "$CHART" --force `+flags)
}

func (s *helmSite) restoreAll() {
	// The command reaches the pods directly. The approver calls the Service, which learns of them only with their next probe.
	const awaitService = "timeout 60 bash -c 'until : </dev/tcp/payhub.payments.svc/8080; do sleep 1; done' 2>/dev/null\n"
	out := s.lead(chore{script: s.restoreCommand(""), approve: awaitService + readProcedure(s.t).approve})
	s.expectBooks()
	s.expectReconciled(out, "greenbank", "bluebank")
	zones := s.sh("", "for machine in $("+kubectl+"get pods --output 'jsonpath={.items[*].spec.nodeName}'); do\n"+
		`kubectl get node $machine --output 'jsonpath={.metadata.labels.topology\.kubernetes\.io/zone}{"\n"}'; done | sort | xargs`)
	if zones != "a b c\n" {
		s.t.Errorf("the pods are in the zones %s", zones)
	}
	if left := s.sh("", kubectl+"get jobs,secrets --output name"); strings.Contains(left, "restore") {
		s.t.Errorf("the restore has left:\n%s", left)
	}
}

// expectOneVerifier checks that only one node reads the backups for the cluster.
func (s *helmSite) expectOneVerifier() {
	const count = `for address in $(` + kubectl + `get pods --output 'jsonpath={.items[*].status.podIP}'); do
	curl -sf --cacert ca.crt --cert users/prometheus.crt --key users/prometheus.key --resolve "localhost:9600:$address" \
		https://localhost:9600/metrics
done | awk '$1 == "payhub_restore_verified_timestamp_seconds" && $2 > 0 { n++ } END { print "verifiers=" n }'`
	s.until("", count, "verifiers=1\n")
	s.until(admin, "payhub doctor --accept stream-files", "")
}

// refillStream runs when all files of the stream were lost.
func (s *helmSite) refillStream() {
	s.until(admin, "payhub doctor --accept stream-files", "No node has the records")
	s.t.Log("\n" + s.sh(admin, s.guide("Refill the audit stream", 1)[0]))
	since := time.Now().UTC().Format(time.RFC3339)
	for range 10 {
		s.payCent()
	}
	s.expectBooks()
	s.t.Logf("%d payments in all\n%s", s.cents, s.until(admin, "./verify-audit.sh --since "+since, "complete"))
}

func (s *helmSite) tryCent() error {
	_, err := s.try("tenants/greenbank", strings.Replace(createPayment, "1.00", "0.01", 1)+fmt.Sprint("cent-", s.cents))
	if err == nil {
		s.cents++
	}
	return err
}

func (s *helmSite) payCent() { testkit.Succeeds(s.t, "a payment", s.tryCent) }

// underTraffic pays once a second through the Service during a chore, and repeats a failed request under its key.
func (s *helmSite) underTraffic(name string, chore func()) {
	var failures []error
	timed(s.t, name, func() {
		stop, ticks := make(chan struct{}), time.Tick(time.Second)
		defer func() { stop <- struct{}{} }()
		go func() {
			for {
				select {
				case <-stop:
					return
				case <-ticks:
					if err := s.tryCent(); err != nil {
						failures = append(failures, err)
					}
				}
			}
		}()
		chore()
	})
	s.payCent()
	s.t.Logf("%d payments so far; %d requests have failed during this chore", s.cents, len(failures))
	if len(failures) > 0 {
		s.t.Logf("the first of them: %v", failures[0])
	}
	s.expectBooks()
	s.until(admin, "./verify-audit.sh "+s.copies, "complete")
}

func (s *helmSite) expectBooks() {
	s.t.Helper()
	for tenant, cents := range map[string]int{"greenbank": 100_00 - s.cents, "bluebank": s.cents} {
		s.until(operator, "payhub account list --tenant "+tenant, fmt.Sprintf(" %d.%02d USD", cents/100, cents%100))
	}
	const count = `after= count=0
while page=$(payhub payment list --state COMMITTED --limit 500 --after "$after" -o json); do
	count=$((count + $(grep -o '"transactionId"' <<<"$page" | wc -l)))
	after=$(grep -oP '"next": *"\K[^"]+' <<<"$page") || break
done
echo "=$count="`
	s.until(operator, count, fmt.Sprintf("=%d=", s.cents))
}
