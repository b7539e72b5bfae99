package actiontext

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/words"
)

// Effect returns the lines of a preview or an approval in the console's form: what happens, a table of what moves, and each risk.
// sentence is the hub's own account of the effect. It comes first if the console has no text for the action, and otherwise last.
func Effect(a contract.OperatorAction, sentence string) []string {
	e := explanation{action: a}
	if a.TypedEffect != nil {
		e.ActionEffect = *a.TypedEffect
	}
	lines := slices.Concat(e.movements(), e.notes(), e.risks())
	if outcome := e.outcome(); outcome != "" {
		lines = slices.Concat([]string{oneLine(outcome)}, lines, []string{sentence})
	} else {
		lines = slices.Insert(lines, 0, sentence)
	}
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}

type explanation struct {
	contract.ActionEffect
	action contract.OperatorAction
}

// operation returns the kind of the one operation that the action decides, or "". Its reference ends like payout or fee:credit.
func (e explanation) operation() string {
	if e.action.Kind != contract.ActionDecide || len(e.Attempts) != 1 {
		return ""
	}
	for word := range strings.SplitSeq(cmp.Or(string(e.action.Operation), e.Attempts[0]), ":") {
		if words.Text("operation."+word) != "" {
			return word
		}
	}
	return ""
}

func (e explanation) target() contract.ActionTarget {
	if len(e.action.Targets) == 0 {
		return contract.ActionTarget{}
	}
	return e.action.Targets[0]
}

// names returns those under which the console may have texts for the action, the most specific first.
func (e explanation) names() []string {
	decided, booking := "decide."+string(e.action.Decision), e.target().Booking
	switch {
	case e.action.Kind == contract.ActionDecide && len(e.Movements) == 0: // The console's texts describe a movement.
		return nil
	case e.action.Kind == contract.ActionDecide:
		return []string{decided + "." + e.operation(), decided}
	case e.action.Kind == contract.ActionReturn && e.action.Decision != "": // Only the hub's sentence names the payment that it moves from.
		return nil
	case booking != nil && booking.Reverses == "":
		return []string{"book." + string(booking.Kind)}
	}
	return []string{string(e.action.Kind)}
}

// text returns the console's text of one part of the explanation, or "".
func (e explanation) text(part string) string {
	var keys []string
	var amounts []contract.Amount
	for _, name := range e.names() {
		keys = append(keys, part+"."+name, part+"."+name+".short")
	}
	for _, m := range e.Movements {
		amounts = append(amounts, directed(m).Amount)
	}
	values := map[string]string{
		"amount": sumText(amounts), "account": e.target().Account,
		"operation": strings.ToLower(words.Text("operation." + e.operation())),
	}
	if len(e.Movements) > 0 {
		values["to"] = cmp.Or(e.Movements[0].To.Holder, e.Movements[0].To.Account)
	}
	return words.FirstComplete(keys, values)
}

// outcome is empty if the action is bound to fail, because only the hub's sentence has the cause.
func (e explanation) outcome() string {
	fails := func(w contract.EffectWarning) bool { return w.Code == "account-rejects" || w.Code == "not-refundable" }
	if slices.ContainsFunc(e.Warnings, fails) || e.Failure.Code != "" {
		return ""
	}
	return e.text("does")
}

func (e explanation) movements() []string {
	if len(e.Movements) == 0 {
		return nil
	}
	caption := cmp.Or(e.text("moves"), words.Text("effect.movements"))
	if operation := e.operation(); operation == "release" || operation == "reverse" { // The movement is the payment's, and not its own.
		caption = "Payment"
	}
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 4, 2, ' ', 0)
	fmt.Fprint(table, caption+":\n  FROM\tTO\tAMOUNT")
	var amounts []contract.Amount
	for _, m := range slices.Concat(e.Movements, e.Fees) {
		m = directed(m)
		amounts = append(amounts, m.Amount)
		fmt.Fprintf(table, "\n  %s\t%s\t%s", party(m.From), party(m.To), oneLine(amountText(m.Amount)))
	}
	if len(e.Fees) > 0 {
		fmt.Fprintf(table, "\n  %s\t\t%s", words.Text("effect.total"), oneLine(sumText(amounts)))
	}
	_ = table.Flush() // writes to a buffer cannot fail
	return strings.Split(text.String(), "\n")
}

// directed resolves the sign of a booking to the journal: a loss goes from the rail to the journal, and a gain the other way.
func directed(m contract.EffectMovement) contract.EffectMovement {
	if m.From.Role != "" || !slices.Contains([]string{"charge", "transfer", "write-off"}, m.To.Role) {
		return m
	}
	var isLoss bool
	if m.Amount.Value, isLoss = strings.CutPrefix(m.Amount.Value, "-"); !isLoss {
		m.From, m.To = m.To, m.From
	}
	return m
}

func party(p contract.EffectParty) string {
	var role string
	if p.Account == "" || p.Role == "suspense" || p.Role == "fee" {
		role = cmp.Or(words.Text("legs.role."+p.Role), p.Role)
	}
	return oneLine(cmp.Or(joinPresent(p.Holder, role, p.Account, cmp.Or(p.Rail, p.Tenant)), "-"))
}

func (e explanation) notes() (lines []string) {
	for _, note := range e.Notes {
		lines = append(lines, oneLine(words.Sentence(note)))
	}
	return lines
}

// sumText adds up amounts, with one part for each currency. One that is masked or malformed is listed as it is.
func sumText(amounts []contract.Amount) string {
	var sums []money.Amount
	var parts []string
	for _, a := range amounts {
		amount, err := money.Parse(a.Value, a.Currency)
		i := slices.IndexFunc(sums, func(sum money.Amount) bool { return sum.Currency == amount.Currency })
		switch {
		case err != nil:
			parts = append(parts, amountText(a))
		case i < 0:
			sums = append(sums, amount)
		default:
			sums[i].Minor += amount.Minor
		}
	}
	for _, sum := range sums {
		parts = append(parts, sum.String())
	}
	return strings.Join(parts, " + ")
}

func (e explanation) risks() (lines []string) {
	if failure := words.Sentence(e.Failure); failure != "" {
		lines = append(lines, "risk: "+oneLine(failure+" "+words.NextStep(e.Failure)))
	}
	if risk := e.text("risk"); risk != "" {
		lines = append(lines, "risk: "+risk)
	}
	for _, w := range e.Warnings {
		text := cmp.Or(words.Text("warning."+w.Code), w.Code)
		if facts := joinPresent(key(int64(w.Count)), amountText(w.Amount), w.Reference, w.TransactionID); facts != "" {
			text += " (" + facts + ")"
		}
		lines = append(lines, "risk: "+oneLine(text)+".")
	}
	return lines
}

func amountText(a contract.Amount) string { return strings.TrimSpace(a.Value + " " + a.Currency) }

func joinPresent(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ", ")
}
