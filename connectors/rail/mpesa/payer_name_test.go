package mpesa

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestAConfirmationHasThePayersName(t *testing.T) {
	for names, want := range map[string]string{
		`,"FirstName":"Ada","MiddleName":"","LastName":"Obi"`: "Ada Obi",
		`,"FirstName":"Ada","MiddleName":null`:                "Ada",
		"":                                                    "",
	} {
		body := `{"TransID":"R1","TransAmount":"10.00"` + names + "}"
		in, err := readIncoming(httptest.NewRequest(http.MethodPost, "/confirmation", strings.NewReader(body)))
		if err != nil || in.PayerName != want {
			t.Errorf("%s gives %q and %v, want %q", body, in.PayerName, err, want)
		}
	}
}
