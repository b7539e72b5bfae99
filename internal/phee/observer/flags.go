package observer

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// SourceConnector marks a result that a declared job has reported from an account system which the hub cannot query.
const SourceConnector = "connector"

// hooksProcess runs a payment's hooks. Binding a process as a hook declares that it only checks or prices the payment.
const hooksProcess = "payment-hooks"

// jobGivesUp is the job by which a published flow reports that it has stopped waiting for the scheme.
const jobGivesUp = "send-unknown-to-channel"

// FlaggedJob is a declared money job of a payment.
type FlaggedJob struct {
	Type string `json:"type"`
	Step Step   `json:"step"`
	// Outcome is empty until the flags have proved one.
	Outcome contract.Outcome `json:"outcome,omitempty"`
	// Values are those of its variables. An entry has only the changed ones, and one message may take two entries.
	Values map[string]string `json:"values,omitempty"`
}

// keepOnlyFlags forgets codes and receipts, which must not prove the result of a later attempt.
func (j *FlaggedJob) keepOnlyFlags() {
	maps.DeleteFunc(j.Values, func(_, value string) bool { return !isFlag(value) })
}

// applyTask notes a job that the journal's rules do not select. isEarly is true before the first money job.
func (p *Payment) applyTask(e sdk.JournalEntry, isEarly bool) {
	var within struct{ Process []string }
	decode(e.Variables, &within)
	if isEarly {
		p.Opaque = false // the journal names each job
	}
	if e.Name == jobGivesUp && len(p.Flagged) > 0 && p.Reported.Credit.Outcome == contract.None {
		p.Reported.Credit.Outcome = contract.Unknown
	}
	if p.Terms.isKnown(e.Name) || slices.Contains(within.Process, hooksProcess) {
		return
	}
	if !isEarly {
		p.UnknownJob = e.Name
	}
	if p.Terms.Declared != nil {
		p.Undeclared = cmp.Or(p.Undeclared, e.Name)
	}
}

// beginFlagged notes that a declared job may move money from now on.
func (p *Payment) beginFlagged(d Declaration) {
	if d.Step == StepNone || p.flagged(d.Type) != nil {
		return
	}
	p.External, p.Flagged = true, append(p.Flagged, FlaggedJob{Type: d.Type, Step: d.Step})
	if d.Step != StepBook && d.Step != StepRelease {
		p.report(d, contract.Result{Outcome: contract.None})
	}
}

func (p *Payment) flagged(jobType string) *FlaggedJob {
	if i := slices.IndexFunc(p.Flagged, func(j FlaggedJob) bool { return j.Type == jobType }); i >= 0 {
		return &p.Flagged[i]
	}
	return nil
}

// applyFlaggedResult reads the variables with which a declared job was completed.
func (p *Payment) applyFlaggedResult(e sdk.JournalEntry) {
	job := p.flagged(e.Name)
	if job == nil {
		return
	}
	entries := p.Terms.entriesOf(job.Type)
	byMessage := entries[0].ByMessage
	if byMessage {
		p.Awaited = job.Type
	}
	var returned map[string]json.RawMessage
	decode(e.Variables, &returned)
	job.Values = nil
	// Connectors return every variable that they were given, so a receipt in the result of a mere request may be an old one.
	p.readFlags(job, entries, returned, !byMessage)
	job.keepOnlyFlags()
}

// applyFlaggedVariables reads changed variables as the result that the flow awaits. A step that the flow reports itself needs no flags.
func (p *Payment) applyFlaggedVariables(set map[string]json.RawMessage) {
	p.Flagged = slices.DeleteFunc(p.Flagged, func(j FlaggedJob) bool { return set[stepVariables[j.Step]] != nil })
	if p.Terms.Declared.Paybill {
		p.applyConfirmation(set)
	}
	if job := p.flagged(p.Awaited); job != nil {
		p.readFlags(job, p.Terms.entriesOf(job.Type), set, true)
	}
}

// applyConfirmation takes the account from a paybill's confirmation, and checks its amount.
func (p *Payment) applyConfirmation(set map[string]json.RawMessage) {
	p.Terms.Payee.ID = cmp.Or(textOf(set[varAccountID]), p.Terms.Payee.ID)
	if set[contract.VarAmount] == nil {
		return
	}
	agreed := p.Terms.Amount
	paid := contract.Amount{Value: textOf(set[contract.VarAmount]), Currency: agreed.Currency}
	if minorIn(paid, agreed.Currency) != minorIn(agreed, agreed.Currency) {
		p.Disputed = true
		p.noteReference(OtherAmount, paid.Value)
	}
}

