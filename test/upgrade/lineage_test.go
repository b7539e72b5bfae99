//go:build integration || slow

package upgrade

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/internal/testkit"
)

// lineageFormat is the first data format whose release has supplements, undone returns, escrow and chains of backups.
const lineageFormat = 7

// lineage names what a release has left in the data folder lineage, and in the backup store chain.
type lineage struct {
	// The Correction of these two is the supplement, and the undo of the return.
	Supplemented, Undone mishap
	// Escrow is the purchase that waits for its buyer.
	Escrow string
	// FirstBackup starts the chain. LastBackup shares files with it, and has all the payments.
	FirstBackup, LastBackup int64
}

const escrowSetting = ", escrowAccounts: [escrow], flows: {payment-transfer: escrow}"

// startWithLineage starts a hub with maker-checker and a backup store. greenbank's further settings begin with a comma.
func (h *hub) startWithLineage(greenbank string, args ...string) {
	h.start(append(args, "--data", "lineage", "--backup.store", "chain",
		"--operations.fourEyes", "[refund, recover]", "--operations.approvalTime", century,
		"--hub.tenants", fmt.Sprintf("[{id: greenbank, %s, %s%s}, bluebank]", patient, railSetting, greenbank))...)
}

// leaveLineage leaves a deposit of 10 with a supplement of 90, a wage of 100 whose return is undone, and a purchase of 60 in escrow.
// The purchase falls between two backups of a chain.
func (h *hub) leaveLineage() (l lineage) {
	h.useRail("done")
	h.startWithLineage("")
	for _, account := range []string{"supplemented", "undone", "escrow", "seller"} {
		h.openAccount(account)
	}
	l.Supplemented = h.leaveUnderstatedDeposit("supplemented") // It is first, so that its statement lacks no other payment.
	h.takeOffer(l.Supplemented.Break, "settle-difference", "")
	l.Supplemented.Correction = h.sequel("greenbank", l.Supplemented.Payment, "correction", "COMMITTED")
	h.expectBalance("greenbank", "supplemented", "100.00")

	l.Undone = h.leaveWrongReturn("undone")
	h.exitWrongReturn(l.Undone)
	h.expectBalance("greenbank", "undone", "0.00")
	l.Undone.Correction = h.sequel("greenbank", l.Undone.Sequel, "return", "COMMITTED")
	h.deployEscrow()
	h.process.End(os.Interrupt)

	h.startWithLineage(escrowSetting, "--backup.interval", "3s", "--backup.incremental=true")
	l.FirstBackup = h.awaitBackupAfter(time.Time{})
	const purchase = `{"from":{"type":"MSISDN","id":"27710101999"},"to":{"type":"ACCOUNT_ID","id":"seller","institution":"greenbank"},` +
		`"amount":"60.00","currency":"USD","metadata":{"escrow":"true"}}`
	l.Escrow = h.create("purchase", "/v1/payments", purchase, "id")
	h.awaitRelease(l.Escrow)
	l.LastBackup = h.awaitBackupAfter(time.Now())
	h.kill()
	h.checkChain(l)
	return l
}

// deployEscrow deploys the example with a timer that does not fire, however old the archive gets.
func (h *hub) deployEscrow() {
	example, err := os.ReadFile("../../examples/escrow/escrow.bpmn")
	must(h.t, err)
	before, after, found := strings.Cut(string(example), ">P3D<")
	if !found {
		h.t.Fatal("the example no longer has a timer of three days")
	}
	h.deployModel([]byte(before + ">P36500D<" + after))
}

// awaitRelease waits until a purchase asks its buyer to release the money, and returns the id of that question.
func (h *hub) awaitRelease(purchase string) string {
	return h.awaitGet("/v1/payments/"+purchase, `"nextAction":\{[^}]*"id":"([^"]+)"`)
}

