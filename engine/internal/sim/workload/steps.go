package workload

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/payhub/payhub/engine/internal/sim/check"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	legs "github.com/payhub/payhub/internal/payment"
)

// Fetches returns the variables that the workers of a job type fetch. nil stands for all variables of the process.
func Fetches(jobType string) []string {
	if isStep(jobType) {
		return []string{record.JournalVariable}
	}
	return nil
}

func isStep(jobType string) bool { return strings.HasPrefix(jobType, contract.StepPrefix) }

// stepBackoff is the time in ms until an unfinished step is delivered again.
const stepBackoff = 100

// runStep serves a money task or the settlement, and returns the command that ends the delivery. It stands in for the hub's executor,
// which has goroutines, and decides by the same fold of the journal.
func runStep(u *Users, job *record.Job) (record.Intent, *record.Job) {
	var journal struct {
		Owner, Now int64
		Step       int32
		Entries    []legs.Entry
	}
	carried, _ := job.Variables.Get(record.JournalVariable)
	if err := json.Unmarshal(carried.Value, &journal); err != nil {
		panic(fmt.Sprintf("workload: the journal of a %s job: %v", job.Type, err))
	}
	p, step := legs.Fold(journal.Entries), contract.Step(job.Type)
	plan, report := p.Plan(step), legs.Report{Step: journal.Step}
	if plan.Lookup {
		report.Lookup = u.bank.lookUp(p)
	}
	for _, o := range plan.Operations {
		if !o.ClaimedBy(journal.Step) {
			continue
		}
		if o.FirstSentBy(journal.Step) { // it would send without a query, even to a place that executes every copy
			if u.bank.sentFirst[o.Reference] {
				u.desk.Complain(check.RuleMoved, "two deliveries each took themselves for the first to send "+o.Reference)
			}
			u.bank.sentFirst[o.Reference] = true
		}
		if result, known := sendOperation(u, p, o); known {
			report.Results, report.Owner = append(report.Results, result), journal.Owner
		}
	}
	if err := p.Assume(report, journal.Now); err != nil {
		panic(fmt.Sprintf("workload: the report of a %s job: %v", job.Type, err))
	}
	next := p.Plan(step)
	if report.Lookup != nil && report.Lookup.Rejection != nil {
		next.Rejection = report.Lookup.Rejection
	}
	return endOfDelivery(job, p, next, report)
}

func endOfDelivery(job *record.Job, p *legs.Payment, next legs.Plan, report legs.Report) (record.Intent, *record.Job) {
	finished := next.Empty() || next.Rejection != nil
	report.Closed = finished && p.Closed()
	variables := map[string]any{record.ReportVariable: report}
	switch {
	case !finished:
		return record.JobFail, &record.Job{Retries: job.Retries, RetryBackoff: stepBackoff, Variables: document(variables)}
	case next.Rejection != nil:
		return record.JobThrowError, &record.Job{ErrorCode: string(next.Rejection.Code), Variables: document(variables)}
	}
	variables["prepared"] = map[string]bool{"awaitsHooks": false, "atomic": false}
	return record.JobComplete, &record.Job{Variables: document(variables)}
}

func (b *bank) lookUp(p *legs.Payment) *legs.Lookup {
	lookup := &legs.Lookup{Version: p.Draft.Version, Legs: map[string]legs.LookedUpLeg{}}
	for _, l := range p.Legs {
		lookup.Legs[l.ID] = legs.LookedUpLeg{Account: l.Party.ID}
		if b.of(l.Tenant).accounts[l.Party.ID] == nil {
			lookup.Legs[l.ID] = legs.LookedUpLeg{Rejected: true}
			lookup.Rejection = &legs.Rejection{Code: contract.CodePartyNotFound}
		}
	}
	return lookup
}

var jobOfKind = map[legs.Kind]string{
	legs.Hold: contract.JobHold, legs.Post: contract.JobCredit, legs.Book: contract.JobBook, legs.Release: contract.JobRelease,
}

// sendOperation needs no query, because a ledger gives a repeated request its first result.
func sendOperation(u *Users, p *legs.Payment, o *legs.Operation) (_ legs.Result, known bool) {
	l := p.Leg(o.Leg)
	r := request{Tenant: l.Tenant, Key: o.Reference, HoldKey: o.Target, Account: o.Account, Amount: legs.Wire(l.Amount)}
	switch got := move(u, jobOfKind[o.Kind], r); got.Outcome {
	case contract.Done:
		return legs.Result{Reference: o.Reference, Finding: legs.FoundDone}, true
	case contract.Rejected:
		return legs.Result{Reference: o.Reference, Finding: legs.FoundRejected, Outcome: legs.Outcome{Code: got.Code}}, true
	}
	return legs.Result{}, false
}

// withJournal returns what opens the journal of a payment with legs.
func withJournal(start contract.Start) record.CreateExtras {
	terms := legs.Terms{
		TransactionID: start.TransactionID, Tenant: start.Tenant, PayeeTenant: start.PayeeTenant,
		Payer: start.Payer, Payee: start.Payee, Amount: start.Amount, Rules: legs.CurrentRules,
	}
	terms.Fence = terms.Rules
	return record.CreateExtras{JournalName: legs.EntryTerms, JournalVariables: document(terms), Rules: legs.Rules()}
}

// stateOf returns the state of a payment whose flow and settlement have ended.
func stateOf(found check.Found) string {
	if len(found.Journal) == 0 {
		return string(contract.PaymentState(found.Variables.AppendJSON(nil)).Ended().State)
	}
	var entries []legs.Entry
	for i, e := range found.Journal {
		entries = append(entries, legs.Entry{
			Sequence: int32(i + 1), At: e.At, Kind: e.Kind, Name: e.Name, Ref: e.Ref, Variables: e.Variables.AppendJSON(nil),
		})
	}
	return string(legs.Fold(entries).Status().State)
}
