package executor_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/admitted"
)

// savingFlow splits an amount to the further system of the payee's tenant.
func savingFlow(amount string) string {
	return strings.Replace(splitFlow, `amount: 1, account: "agent", tenant: "green"`, `amount: `+amount+`, account: "savings:7"`, 1)
}

func newSavingHub(t *testing.T, amount string) *hub {
	h := newHub(t, 1, savingFlow(amount))
	books := &bank{world: h.world, tenant: "savings", executed: map[ams.Reference]guard.Move{}}
	savings := guard.New(books, admitted.Routed{Otherwise: noNotes{}}, h.now)
	h.executor.Further = executor.FurtherSystems{
		At:       func(payment.Place) (ams.System, bool) { return savings, true },
		ByTenant: map[string]executor.SystemChooser{"blue": tenant.Tenant{AccountSystems: []tenant.FurtherSystem{{ID: "savings"}}}},
	}
	return h
}

func (h *hub) splitFromNowOn(amount string) {
	flow := record.DeploymentResource{ResourceName: "0.bpmn", Resource: []byte(savingFlow(amount))}
	h.must(-1, record.DeploymentCreate, &record.Deployment{TenantID: record.DefaultTenant, Resources: []record.DeploymentResource{flow}})
}

func TestAPaymentOfEarlierRulesKeepsItsSplitAtTheDefaultSystem(t *testing.T) {
	for amount, want := range map[string]string{"1": "blue/savings:7", "10.50": ""} {
		h, stored := newSavingHub(t, amount), terms()
		stored.Rules = payment.ThirdRules
		h.start("own", stored)
		h.run(time.Hour)
		if _, credited := h.moved[want]; credited != (want != "") || h.moved["savings/7"].IsPositive() {
			t.Errorf("a split of %s has moved %v", amount, h.moved)
		}
	}
}

// The payment itself lowers the amount due, so its flow may split otherwise after a restore.
func TestALostPaymentIsNotCreditedAgainAtAnotherPayee(t *testing.T) {
	incoming := terms()
	incoming.Tenant, incoming.PayerRail, incoming.Received = "", "acme", "R1"
	amounts := []string{"0", "4", "10.50"}
	for kind, lost := range map[string]payment.Terms{"transfer": terms(), "incoming": incoming} {
		lost.Rules = payment.CurrentRules
		for _, before := range amounts {
			for _, after := range amounts {
				t.Run(fmt.Sprint(kind, " ", before, " then ", after), func(t *testing.T) {
					h := newSavingHub(t, before)
					restoreAfterJobs(h, lost, 20)
					moved := maps.Clone(h.moved)
					h.splitFromNowOn(after)
					h.start("own", lost)
					h.run(time.Hour)
					want := map[bool]contract.State{true: contract.Committed, false: contract.InDoubt}[before == after]
					if len(moved) == 0 || !maps.Equal(h.moved, moved) || h.payment().Status().State != want {
						t.Errorf("the books had %v, and the payment must be %s:\n%s", moved, want, h.describe())
					}
				})
			}
		}
	}
}

func TestARecoveryOrAnOperatorEndsTheDoubtAboutAnotherPayee(t *testing.T) {
	lost := terms()
	lost.Rules = payment.CurrentRules
	for _, recovers := range []bool{true, false} {
		h := newSavingHub(t, "0")
		backup := slices.Clone(h.rows)
		h.start("own", lost)
		h.run(time.Hour)
		recorded := h.payment()
		h.restore(backup)
		h.splitFromNowOn("10.50")
		h.start("own", lost)
		h.run(time.Hour)
		h.expect(contract.InDoubt, "another account")
		if recovers {
			h.signal(payment.SignalRecovered, payment.Signal{Recovered: recorded})
		} else {
			delete(h.moved, "blue/payee") // The operator reverses that credit by hand.
			h.signal(payment.SignalDecision+"1", payment.Signal{Decision: &payment.Decision{Decision: contract.DecideRetry}})
		}
		h.run(time.Hour)
		credited := map[bool]string{true: "blue/payee", false: "savings/7"}[recovers]
		if h.payment().Status().State != contract.Committed || len(h.moved) != 2 || h.moved[credited].Minor != 1050 {
			t.Errorf("only %s must be credited:\n%s", credited, h.describe())
		}
	}
}
