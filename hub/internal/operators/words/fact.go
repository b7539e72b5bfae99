package words

import (
	"cmp"
	"strconv"

	"github.com/payhub/payhub/flows/contract"
)

// Sentence words a fact as sentenceOf does in the console. It is empty for a code that has no text.
func Sentence(f contract.Fact) string { return worded(f, "fact."+f.Code) }

// NextStep returns what an operator can do about a fact, or "".
func NextStep(f contract.Fact) string { return worded(f, "fact."+f.Code+".next") }

func worded(f contract.Fact, key string) string {
	values := map[string]string{
		"who": cmp.Or(f.Holder, f.Account), "amount": amountText(f.Amount), "fee": amountText(f.Fee), "limit": amountText(f.Limit),
		"before": amountText(f.Balance.Before), "after": amountText(f.Balance.After), "why": Text("reason." + string(f.Rejection)),
	}
	if f.Count > 0 {
		values["count"] = strconv.Itoa(f.Count)
	}
	return FirstComplete([]string{key, key + ".short", key + ".shorter", key + ".shortest"}, values)
}

func amountText(a contract.Amount) string {
	if a.Value == "" {
		return ""
	}
	return a.Value + " " + a.Currency
}
