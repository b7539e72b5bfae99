package payments

import (
	"cmp"
	"io"
	"strings"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/payment/public"
)

// printProducts prints a row for each rejection, fee and start.
func printProducts(w io.Writer, products []public.Product) {
	var rows [][]string
	for _, p := range products {
		add := func(effect, amount, currency, result string) {
			hook := cmp.Or(strings.Trim(p.Side+"."+p.Hook, "."), "flow")
			rows = append(rows, []string{p.Name, hook, effect, strings.TrimSpace(amount + " " + currency), strings.TrimSpace(result)})
		}
		if p.Rejected {
			add("rejected", "", "", "")
		}
		if p.Fee != nil {
			add("fee "+p.Fee.ID, p.Fee.Value, p.Fee.Currency, "")
		}
		for _, s := range p.Started {
			add("start "+s.Name, s.Amount, s.Currency, s.Payment+" "+string(s.Code))
		}
	}
	if len(rows) > 0 {
		kit.Table(w, []string{"PRODUCT", "HOOK", "EFFECT", "AMOUNT", "PAYMENT"}, rows)
	}
}
