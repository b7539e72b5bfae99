package webhook

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/public"
)

var (
	errKeyRevoked     = errors.New("its creator's API key is revoked")
	errKeysUnreadable = errors.New("the API keys cannot be read now")
)

// viewerOf returns whose events a webhook gets now. One that an API key has created gets no more than the keys of that name can read.
func (c *Config) viewerOf(w webhook) (public.Viewer, error) {
	viewer := public.Viewer{Tenant: w.Tenant, Caller: w.Owner}
	if w.Owner == "" && !strings.HasPrefix(w.CreatedBy, auth.KeyPrefix) {
		return viewer, nil
	}
	reach, err := c.Reach(cmp.Or(w.Owner, w.CreatedBy), w.Tenant)
	switch {
	case err != nil:
		return public.Viewer{}, errKeysUnreadable
	case reach.Revoked:
		return public.Viewer{}, errKeyRevoked
	case w.Owner == "" && !reach.WholeTenant:
		return public.Viewer{}, errors.New("its creator has no valid API key for all accounts")
	case w.Owner == "":
		return viewer, nil
	case len(reach.Accounts) == 0: // no accounts would mean all
		return public.Viewer{}, errors.New("its owner has no valid API key with limited accounts")
	}
	viewer.Accounts = reach.Accounts
	return viewer, nil
}

// scopeOf identifies a viewer's accounts. It is empty for a viewer that has all of its tenant's.
func scopeOf(v public.Viewer) string {
	if len(v.Accounts) == 0 {
		return ""
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", slices.Sorted(slices.Values(v.Accounts))))
	return base64.RawStdEncoding.EncodeToString(sum[:12])
}

// rescope renders a stored delivery's event again if it was rendered for other accounts than a viewer has. It reports whether the
// viewer may see the event.
func (c *Config) rescope(ctx context.Context, d *ops.WebhookDelivery, viewer public.Viewer) (visible bool, err error) {
	if len(viewer.Accounts) == 0 || d.Scope == scopeOf(viewer) {
		return true, nil
	}
	event, visible, err := c.Feed.Find(ctx, viewer, d.EventID, d.At)
	if visible {
		d.Event, err = json.Marshal(event)
	}
	return visible, err
}