// readFlags gives a job the outcome that its variables prove. Done is final, and only another flag ends a rejection.
func (p *Payment) readFlags(job *FlaggedJob, entries []Declaration, variables map[string]json.RawMessage, mayBeDone bool) {
	if job.Outcome == contract.Done {
		return
	}
	values, changesFlag := map[string]string{}, false
	maps.Copy(values, job.Values)
	isDone, isRejected := false, false
	for _, entry := range entries {
		for _, name := range entry.variables() {
			if value := textOf(variables[name]); variables[name] != nil {
				changesFlag = changesFlag || isFlag(value) && value != values[name]
				values[name] = value
			}
		}
		isDone, isRejected = isDone || allHold(entry.Done, values), isRejected || allHold(entry.Rejected, values)
	}
	job.Values = values
	switch d := entries[0]; {
	case mayBeDone && isDone:
		job.Outcome = contract.Done
		p.report(d, contract.Result{Outcome: contract.Done, Reference: values[d.Receipt]})
	case isRejected:
		job.Outcome = contract.Rejected
		reason := "the job " + d.Type + " was rejected"
		if code := values[varErrorCode]; code != "" {
			reason += " with the code " + code
		}
		p.report(d, contract.Result{Outcome: contract.Rejected, Code: contract.CodeOther, Reason: reason})
		job.keepOnlyFlags()
	case !d.ByMessage:
		job.Outcome = ""
		p.report(d, contract.Result{Outcome: contract.Unknown, Reason: "the job " + d.Type + " has not reported a success"})
	case job.Outcome == contract.Rejected && changesFlag: // the flow has sent the request again
		job.Outcome = ""
		p.report(d, contract.Result{Outcome: contract.None})
	}
}

// report records the result of a declared job as that of its step, unless another job has done that step.
func (p *Payment) report(d Declaration, result contract.Result) {
	r := &p.Reported
	step := map[string]*contract.Result{
		contract.VarHold: &r.Hold, contract.VarCredit: &r.Credit, contract.VarBook: &r.Book, contract.VarRelease: &r.Release,
	}[stepVariables[d.Step]]
	if result.Source = SourceConnector; d.Step == StepCollect {
		result.Source = contract.SourceScheme
	}
	if step.Outcome != contract.Done {
		*step = result
	}
	// Collected money counts as held until it is deposited. A payment between the two is then RESERVED, and can be decided either way.
	switch {
	case !p.hasDone(StepDeposit) || r.Book.Outcome != "":
	case p.hasDone(StepCollect):
		r.Book = r.Hold
	case r.Hold.Outcome == "" && p.Undeclared == "" && p.Uninterpreted == "":
		r.Book = contract.Result{Outcome: contract.Done, Source: SourceConnector}
	}
}

func (p *Payment) hasDone(step Step) bool {
	return slices.ContainsFunc(p.Flagged, func(j FlaggedJob) bool { return j.Step == step && j.Outcome == contract.Done })
}

// withJobsChecked returns a status unless one of the payment's jobs may have moved other money than that status implies.
func (p *Payment) withJobsChecked(s contract.Status) contract.Status {
	isOver, isAborted := p.Ended || p.Incidents > 0 || s.State.Final(), s.State == contract.Aborted
	for _, j := range p.Flagged {
		switch moves := j.Step == StepCollect || j.Step == StepDeposit || j.Step == StepCredit; {
		case moves && j.Outcome == "" && isOver:
			return doubt(stepVariables[j.Step], "the step "+string(j.Step)+" ("+j.Type+") has no certain result")
		case moves && j.Outcome == contract.Done && isAborted:
			return doubt(contract.VarCredit, "the payment has failed after its step "+string(j.Step)+" ("+j.Type+")")
		}
	}
	// The journal has one entry for all jobs of a type, so only the flow's own end proves that it has not tried again.
	switch {
	case !isAborted:
	case p.Undeclared != "":
		return doubt(contract.VarCredit, "the job "+p.Undeclared+" may have moved money; if it never does, declare that in the tenant's jobs")
	case len(p.Flagged) == 0:
	case p.Uninterpreted != "":
		return doubt(contract.VarCredit, "the job "+p.Uninterpreted+" may have moved money, and its flags are not declared")
	case p.Cancelled:
		return doubt(s.Step, "the flow was cancelled after a rejection, and may have been trying again")
	case !p.Ended:
		return contract.Status{State: contract.Received}
	}
	return s
}

// allHold reports whether there are conditions, and all of them hold.
func allHold(conditions []string, values map[string]string) bool {
	fails := func(condition string) bool {
		name, allowed, isLimited := strings.Cut(condition, "=")
		return values[name] == "" || isLimited && !slices.Contains(strings.Split(allowed, "|"), values[name])
	}
	return len(conditions) > 0 && !slices.ContainsFunc(conditions, fails)
}

func isFlag(value string) bool { return value == "true" || value == "false" }

// textOf returns a JSON value as text. It is empty for null.
func textOf(value json.RawMessage) (text string) {
	if json.Unmarshal(value, &text) != nil {
		return string(value)
	}
	return text
}
