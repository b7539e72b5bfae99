//go:build slow

package years

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/internal/platform/periodic"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// send makes an HTTP request, and returns the response's body. headers alternate names and values.
func (s *site) send(security *tls.Config, method, url, body string, headers ...string) string {
	s.t.Helper()
	authority, err := os.ReadFile(s.path("ca.crt"))
	must(s.t, err)
	security.RootCAs = x509.NewCertPool()
	security.RootCAs.AppendCertsFromPEM(authority)
	request, err := http.NewRequestWithContext(s.t.Context(), method, url, strings.NewReader(body))
	must(s.t, err)
	for header := range slices.Chunk(headers, 2) {
		request.Header.Set(header[0], header[1])
	}
	response, err := hubtest.TLSClient(security).Do(request)
	must(s.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode >= http.StatusBadRequest {
		s.t.Fatalf("%s %s: %s, %v: %s", method, url, response.Status, err, text)
	}
	return string(text)
}

// post sends a request of the payment client.
func (s *site) post(path, key, body string) string {
	s.t.Helper()
	return s.call(http.MethodPost, path, key, body)
}

func (s *site) call(method, path, key, body string) string {
	s.t.Helper()
	token := strings.TrimPrefix(s.environment(client)[0], "PAYHUB_TOKEN=")
	return s.send(&tls.Config{}, method, "https://"+httpAddress+path, body,
		"Authorization", "Bearer "+token, "Content-Type", "application/json", "Idempotency-Key", key, "Platform-TenantId", "greenbank")
}

func (s *site) metrics() string {
	s.t.Helper()
	certificate, err := tls.LoadX509KeyPair(s.path("users/prometheus.crt"), s.path("users/prometheus.key"))
	must(s.t, err)
	return s.send(&tls.Config{Certificates: []tls.Certificate{certificate}}, http.MethodGet, "https://"+managementAddress+"/metrics", "")
}

var lastSuccess = regexp.MustCompile(`payhub_periodic_job_last_success_timestamp_seconds\{periodic_job="(.+)"\} (.+)`)

// railJobs run once for each rail.
var railJobs = []periodic.Job{periodic.RailCheck, periodic.RailTopUp}

// runJobs waits until each other job of the table has succeeded since the node's start.
func (s *site) runJobs() {
	s.t.Helper()
	s.awaitJobs(slices.DeleteFunc(slices.Clone(periodic.Table), func(job periodic.Job) bool { return slices.Contains(railJobs, job) }))
}

// awaitJobs waits until some jobs have succeeded. Only a node of a cluster compares replicas.
func (s *site) awaitJobs(jobs []periodic.Job) {
	s.t.Helper()
	var waiting []string
	for range 15 {
		time.Sleep(time.Minute + 5*time.Second)
		succeeded := map[string]bool{periodic.ReplicaComparison.Name: len(s.flags) == 0}
		for _, match := range lastSuccess.FindAllStringSubmatch(s.metrics(), -1) {
			at, err := strconv.ParseFloat(match[2], 64)
			must(s.t, err)
			succeeded[match[1]] = at > 0
		}
		waiting = nil
		for _, job := range jobs {
			if !succeeded[job.Name] {
				waiting = append(waiting, job.Name)
			}
		}
		if waiting == nil {
			return
		}
	}
	s.t.Fatalf("these jobs have not succeeded: %v", waiting)
}

// check is what every hub must be able to do.
func (s *site) check() {
	s.t.Helper()
	s.runJobs()
	paidOn := today()
	s.pay()
	s.pass(day)
	s.runJobs()
	s.expectReconciled(paidOn, today())
	s.run(admin, "doctor --accept replication")
	s.pay()
	s.loseAndRestore()
	s.expectReconciled(today())
	s.verifyAudit()
}

func today() string { return time.Now().UTC().Format(time.DateOnly) }

func (s *site) expectReconciled(days ...string) {
	s.t.Helper()
	for _, date := range days {
		for _, tenant := range []string{"greenbank", "bluebank"} {
			if out := s.run(operator, "reconcile --tenant", tenant, "--date", date); !clean.MatchString(out) {
				s.t.Errorf("the day %s of %s: %s", date, tenant, out)
			}
		}
	}
}

var clean = regexp.MustCompile(`\bCLEAN\b`)

func (s *site) verifyAudit() {
	s.t.Helper()
	s.until("", admin, "audit verify", s.path("streams/node-0"), "--exporter audit --public-key", s.path("audit.pub"),
		"--management-address", managementAddress)
}

// archive has the flags that open the backups.
func (s *site) archive() string {
	return fmt.Sprint("--from ", s.backups, " --identity ", s.path("offline/backup-key.txt"))
}

func (s *site) replayLine() string {
	return fmt.Sprint("backup replay ", s.archive(), " --public-key ", s.path("audit.pub"))
}

// stores has the flags of a replay that name the node's operations stores.
func (s *site) stores() string {
	return fmt.Sprint("--store ", s.path("data/node-0/operations.db"))
}

// loseAndRestore kills the node, deletes its engine and further files of its data folder, and follows the backup guide.
func (s *site) loseAndRestore(alsoLost ...string) {
	s.t.Helper()
	last := fmt.Sprint("payment-", len(s.payments)-1)
	before := s.books()
	time.Sleep(2 * time.Second) // A restore may lose that much.
	must(s.t, s.node.Kill(s.path("data/node-0"), grpcAddress, httpAddress, managementAddress))
	s.node = nil
	s.loseEngine(alsoLost...)
	s.restore()
	if again := s.order(last); again != s.payments[last] {
		s.t.Errorf("the retry of the payment %s is %s", s.payments[last], again)
	}
	time.Sleep(2 * time.Second)
	s.expectBooks(before)
}

func (s *site) loseEngine(further ...string) {
	for _, name := range append(further, "log", "partitions", "node.json", "cluster.json", backup.NoteName) {
		must(s.t, os.RemoveAll(s.path("data/node-0/"+name)))
	}
}

func (s *site) expectBooks(want string) {
	s.t.Helper()
	if got := s.books(); got != want {
		s.t.Errorf("the restored books are\n%s\nwant\n%s", got, want)
	}
}

func (s *site) restore() {
	s.t.Helper()
	s.restoreEngine()
	s.act("backup recover")
}

// restoreEngine takes the guide's steps before the recovery.
func (s *site) restoreEngine(replayFlags ...string) {
	s.t.Helper()
	s.run("", s.replayLine(), s.stores(), strings.Join(replayFlags, " "))
	s.run("", "backup restore", s.archive(), "--replace --data", s.path("data/node-0"))
	s.start()
}

// completeBackups returns their ids, which are their times.
func (s *site) completeBackups() (ids []int64) {
	s.t.Helper()
	var list []backup.Status
	must(s.t, json.Unmarshal([]byte(s.run(admin, "backup list -o json")), &list))
	for _, b := range list {
		if b.State == backup.Completed {
			ids = append(ids, b.ID)
		}
	}
	return ids
}
