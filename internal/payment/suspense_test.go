package payment

import "testing"

func TestOnlyTheLatestCreditOfThePayeeCountsAsRejected(t *testing.T) {
	rejected, done := &Operation{Kind: Post, Leg: PayeeLeg, State: Rejected}, &Operation{Kind: Post, Leg: PayeeLeg, State: Done}
	for name, c := range map[string]struct {
		operations []*Operation
		want       bool
	}{
		"no attempt":          {nil, false},
		"a rejected credit":   {[]*Operation{rejected}, true},
		"a second attempt":    {[]*Operation{rejected, done}, false},
		"the credit of a fee": {[]*Operation{{Kind: Post, Leg: "fee", State: Rejected}}, false},
	} {
		if got := HasRejectedCredit(&Payment{Operations: c.operations}); got != c.want {
			t.Errorf("%s gives %t", name, got)
		}
	}
}
