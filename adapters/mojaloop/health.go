package mojaloop

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/trace"
)

// Health shows that the hub is there and takes our credentials. FSPIOP has no question that is answered at once, so it is the health
// resource of Mojaloop's own API adapters that is read; a hub without one (404) is well when it answers at all.
func (p *Participant) Health(ctx context.Context) error {
	if keys, remote := p.VerifyKeys.(interface{ Health(context.Context) error }); remote {
		if err := keys.Health(ctx); err != nil {
			return fmt.Errorf("this node has no keys of the other participants: %w", err)
		}
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, p.hub+"/health", nil)
	if err != nil {
		return err
	}
	token, err := p.tokens.token(ctx)
	if err != nil {
		return err
	}
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	answer, err := trace.Do(p.client, r)
	if err != nil {
		return fmt.Errorf("the scheme's hub cannot be reached: %w", err)
	}
	defer answer.Body.Close()
	_, _ = io.Copy(io.Discard, io.LimitReader(answer.Body, 64<<10)) // so that the connection can be used again
	switch status := answer.StatusCode; {
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		p.tokens.forget(token)
		return fmt.Errorf("the scheme's hub does not accept our credentials (%d): check mojaloop.oauth and mojaloop.tls of the tenant", status)
	case status >= 500:
		return fmt.Errorf("the switch responds with %d", status)
	}
	return nil
}

// reads are the health checks of the participants.
func (all Participants) reads() (checks []sdk.HandlerOption) {
	for tenant, p := range all {
		checks = append(checks, sdk.Reads("Mojaloop hub of "+tenant, p.Health))
	}
	return checks
}
