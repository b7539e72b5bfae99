package rollout

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/hub/internal/config"
)

// explain returns the text of an error that a document has caused, without any value of a secret. The caller holds the turn.
//
// Searching the text for the values is not enough, because a message may shorten or convert what it quotes. So if a secret has reached
// a field that errors quote, the error is dropped, and the document is checked again without that secret.
func (f *Follower) explain(ctx context.Context, d config.Document, allowMove bool, cause error) string {
	if _, err := f.ResolveSecrets(ctx, d); err != nil {
		return f.redact(err) // it names only the reference
	}
	plain, replaced := d.WithoutQuotableSecrets(f.node.Kinds, func(text string) string {
		resolved, _ := secret.Resolve(ctx, secret.Func(f.readSecret), text, nil) // a failure gives an empty text, which is replaced too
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

func (f *Follower) redact(err error) string {
	return f.Secrets.Redact(strings.ReplaceAll(err.Error(), "start: ", ""))
}

// ResolveSecrets returns a copy of a document with the values of its secrets.
func (f *Follower) ResolveSecrets(ctx context.Context, d config.Document) (config.Document, error) {
	resolved, err := config.WithSecrets(ctx, secret.Func(f.readSecret), []any(d))
	if err != nil {
		return nil, err
	}
	return resolved.([]any), nil
}

// readSecret remembers the value, so that it can be removed from errors.
func (f *Follower) readSecret(ctx context.Context, name string) (string, error) {
	value, err := f.node.Secrets.Secret(ctx, name)
	quoted := strconv.Quote(value)
	f.Secrets.Add(value)
	f.Secrets.Add(quoted[1 : len(quoted)-1]) // as %q writes it
	return value, err
}
