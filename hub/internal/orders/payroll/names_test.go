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
	"github.com/payhub/payhub/hub/internal/orders/batch"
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
			"Sri Wahyuni=Dewi Wahyuni",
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

// readPairs returns the rows of a file with model-labelled pairs of names.
func readPairs(t *testing.T, name string) [][]string {
	content, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	pairs, err := csv.NewReader(bytes.NewReader(content)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	return pairs[1:]
}

// Only the order of words cannot tell two people apart, because banks often reverse it.
func TestNoRightHolderReadsAsAStranger(t *testing.T) {
	for _, pair := range readPairs(t, "names.csv") {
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

// Most of the other people share a name with the holder, and have a similar second one.
func TestFewHoldersOfHardNamesAreMisjudged(t *testing.T) {
	all, misjudged := map[string]int{}, map[string][]string{}
	for _, pair := range readPairs(t, "more-names.csv") {
		person := pair[0]
		all[person]++
		if differs := compareNames(pair[1], pair[2]) == PayeeDiffers; differs == (person == "same") {
			misjudged[person] = append(misjudged[person], pair[1]+"="+pair[2])
		}
	}
	for person, maxPercent := range map[string]int{"same": 10, "other": 20} {
		if all[person] == 0 || 100*len(misjudged[person]) > maxPercent*all[person] {
			t.Errorf("of %d pairs of the %s person, these are misjudged: %q", all[person], person, misjudged[person])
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
