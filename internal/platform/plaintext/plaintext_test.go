package plaintext

import "testing"

func TestOf(t *testing.T) {
	for text, want := range map[string]string{
		"Invoice 17":              "Invoice 17",
		"Paie de décembre":        "Paie de decembre",
		"Ada's <rent> #3 🏠":       "Ada s rent 3",
		"A salary for December 1": "A salary for Decembe",
		"ደመወዝ 1":                  "",
		"":                        "",
	} {
		if got := Of(text, 20); got != want {
			t.Errorf("%q gives %q, want %q", text, got, want)
		}
	}
}
