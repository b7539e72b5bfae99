//go:build slow

package chaos

import (
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/sim/chaos/bank"
	"github.com/payhub/payhub/internal/sim/chaos/history"
	"github.com/payhub/payhub/internal/sim/chaos/judge"
	"github.com/payhub/payhub/internal/sim/chaos/work"
	"github.com/payhub/payhub/test/chaos/fleet"
)

// TestF32Backup takes backups of all partitions while leaders are killed: they must be completed, or end as failed, and harm nothing. Then
// the cluster is lost, and begins anew with the last of them that was completed.
func TestF32Backup(t *testing.T) {
	onlyLong(t)
	store := t.TempDir()
	a := enter(t, form{settings: map[string]string{
		"backup.store": store, "backup.interval": "0s", "backup.archive": "none", "backup.recipients": "[]",
		"hub.tenants": fmt.Sprintf("[{id: %s, %s}, {id: %s, %[2]s}]", bank.PayerTenant, "accountSystem: {kind: ledger}", bank.PayeeTenant),
	}})
	a.serves("/actuator/backupRuntime")
	a.calm(2 * time.Second)
	completed, last, began := 0, 0, time.Time{} // the last one that was completed, and when it began
	for i := range rounds(t, 3, 20) {
		id, n := i+1, a.leader(1+i%a.cluster.Partitions)
		asked := time.Now()
		if _, err := a.manage(a.anyone(), http.MethodPost, "/actuator/backupRuntime", map[string]any{"backupId": id}, nil); err != nil {
			t.Fatal(err)
		}
		if i > 0 {
			a.harm(fmt.Sprintf("kill node %d during backup %d", n.ID, id), n.Kill)
		}
		eventually(t, 30*time.Second, fmt.Sprintf("backup %d ends", id), func() bool {
			var backup struct{ State string }
			_, err := a.manage(a.anyone(), http.MethodGet, fmt.Sprintf("/actuator/backupRuntime/%d", id), nil, &backup)
			if backup.State == "COMPLETED" {
				completed, last, began = completed+1, id, asked
			}
			return err == nil && backup.State != "IN_PROGRESS"
		})
		if i > 0 {
			a.restart(n)
		}
		a.calm(time.Second)
	}
	if completed == 0 {
		t.Fatal("no backup was completed")
	}
	a.note = fmt.Sprintf("%d backups completed", completed)
	a.settle("F32 backup under fire")
	a.restored(store, last, began)
}

// restored has the cluster begin anew with a backup that began at a time, and judges it: every payment that was acknowledged before ends
// as it can, and whatever either cluster did, money moved once.
func (a *arena) restored(store string, id int, began time.Time) {
	a.Helper()
	old, err := history.Read(filepath.Join(a.cluster.Folder, "record.jsonl"))
	a.must(err)
	before := slices.DeleteFunc(slices.Clone(old), func(n history.Note) bool { return !n.At.Before(began) })
	a.restore(store, id)

	b := &arena{T: a.T, ctx: a.ctx, dice: a.dice, cluster: a.cluster}
	b.meet(b.cluster.Nodes, nil, "restored.jsonl")
	b.restart(b.cluster.Nodes...)
	b.must(b.cluster.Whole(b.ctx))
	b.skipRecovery()
	b.serve()
	b.journal.Write(history.Note{What: history.Healed})
	b.load = b.doors.Start(b.ctx, 0, work.Rates{})
	b.load.Follow(before)
	known := b.load.Acknowledged()
	if known == 0 {
		b.Fatal("nothing was acknowledged before the backup: this run proves nothing")
	}
	for i := range 20 {
		b.load.PayAlso(b.dice, fmt.Sprint("anew-", i), history.Order{Cents: int64(100 + i)})
	}
	if open := b.load.Finish(time.Now().Add(judge.EndsWithin)); open > 0 {
		b.Errorf("%d of what was acknowledged before the backup does not end", open)
	}
	for _, n := range b.cluster.Nodes {
		b.must(n.Terminate())
	}
	b.must(b.closeBank())
	anew, err := b.journal.Close()
	b.must(err)
	e := judge.Evidence{Notes: asRestored(old, anew, before)}
	e.Payer, e.Payee, err = b.bank.Books(b.ctx)
	b.must(err)
	v := judge.Judge(e)
	b.Logf("%d payments and waiting instances were acknowledged before the backup; of all payments %d were committed, %d timed out", known, v.Committed, v.TimedOut)
	b.blame(v)
	results.add(row{fault: "F32 restored", faults: 1, verdict: v})
}

// skipRecovery lets the restored work continue. These nodes have no operations store to recover from.
func (a *arena) skipRecovery() {
	a.Helper()
	c := exec.CommandContext(a.ctx, a.cluster.Binary, "backup", "recover", "--nothing", "--direct", "--address", a.anyone().GRPC)
	c.Env = fleet.Environment()
	if out, err := c.CombinedOutput(); err != nil {
		a.Fatalf("skip the recovery: %v\n%s", err, out)
	}
}

// restore takes the disks of all nodes away and fills new ones from a backup, as an operator does.
func (a *arena) restore(store string, id int) {
	a.Helper()
	began := time.Now()
	for _, n := range a.cluster.Nodes {
		a.must(n.Wipe())
		c := exec.CommandContext(a.ctx, a.cluster.Binary, "backup", "restore", "--from", store, "--backup", fmt.Sprint(id), "--data", n.Data(),
			"--node-id", fmt.Sprint(n.ID), "--cluster-size", fmt.Sprint(a.cluster.Plan.Nodes), "--replication-factor", fmt.Sprint(a.cluster.Factor))
		c.Env = fleet.Environment()
		if out, err := c.CombinedOutput(); err != nil {
			a.Fatalf("restore node %d: %v\n%s", n.ID, err, out)
		}
	}
	a.Logf("backup %d was restored on %d nodes in %s", id, len(a.cluster.Nodes), time.Since(began).Round(time.Millisecond))
}

// asRestored is the record of all payments for a judge of the new cluster. What the old one said of those that the new one must know counts
// only up to the backup: they may have gone another way since. The others are known to the old cluster and the ledgers alone.
func asRestored(old, anew, before []history.Note) (notes []history.Note) {
	known := map[string]bool{}
	for _, n := range before {
		if n.Work == history.Payment && n.What == history.Answered {
			known[n.Transaction] = true
		}
	}
	for i, n := range old {
		if n.Work == history.Payment && (i < len(before) || n.What != history.Polled || !known[n.Transaction]) {
			notes = append(notes, n)
		}
	}
	for _, n := range anew {
		if n.Work == history.Payment || n.What == history.Healed {
			notes = append(notes, n)
		}
	}
	return notes
}
