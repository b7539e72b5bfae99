//go:build integration || slow

package reconcile

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestReconciliationAndVolumesOnPostgreSQL(t *testing.T) {
	ctx, server := t.Context(), ledgertest.PostgresFor(t)
	storeAddress, err := server.Schema(ctx)
	booksAddress, err2 := server.Schema(ctx)
	must(t, errors.Join(err, err2))
	books, err := ledger.Open(ctx, ledger.Options{Path: booksAddress})
	must(t, err)
	defer books.Close()
	must(t, books.OpenAccount(ctx, ledger.AccountSpec{Account: "b", Holder: "h", Opening: money.Amount{Currency: "USD"}}))
	credit := books.Credit(ctx, ams.CreditRequest{Reference: "stray:credit", Account: "b", Amount: money.Amount{Minor: 700, Currency: "USD"}})
	receipt, _ := credit.Value()
	must(t, credit.Err())

	c, at := clusterAt(t, storeAddress), receipt.At.UnixMilli()
	lost := &ops.PaymentChange{ChangedAt: at, EndedAt: at}
	must(t, json.Unmarshal([]byte(`{"transactionId":"lost","tenantId":"blue","payeeTenantId":"green","amount":{"amount":"10.50","currency":"USD"},
		"hold":{"outcome":"done"},"credit":{"outcome":"done"},"book":{"outcome":"done"}}`), &lost.Facts))
	must(t, c.export(ctx, map[int64]*ops.PaymentChange{1: lost}))
	volumes, err := c.store.Volumes(ctx, "24h", time.Now())
	must(t, err)
	expect(t, fmt.Sprint(volumes.Total.Currencies), "[{USD {1 10.50} {0 0.00}}]")

	s, date := c.node(t, Tenant{System: books, Zone: time.UTC, Daily: "00:00"}), receipt.At.Format(time.DateOnly)
	for i, want := range []string{"BREAKS 2 [lost m1 stray m2]", "BREAKS 0 [lost m1 stray m2]"} {
		id := fmt.Sprint("run", i)
		_, err := s.Start(ctx, ops.Reconciliation{ID: id, Tenant: "green", Date: date, Statement: &ops.StatementOptions{}}, []byte("id,amount,currency\nlost,10.5,USD\n"))
		must(t, errors.Join(err, s.Schedule(ctx), s.drain(ctx)))
		report, err := s.runs.Get(ctx, id)
		breaks, err2 := s.runs.Breaks(ctx, id, "", ops.Page{Ascending: true, Total: true})
		if must(t, errors.Join(err, err2)); report.Result == nil {
			t.Fatalf("%+v", report)
		}
		var found []string
		for _, b := range breaks.Items {
			found = append(found, b.TransactionID, b.InboxKey)
		}
		expect(t, fmt.Sprint(report.State, " ", report.Result.Raised, " ", found), want)
	}
	rebuiltAddress, err := server.Schema(ctx)
	must(t, errors.Join(err, s.archive(ctx)))
	rebuilt := clusterAt(t, rebuiltAddress)
	rebuilt.apply(t, func(changes *ops.Changes) { changes.Archive = c.archive })
	open, err := ops.NewBreakCases(rebuilt.store).CountOpen(ctx, "green", date)
	expect(t, fmt.Sprint(open, err), "2 <nil>")

	_, err = s.Health(ctx)
	must(t, errors.Join(err, s.runs.Forget(ctx, time.Now().Add(time.Hour))))
	left, err := s.runs.List(ctx, ops.ReconciliationFilter{}, ops.Page{})
	must(t, err)
	expect(t, fmt.Sprint(len(left.Items)), "0")
}
