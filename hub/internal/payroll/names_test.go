package payroll

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/platform/mask"
)

func TestNamesMatchAreCloseOrDiffer(t *testing.T) {
	for want, pairs := range map[PayeeCheck][]string{
		PayeeMatches: {"José Núñez=NUNEZ, JOSE", "Anne-Marie O’Neil=oneil anne marie", "Søren Weiß=SOREN WEISS", "Иван Петров=Petrov Ivan"},
		PayeeClose: {
			"Ada Obi=Ada Obi Obi", "Ada Obi=A. Obi", "Dr Ada Obi=MRS ADA OBI", "Jürgen Müller=JUERGEN MUELLER", "Satō Yūko=SATOH YUUKO",
			"Muhammad Yusuf=MOHAMED YOUSSEF", "Jan Pieter Smit=JP SMIT", "Алексей Щукин=ALEXEI SHCHUKIN", "Lê Hùng=Lê Hưng", "王伟=王 伟",
		},
		PayeeDiffers: {
			"Ada Obi=Ida Oba", "李明=王明", "कुमार=कमार", "Ada Obi=A. O.", "Ada Obi=B. Obi", "Paul Kim=Paula Kim", "Mario Rossi=Maria Rossi",
			"Ramesh Patel=Rajesh Patel", "Ada Obi=MR", "Ada Obi=-", "John Paul Otieno=JAMES PAUL OTIENO",
		},
		PayeeNameless: {"王伟=WANG WEI"},
	} {
		for _, pair := range pairs {
			if a, b, _ := strings.Cut(pair, "="); compareNames(a, b) != want || compareNames(b, a) != want {
				t.Errorf("%s gives %s and %s, want %s", pair, compareNames(a, b), compareNames(b, a), want)
			}
		}
	}
}

// The pairs are model-labelled. Only the order of words cannot tell two people apart, because banks often reverse it.
func TestNoRightHolderReadsAsAStranger(t *testing.T) {
	content, err := os.ReadFile("testdata/names.csv")
	if err != nil {
		t.Fatal(err)
	}
	pairs, err := csv.NewReader(bytes.NewReader(content)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, pair := range pairs[1:] {
		want := []PayeeCheck{PayeeDiffers}
		switch person, difference := pair[0], pair[2]; {
		case difference == "form", difference == "order":
			want = []PayeeCheck{PayeeMatches}
		case person == "same":
			want = []PayeeCheck{PayeeMatches, PayeeClose}
		case difference == "marks":
			want = append(want, PayeeClose)
		}
		if got := compareNames(pair[3], pair[4]); !slices.Contains(want, got) {
			t.Errorf("%q gives %s", pair, got)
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
