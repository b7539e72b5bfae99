package ops

import (
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

var (
	amountText = regexp.MustCompile(`^([A-Za-z$€£]{1,4})?\.?\p{Zs}*(\d(?:[\d.,\p{Zs}]*\d)?)\p{Zs}*([A-Za-z$€£]{1,4})?$`)
	// amountForms are the ways to write a number, each with its decimal mark. 1,500 and 1.500 fit two of them.
	amountForms = []struct {
		pattern *regexp.Regexp
		point   string
	}{
		{regexp.MustCompile(`^(\d+|[1-9]\d{0,2}([,\p{Zs}]\d{3})+)(\.\d+)?$`), "."},
		{regexp.MustCompile(`^(\d+|[1-9]\d{0,2}([.\p{Zs}]\d{3})+)(,\d+)?$`), ","},
	}
	notDigits = regexp.MustCompile(`\D`)
)

// currencySigns are what providers and clerks write in place of a currency's code. A sign that several currencies share matches any.
var currencySigns = map[string]string{
	"KSH": "KES", "KSHS": "KES", "USH": "UGX", "TSH": "TZS", "€": "EUR", "£": "", "$": "", "CFA": "", "FCFA": "",
}

// amountsOf returns the amounts that a text can mean. Their currency is empty if the text names none.
func amountsOf(text string) (amounts []contract.Amount) {
	parts := amountText.FindStringSubmatch(text)
	if parts == nil || parts[1] != "" && parts[3] != "" {
		return nil
	}
	currency, number := strings.ToUpper(parts[1]+parts[3]), parts[2]
	scale, known := money.Currency(currency).Scale()
	if !known && currency != "" {
		code, isSign := currencySigns[currency]
		if !isSign {
			return nil
		}
		currency = code
		scale, known = money.Currency(code).Scale()
	}
	for _, form := range amountForms {
		if !form.pattern.MatchString(number) {
			continue
		}
		whole, fraction, _ := strings.Cut(number, form.point)
		amount := contract.Amount{Value: plainAmount(notDigits.ReplaceAllString(whole, "") + "." + fraction), Currency: currency}
		amounts = append(amounts, amount)
		if groupLike := len(fraction) == 3; groupLike && known && scale < 3 && len(whole) <= 3 {
			amounts = amounts[:len(amounts)-1] // 1,500 KES is not 1.50 KES.
		}
	}
	if len(amounts) == 2 && !known { // Without a currency to decide, a point is the decimal mark.
		amounts = amounts[:1]
	}
	return slices.DeleteFunc(slices.Compact(amounts), func(a contract.Amount) bool { return sortedAmount(a.Value) == "" })
}

var referenceWord = regexp.MustCompile(`[a-z0-9]+([._/-][a-z0-9]+)*`)

// receiptsIn returns, in lower case, the words of a text that may be a receipt. Some receipts contain points, and some messages have no
// space after a full stop, so a word counts whole, in its parts, and without its first or last part.
func receiptsIn(text string) (receipts []string) {
	const shortestReceipt, mostReceipts = 6, 30
	for _, word := range referenceWord.FindAllString(lowerASCII(text), -1) {
		candidates := []string{word}
		if parts := strings.Split(word, "."); len(parts) > 1 {
			candidates = append(parts, word, strings.Join(parts[1:], "."), strings.Join(parts[:len(parts)-1], "."))
		}
		for _, c := range candidates {
			// A receipt of letters alone is rare, and nothing but its capitals sets it apart from a word.
			likely := strings.ContainsAny(c, "0123456789") || strings.Contains(text, strings.ToUpper(c))
			if likely && len(c) >= shortestReceipt && !slices.Contains(receipts, c) {
				receipts = append(receipts, c)
			}
		}
	}
	return receipts[:min(len(receipts), mostReceipts)]
}
