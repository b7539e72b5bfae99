package payment

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func TestOnlyTheTenantThatHasOrderedAPaymentSeesItsOrigin(t *testing.T) {
	ordered := contract.PaymentOrigin{Entrance: contract.EntranceAPI, Caller: "key:shop"}
	for _, c := range []struct {
		kind          InstructionKind
		payee, viewer string
		want          contract.PaymentOrigin
	}{
		{KindTransfer, "blue", "green", ordered},
		{KindTransfer, "blue", "blue", contract.PaymentOrigin{}},
		{KindRequest, "green", "green", ordered},
		{KindRequest, "blue", "green", contract.PaymentOrigin{}},
	} {
		terms := Terms{Tenant: "green", PayeeTenant: c.payee}
		terms.Instruction = Instruction{Kind: c.kind, Entrance: ordered.Entrance, CreatedBy: ordered.Caller}
		if got := OriginFor(terms, c.viewer); got != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
