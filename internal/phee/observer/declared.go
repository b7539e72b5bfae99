package observer

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
)

// Declared is what was known about the job types of a payment at its start, from data format 9 on. It is part of the terms, so a later
// change of the settings changes no status. Any other job of such a payment may have moved money.
type Declared struct {
	// Jobs are the tenant's own declarations, and then those entries of published.yaml that Connectors does not imply.
	Jobs []Declaration `json:"declaredJobs,omitempty"`
	// Connectors is true if Payment Hub EE's connectors serve the flow. Their flags count then, and the variables have their forms.
	Connectors bool `json:"connectors,omitempty"`
	// Collection is true if the payment was ordered as a collection.
	Collection bool `json:"collection,omitempty"`
	// Paybill is true if the payer is already paying at a provider, whose confirmation the flow awaits.
	Paybill bool `json:"paybill,omitempty"`
}

// Step is what the jobs of a type do with the money.
type Step string

// The steps.
const (
	StepNone    Step = "none"    // moves no money
	StepCollect Step = "collect" // takes the payer's money at a provider
	StepDeposit Step = "deposit" // credits the payee with money that was collected, or that was paid outside the flow
	StepHold    Step = "hold"
	StepCredit  Step = "credit"
	StepBook    Step = "book"
	StepRelease Step = "release"
)

// stepVariables has the variable in which a flow would report each step itself.
var stepVariables = map[Step]string{
	StepCollect: contract.VarHold, StepHold: contract.VarHold, StepDeposit: contract.VarCredit, StepCredit: contract.VarCredit,
	StepBook: contract.VarBook, StepRelease: contract.VarRelease,
}

// Declaration states what the jobs of a type do, and which variables prove their result. A type may have several, which differ only in
// their conditions. Any one of them then proves an outcome.
type Declaration struct {
	Type string `json:"jobType" yaml:"type"`
	Step Step   `json:"jobStep" yaml:"step"`
	// Done and Rejected are conditions that must all hold: NAME=A|B for one of some values, or NAME for any value.
	Done     []string `json:"doneIf,omitempty" yaml:"done"`
	Rejected []string `json:"rejectedIf,omitempty" yaml:"rejected"`
	// ByMessage is true if the job only sends a request, and a later message to the flow has the result.
	ByMessage bool `json:"byMessage,omitempty" yaml:"byMessage"`
	// Receipt is the variable with the provider's or account system's reference.
	Receipt string `json:"receiptIn,omitempty" yaml:"receipt"`
}

// VarConfirmation is false at the start of a paybill, and true once its provider has confirmed the payment.
const VarConfirmation = "confirmationReceived"

const varAccountID = "accountId"

// paybill stands for the customer's payment, which is under way before the flow starts. No job has its type.
var paybill = Declaration{
	Type: "paybill-confirmation", Step: StepCollect, ByMessage: true, Done: []string{VarConfirmation + "=true"}, Receipt: "externalId",
}

// confirmed are the variables that a paybill's confirmation replaces. Only it names the account, and the account system expects the
// provider's id as transactionId.
var confirmed = []string{contract.VarTransactionID, contract.VarAmount, "channelRequest", varAccountID}

// IsAlternativeTo reports whether two declarations differ at most in their conditions.
func (d Declaration) IsAlternativeTo(other Declaration) bool {
	return d.Type == other.Type && d.Step == other.Step && d.ByMessage == other.ByMessage && d.Receipt == other.Receipt
}

var conditionForm = regexp.MustCompile(`^[A-Za-z][\w-]*(=[^|=]+(\|[^|=]+)*)?$`)

// Check returns an error if a tenant may not make this declaration.
func (d Declaration) Check() error {
	mayBeRejected := d.Step == StepCollect || d.Step == StepHold || d.Step == StepCredit
	switch {
	case d.Type == "" || strings.ContainsAny(d.Type, "*!\n"):
		return errors.New("type must be one job type, without * or !")
	case isHubJob(d.Type):
		return errors.New("the type is one of payhub's own")
	case d.Step == StepNone && (len(d.variables()) > 0 || d.ByMessage):
		return errors.New("a job with the step none has no result")
	case d.Step == StepNone:
		return nil
	case stepVariables[d.Step] == "":
		return errors.New("step must be none, collect, deposit, hold, credit, book or release")
	case len(d.Done) == 0:
		return errors.New("done is missing: it lists what proves the success, such as walletFailed=false")
	case len(d.Rejected) > 0 && !mayBeRejected:
		return fmt.Errorf("rejected must be absent: money has moved before a %s, so an operator decides its failure", d.Step)
	}
	for _, condition := range slices.Concat(d.Done, d.Rejected) {
		if !conditionForm.MatchString(condition) {
			return fmt.Errorf("the condition %q must be NAME, NAME=VALUE or NAME=A|B", condition)
		}
	}
	if i := slices.IndexFunc(d.variables(), IsReserved); i >= 0 {
		return fmt.Errorf("the variable %s is payhub's own", d.variables()[i])
	}
	return nil
}

