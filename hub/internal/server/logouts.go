package server

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/server/access"
)

// logouts keeps the ended console sessions as idempotency keys at the engine, where every node finds them.
type logouts struct{ client *sdk.Client }

func shareLogouts(a *access.Control, client *sdk.Client) {
	if a.Guard != nil {
		a.Guard.ShareLogouts(logouts{client})
	}
}

func logoutKey(session string) sdk.OnceKey {
	return sdk.OnceKey{Tenant: "operations", API: "logout", Key: session}
}

// Add implements guard.Logouts. The process ends at once, and only holds the key.
func (l logouts) Add(ctx context.Context, session string) error {
	_, _, err := l.client.CreateOnce(ctx, sdk.Once{OnceKey: logoutKey(session), BodyHash: []byte{1}, ProcessID: flows.AccountNote})
	return err
}

// Has implements guard.Logouts.
func (l logouts) Has(ctx context.Context, session string) (bool, error) {
	_, err := l.client.Lookup(ctx, logoutKey(session))
	if errors.Is(err, sdk.ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}
