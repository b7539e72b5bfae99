//go:build integration || slow

package upgrade

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/payhub/payhub/test/executable"
)

var release = flag.String("release", "", "record the data and the responses of this released binary, then test them")

// releasedFormats are the data formats that have an archive: 1 was written by fda1414, 2 by 8fbb2f5e, 3 by a10c71ce,
// 4 by 5571df25, 5 by a03b6996, 6 by a52903fe, 7 by ef0a629c, 8 by d9c5d79a, and 9 by bdbd59ee.
var releasedFormats = []int{1, 2, 3, 4, 5, 6, 7, 8, 9}

func archive(format int) string { return fmt.Sprintf("testdata/format%d.tar.gz", format) }

// century is the lifetime of whatever must not expire, however old the archive gets.
const century = "876000h"

// auditing are the settings of a hub with an audit stream and backups.
var auditing = []string{"--data", "data", "--backup.store", "backups", "--exporters", "[{kind: file, dir: audit}]"}

// contents names what the release left behind: transaction ids, process instance keys and the incident.
type contents struct {
	Payments, Instances, InFlight, Services, Bank map[string]string
	Job, Incident                                 string
	Lineage                                       lineage
	Gift                                          mishap
	Products                                      products
	Phee                                          string
}

// amounts are those of the payments. Each has its own digit, so a balance shows which were booked how often.
var amounts = map[string]string{"committed": "1.00", "aborted": "5000.00", "in-doubt": "10.00", "running": "100.00"}

// writeArchive has a released binary start work of every kind, kills it, and packs what it left.
func writeArchive(t *testing.T, binary string) {
	h := &hub{t: t, binary: binary, dir: t.TempDir()}
	h.start(auditing...)
	format := h.format()
	c := contents{Payments: map[string]string{}, Instances: map[string]string{}}
	for _, p := range [][2]string{{"committed", "COMMITTED"}, {"aborted", "ABORTED"}} {
		c.Payments[p[0]] = h.pay(p[0], amounts[p[0]])
		h.awaitGet("/channel/transfer/"+c.Payments[p[0]], p[1])
	}
	model, err := filepath.Abs("testdata/waits.bpmn")
	must(t, err)
	h.run("deploy", model, "--address", h.addresses.GRPC)
	create := func(id, delay string) {
		c.Instances[id] = h.await(`"processInstanceKey":"(\d+)"`, func() string {
			return h.do("POST", "/v2/process-instances", fmt.Sprintf(`{"processDefinitionId":"waits","variables":{"id":%q,"delay":%q}}`, id, delay))
		})
	}
	for _, id := range []string{"job", "incident", "subscription"} {
		create(id, "PT0S")
	}
	h.complete("subscription")
	c.Job = h.activate("incident")
	h.do("POST", "/v2/jobs/"+c.Job+"/failure", `{"retries":0,"errorMessage":"the worker failed"}`)
	c.Incident = h.await(`"incidentKey":"(\d+)"`, func() string { return h.do("POST", "/v2/incidents/search", "{}") })
	for _, id := range []string{"job", "incident", "timer"} {
		h.publish(id) // buffered until the instance subscribes
	}
	h.run("backup", "create", "--backup", "1")

	const statusFails = `{"kind":"error-5xx","target":"bluebank/status","share":1}`
	h.do("PUT", "/sim/faults", `{"faults":[{"kind":"answer-lost-after-commit","target":"bluebank/credit","count":1},`+statusFails+`]}`)
	c.Payments["in-doubt"] = h.pay("in-doubt", amounts["in-doubt"])
	h.awaitGet("/channel/transfer/"+c.Payments["in-doubt"], "IN_DOUBT")
	h.do("PUT", "/sim/faults", `{"faults":[{"kind":"stall","target":"greenbank/book","count":1,"delay":"20s"},`+statusFails+`]}`)
	c.Payments["running"] = h.pay("running", amounts["running"])
	h.awaitGet("/sim/faults", `(?i)"hit": ?1\b.*bluebank/status`)
	create("timer", "PT5S")
	h.awaitGet("/v2/process-instances/"+c.Instances["timer"], "ACTIVE")
	h.kill()
	if format >= legsFormat {
		c.InFlight = h.leaveInFlight(format)
	}
	if format >= servicesFormat {
		c.Services = h.leaveServices()
	}
	if format >= bankFormat {
		c.Bank = h.leaveSubmission()
	}
	if format >= lineageFormat {
		c.Lineage = h.leaveLineage()
	}
	if format >= grantsFormat {
		c.Gift = h.leaveGift()
	}
	if format >= productsFormat {
		c.Phee, c.Products = h.leavePhee(), h.leaveProducts()
	}
	h.packWith(c, archive(format))
}

// packWith writes the hub's folder to an archive, with a value that names its contents.
func (h *hub) packWith(contents any, file string) {
	text, err := json.Marshal(contents)
	must(h.t, err)
	must(h.t, os.WriteFile(filepath.Join(h.dir, "contents.json"), text, 0o600))
	h.pack(file)
}

// unpack returns a hub of this build that has not started, on a copy of an archive. It also returns the value of packWith.
func unpack[Contents any](t *testing.T, file string) (h *hub, c Contents) {
	h = &hub{t: t, binary: executable.Path(t), dir: t.TempDir()}
	tar(t, "-xzf", file, "-C", h.dir)
	text, err := os.ReadFile(filepath.Join(h.dir, "contents.json"))
	must(t, err)
	must(t, json.Unmarshal(text, &c))
	return h, c
}

// pack writes the hub's folder to an archive.
func (h *hub) pack(file string) {
	t := h.t
	spare, err := filepath.Glob(filepath.Join(h.dir, "*", "partitions", "*", "state", "LOG*")) // RocksDB's log names this machine
	must(t, err)
	for _, file := range spare {
		must(t, os.Remove(file))
	}
	tar(t, "--sparse", "--owner=0", "--group=0", "-czf", file, "-C", h.dir, ".")
}

func tar(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.Command("tar", args...).CombinedOutput(); err != nil {
		t.Fatalf("tar %v: %v\n%s", args, err, out)
	}
}