// IsReserved reports whether the hub or its workers rely on a variable. Go's JSON decoder ignores the case of a name.
func IsReserved(variable string) bool {
	return slices.ContainsFunc(reservedVariables(), func(name string) bool { return strings.EqualFold(name, variable) })
}

var reservedVariables = sync.OnceValue(func() []string {
	rules := Terms{}.Journal().Rules
	return slices.Concat(rules.Protected, rules.Constant)
})

// variables returns the names that a declaration reads.
func (d Declaration) variables() (names []string) {
	for _, condition := range slices.Concat(d.Done, d.Rejected, []string{d.Receipt}) {
		if name, _, _ := strings.Cut(condition, "="); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// declarations returns those that apply to a payment.
func (t Terms) declarations() []Declaration {
	if t.Declared == nil {
		return nil
	}
	all := slices.Clone(t.Declared.Jobs)
	if t.Declared.Paybill {
		all = append(all, paybill)
	}
	if t.Declared.Connectors {
		return appendMissing(all, published().implied, t.Owner())
	}
	return all
}

// entriesOf returns the declarations of a job type.
func (t Terms) entriesOf(jobType string) []Declaration {
	return slices.DeleteFunc(t.declarations(), func(d Declaration) bool { return d.Type != jobType })
}

// isKnown reports whether the hub knows what a job type does. Payments without declarations were judged by prefixes.
func (t Terms) isKnown(jobType string) bool {
	if t.Declared == nil {
		return knownJob(jobType)
	}
	if len(t.entriesOf(jobType)) > 0 || isHubJob(jobType) {
		return true
	}
	return slices.ContainsFunc(published().harmless, func(name string) bool {
		prefix, isOfTenant := strings.CutSuffix(name, anyTenant)
		return jobType == name || isOfTenant && (jobType == prefix+t.Tenant || jobType == prefix+t.PayeeTenant)
	})
}

func isHubJob(jobType string) bool {
	return slices.Contains(contract.JobTypes(), jobType) || strings.HasPrefix(jobType, contract.StepPrefix)
}

// addDeclared makes the engine journal every job that may move money, and the variables that prove the declared results.
func (t Terms) addDeclared(rules *enginepb.JournalRules) {
	rules.JobTypes = slices.Clone(rules.JobTypes)
	for _, jobType := range hubsHarmlessJobs {
		rules.JobTypes = append(rules.JobTypes, record.JournalHarmless+jobType)
	}
	for _, d := range t.declarations() {
		if d.Step == StepNone {
			continue
		}
		rules.DetailedJobTypes, rules.JobVariables = union(rules.DetailedJobTypes, d.Type), union(rules.JobVariables, d.variables()...)
		if d.ByMessage {
			proof := Declaration{Done: d.Done}.variables()
			rules.Watched, rules.Protected = union(rules.Watched, d.variables()...), union(rules.Protected, proof...)
		}
	}
	if t.Declared.Paybill {
		rules.Constant = slices.DeleteFunc(rules.Constant, func(name string) bool { return slices.Contains(confirmed, name) })
		rules.Watched, rules.Protected = union(rules.Watched, contract.VarAmount, varAccountID), union(rules.Protected, confirmed...)
	}
}

func union(names []string, more ...string) []string {
	for _, name := range more {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// RestoreTerms gives a payment's variables the hub's values and forms again, if Payment Hub EE's connectors have had their own.
func (p *Payment) RestoreTerms(variables map[string]json.RawMessage) {
	t := p.Terms
	if t.Declared == nil || !t.Declared.Connectors {
		return
	}
	own := map[string]any{contract.VarTransactionID: t.TransactionID, contract.VarAmount: t.Amount, contract.VarPayee: t.Payee}
	for name, value := range own {
		variables[name], _ = json.Marshal(value) // strings only
	}
}
