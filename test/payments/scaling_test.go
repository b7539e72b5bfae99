//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// partitionOf returns the partition of a payment, as the operations store has it.
func partitionOf(t *testing.T, p *dev.Process, id string) int32 {
	t.Helper()
	var shown struct{ ProcessInstanceKey string }
	response := p.Ask(http.MethodGet, "/api/v1/transfers/"+id, "")
	response.JSON(t, &shown)
	key, err := strconv.ParseInt(shown.ProcessInstanceKey, 10, 64)
	if err != nil {
		t.Fatalf("payment %s: %s", id, response.Body)
	}
	return record.PartitionOf(key)
}

// expectShares fails unless each of three partitions has at least a sixth of the payments.
func expectShares(t *testing.T, p *dev.Process, what string, ids []string) {
	t.Helper()
	time.Sleep(time.Second) // the operations store catches up
	shares := map[int32]int{}
	for _, id := range ids {
		shares[partitionOf(t, p, id)]++
	}
	t.Logf("%s by partition: %v", what, shares)
	if min(shares[1], shares[2], shares[3]) < len(ids)/6 {
		t.Errorf("%s are not spread: %v", what, shares)
	}
}

// expectRepeats sends each key again, with its own body and with another one.
func expectRepeats(t *testing.T, p *dev.Process, paid map[string]string) {
	t.Helper()
	for key, id := range paid {
		if a := p.Post(key, dev.TransferBody("1.00", "USD")); a.Header.Get("X-Idempotency-Replayed") != "true" || !strings.Contains(a.Body, id) {
			t.Errorf("the repeat of %q: %d %s", key, a.Status, a.Body)
		}
		if a := p.Post(key, dev.TransferBody("2.00", "USD")); a.Status != http.StatusConflict {
			t.Errorf("%q with another body: %d %s", key, a.Status, a.Body)
		}
	}
}

func TestPaymentsSpreadOverAddedPartitions(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d, gossip := &disaster{t: t, backups: t.TempDir()}, hubtest.FreeAddress(t)
		p := dev.Start(t, "", "--backup.store", d.backups,
			"--engine.initialContactPoints", "["+gossip+"]", "--gossip-listen", gossip, "--node-listen", "127.0.0.1:0")
		paid := map[string]string{}
		pay := func(name string, n int) (ids []string) {
			for i := range n {
				key := fmt.Sprint(name, " ", i)
				paid[key] = payWithLegs(t, p, key, "1.00")
				ids = append(ids, paid[key])
			}
			return ids
		}
		pay("old", 6)
		if r := dev.Run(t, nil, "cluster", "scale", "--partitions", "3", "--management-address", p.Addresses.Management); r.Code != 0 {
			t.Fatalf("%+v", r)
		}
		spread := pay("new", 30)
		expectShares(t, p, "payments", spread)
		expectRepeats(t, p, paid)
		for _, id := range spread[:9] {
			expectRefund(t, p, id, "first of "+id, "0.70", "COMMITTED")
			expectRefund(t, p, id, "second of "+id, "0.70", "ABORTED")
			expectRefunds(t, p, id, "0.70 COMMITTED")
		}
		expectShares(t, p, "the rows of a batch", payRows(t, p, 30))

		d.backUp(p)
		pay("after the backup", 9)
		const money = "green 956.65 (held 0.00), blue 43.35" // 45 payments, less 9 refunds, and 4.65 in the batch
		if got := p.Money(); got != money {
			t.Errorf("%s, want %s", got, money)
		}
		p = d.restore(p, "--engine.partitions", "3")
		if r := d.recover(p, 0); r.Recreated != 9 {
			t.Errorf("the recovery: %+v", r)
		}
		expectRepeats(t, p, paid)
		if got := p.Money(); got != money {
			t.Errorf("after the restore: %s, want %s", got, money)
		}
		p.CheckBooks()
	})
}

// payRows runs a batch, and returns the ids of its payments.
func payRows(t *testing.T, p *dev.Process, rows int) (ids []string) {
	t.Helper()
	file, _ := wages(rows)
	path := sendBatch(t, p, "wages", file)
	if s := awaitBatch(t, p, path, func(s batchSummary) bool { return s.Status == "COMPLETED" }); s.Successful != rows {
		t.Fatalf("the batch: %+v", s)
	}
	time.Sleep(time.Second) // the operations store catches up
	var list struct {
		Items []struct{ TransactionID string }
	}
	p.Ask(http.MethodGet, "/api/v1/transfers?limit=100&batchId="+path[strings.LastIndex(path, "/")+1:], "").JSON(t, &list)
	for _, row := range list.Items {
		ids = append(ids, row.TransactionID)
	}
	if len(ids) != rows {
		t.Fatalf("the batch lists %d payments", len(ids))
	}
	return ids
}
