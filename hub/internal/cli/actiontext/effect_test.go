package actiontext

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func TestAnEffectHasItsOutcomeItsMovementsAndItsRisks(t *testing.T) {
	const payout = `"movements":[{"from":{"account":"ada","holder":"Ada Obi","tenantId":"green"},"to":{"role":"payee","rail":"acme"},
		"amount":{"amount":"240.00","currency":"USD"}}]`
	for _, c := range []struct{ name, action, want string }{
		{"a decision", `{"kind":"decide","decision":"rejected","effect":"e","typedEffect":{"attempts":["p:payout"],` + payout + `}}`, `
decision: rejected
The payout of 240.00 USD is recorded as failed, and the payer gets the money back.
What is recorded as not moved:
  FROM                 TO           AMOUNT
  Ada Obi, ada, green  Payee, acme  240.00 USD
risk: If it succeeds after all, money that was given back or paid again may be lost.
effect: e`},
		{"a charge", `{"targets":[{"booking":{"kind":"charge"}}],"typedEffect":{"movements":[{"from":{"rail":"acme"},"to":{"role":"charge"},
			"amount":{"amount":"-2.50","currency":"USD"}}]}}`, `
2.50 USD is booked as the provider’s charge. No customer’s account changes.
What will move:
  FROM  TO      AMOUNT
  acme  Charge  2.50 USD`},
		{"a refund that will fail", `{"kind":"refund","effect":"e","typedEffect":{` + payout + `,
			"warnings":[{"code":"not-refundable"},{"code":"new","count":2,"reference":"a\nb"}]}}`, `
amount: all of the payment
effect: e
What will move:
  FROM                 TO           AMOUNT
  Ada Obi, ada, green  Payee, acme  240.00 USD
risk: The payment cannot be refunded.
risk: "new (2, a\nb)".`},
	} {
		var a contract.OperatorAction
		if err := json.Unmarshal([]byte(c.action), &a); err != nil {
			t.Fatal(err)
		}
		if got := "\n" + strings.Join(Request(a), "\n"); got != c.want {
			t.Errorf("%s: got%s\nwant%s", c.name, got, c.want)
		}
	}
}
