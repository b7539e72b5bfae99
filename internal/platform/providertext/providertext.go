// Package providertext adds a provider's own words to the reason of a failure, which callers and operators read.
package providertext

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/payhub/payhub/internal/platform/mask"
)

// maxLength leaves room for payhub's own words in the 256 characters that a journal keeps of a reason.
const maxLength = 140

// address matches a URL. A provider may quote a callback address, which has a secret.
var address = regexp.MustCompile(`(?i)https?://\S+`)

// Append adds a provider's text to a reason, on one line and without addresses, long numbers and tokens. An empty text adds nothing.
func Append(reason, text string) string {
	text = strings.Join(strings.Fields(text), " ")
	if text == "" {
		return reason
	}
	return fmt.Sprintf("%s: %.*q", reason, maxLength, mask.Text(address.ReplaceAllString(text, "…")))
}

type quoted struct {
	cause error
	text  string
}

func (q quoted) Error() string { return Append(q.cause.Error(), q.text) }

func (q quoted) Unwrap() error { return q.cause }

// Wrap attaches a provider's text to an error.
func Wrap(cause error, text string) error { return quoted{cause, text} }

// Of returns the text that [Wrap] has attached to an error, or "". The rest of the error may name an internal address.
func Of(err error) string {
	q, _ := errors.AsType[quoted](err)
	return q.text
}
