package partyid

import "testing"

func TestNationalPhoneNumbers(t *testing.T) {
	for _, c := range []struct{ country, written, want string }{
		{"KE", "0712000112", "254712000112"},
		{"KE", "712000112", "254712000112"},
		{"KE", "254712000112", "254712000112"},
		{"KE", "+254712000112", "+254712000112"},
		{"KE", "27713803912", "27713803912"},
		{"KE", "071200011", "071200011"},
		{"KE", "07120001123", "07120001123"},
		{"CI", "0701020304", "2250701020304"}, // The zero is part of the number there.
		{"KE", "00254712000112", "254712000112"},
		{"KE", "000254712000112", "254712000112"},
		{"KE", "0027713803912", "27713803912"},
		{"ZA", "00254712000112", "254712000112"},
		{"", "00254712000112", "254712000112"},
		{"", "0712000112", "0712000112"},
	} {
		if got, err := InternationalPhone(c.country, c.written); got != c.want || err != nil {
			t.Errorf("%s in %q is %s, %v; want %s", c.written, c.country, got, err, c.want)
		}
	}
	if got, err := InternationalPhone("IN", "6591234567"); err == nil {
		t.Errorf("a number of both India and Singapore is read as %s", got)
	}
}

func TestEachSpellingOfAPhoneNumberHasTheSameDigits(t *testing.T) {
	for _, written := range []string{"254712000112", "+254712000112", "00254712000112", "+00254712000112"} {
		if got := Digits(written); got != "254712000112" {
			t.Errorf("%s gives %s", written, got)
		}
	}
}
