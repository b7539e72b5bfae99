package ops

import (
	"context"
	"regexp"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// payeeAccount finds the payee's account where the hub writes it for a flow: in the variable payment, in the report of a lookup, and
// in the lookup of a flow without legs.
var payeeAccount = regexp.MustCompile(`(?:"payee":\{|"` + contract.VarPayeeLookup + `"[\t:]\{[^{}]*?)("account":"(?:[^"\\]|\\.)+")`)

// HidePayeeAccount masks the payee's account in a payment's history or journal, unless the context covers the payee's tenant. Those
// belong to the payer's tenant, which does not see that account in the payment either.
func HidePayeeAccount(ctx context.Context, payeeTenant, text string) string {
	if inScope(ctx, payeeTenant) {
		return text
	}
	for _, match := range payeeAccount.FindAllStringSubmatch(text, -1) {
		text = strings.ReplaceAll(text, match[1], `"account":"***"`) // a job's own result has it too
	}
	return text
}

// payeeOfHistory selects the argument of [HidePayeeAccount] for a row of histories.
func payeeOfHistory(ctx context.Context) string {
	if _, limited := tenantsOf(ctx); !limited {
		return "''"
	}
	return "COALESCE((SELECT payee_tenant FROM payments AS paid WHERE paid.instance_key = histories.instance_key), '')"
}
