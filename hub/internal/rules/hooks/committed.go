package hooks

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// Unstarted is a committed hook that cannot start until its tenant has deployed a process for it.
type Unstarted struct{ Tenant, Reason string }

// StartCommitted starts each committed hook of a payment once. One that cannot start does not stop the others.
func (s Screener) StartCommitted(ctx context.Context, p *payment.Payment) (unstarted []Unstarted, err error) {
	request, err := requestAbout(p, p.Terms, p.Leg(payment.PayeeLeg))
	if err != nil {
		return nil, err
	}
	for _, call := range p.Terms.CommittedHooks() {
		failure := s.start(ctx, entry.KeyOfCommittedHook(p, call), entry.SubjectOfHook(p, call).Open(), call, request)
		switch status.Code(failure) {
		case codes.NotFound:
			unstarted = append(unstarted, Unstarted{call.Tenant, NotDeployed(call)})
		case codes.FailedPrecondition, codes.InvalidArgument:
			reason := fmt.Sprintf("the committed hook %q cannot be started: %s", call.Process, status.Convert(failure).Message())
			unstarted = append(unstarted, Unstarted{call.Tenant, reason})
		default:
			err = errors.Join(err, failure)
		}
	}
	return unstarted, err
}
