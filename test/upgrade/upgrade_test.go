//go:build integration || slow

package upgrade

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/payment"
)

func TestDataOfTheRelease(t *testing.T) {
	if *release != "" {
		writeArchive(t, *release)
	}
	for _, format := range releasedFormats {
		t.Run(fmt.Sprint("format ", format), func(t *testing.T) {
			t.Parallel()
			testArchive(t, format)
		})
	}
}

func TestTheFirstFormatRisesToThatOfANewHub(t *testing.T) {
	t.Parallel()
	h, _ := unpack[contents](t, archive(1))
	h.start(auditing...)
	if got, want := h.format(), formatOf(t, h.binary); got != want {
		t.Errorf("the hub reports data format %d, and a new one %d", got, want)
	}
}

func testArchive(t *testing.T, format int) {
	tests := map[string]func(*hub, contents){
		"finishes": func(h *hub, c contents) {
			h.start(auditing...)
			h.expectFormatOf(format)
			h.finishAll(c)
			h.checkUpgradedFlows()
			if format >= legsFormat {
				h.checkRules(c.Payments["running"], releasedRules[format])
			}
			h.kill()
			h.start(auditing...)
			h.checkRules(h.pay("after-restart", "0.50"), h.newRules())
			h.verifyAudit()
		},
		"runs hooks": func(h *hub, c contents) { h.runHooks(c, format) },
		"is restored from its backup and its stream": func(h *hub, c contents) {
			h.run("backup", "restore", "--from", "backups", "--backup", "1", "--data", "restored", "--old-data", "data")
			h.run("operations", "rebuild", "audit", "--data", "data", "--from", "backups", "--backup", "1", "--store", "restored/operations.db")
			h.start("--data", "restored")
			h.expectFormatOf(format)
			listed := `"state":"COMMITTED"`
			if format >= legsFormat { // The recorded stream has the default filter, which leaves the journals out.
				listed = "lacks this payment's journal"
			}
			h.awaitGet("/api/v1/transfers/"+c.Payments["committed"], listed)
			h.checkEnded(c)
			h.run("backup", "recover", "--nothing", "--reason", "test", "--watch")
			h.finishInstances(c)
			h.awaitGet("/channel/transfer/"+h.pay("after-restore", "0.50"), "COMMITTED")
		},
	}
	if format >= legsFormat {
		tests["finishes every kind"] = func(h *hub, c contents) { h.finishInFlight(c.InFlight, format) }
	}
	if format >= servicesFormat {
		tests["finishes the services' work"] = func(h *hub, c contents) { h.finishServices(c.Services) }
	}
	if format >= bankFormat {
		tests["finishes a submission"] = func(h *hub, c contents) { h.finishSubmission(c.Bank, func() { h.expectFormatOf(format) }) }
		tests["is restored from its archive"] = func(h *hub, c contents) {
			h.restoreFromArchive()
			h.finishSubmission(c.Bank, h.recover)
		}
		tests["is restored from an archive that both versions have written"] = func(h *hub, c contents) {
			h.finishSubmission(c.Bank, func() { h.expectFormatOf(format) })
			h.stopArchived()
			h.loseStore() // A running hub deletes the savepoint of an old backup.
			h.restoreFromArchive()
			h.startWithBank()
			h.recover()
			h.checkSubmissionEnded(c.Bank)
		}
	}
	if format >= lineageFormat {
		tests["finishes the lineages"] = func(h *hub, c contents) { h.finishLineage(c.Lineage, func() { h.expectFormatOf(format) }) }
		tests["is restored from a chain of backups"] = func(h *hub, c contents) { h.restoreFromChain(c.Lineage) }
	}
	if format >= grantsFormat {
		tests["finishes a gift under a named grant"] = func(h *hub, c contents) { h.finishGift(c.Gift) }
	}
	if format >= productsFormat {
		tests["finishes hooks and agreements"] = func(h *hub, c contents) { h.finishProducts(c.Products) }
		tests["finishes a flow of Payment Hub EE's jobs"] = func(h *hub, c contents) { h.finishPhee(c.Phee) }
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h, c := unpack[contents](t, archive(format))
			if strings.HasPrefix(name, "finishes") { // The others replace the store.
				h.comparedFolders = map[string]bool{}
			}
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

// expectFormatOf checks that the node has raised a data format that it does not write, and has kept any other for a rollback.
func (h *hub) expectFormatOf(release int) {
	want := release
	if release < dataformat.OldestWritten {
		want = dataformat.Known().Newest
	}
	if got := h.format(); got != want {
		h.t.Errorf("the hub writes data format %d, want %d", got, want)
	}
}

// checkUpgradedFlows checks that no built-in flow of the release was taken for a user's version.
func (h *hub) checkUpgradedFlows() {
	for _, f := range flows.Supporting() {
		h.await(flows.BuiltInFolder, func() string {
			return h.do("POST", "/v2/process-definitions/search", fmt.Sprintf(`{"filter":{"processDefinitionId":%q}}`, f.ProcessID))
		})
	}
}

// releasedRules has the rules version of the payments with legs that each data format's release has started.
var releasedRules = map[int]payment.RulesVersion{3: 0, 4: 1, 5: 2, 6: 3, 7: 3, 8: 4, 9: 5}

// newRules returns the rules with which the hub starts a payment.
func (h *hub) newRules() payment.RulesVersion {
	if format := h.format(); format < payment.CurrentFormat {
		return releasedRules[format]
	}
	return payment.CurrentRules
}

// checkRules waits until a payment has committed, and checks the rules version of its terms.
func (h *hub) checkRules(id string, want payment.RulesVersion) {
	h.awaitGet("/api/v1/transfers/"+id, `"state":"COMMITTED"`)
	record := h.do("GET", "/api/v1/transfers/"+id+"/record", "")
	got := 0
	if match := regexp.MustCompile(`"rules":(\d+)`).FindStringSubmatch(record); match != nil {
		got, _ = strconv.Atoi(match[1]) // It has only digits.
	} else if strings.Contains(record, "checkPostings") {
		got = 1
	}
	if got != int(want) {
		h.t.Errorf("the payment %s has the rules version %d, want %d: %s", id, got, want, record)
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
