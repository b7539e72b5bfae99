package providertext_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/platform/providertext"
)

func TestAReasonQuotesAProviderWithoutSecretsOrNumbers(t *testing.T) {
	for text, want := range map[string]string{
		" \n":                          `failed`,
		"URLs are\nalready registered": `failed: "URLs are already registered"`,
		"Invalid URL HTTPS://hub.example/rails/events/secret given": `failed: "Invalid URL … given"`,
		"254708374149 is barred":                                    `failed: "****149 is barred"`,
		strings.Repeat("é", 500):                                    `failed: "` + strings.Repeat("é", 140) + `"`,
	} {
		if got := providertext.Append("failed", text); got != want {
			t.Errorf("%q gives %s, want %s", text, got, want)
		}
	}
}

func TestAnErrorCarriesTheText(t *testing.T) {
	cause := errors.New("HTTP 400")
	err := fmt.Errorf("get a token: %w", providertext.Wrap(cause, "Invalid key"))
	if !errors.Is(err, cause) || providertext.Of(err) != "Invalid key" || providertext.Of(cause) != "" {
		t.Errorf("%v has the text %q", err, providertext.Of(err))
	}
}
