package work

import (
	"regexp"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/timeline"
)

// sentences are the console's English texts for doubts and breaks, by kind, cause and form. A test keeps them equal.
var sentences = map[string]string{
	"doubts":                       "The payment of {amount} cannot end without an operator.",
	"doubts.OUTCOME_UNKNOWN":       "{place} has not confirmed the {operation} of {amount}, so it may or may not have happened.",
	"doubts.OUTCOME_UNKNOWN.short": "It is not known whether the payment of {amount} was made.",
	"doubts.PAID_TWICE": "A payout of {amount} was paid twice: a rail had rejected " +
		"the first attempt, and then paid it too.",
	"doubts.JOURNAL_UNREADABLE":    "The record of a payment of {amount} cannot be read. Contact your administrator.",
	"doubts.POSSIBLE_DUPLICATE":    "This payment of {amount} may be the same money as another payment.",
	"doubts.DECISION_CONTRADICTED": "An operator recorded a payment of {amount} as paid, but {place} denies that.",
	"doubts.DECISION_CONTRADICTED.short": "An operator recorded a payment of {amount} as paid, " +
		"but its provider or account system denies that.",
	"doubts.POSTING_REJECTED":       "{place} keeps rejecting the {operation} that a payment of {amount} needs.",
	"doubts.POSTING_REJECTED.short": "An account system keeps rejecting a posting that a payment of {amount} needs.",
	"doubts.BLOCKED":                "A payment of {amount} cannot continue until an administrator acts.",
	"doubts.FLOW_STOPPED":           "The flow of a payment of {amount} stopped while its money was on the way.",
	"breaks.missing-in-hub.in": "The statement of {place} for {date} shows {amount} " +
		"coming in, and payhub has no such payment.",
	"breaks.missing-in-hub.out": "The statement of {place} for {date} shows {amount} " +
		"going out, and payhub has no such payment.",
	"breaks.missing-in-hub.statement": "The statement of {place} for {date} has a row of {amount}, and payhub has no such payment.",
	"breaks.missing-in-hub.books": "The books of {place} for {date} have a posting " +
		"of {amount}, and payhub has no such payment.",
	"breaks.missing-in-statement": "payhub has recorded {recorded} as paid, but the statement " +
		"of {place} for {date} does not show it.",
	"breaks.missing-in-books": "payhub has recorded {recorded} as paid, but the " +
		"books of {place} for {date} do not show it.",
	"breaks.different-amount.statement": "The statement of {place} for {date} shows {amount}, but the payment was for {recorded}.",
	"breaks.different-amount.books":     "The books of {place} for {date} show {amount}, but the payment was for {recorded}.",
}

var placeholder = regexp.MustCompile(`\{\w+\}`)

// sentenceOf returns the first sentence for an item's cause whose facts are all known, or else a fallback.
func sentenceOf(kind string, item Item, fallback string) string {
	f := item.Facts
	values := map[string]string{
		"{place}": f.Place, "{date}": f.Date, "{recorded}": amountText(f.Recorded),
		"{operation}": timeline.OperationName(contract.Operation(f.Operation)),
	}
	if len(item.Amounts) > 0 {
		values["{amount}"] = strings.TrimPrefix(amountText(item.Amounts[0]), "-")
	}
	for _, form := range []string{"." + f.Variant, "", ".short"} {
		sentence, isComplete := sentences[strings.TrimSuffix(kind+"."+item.Cause, ".")+form]
		sentence = placeholder.ReplaceAllStringFunc(sentence, func(name string) string {
			isComplete = isComplete && values[name] != ""
			return values[name]
		})
		if isComplete {
			return sentence
		}
	}
	return fallback
}

func amountText(a contract.Amount) string {
	if a.Value == "" {
		return ""
	}
	return a.Value + " " + a.Currency
}
