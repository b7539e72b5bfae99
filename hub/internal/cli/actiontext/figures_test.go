package actiontext

import (
	"slices"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func TestTheFiguresOfADayAreWords(t *testing.T) {
	var a contract.OperatorAction
	a.DayClose = []byte(`{"positions": [{"place": "rail:acme", "currency": "USD", "opening": "1.00", "closing": "3.00"}]}`)
	want := []string{"position: rail:acme opens with 1.00 USD and closes with 3.00"}
	if got := Request(a); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
