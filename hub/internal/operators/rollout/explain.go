package rollout

import (
	"context"
	"fmt"
	"strings"

	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/hub/internal/config"
)

// explain returns the text of an error that a document has caused, without any value of a secret. The caller holds the turn.
//
// Searching the text for the values is not enough, because a message may shorten or convert what it quotes. So if a secret has reached
// a field that errors quote, the error is dropped, and the document is checked again without that secret.
func (f *follower) explain(ctx context.Context, d config.Document, allowMove bool, cause error) string {
	from := secret.Func(f.readSecret)
	if _, err := config.WithSecrets(ctx, from, []any(d)); err != nil {
		return f.redact(err) // it names only the reference
	}
	plain, replaced := d.WithoutQuotableSecrets(settingsKinds, func(text string) string {
		resolved, _ := secret.Resolve(ctx, from, text, nil) // a failure gives an empty text, which is replaced too
		return resolved
	})
	if len(replaced) == 0 {
		return f.redact(cause)
	}
	text := fmt.Sprintf("the error is withheld, because it may quote the value of %s", strings.Join(replaced, ", "))
	if err := f.checkOffline(ctx, plain, allowMove); err != nil {
		text += "; with that text in place of the value: " + f.redact(err)
	}
	return text
}

func (f *follower) redact(err error) string {
	return f.secrets.Redact(strings.ReplaceAll(err.Error(), "start: ", ""))
}
