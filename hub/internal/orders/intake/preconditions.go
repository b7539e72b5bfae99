package intake

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
)

// checkRecovered rejects a payment from an account while a restore awaits its recovery. The engine cannot tell a new request from the
// repeat of one that was cancelled after the backup, and it may lack the latest flows and screening tables.
func checkRecovered(ctx context.Context, barrier *restored.Barrier, t payment.Terms) error {
	movedByRail := t.PayerRail != "" || t.PaidOut != ""
	if barrier == nil || movedByRail {
		return nil
	}
	err := barrier.Check(ctx, time.Time{})
	if errors.Is(err, restored.ErrAwaitsRecovery) {
		return &UnavailableError{Cause: err}
	}
	return err
}

// checkStopped rejects every payment while a store has another log, because the restore that ends this stop would discard it. If that
// cannot be read, the payment is accepted, and the executor checks again.
func (s *Starter) checkStopped(ctx context.Context) error {
	if s.Recovery == nil {
		return nil
	}
	if _, err := s.Recovery.CheckStop(ctx); errors.Is(err, restored.ErrOtherLog) {
		return &UnavailableError{Cause: err}
	}
	return nil
}

// CheckRecovered returns an [*UnavailableError] while a restore awaits its recovery. Until then an order that the engine lacks may be
// the repeat of an accepted one, so it can be neither started nor rejected.
func (s *Service) CheckRecovered(ctx context.Context) error {
	return s.Engine.CheckRecovered(ctx)
}

// CheckRecovered implements [Engine].
func (s *Starter) CheckRecovered(ctx context.Context) error {
	return checkRecovered(ctx, s.Recovery, payment.Terms{})
}

// checkSettings rejects a payment while the node's fees, hooks and routes may be outdated. It exempts money that a rail has already
// moved, because the provider may not repeat its report.
func (s *Starter) checkSettings(ctx context.Context, t payment.Terms) error {
	moved := t.Received != "" || t.ReturnOf != "" || t.PaidOut != ""
	if moved {
		return nil
	}
	if err := s.CheckUpToDate(t.Owner()); err != nil {
		return &UnavailableError{Cause: err}
	}
	if s.AwaitSettings == nil {
		return nil
	}
	if err := s.AwaitSettings(ctx); err != nil {
		return &UnavailableError{Cause: err}
	}
	return nil
}

// CheckUpToDate returns an error while a tenant is among [Starter.Outdated]. Its operator has to learn what changes before it pays.
func (s *Starter) CheckUpToDate(tenantID string) error {
	if outdated := s.Outdated[tenantID]; outdated != nil {
		return fmt.Errorf("tenant %q accepts no payments until payhub config apply has updated its settings: %w", tenantID, outdated)
	}
	return nil
}

// pin gives a start the version to which its tenant has pinned the flow. A pin that cannot be resolved never falls back to the latest.
func (s *Starter) pin(ctx context.Context, once *sdk.Once) error {
	t, _ := s.tenants.Get(once.Tenant)
	pin := t.Pins()[once.ProcessID]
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
