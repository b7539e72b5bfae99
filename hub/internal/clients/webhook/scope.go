package webhook

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/public"
)

// viewerOf returns whose events a webhook gets now.
func (c *Config) viewerOf(w webhook) (public.Viewer, error) {
	viewer := public.Viewer{Tenant: w.Tenant, Caller: w.Owner}
	if w.Owner == "" {
		return viewer, nil
	}
	if viewer.Accounts = c.Accounts(w.Owner, w.Tenant); len(viewer.Accounts) == 0 { // no accounts would mean all
		return public.Viewer{}, errors.New("its owner has no valid API key with limited accounts")
	}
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
