package velocity

import (
	"fmt"
	"testing"

	"github.com/payhub/payhub/internal/payment"
)

func TestAPayerGetsTheLimitsOfItsAttributes(t *testing.T) {
	limits := Limits{List: []Limit{
		{Count: 1},
		{Count: 2, Attribute: "tier", Value: "1"},
		{Count: 3, Attribute: "tier", Value: "2"},
		{Count: 4, Attribute: "kind", Value: "agent"},
		{Count: 5, Attribute: "kind", Value: "person"},
	}}
	for _, c := range []struct {
		attributes map[string]string
		want       string
	}{
		{nil, "[1 2 3 4 5]"},
		{map[string]string{"tier": "2", "kind": "agent"}, "[1 3 4]"},
		{map[string]string{"tier": "1"}, "[1 2 4 5]"},
		{map[string]string{"tier": "9", "kind": "person"}, "[1 2 3 5]"},
	} {
		var counts []int
		for _, limit := range limits.of(payment.Spender{Attributes: c.attributes}) {
			counts = append(counts, limit.Count)
		}
		if fmt.Sprint(counts) != c.want {
			t.Errorf("%v has the limits %v, want %s", c.attributes, counts, c.want)
		}
	}
}
