// Package actiontext words operator actions for a terminal, so that an approver sees what is to be approved.
package actiontext

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/payhub/payhub/flows/contract"
)

// Request returns a line for each target and each detail of an action. The variables of an engine command are left to the caller.
func Request(a contract.OperatorAction) []string {
	var lines []string
	add := func(name, value string) {
		if value != "" {
			lines = append(lines, name+": "+oneLine(value))
		}
	}
	for _, t := range a.Targets {
		add("target", Target(t))
		add("holder", t.Holder)
		add("the account cannot take the money", string(t.AccountCode))
		if a.Kind == contract.ActionAssign && t.Holder == "" && t.AccountCode == "" {
			add("holder", "not checked")
		}
		add("job", key(t.Job))
		add("token", key(t.Token))
		add("at element", t.Element)
		addStatement(add, t.Statement)
		addSubmission(add, t.Submission)
		addBooking(add, t.Booking)
		add("despite the refund", t.Despite)
	}
	if a.Amount != nil {
		add("amount", a.Amount.Value+" "+a.Amount.Currency)
	} else if a.Kind == contract.ActionRefund {
		add("amount", "all of the payment")
	}
	add("reference", a.Reference)
	if account := a.NewAccount; account != nil {
		add("holder", account.Holder)
		add("currency", account.Currency)
		for _, alias := range account.Aliases {
			add("alias", strings.TrimSpace(alias.Type+" "+alias.Identifier+" "+alias.SubID))
		}
	}
	if !a.Since.IsZero() {
		add("since", a.Since.Format(time.RFC3339))
	}
	add("assignee", a.Assignee)
	addFigures(add, a.DayClose)
	add("operation", string(a.Operation))
	add("decision", string(a.Decision))
	addPaymentDetails(add, a.PaymentDetails)
	add("identity", a.Identity)
	add("settle", string(a.Settle))
	if a.Attach != nil {
		add("attach", jsonText(a.Attach))
	}
	add("retries", key(int64(a.Retries)))
	add("element instance", key(a.Scope))
	add("from", a.From)
	add("to", a.To)
	if a.Settled {
		add("settled", "the money was looked up at the ledgers")
	}
	add("to process definition", key(a.Target))
	for _, from := range slices.Sorted(maps.Keys(a.Elements)) {
		add("element", from+" to "+a.Elements[from])
	}
	if a.Kind != contract.ActionEngine && a.Kind != contract.ActionApplySettings {
		add("variables", string(a.Variables))
	}
	var sentence string
	if a.Effect != "" {
		sentence = "effect: " + oneLine(a.Effect)
	}
	return append(lines, Effect(a, sentence)...)
}

func addPaymentDetails(add func(name, value string), d contract.PaymentDetails) {
	if d.Pending {
		add("pending", "the provider had accepted the operation, and had not finished it")
	}
	if d.ReturnFees {
		add("fees", "returned too")
	}
	if len(d.LeaveOut) > 0 {
		add("rows left out", fmt.Sprint(d.LeaveOut))
	}
}

// Result words what came of an action at one target.
func Result(item contract.ActionItem) string {
	name := Target(item.ActionTarget)
	if name == "" {
		return item.Detail
	}
	return oneLine(name) + ": " + item.Detail
}

// Target names what an action is done to. It is empty for an action without one, such as a deployment.
func Target(t contract.ActionTarget) string {
	var parts []string
	add := func(name, value string) {
		if value != "" {
			parts = append(parts, name+" "+value)
		}
	}
	add("payment", t.TransactionID)
	add("account", t.Account)
	add("batch", t.Batch)
	add("rail", t.Rail)
	add("webhook", t.Webhook)
	add("break", t.Break)
	add("day", t.Day)
	add("message", t.Message)
	add("incident", key(t.Incident))
	if len(parts) == 0 {
		add("instance", key(t.Instance))
	}
	if len(parts) > 0 {
		add("at", t.Tenant)
	}
	return strings.Join(parts, " ")
}

func key(n int64) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprint(n)
}

// oneLine quotes a text with control characters, so that a requester cannot forge further lines.
func oneLine(text string) string {
	if strings.ContainsFunc(text, unicode.IsControl) {
		return strconv.Quote(text)
	}
	return text
}

func jsonText(value any) string {
	text, _ := json.Marshal(value) // the value was read from JSON
	return string(text)
}

// addStatement words a statement that is accepted, replaced or withdrawn. s may be nil.
func addStatement(add func(name, value string), s *contract.StatementTarget) {
	if s == nil {
		return
	}
	add("statement", fmt.Sprintf("%q of run %s", s.Name, s.Run))
	if s.Held != nil {
		addHeld(add, s.Held)
	}
	if s.Held == nil || s.OpenBreaks > 0 {
		add("it is taken out; open breaks", strconv.Itoa(s.OpenBreaks))
	}
	for _, b := range s.Breaks {
		add("break", fmt.Sprint(b.ID, " ", b.Kind, " ", b.Amount.Value, " ", b.Amount.Currency))
	}
}

// addHeld words what an approver compares with the provider's own records.
func addHeld(add func(name, value string), h *contract.HeldStatement) {
	add("sent by", h.By)
	add("checksum", h.Checksum)
	add("options", string(h.Options))
	add("saved layout", string(h.Layout))
	add("rows", strconv.FormatInt(h.Rows, 10))
	for _, total := range h.Totals {
		add("sum of rows", total.Value+" "+total.Currency)
	}
	for _, b := range h.Balances {
		add("balance", strings.TrimSpace(fmt.Sprintf("from %s %s to %s %s %s",
			b.Opening.Value, b.Opening.Currency, b.Closing.Value, b.Closing.Currency, b.Account)))
	}
	for _, account := range h.NewAccounts {
		add("NEW ACCOUNT", account)
	}
}

func addSubmission(add func(name, value string), s *contract.SubmissionTarget) {
	if s == nil {
		return
	}
	add("submission", s.ID)
	add("decision", string(s.Decision))
	add("file", strings.TrimSpace(s.File+" "+s.FileID))
}

func addBooking(add func(name, value string), b *contract.Booking) {
	if b == nil {
		return
	}
	add(string(b.Kind), strings.Join(strings.Fields(fmt.Sprintln(b.Place, b.Amount.Value, b.Amount.Currency, b.Reference, b.Text)), " "))
	add("reverses", string(b.Reverses))
	if b.Rule != nil {
		add("rule", fmt.Sprintf("rows with %q, up to %s each", b.Rule.Text, b.Rule.Limit))
	}
}
