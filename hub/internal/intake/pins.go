package intake

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/authoring/deployed"
	"github.com/payhub/payhub/hub/internal/payments/hooks"
)

// pin gives a start the version to which its tenant has pinned the flow. A pin that cannot be resolved never falls back to the latest.
func (s *Starter) pin(ctx context.Context, once *sdk.Once) error {
	t, _ := s.tenants.Get(once.Tenant)
	pin := t.Pins[once.ProcessID]
	if pin == "" {
		return nil
	}
	version, err := s.models.Version(ctx, once.ProcessID, pin)
	switch {
	case err == nil:
		once.Version = version
		return nil
	case errors.Is(err, deployed.ErrNoVersion):
		err = &hooks.BindingError{Reason: fmt.Sprintf("tenant %q pins a flow that cannot be started: %v", t.ID, err)}
	default:
		err = status.Errorf(codes.Unavailable, "the version tag %q of %s cannot be resolved: %v", pin, once.ProcessID, err)
	}
	return s.UnlessRepeated(ctx, once.OnceKey, err)
}
