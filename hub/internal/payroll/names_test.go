package payroll

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/platform/mask"
)

func TestNamesAreComparedByTheirWords(t *testing.T) {
	for _, c := range []struct {
		a, b string
		same bool
	}{
		{"José Núñez", "NUNEZ, JOSE", true},
		{"Anne-Marie O’Neil", "oneil anne marie", true},
		{"Søren Weiß", "SOREN WEISS", true},
		{"Иван Петров", "Petrov Ivan", true},
		{"Ada Obi", "Ada Obi Obi", false},
		{"Ada Obi", "A. Obi", false},
		{"Ada Obi", "Ida Oba", false},
		{"李明", "王明", false},
		{"कुमार", "कमार", false},
	} {
		if sameName(c.a, c.b) != c.same {
			t.Errorf("%s and %s are the same: %t", c.a, c.b, !c.same)
		}
	}
}

func TestMasksCoverWhatAReviewShowsAndStores(t *testing.T) {
	const private = "Ada Obi"
	address := contract.Address{Street: private, Town: private}
	row := Row{Holder: private, Marks: Marks{Sent: Sent{Name: private, Note: private, Address: address}}}
	row.PayeeAddress = address
	forExports, err := mask.New(mask.Options{Key: make([]byte, 32)})
	if err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal([]any{row, findingsEntry{[]finding{{Holder: private}}}})
	if err != nil {
		t.Fatal(err)
	}
	for _, masker := range []*mask.Masker{forExports, mask.Personal(true, nil)} {
		if masked := string(masker.JSON(text)); strings.Contains(masked, private) {
			t.Errorf("the masked text is %s", masked)
		}
	}
}

func TestARowWithoutAnAddressKeepsItsHash(t *testing.T) {
	for _, hashed := range []any{contract.BatchRow{}, public.Order{}, batch.Correction{}, payment.Terms{}.Stated()} {
		if text, err := json.Marshal(hashed); err != nil || strings.Contains(string(text), "address") {
			t.Errorf("%T is %s; error: %v", hashed, text, err)
		}
	}
}
