package executor

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/payment"
)

// readAttributes adds the attributes of a customer's account that its tenant's limits and hooks read. A tenant that names none costs no
// call. An account whose system has none is looked up without them, and so gets the strictest limits.
func (s systemPlace) readAttributes(ctx context.Context, l *payment.Leg, found lookedUp) lookedUp {
	isCustomers := l.Role == payment.RolePayer || l.IsCustomers()
	if s.AccountAttributes == nil || !isCustomers || found.State != rail.Done {
		return found
	}
	names := s.AccountAttributes(s.at.Tenant)
	if len(names) == 0 {
		return found
	}
	outcome := ams.AttributesOf(ctx, s.system, s.local(found.Account))
	all, isKnown := outcome.Value()
	if _, isRejected := outcome.Rejection(); !isKnown && !isRejected {
		found.Result = failure(s, outcome)
		return found
	}
	found.attributes = map[string]string{}
	for _, name := range names {
		if value, has := all[name]; has {
			found.attributes[name] = value
		}
	}
	return found
}

// accountAttributesOf returns the results of readAttributes, by the leg's id.
func accountAttributesOf(legs []payment.Leg, answers []lookedUp) (byLeg map[string]map[string]string) {
	for i, l := range legs {
		if answers[i].attributes == nil {
			continue
		}
		if byLeg == nil {
			byLeg = map[string]map[string]string{}
		}
		byLeg[l.ID] = answers[i].attributes
	}
	return byLeg
}
