package upgrade

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/executable"
)

func TestDataOfTheRelease(t *testing.T) {
	if *release != "" {
		writeArchive(t, *release)
	}
	binary := executable.Path(t)
	for _, format := range releasedFormats {
		t.Run(fmt.Sprint("format ", format), func(t *testing.T) {
			t.Parallel()
			testArchive(t, binary, format)
		})
	}
}

func testArchive(t *testing.T, binary string, format int) {
	tests := map[string]func(*hub, contents){
		"finishes in its own format": func(h *hub, c contents) {
			h.start(auditing...)
			h.finishAll(c)
			h.checkUpgradedFlows()
			h.checkRules("before-raise", format)
			if got := h.format(); got != format {
				h.t.Errorf("the hub writes format %d before raise-format, want %d", got, format)
			}
			h.raiseFormat()
			h.kill()
			h.start(auditing...)
			h.checkRules("after-raise", dataformat.Known().Newest)
			h.verifyAudit()
		},
		"finishes in the newest format": func(h *hub, c contents) {
			h.start(auditing...)
			h.raiseFormat()
			h.finishAll(c)
		},
		"runs hooks in its own format": (*hub).runHooks,
		"is restored from its backup and its stream": func(h *hub, c contents) {
			h.run("backup", "restore", "--from", "backups", "--backup", "1", "--data", "restored", "--old-data", "data")
			h.run("operations", "rebuild", "audit", "--data", "data", "--from", "backups", "--backup", "1", "--store", "restored/operations.db")
			h.start("--data", "restored")
			listed := `"state":"COMMITTED"`
			if format >= legsFormat { // The recorded stream has the default filter, which leaves the journals out.
				listed = "lacks this payment's journal"
			}
			h.awaitGet("/api/v1/transfers/"+c.Payments["committed"], listed)
			h.checkEnded(c)
			h.finishInstances(c)
			h.awaitGet("/channel/transfer/"+h.pay("after-restore", "0.50"), "COMMITTED")
		},
	}
	if format >= legsFormat {
		tests["finishes every kind in its own format"] = func(h *hub, c contents) { h.finishInFlight(c.InFlight, func() {}) }
		tests["finishes every kind in the newest format"] = func(h *hub, c contents) { h.finishInFlight(c.InFlight, h.raiseFormat) }
	}
	if format >= servicesFormat {
		tests["finishes the services' work in its own format"] = func(h *hub, c contents) { h.finishServices(c.Services, func() {}) }
		tests["finishes the services' work in the newest format"] = func(h *hub, c contents) { h.finishServices(c.Services, h.raiseFormat) }
	}
	if format >= bankFormat {
		tests["finishes a submission in its own format"] = func(h *hub, c contents) { h.finishSubmission(c.Bank, func() {}) }
		tests["finishes a submission in the newest format"] = func(h *hub, c contents) { h.finishSubmission(c.Bank, h.raiseFormat) }
		tests["is restored from its archive"] = func(h *hub, c contents) {
			h.restoreFromArchive()
			h.finishSubmission(c.Bank, h.recover)
		}
		tests["is restored from an archive that both versions have written"] = func(h *hub, c contents) {
			h.finishSubmission(c.Bank, func() {})
			h.stopArchived()
			h.loseStore() // A running hub deletes the savepoint of an old backup.
			h.restoreFromArchive()
			h.startWithBank()
			h.recover()
			h.checkSubmissionEnded(c.Bank)
		}
	}
	if format >= lineageFormat {
		tests["finishes the lineages in its own format"] = func(h *hub, c contents) { h.finishLineage(c.Lineage, func() {}) }
		tests["finishes the lineages in the newest format"] = func(h *hub, c contents) { h.finishLineage(c.Lineage, h.raiseFormat) }
		tests["is restored from a chain of backups"] = func(h *hub, c contents) { h.restoreFromChain(c.Lineage) }
	}
	for name, test := range tests {
		if format == dataformat.Known().Newest && strings.HasSuffix(name, "in the newest format") {
			continue // Its own format is the newest, so another test does the same.
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := &hub{t: t, binary: binary, dir: t.TempDir()}
			tar(t, "-xzf", archive(format), "-C", h.dir)
			text, err := os.ReadFile(filepath.Join(h.dir, "contents.json"))
			must(t, err)
			var c contents
			must(t, json.Unmarshal(text, &c))
			test(h, c)
		})
	}
}