// awaitBackupAfter returns the first complete scheduled backup that began after a time. Such a backup's number is its time.
func (h *hub) awaitBackupAfter(after time.Time) (id int64) {
	testkit.Eventually(h.t, "a scheduled backup is complete", func() bool {
		var list []backup.Status
		must(h.t, json.Unmarshal([]byte(strings.TrimPrefix(h.do("GET", "/actuator/backups", ""), "200 ")), &list))
		for _, s := range list {
			isNew := time.UnixMilli(s.ID).After(after)
			if isNew && s.State == backup.Completed && (id == 0 || s.ID < id) {
				id = s.ID
			}
		}
		return id != 0
	})
	return id
}

// checkChain checks that the last backup needs a file that the first one has uploaded.
func (h *hub) checkChain(l lineage) {
	manifest, err := os.ReadFile(filepath.Join(h.dir, "chain", fmt.Sprintf("%020d", l.LastBackup), "1", "manifest.json"))
	must(h.t, err)
	if shared := fmt.Sprintf("chain-%020d/1/%020[1]d/", l.FirstBackup); !strings.Contains(string(manifest), shared) {
		h.t.Fatalf("the last backup has no part in %s: %s", shared, manifest)
	}
}

// restoreFromChain finishes the lineages in a hub that is restored from the chain's last backup, which must outlast the first one.
func (h *hub) restoreFromChain(l lineage) {
	h.checkChain(l)
	last := fmt.Sprint(l.LastBackup)
	h.run("operations", "rewind", "--without-stream", "--from", "chain", "--backup", last, "--store", "lineage/operations.db")
	h.run("backup", "restore", "--from", "chain", "--backup", last, "--data", "lineage", "--replace")
	h.finishLineage(l, h.recover)

	h.run("backup", "delete", fmt.Sprint(l.FirstBackup))
	h.run("backup", "restore", "--from", "chain", "--backup", last, "--data", "restored")
}

// finishLineage moves the money of leaveLineage once more. The amounts are right only if the hub has understood the stored entries.
func (h *hub) finishLineage(l lineage, afterStart func()) {
	rail := h.useRail("done")
	h.startWithLineage(escrowSetting)
	afterStart()
	h.finishSupplement(l.Supplemented)
	h.finishUndoneReturn(l.Undone)
	h.finishEscrow(l.Escrow)
	if n := rail.sends.Load(); n > 0 {
		h.t.Errorf("%d operations were sent to the rail again", n)
	}
}

// finishSupplement has the rail reverse 100, which is more than the deposit has without its supplement.
func (h *hub) finishSupplement(m mishap) {
	h.awaitGet("/api/v1/transfers/"+m.Payment+"/money", m.Correction)
	h.expectBalance("greenbank", "supplemented", "100.00")
	h.pushResult("acme", `{"providerReference":"supplemented","state":"returned","returnId":"BACK-supplemented",`+
		`"amount":{"amount":"100.00","currency":"USD"}}`)
	h.expectBalance("greenbank", "supplemented", "0.00")
}

// finishUndoneReturn checks that the wage reads as paid, and that the rail can still return all of it.
func (h *hub) finishUndoneReturn(m mishap) {
	h.awaitGet("/api/v1/transfers/"+m.Payment+"/money", m.Correction)
	h.expectBalance("greenbank", "undone", "0.00")
	h.await("^409", func() string {
		return h.send("POST", "/v1/batches/"+m.Batch+"/retry", `{"rows":[{"row":1}]}`, "Idempotency-Key", "retry")
	})
	h.reverse("greenbank", h.awaitGet("/v1/payments/"+m.Payment, `"providerReference":"([^"]+)"`))
	h.expectBalance("greenbank", "undone", "100.00")
}

func (h *hub) finishEscrow(purchase string) {
	h.expectBalance("greenbank", "escrow", "60.00")
	h.do("POST", "/v1/payments/"+purchase+"/confirm", fmt.Sprintf(`{"actionId":%q}`, h.awaitRelease(purchase)))
	h.expectBalance("greenbank", "seller", "60.00")
	h.expectBalance("greenbank", "escrow", "0.00")
	h.expectBalance("greenbank", "green-1", "940.00")
}
