//go:build integration || slow

package payments_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// Random payments run through flows that have a custom task at a random place, while account systems fail. The task completes, rejects,
// forges variables or has the payment cancelled, and operators cancel payments and overwrite their variables at random moments. In the
// end every status is what both ledgers say, and reconciliation finds no break.
func TestStatusIsTrueWithOperatorsAndModifiedFlows(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		count, seed := number(t, "TRUTH_PAYMENTS", 80), uint64(number(t, "TRUTH_SEED", 1))
		t.Logf("TRUTH_PAYMENTS=%d TRUTH_SEED=%d", count, seed)
		dice := rand.New(rand.NewPCG(seed, 2))
		h := startCustom(t, "hold_money")
		engine := enginepb.NewEngineClient(h.Dial())
		setFaults(t, h.Process, dev.Fault{Kind: "stall", Target: "*/*", Share: 0.3, Delay: "200ms"},
			dev.Fault{Kind: "answer-lost-after-commit", Target: "*/*", Share: 0.03}, dev.Fault{Kind: "error-5xx", Target: "*/*", Share: 0.03})
		working, stop := context.WithCancel(t.Context())
		var worker sync.WaitGroup
		worker.Go(func() { h.workAtRandom(working, rand.New(rand.NewPCG(seed, 3))) })

		var payments []*drawn
		for _, before := range []string{"quote_transfer", "hold_money", "credit_payee", "book_hold"} {
			h.insert(before)
			first := len(payments)
			for range count / 4 {
				payments = append(payments, draw(dice, len(payments)))
			}
			each(payments[first:], 24, func(d *drawn) {
				d.send(t, h.Process)
				h.interfere(engine, d.id, rand.New(rand.NewPCG(seed, uint64(4+d.number))))
			})
		}
		time.Sleep(untilSwept)
		hits := hit(t, h.Process)
		setFaults(t, h.Process)
		for _, d := range payments {
			decide := func(decision string) int {
				body := `{"decision":"` + decision + `","reason":"the outage is over, and the custom task pays nothing"}`
				return h.Ask(http.MethodPost, "/api/v1/transfers/"+d.id+"/decide", body, "Content-Type: application/json").Status
			}
			// Its hold check met a fault, or waits because the custom task may have paid. A confirmed credit outweighs the decision.
			if h.Show(d.id).CompletedTimestamp == nil && decide("rejected") == http.StatusConflict {
				decide("retry")
			}
			d.last, _ = h.AwaitEnd(d.id)
			expectListed(t, h.Process, d.id, d.last.TransferState)
		}
		stop()
		worker.Wait()
		time.Sleep(time.Minute) // late changes reach their journals; a payment that changes during a run is not compared
		h.ExpectReconciled(dev.PayerBank, "")
		h.ExpectReconciled(dev.PayeeBank, "")
		if h.End(syscall.SIGTERM) != 0 {
			t.Fatal("payhub did not end in order")
		}
		judge(t, payments, ledgerFile(t, h.Process, dev.PayerBank), ledgerFile(t, h.Process, dev.PayeeBank), hits)
	})
}

const forgedAmount = `"amount":{"amount":"5.00","currency":"USD"}`

// interfere does to a running payment what an operator might. Errors are expected: the payment may have ended, or be protected.
func (h customHub) interfere(engine enginepb.EngineClient, id string, dice *rand.Rand) {
	ctx := h.t.Context()
	time.Sleep(time.Duration(dice.IntN(600)) * time.Millisecond)
	found, _ := engine.Lookup(ctx, &enginepb.LookupRequest{By: &enginepb.LookupRequest_IdempotencyKey{
		IdempotencyKey: &enginepb.IdempotencyKey{TenantId: dev.PayerBank, Api: "transfer", Key: id},
	}})
	instance := found.GetProcessInstanceKey()
	switch n := dice.IntN(6); n {
	case 0, 1:
		_, _ = h.gateway.CancelProcessInstance(ctx, &gatewaypb.CancelProcessInstanceRequest{ProcessInstanceKey: instance})
	case 2, 3:
		variables := []string{forgedAmount, `"credit":{"outcome":"done"},"book":{"outcome":"done"}`}[n-2]
		_, _ = h.gateway.SetVariables(ctx, &gatewaypb.SetVariablesRequest{ElementInstanceKey: instance, Variables: "{" + variables + "}"})
	}
}

// workAtRandom serves the custom task. A job may be gone by the time it is answered.
func (h customHub) workAtRandom(ctx context.Context, dice *rand.Rand) {
	for ctx.Err() == nil {
		stream, err := h.gateway.ActivateJobs(ctx, &gatewaypb.ActivateJobsRequest{Type: customJob, Timeout: 60_000, MaxJobsToActivate: 32, RequestTimeout: 60_000})
		if err != nil {
			continue
		}
		for got, err := stream.Recv(); err == nil; got, err = stream.Recv() {
			for _, job := range got.Jobs {
				switch n := dice.IntN(10); n {
				case 0:
					_, _ = h.gateway.ThrowError(ctx, &gatewaypb.ThrowErrorRequest{JobKey: job.Key, ErrorCode: "SCREENED"})
				case 1:
					_, _ = h.gateway.CancelProcessInstance(ctx, &gatewaypb.CancelProcessInstanceRequest{ProcessInstanceKey: job.ProcessInstanceKey})
				default:
					_, _ = h.gateway.CompleteJob(ctx, &gatewaypb.CompleteJobRequest{JobKey: job.Key, Variables: fmt.Sprintf(`{"stop":%t,%s}`, n == 2, forgedAmount)})
				}
			}
		}
	}
}
