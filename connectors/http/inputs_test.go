package http_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/http"
)

// A static input of a model is always a string.
func TestStaticInputsAreConverted(t *testing.T) {
	s := newService(t)
	end := call(t, http.Options{}, `{"method":"POST","url":"`+s.URL+`","readTimeoutInSeconds":"20","idempotent":"true","body":{"n":"7"}}`)
	if end.State != "completed" || !slices.Equal(s.bodies, []string{`{"n":"7"}`}) {
		t.Errorf("%+v, sent %q", end, s.bodies)
	}
	for input, problem := range map[string]string{
		`"readTimeoutInSeconds":"301"`:  "/readTimeoutInSeconds: must be at most 300",
		`"readTimeoutInSeconds":"2.5"`:  "/readTimeoutInSeconds: must be a whole number",
		`"readTimeoutInSeconds":"soon"`: "/readTimeoutInSeconds: must be a whole number",
		`"idempotent":"yes"`:            "/idempotent: must be true or false",
		`"headers":{"X-Own":[1]}`:       "/headers/X-Own: must be a string",
	} {
		if end := call(t, http.Options{}, `{"url":"`+s.URL+`",`+input+`}`); end.Code != "InvalidInput" ||
			!strings.Contains(end.Message, problem) {
			t.Errorf("%s: %+v, want %s", input, end, problem)
		}
	}
}

func TestQueryParametersAndHeadersMayBeScalars(t *testing.T) {
	s := newService(t)
	const values = `{"amount":12345678901234567890.10,"all":true,"after":null}`
	end := call(t, http.Options{}, `{"url":"`+s.URL+`","queryParameters":`+values+`,"headers":`+values+`}`)
	if want := []string{"GET /?all=true&amount=12345678901234567890.10"}; end.State != "completed" || !slices.Equal(s.requests(), want) {
		t.Fatalf("%+v, sent %q", end, s.requests())
	}
	if s.header.Get("Amount") != "12345678901234567890.10" || s.header.Get("All") != "true" || s.header["After"] != nil {
		t.Errorf("the headers are %v", s.header)
	}
}
