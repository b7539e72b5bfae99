package sdk

import (
	"log/slog"

	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/internal/platform/mask"
)

// Masking wraps a log handler so that personal data does not reach it: of every run of seven or more digits (phone
// and account numbers) and of every e-mail address only the end stays, in texts and errors alike, and nothing of tokens and
// of attributes whose names say that they are personal or secret. Attributes that are numbers or times, and those named by
// keep (ids that are safe and needed), pass as they are.
func Masking(inner slog.Handler, keep ...string) slog.Handler {
	return mask.Handler(inner, nil, keep...)
}

// Mask hides e-mail addresses and runs of seven or more digits in a text, except for their last three characters, and
// tokens.
func Mask(text string) string { return mask.Text(text) }

// redacting takes the secrets that a worker has put into jobs out of what is logged.
func redacting(inner slog.Handler, seen *secret.Redactor) slog.Handler {
	return mask.Rewrite(inner, seen.Redact, nil)
}
