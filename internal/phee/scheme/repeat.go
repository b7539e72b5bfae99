package scheme

import (
	"context"
	"encoding/hex"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// apiTransfers is the namespace of the keys that tell which transfers were passed on.
const apiTransfers = "phee.transfers"

// transferKeys are a transfer's id, and its id with its hash. A transfer starts no instance here that could keep the hash, so both keys
// lead to the instance of its quote.
func transferKeys(once sdk.Once) (id, content sdk.OnceKey) {
	id = sdk.OnceKey{Tenant: once.Tenant, API: apiTransfers, Key: once.Key}
	content = id
	content.Key += "/" + hex.EncodeToString(once.BodyHash)
	return id, content
}

// unmodified is sdk.ErrKeyReused when a transfer's id is known with other content.
func (e *Engine) unmodified(ctx context.Context, once sdk.Once) error {
	id, content := transferKeys(once)
	_, err := e.Lookup(ctx, id)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil
	}
	if err == nil {
		_, err = e.Lookup(ctx, content)
	}
	if errors.Is(err, sdk.ErrNotFound) {
		return sdk.ErrKeyReused
	}
	return err
}

// remember keeps the keys of a transfer, its content first: an id alone would have the same transfer refused when it comes again.
func (e *Engine) remember(ctx context.Context, once sdk.Once, quoteID string) error {
	id, content := transferKeys(once)
	quote, err := e.Lookup(ctx, sdk.OnceKey{Tenant: once.Tenant, API: contract.APISchemeQuotes, Key: quoteID})
	if err == nil {
		_, err = e.BindShared(ctx, content, quote.Key)
	}
	if err == nil {
		_, err = e.BindShared(ctx, id, quote.Key)
	}
	if errors.Is(err, sdk.ErrNotFound) {
		return nil // the quote is not in this log: no flow waits for its transfer
	}
	return err
}