// format returns the data format that the hub writes.
func (h *hub) format() int {
	status := func() string { return h.run("cluster", "status", "-o", "json") }
	format, err := strconv.Atoi(h.await(`"dataFormat": ?(\d+)`, status))
	must(h.t, err)
	return format
}

func (h *hub) raiseFormat() {
	newest := dataformat.Known().Newest
	if h.format() < newest {
		h.run("cluster", "raise-format")
	}
	testkit.Eventually(h.t, fmt.Sprint("the hub writes data format ", newest), func() bool { return h.format() == newest })
}

// checkUpgradedFlows checks that no built-in flow of the release was taken for a user's version.
func (h *hub) checkUpgradedFlows() {
	for _, f := range flows.Catalogue() {
		h.await(flows.BuiltInFolder, func() string {
			return h.do("POST", "/v2/process-definitions/search", fmt.Sprintf(`{"filter":{"processDefinitionId":%q}}`, f.ProcessID))
		})
	}
}

// releasedRules has the rules version of the payments that start on each released data format.
var releasedRules = map[int]int{1: 0, 2: 0, 3: 0, 4: 1, 5: 2, 6: 3, 7: 3}

// checkRules makes a payment, and checks that its terms have the rules that every node of a data format knows.
func (h *hub) checkRules(key string, format int) {
	want, released := releasedRules[format]
	if !released {
		want = int(payment.CurrentRules)
	}
	id := h.pay(key, "0.50")
	h.awaitGet("/api/v1/transfers/"+id, `"state":"COMMITTED"`)
	record := h.do("GET", "/api/v1/transfers/"+id+"/record", "")
	got := 0
	if match := regexp.MustCompile(`"rules":(\d+)`).FindStringSubmatch(record); match != nil {
		got, _ = strconv.Atoi(match[1]) // It has only digits.
	} else if strings.Contains(record, "checkPostings") {
		got = 1
	}
	if got != want {
		h.t.Errorf("the payment %s has the rules version %d, want %d: %s", key, got, want, record)
	}
}

// checkEnded checks that payments keep their results and their idempotency keys.
func (h *hub) checkEnded(c contents) {
	for id, state := range map[string]string{"committed": "COMMITTED", "aborted": "ABORTED"} {
		h.awaitGet("/channel/transfer/"+c.Payments[id], `"transferState":"`+state+`"`)
		if again := h.pay(id, amounts[id]); again != c.Payments[id] {
			h.t.Errorf("repeating the %s payment started %s", id, again)
		}
	}
}

// finishInstances lets the instances finish that wait for a job, an incident or a message.
func (h *hub) finishInstances(c contents) {
	h.do("PATCH", "/v2/jobs/"+c.Job, `{"changeset":{"retries":1}}`)
	h.do("POST", "/v2/incidents/"+c.Incident+"/resolution", "{}")
	h.complete("incident")
	h.complete("job")
	h.publish("subscription")
	for _, id := range []string{"incident", "job", "subscription"} {
		h.awaitGet("/v2/process-instances/"+c.Instances[id], `"state":"COMPLETED"`)
	}
}

func (h *hub) finishAll(c contents) {
	h.checkEnded(c)
	h.finishInstances(c)
	h.complete("timer") // the job exists once the timer has fired
	h.awaitGet("/v2/process-instances/"+c.Instances["timer"], `"state":"COMPLETED"`)
	for _, id := range []string{"committed", "in-doubt", "running"} {
		h.awaitGet("/channel/transfer/"+c.Payments[id], `"transferState":"COMMITTED"`)
		h.awaitGet("/api/v1/transfers/"+c.Payments[id], `"state":"COMMITTED"`)
	}
	h.awaitGet("/sim/ledgers/greenbank/accounts", `"balance":"889.00","held":"0.00"`)
	h.awaitGet("/sim/ledgers/bluebank/accounts", `"balance":"111.00","held":"0.00"`)
	h.verifyAudit()
}

// verifyAudit checks that the release's part of the stream and this build's are one chain.
func (h *hub) verifyAudit() {
	h.await(`: complete from 1 to`, func() string {
		return h.run("audit", "verify", "audit", "--public-key", h.run("audit", "key", "--data", "data"), "--management-address", h.addresses.Management)
	})
}
