package work

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/words"
)

// causeNames are the kinds that have one sentence for all causes, with the prefix of their causes' names.
var causeNames = map[string]string{kindApprovals: "action.kind", kindBreaks: "break"}

// summaryOf chooses the sentence of an item as headlineOf does in the console. A source sets Summary only if the console has no text.
func summaryOf(item Item) string {
	names := []string{strings.TrimSuffix(item.Kind+"."+item.Cause, ".")}
	if causeNames[item.Kind] != "" || item.Kind == kindIncidents {
		names = append(names, item.Kind)
	}
	var keys []string
	for _, name := range names {
		if item.Facts.Variant != "" {
			keys = append(keys, "item."+name+"."+item.Facts.Variant)
		}
		if item.Facts.Rows == 1 {
			keys = append(keys, "item."+name+".one")
		}
		keys = append(keys, "item."+name, "item."+name+".short")
	}
	return cmp.Or(words.FirstComplete(keys, valuesOf(item)), item.Summary, words.Named("work", item.Kind)+".")
}

// valuesOf has no personal facts, because a viewer gets the summary unmasked.
func valuesOf(item Item) map[string]string {
	f := item.Facts
	var amounts []string
	for _, a := range item.Amounts {
		amounts = append(amounts, amountText(a))
	}
	values := map[string]string{
		"amount": strings.TrimPrefix(strings.Join(amounts, " + "), "-"), "recorded": amountText(f.Recorded),
		"cause": words.Named(causeNames[item.Kind], item.Cause), "operation": strings.ToLower(words.Named("operation", f.Operation)),
		"place": f.Place, "date": f.Date, "by": f.By, "client": f.Client, "flow": f.Flow, "step": f.Step,
	}
	if f.Rows > 0 {
		values["rows"] = strconv.Itoa(f.Rows)
	}
	if f.TotalRows > 0 {
		values["total"] = strconv.Itoa(f.TotalRows)
	}
	return values
}

func amountText(a contract.Amount) string {
	if a.Value == "" {
		return ""
	}
	return a.Value + " " + a.Currency
}
